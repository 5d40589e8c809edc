// What a handler did most recently: its latest answer, its deliveries and its failures.
import { type ComponentChildren, type JSX, useState } from 'view'
import type { Schemas } from '../api'
import { AnswerBody, answerText } from '../lib/answer'
import { capital, shortDuration } from '../lib/format'
import { ErrorBox, Listed, Stopped } from '../lib/page'
import { link } from '../lib/router'
import type { Scan } from '../lib/scan'
import { Section } from '../lib/section'
import { Mark, Status } from '../lib/status'
import { Table } from '../lib/table'
import { Time } from '../lib/time'
import { EventName, keyOf } from '../messages/event-name'
import { Ping } from './ping'

type Failed = Scan<Schemas['AttemptList']['items'][number]>

interface AnswerProps {
  failed: Failed
  done: Scan<Schemas['OutcomeEntry']>
  recent: Scan<Schemas['Delivery']>
  unresolved: boolean // some deliveries have failed or are parked
  ping: string | undefined // the handler's name, if the user can ping it
  children?: ComponentChildren // the other buttons
}

type Success = Pick<Schemas['OutcomeEntry'], 'message' | 'finished_at' | 'response_status' | 'duration'>

// latestSuccess ignores deliveries that an operator has finished. The scan of outcomes passes those of all handlers, so
// it may stop before a quiet handler's. The list of deliveries doesn't, but it lacks the replays of older messages.
function latestSuccess(done: AnswerProps['done'], recent: AnswerProps['recent']): Success | undefined {
  const found = done.data?.items.find(o => o.claimed_at !== undefined)
  if (found !== undefined || !done.stopped) return found
  return recent.data?.items
    .flatMap(({ finished_at, ...d }) => (d.status === 'DONE' && d.duration && finished_at ? { ...d, finished_at } : []))
    .sort((a, b) => Date.parse(b.finished_at) - Date.parse(a.finished_at))[0]
}

// LatestAnswer shows the result of the latest attempt or ping. While failures are unresolved, it shows the latest of
// them too. A failure is red only until the handler answers well.
export function LatestAnswer({ failed, done, recent, unresolved, ping, children }: AnswerProps): JSX.Element {
  const [pinged, setPinged] = useState<{ ok: boolean; at: number }>()
  const failure = failed.data?.items.find(f => !f.attempt.stale)
  const success = latestSuccess(done, recent)
  const failedAt = failure === undefined ? 0 : Date.parse(failure.attempt.finished_at)
  const doneAt = success === undefined ? 0 : Date.parse(success.finished_at)
  const recovered = success !== undefined && failedAt <= doneAt
  const outdated = pinged !== undefined && (pinged.ok ? failedAt : doneAt) > pinged.at
  const reachable = pinged?.ok === true && !outdated && failure !== undefined && !recovered
  const loaded = failed.data !== undefined && done.data !== undefined
  const neverUsed = recent.data?.items.length === 0 && !recent.stopped
  // The two scans reach back to different times. One that has found nothing may have stopped before the latest answer.
  // But a failure after the latest success would have left its delivery unresolved.
  const unsure = [...(failure || (success && !unresolved) ? [] : [failed]), ...(success ? [] : [done])].filter(
    scan => scan.stopped && !neverUsed
  )
  const search = {
    stopped: unsure.length > 0,
    searching: unsure.some(scan => scan.searching),
    further: () => {
      for (const scan of unsure) scan.further()
    }
  }
  return (
    <section class="latest" aria-label="Latest answer">
      <div>
        <h2>Latest answer</h2>
        <ErrorBox error={failed.error ?? done.error} />
        {loaded && recovered ? <Answer of={success} message={success.message} /> : null}
        {reachable ? (
          <div>
            <p>
              <Mark tone="good" word="The ping succeeded" />{' '}
              <small>
                {unresolved ? 'Press Retry all to send the failed deliveries now. ' : ''}Health and findings change
                after a delivery succeeds.
              </small>
            </p>
          </div>
        ) : null}
        {loaded && failure !== undefined && (unresolved || !recovered) ? (
          <>
            {recovered || reachable ? <h2>Earlier failure</h2> : null}
            <Answer of={failure.attempt} message={failure.message} past={recovered || reachable} />
          </>
        ) : null}
        {!loaded || failure !== undefined || success !== undefined || search.stopped ? null : (
          <p class="quiet">
            {neverUsed || (failed.data?.next ?? done.data?.next) === undefined
              ? 'The handler has no attempts yet.'
              : 'The latest deliveries were finished without an answer.'}
          </p>
        )}
        {loaded ? <Stopped of={search} text="The search for the latest answer stopped early." /> : null}
      </div>
      <div class="buttons">
        {ping && <Ping name={ping} done={({ ok }) => setPinged({ ok, at: Date.now() })} hidden={outdated} />}
        {children}
      </div>
    </section>
  )
}

