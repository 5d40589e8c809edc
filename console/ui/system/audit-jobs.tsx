// The audit's rows for jobs and erasures. An entry records only that one was created, so a row loads its result.
import { type ComponentChildren, type JSX, useEffect, useState } from 'view'
import type { Schemas } from '../api'
import { conditionsOf, deedOf, selectionText } from '../jobs/text'
import { type Loaded, useGet } from '../lib/load'
import { link } from '../lib/router'
import { justAfter } from '../lib/time'
import { erasedText } from '../messages/erasures'

type Entry = Schemas['AuditEntry']

// useResult polls a job or an erasure while it runs.
function useResult<T extends { status: string }>(load: (every: number) => Loaded<T>): T | undefined {
  const [running, setRunning] = useState(false)
  const { data } = load(running ? 2000 : 0)
  useEffect(() => setRunning(data?.status === 'running'), [data?.status])
  return data
}

const Cells = (p: { of: Entry; to: string; deed: string; children?: ComponentChildren }): JSX.Element => (
  <>
    <td class="main">
      <a href={link(p.to)}>{p.deed}</a>
    </td>
    <td class="wrap">
      {p.of.reason}
      {p.of.note === undefined ? null : <small> {p.of.note}</small>}
      <div>
        <small>{p.children}</small>
      </div>
    </td>
  </>
)

export function JobCells({ of: e }: { of: Entry }): JSX.Element {
  const job = useResult(every => useGet('/jobs/{id}', { path: { id: e.object } }, every))
  return (
    <Cells of={e} to={'/jobs/' + e.object} deed={job ? deedOf(job) : `Job ${e.object} created`}>
      {job && conditionsOf(job)}{' '}
      <a class="link" href={link('/audit', { job: e.object })}>
        Show each delivery
      </a>
    </Cells>
  )
}

export function ErasureCells({ of: e }: { of: Entry }): JSX.Element {
  const erasure = useResult(every => useGet('/erasures/{id}', { path: { id: e.object } }, every))
  return (
    <Cells of={e} to="/jobs" deed={erasure ? erasedText(erasure) : `Erasure ${e.object} created`}>
      {erasure && selectionText(erasure.filter, erasure.searched_by)}{' '}
      <a
        class="link"
        href={link('/audit', {
          action: 'message.erase',
          from: e.at,
          to: erasure?.finished_at && justAfter(erasure.finished_at)
        })}
      >
        Show each message
      </a>
    </Cells>
  )
}
