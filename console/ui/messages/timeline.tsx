// What happened to a message, in order of time.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { JobLink } from '../jobs/link'
import { capital } from '../lib/format'
import { lazy } from '../lib/lazy'
import { link } from '../lib/router'
import { Time } from '../lib/time'
import type { Me } from '../signin'
import { actionWords } from '../system/audit-words'

const SentBody = lazy(async () => (await import('../on-demand')).SentBody)

type Event = Schemas['Event']

// A Row is one event, or consecutive equal failures of one delivery. It has the first failure and the time of the
// last.
type Row = Event & { times: number; extras: number; until: string }

// fold merges consecutive equal failures of each delivery. Events of other deliveries don't interrupt a run.
export function fold(events: Event[]): Row[] {
  const rows: Row[] = []
  const latest = new Map<string | undefined, Row>()
  for (const e of events) {
    const row = latest.get(e.delivery)
    const equal = (['kind', 'detail', 'class', 'sent_body', 'sent_size'] as const).every(f => row?.[f] === e[f])
    if (e.kind === 'failed' && row !== undefined && equal) {
      row.times++
      row.extras += e.extra ? 1 : 0
      row.until = e.at
    } else {
      rows.push({ ...e, times: 1, extras: e.extra ? 1 : 0, until: e.at })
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

// words has the title of each kind of event, and the word that joins it to the handler's name.
const words: Record<Exclude<Event['kind'], 'acted'>, [title: string, before?: string]> = {
  received: ['Received'],
  verified: ['Verified'],
  stored: ['Stored'],
  routed: ['Routed', 'to'],
  claimed: ['Attempt started', 'for'],
  failed: ['Attempt failed', 'at'],
  parked: ['Parked', 'for'],
  done: ['Delivered', 'to'],
  discarded: ['Discarded', 'for'],
  replayed: ['Replay queued', 'for'],
  due: ['Next attempt', 'for'],
  lease_ends: ['Lease expires', 'for'],
  unrouted: ['Unrouted'],
  different: ['Different body or query'],
  duplicate: ['Duplicate'],
  quarantined: ['Quarantined'],
  stale: ['Result reported too late', 'for'],
  undecided: ['Expression failed', 'for']
}

// titleOf names an operator's action by its verb, such as "Retried".
function titleOf(e: Row): [title: string, before?: string] {
  if (e.kind === 'acted') return [capital(actionWords(e.detail ?? '')[1]), 'for']
  if (e.times > 1) return [`${e.times} attempts failed`, 'at']
  return e.extra ? ['Extra attempt failed', 'at'] : (words[e.kind] ?? [capital(e.kind)])
}

// endings has the kind of the outcome that an operator's action leaves.
const endings: Record<string, Event['kind']> = { 'delivery.done': 'done', 'delivery.discard': 'discarded' }

// isResultOfAction reports whether an outcome only repeats the row of an action. The two share a commit, and so a time.
const isResultOfAction = (e: Event, events: Event[]): boolean =>
  events.some(
    a => a.kind === 'acted' && endings[a.detail ?? ''] === e.kind && a.delivery === e.delivery && a.at === e.at
  )

interface Props {
  events: Event[]
  deliveries: Array<Schemas['Delivery']>
  start: string
  me: Me
}

export function Timeline({ events, deliveries, start, me }: Props): JSX.Element {
  const isShown = (e: Event) => e.kind !== 'claimed' || e === events.at(-1) || e.sent_size
  const [first, ...later] = fold(events.filter(e => isShown(e) && !isResultOfAction(e, events)))
  const deleted = new Map(deliveries.map(d => [d.id, d.deleted_handler]))
  // Events of one commit are shown on one line.
  const same = later.filter(e => e.at === first?.at && (e.kind === 'verified' || e.kind === 'stored'))
  const shown =
    first === undefined
      ? []
      : [
          {
            ...first,
            detail: [first, ...same]
              .map(e => (e === first ? (e.detail ?? '') : (e.brief ?? `${e.kind} ${e.detail ?? ''}`)))
              .join(', ')
          },
          ...later.filter(e => !same.includes(e))
        ]
  return (
    <ol class="timeline">
      {shown.map((e, i) => (
        <Entry
          key={i}
          of={e}
          deleted={deleted.get(e.delivery ?? '')}
          me={me}
          after={i === 0 ? '' : '+' + pause(start, e.at)}
        />
      ))}
    </ol>
  )
}

interface EntryProps {
  of: Row
  deleted: string | undefined // the reference of its handler, if that was deleted
  after: string
  me: Me
}

function Entry({ of: e, deleted, after, me }: EntryProps): JSX.Element {
  const [title, before = 'for'] = titleOf(e)
  const detail = [e.kind === 'routed' || e.kind === 'acted' ? '' : e.detail, e.reason].filter(Boolean).join(' ')
  return (
    <li class={e.kind}>
      <Time at={e.at} />
      <span>
        <b>{title}</b>
        {e.handler === undefined ? null : (
          <>
            {` ${before} `}
            <a href={link('/messages', { handler: deleted ?? e.handler })}>{e.handler}</a>
          </>
        )}
        {e.actor === undefined ? null : ` by ${e.actor}`}
        {e.job === undefined ? null : (
          <>
            {', in '}
            <JobLink id={e.job} by={e.actor} me={me} />
          </>
        )}
        <small>
          {e.superseded_by === undefined ? (
            detail
          ) : (
            <>
              superseded by{' '}
              <a class="link" href={link('/messages/' + e.superseded_by)}>
                message {e.superseded_by}
              </a>
            </>
          )}
          {e.times > 1 ? (
            <>
              , last at <Time at={e.until} />
              {e.extras > 0 ? `; ${e.extras} of them extra, which used up no retry` : ''}
            </>
          ) : null}
        </small>
      </span>
      <small title="Time since the message was received">{after}</small>
      {e.sent_size === undefined ? null : <SentBody of={e} />}
    </li>
  )
}