function Answer({
  of: a,
  message,
  past
}: {
  of: Schemas['Attempt'] | Success
  message: string
  past?: boolean
}): JSX.Element {
  const failed = 'error' in a
  const accepted = a.response_status ? `Answered ${a.response_status}` : 'Delivered'
  return (
    <div>
      <p>
        {failed && past ? (
          capital(a.error)
        ) : (
          <Mark tone={failed ? 'bad' : 'good'} word={failed ? capital(a.error) : accepted} />
        )}{' '}
        <small>
          {a.duration === undefined ? null : <span class="unbroken">took {shortDuration(a.duration)},</span>}{' '}
          <Time at={a.finished_at} relative />, for <EventName key={message} id={message} />
        </small>
      </p>
      {failed && a.response_body !== '' ? <AnswerBody of={a.response_body} /> : null}
    </div>
  )
}

export const recentDeliveries = 6

export function RecentDeliveries({ name, list }: { name: string; list: Scan<Schemas['Delivery']> }): JSX.Element {
  const all = (
    <a class="link" href={link('/messages', { handler: name })}>
      Show all
    </a>
  )
  return (
    <Section title="Recent deliveries" buttons={all}>
      <Listed of={list} none="There are no deliveries yet.">
        <Table words={['Status', 'Message', 'Source', 'Answer', 'Received']}>
          {list.data?.items.slice(0, recentDeliveries).map(d => (
            <tr key={d.id}>
              <td>
                <Status of={d.status} />
              </td>
              <td class="main clipped">
                <a href={link('/messages/' + d.message)}>{d.message_type || 'Message ' + d.message}</a>
                <small>{keyOf(d) ?? d.message_id}</small>
              </td>
              <td class="name">{d.source}</td>
              <td class="unbroken" title={d.last_error}>
                <code>{d.last_response_status ?? d.last_error_class ?? d.response_status ?? '–'}</code>
                {d.status === 'FAILED' && d.next_retry_time !== undefined ? (
                  <small>
                    {' next attempt '}
                    <Time at={d.next_retry_time} />
                  </small>
                ) : (
                  <small> {shortDuration(d.duration)}</small>
                )}
              </td>
              <td>
                <Time at={d.received_at} />
              </td>
            </tr>
          ))}
        </Table>
      </Listed>
    </Section>
  )
}

// Failures groups the latest failed attempts. Answers that differ only in numbers and ids count as equal.
export function Failures({ list }: { list: Failed }): JSX.Element | null {
  const { items = [], next } = list.data ?? {}
  if (items.length === 0) return null
  const groups = Map.groupBy(
    items,
    ({ attempt: a }) => a.response_status + (a.error + a.response_body).replace(/[\w-]+/g, w => (/\d/.test(w) ? '' : w))
  )
  return (
    <Section title="Latest failures">
      <div class="failures">
        <Table
          words={['Failure', 'Latest']}
          numbers={[next === undefined ? 'Attempts' : `Of the last ${items.length}`]}
        >
          {[...groups].slice(0, 10).map(([key, equal]) => {
            const { message, attempt } = equal[0]!
            return (
              <tr key={key}>
                <td class="main">
                  <a href={link('/messages/' + message)}>{attempt.error}</a>
                  {attempt.response_body === '' ? null : (
                    <code>{answerText(attempt.response_body).slice(0, 200).replace(/\s+/g, ' ')}</code>
                  )}
                </td>
                <td>
                  <Time at={attempt.finished_at} />
                </td>
                <td class="number" data-word="">
                  {equal.length} ×
                </td>
              </tr>
            )
          })}
        </Table>
      </div>
      <Stopped of={list} />
    </Section>
  )
}
