// One delivery on the message page: its attempts, the handler's response, and the operator's actions.
import { type JSX, useState } from 'view'
import { type ApiError, call, type Schemas } from '../api'
import { obstacles } from '../jobs/outcome'
import { AnswerBody } from '../lib/answer'
import { shortDuration } from '../lib/format'
import { useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { link } from '../lib/router'
import { Status } from '../lib/status'
import { Time } from '../lib/time'
import { EarlierAnswers } from './answers'
import type { Ending } from './end-delivery'
import { RetryHint } from './replay-notes'
import { fold, pause } from './timeline'

type Delivery = Schemas['Delivery']
type Event = Schemas['Event']

// Retried shows the result of a retry. seq is the delivery's claim_seq before the retry.
function Retried({ d, seq }: { d: Delivery; seq: number }): JSX.Element | null {
  if (d.status === 'DONE' && d.claimed_at !== undefined)
    return (
      <b class="good">
        Delivered{d.response_status === undefined ? '' : `: answered ${d.response_status}`} in{' '}
        {shortDuration(d.duration)}
      </b>
    )
  if (d.status === 'DONE' || d.status === 'DISCARDED') return null
  const failed = d.claim_seq > seq && (d.status === 'FAILED' || d.status === 'MANUAL_REQUIRED')
  return failed ? <b class="bad">Failed again</b> : <b>Waiting for the response…</b>
}

// Waits says why a delivery isn't being sent, behind which message, and until when.
function Waits({ of: { reason, behind, until } }: { of: Schemas['Wait'] }): JSX.Element {
  return (
    <p class="waits">
      {reason}
      {until === undefined ? null : (
        <>
          {' The next attempt is due '}
          <Time at={until} relative />.
        </>
      )}
      {behind === undefined ? null : (
        <>
          {' '}
          <a class="link" href={link('/messages/' + behind)}>
            Open message {behind}
          </a>
        </>
      )}
    </p>
  )
}

// DeliveryCard shows each attempt as a step, with the delay between steps. Consecutive equal failures are one step.
export function DeliveryCard({
  d,
  events,
  may,
  conflict,
  retry,
  ask
}: {
  d: Delivery
  events: Event[]
  may: boolean
  conflict: ApiError | undefined
  retry: () => Promise<boolean>
  ask: (a: Ending) => void
}): JSX.Element {
  const [error, setError] = useState<ApiError>()
  const [retried, setRetried] = useState<Delivery>()
  const [sending, setSending] = useState(false)
  const seq = retried?.replay_no === d.replay_no ? retried.claim_seq : undefined
  const queued = d.status === 'PENDING' || d.status === 'WAITING'
  const waits = queued || d.status === 'FAILED'
  const mayRetry = may && (d.status === 'MANUAL_REQUIRED' || d.status === 'FAILED')
  const detail = useLoad(
    async signal =>
      waits || mayRetry ? await call('get', '/deliveries/{id}', { path: { id: d.id }, signal }) : undefined,
    `${d.id} ${d.status} ${d.claim_seq}`,
    queued ? 1500 : 0
  )
  const hold = queued ? detail.data?.hold : undefined
  const steps = fold(events.filter(e => ['failed', 'done', 'discarded', 'stale'].includes(e.kind)))
  // After a retry, hide earlier responses: they would be mistaken for the new one.
  const kind = d.status === 'DONE' ? 'done' : 'failed'
  const last = events.findLast(e => e.kind === kind && (seq === undefined || (e.claim_seq ?? 0) > seq))
  return (
    <article class={'delivery ' + (d.status === 'MANUAL_REQUIRED' ? 'parked' : '')}>
      <header>
        <Status of={d.status} />
        <h3>
          <a href={link('/messages', { handler: d.deleted_handler ?? d.handler })}>{d.handler}</a>
        </h3>
        {d.deleted_handler === undefined ? null : <small>deleted handler</small>}
        {d.replay_no > 0 ? <small>replay {d.replay_no}</small> : null}
        {d.next_retry_time === undefined || d.status !== 'FAILED' ? null : (
          <small>
            next attempt <Time at={d.next_retry_time} relative />
          </small>
        )}
        <span class="gap" />
        {mayRetry ? (
          <button
            type="button"
            class="primary"
            disabled={sending || seq === d.claim_seq}
            onClick={() => {
              setSending(true)
              setError(undefined)
              retry()
                .then(moved => setRetried(moved ? d : undefined), setError)
                .finally(() => setSending(false))
            }}
          >
            Retry now
          </button>
        ) : null}
        {mayRetry ? (
          <>
            <button type="button" onClick={() => ask('done')}>
              Mark as delivered…
            </button>
            <button type="button" class="destructive" onClick={() => ask('discard')}>
              Discard…
            </button>
          </>
        ) : null}
      </header>
      {mayRetry ? <RetryHint causes={detail.data?.may_repeat} /> : null}
      <ol class="steps">
        {steps.map((e, i) => (
          <li key={i} class={e.kind}>
            {i === 0 ? null : <span class="pause">{pause(steps[i - 1]!.until, e.at)}</span>}
            <span class="step" title={e.detail}>
              {e.response_status ?? e.class ?? e.kind}
              <small>{e.times > 1 ? `× ${e.times}` : shortDuration(e.duration)}</small>
            </span>
          </li>
        ))}
      </ol>
      <div role="status">
        {hold !== undefined ? (
          <b class="warn">
            Not attempted: {obstacles[hold.obstacle] ?? hold.obstacle}
            {hold.error === undefined ? '' : ` (${hold.error})`}{' '}
            <a class="link" href={link('/handlers/' + (d.deleted_handler ?? d.handler))}>
              Show the handler
            </a>
          </b>
        ) : seq === undefined ? null : (
          <Retried d={d} seq={seq} />
        )}
      </div>
      {waits && detail.data?.wait !== undefined ? <Waits of={detail.data.wait} /> : null}
      {last === undefined || (kind === 'done' && !last.response_body) ? null : (
        <div class="answer">
          <b>{kind === 'done' ? `answered ${last.response_status}` : last.detail}</b>
          {last.response_body === undefined || last.response_body === '' ? null : (
            <AnswerBody of={last.response_body} />
          )}
        </div>
      )}
      <EarlierAnswers of={events.filter(e => e.kind === 'failed' && e !== last)} />
      <ErrorBox error={error} />
      {conflict === undefined ? null : (
        <p class="conflict" role="alert">
          Nothing was done: {conflict.problem.detail ?? 'its status had changed.'} This is its current state.
        </p>
      )}
    </article>
  )
}
