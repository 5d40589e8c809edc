// The figures of a handler's activity tab.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { count, rate, shortDuration } from '../lib/format'
import { link } from '../lib/router'
import { Fact } from '../lib/table'
import { Time } from '../lib/time'
import { backlog, type Stats } from './handlers'

interface Props {
  handler: Schemas['Handler']
  stats: Stats | undefined
}

export function HandlerFigures({ handler: h, stats: s }: Props): JSX.Element {
  return (
    <dl class="figures small">
      <Fact word="Backlog">
        <a href={link('/messages', { handler: h.name, status: 'PENDING,PROCESSING,FAILED,WAITING,MANUAL_REQUIRED' })}>
          {s === undefined ? '–' : count(backlog(s))}
        </a>
      </Fact>
      {h.pull ? (
        <Fact word="Latest poll">{h.polled_at === undefined ? 'never' : <Time at={h.polled_at} relative />}</Fact>
      ) : null}
      {s?.slots === undefined || h.max_concurrency === undefined ? null : (
        <Fact word="Slots">
          {s.slots.join(', ')} <small>of {h.max_concurrency} per instance</small>
        </Fact>
      )}
      <Fact word="Delivered/min">{s === undefined ? '–' : rate(s.done)}</Fact>
      <Fact word="Failed attempts/min">
        {s === undefined ? '–' : rate(s.failed)} <small>5 min average</small>
      </Fact>
      <Fact word="Response time">{percentiles(s?.attempt)}</Fact>
      <Fact word="Latency">{percentiles(s?.end_to_end)}</Fact>
    </dl>
  )
}

const percentiles = (p: Stats['attempt']): string | JSX.Element =>
  p === undefined || p.sample === 0 ? (
    '–'
  ) : (
    <>
      {shortDuration(p.p50)} <small>median, p95 {shortDuration(p.p95)}</small>
    </>
  )
