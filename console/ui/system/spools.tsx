// The part of the system page that shows the size and age of each spool.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { bytes, count } from '../lib/format'
import { Fact } from '../lib/table'
import { Time } from '../lib/time'

export function Spools({ spools }: { spools: Schemas['Spool'][] }): JSX.Element {
  return (
    <>
      <h2>Spool</h2>
      {spools.map(s => (
        <dl class="facts" key={s.location + s.instance}>
          <Fact word="Location">{s.location}</Fact>
          <Fact word="Requests that wait">{s.files === 0 ? 'none' : count(s.requests)}</Fact>
          <Fact word="Size">
            {bytes(s.bytes)} of {bytes(s.max_bytes)}
          </Fact>
          {s.oldest_at === undefined ? null : (
            <Fact word="Oldest request">
              <Time at={s.oldest_at} />
            </Fact>
          )}
          <Fact word="Files for an operator">{s.held_files === 0 ? 'none' : count(s.held_files)}</Fact>
          <Fact word="Measured">
            <Time at={s.measured_at} />, by {s.instance}
          </Fact>
        </dl>
      ))}
    </>
  )
}
