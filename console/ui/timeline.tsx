// What happened to a message, in order of time.
import type { JSX } from 'view'
import type { Schemas } from './api'
import { lazy } from './lib/lazy'
import { link } from './lib/router'
import { Time } from './lib/time'

const SentBody = lazy(async () => (await import('./on-demand')).SentBody)

type Event = Schemas['Event']

// A Row is one event, or consecutive equal failures of one delivery. It has the first failure and the time of the
// last.
type Row = Event & { times: number; until: string }

// fold merges consecutive equal failures of each delivery. Events of other deliveries don't interrupt a run.
export function fold(events: Event[]): Row[] {
  const rows: Row[] = []
  const latest = new Map<string | undefined, Row>()
  for (const e of events) {
    const row = latest.get(e.delivery)
    const equal = (['kind', 'detail', 'class', 'sent_body', 'sent_size'] as const).every(f => row?.[f] === e[f])
    if (e.kind === 'failed' && row !== undefined && equal) {
      row.times++
      row.until = e.at
    } else {
      rows.push({ ...e, times: 1, until: e.at })
      latest.set(e.delivery, rows.at(-1)!)
    }
  }
  return rows
}

export const pause = (a: string, b: string): string => {
  const s = (+new Date(b) - +new Date(a)) / 1000
  return s < 1
    ? `${Math.round(s * 1000)} ms`
    : s < 90
      ? `${s.toFixed(1)} s`
      : s < 5400
        ? `${Math.round(s / 60)} min`
        : `${Math.round(s / 3600)} h`
}

const words: Partial<Record<Event['kind'], string>> = {
  received: 'Received',
  verified: 'Verified',
  stored: 'Stored',
  routed: 'Routed',
  failed: 'Attempt failed',
  parked: 'Parked',
  done: 'Delivered',
  discarded: 'Discarded',
  acted: 'Operator',
  replayed: 'Replay',
  due: 'Next attempt',
  lease_ends: 'Lease expires',
  unrouted: 'Unrouted',
  different: 'Different body or query',
  duplicate: 'Duplicate',
  quarantined: 'Quarantined',
  stale: 'Reported too late',
  undecided: 'Expression failed'
}

export function Timeline({ events, start }: { events: Event[]; start: string }): JSX.Element {
  const [first, ...later] = fold(events.filter(e => e.kind !== 'claimed' || e === events.at(-1) || e.sent_size))
  // Events of one commit are shown on one line.
  const same = later.filter(e => e.at === first?.at && (e.kind === 'verified' || e.kind === 'stored'))
  const shown =
    first === undefined
      ? []
      : [
          {
            ...first,
            detail: [first, ...same]
              .map(
                e =>
                  (e === first ? '' : words[e.kind]!.toLowerCase() + ' ') +
                  (e.detail ?? '').replace(/, as the provider.*/, '')
              )
              .join(', ')
          },
          ...later.filter(e => !same.includes(e))
        ]
  return (
    <ol class="timeline">
      {shown.map((e, i) => (
        <li key={i} class={e.kind}>
          <time dateTime={e.at} title={e.at}>
            {i === 0 ? <Time at={e.at} /> : '+' + pause(start, e.at)}
          </time>
          <span>
            <b>{e.times > 1 ? `${e.times} attempts failed` : (words[e.kind] ?? 'Claimed')}</b>
            {e.handler === undefined ? null : (
              <>
                {' '}
                {e.kind === 'routed' ? 'to' : 'at'} <a href={link('/messages', { handler: e.handler })}>{e.handler}</a>
              </>
            )}{' '}
            {e.actor === undefined ? null : <b>{e.actor} </b>}
            <small>
              {e.kind === 'routed' ? '' : e.detail} {e.reason}
              {e.times > 1 ? <> (the last at +{pause(start, e.until)})</> : null}
              {e.job === undefined ? null : <> by job {e.job}</>}
            </small>
          </span>
          {e.sent_size === undefined ? null : <SentBody of={e} />}
        </li>
      ))}
    </ol>
  )
}
