// The sentences that say when a retry may repeat the app's work.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { useLoad } from '../lib/load'
import { type Retry, selects } from './retry-repeats'

const mayRepeat = 'The app may have done the work, so a retry may repeat it.'

// notesOn takes undefined for what couldn't be found out.
function notesOn(timedOut: boolean | undefined, got200: boolean | undefined): string[] {
  const failures: string[] = []
  if (timedOut) failures.push('timed out at least once')
  if (got200) failures.push('failed although the app answered 200')
  if (failures.length > 0) return [`This includes deliveries that ${failures.join(', or ')}. ${mayRepeat}`]

  if (timedOut === undefined || got200 === undefined)
    return ['inboxd couldn’t check all of these deliveries. If one has timed out, a retry may repeat the app’s work.']
  return []
}

// hasTimedOut reports whether any attempt of a delivery has timed out. The events are those of its message.
const hasTimedOut = (d: Schemas['Delivery'], events: Array<Schemas['Event']>): boolean =>
  d.last_error_class === 'timeout' || events.some(e => e.delivery === d.id && e.class === 'timeout')

export const notesOnDeliveries = (failed: Array<Schemas['Delivery']>, events: Array<Schemas['Event']>): string[] =>
  notesOn(
    failed.some(d => hasTimedOut(d, events)),
    failed.some(d => d.last_response_status === 200)
  )

// RetryHint stands beside a button that retries one delivery without a dialog.
export function RetryHint({
  of: d,
  events
}: {
  of: Schemas['Delivery']
  events: Array<Schemas['Event']>
}): JSX.Element | null {
  if (hasTimedOut(d, events)) return <p class="hint">An attempt timed out. {mayRepeat}</p>
  return d.last_response_status === 200 ? <p class="hint">The attempt got the status 200. {mayRepeat}</p> : null
}

// useRetryNotes returns undefined while it checks. A dialog must not act before then.
export function useRetryNotes(retry: Retry | undefined): string[] | undefined {
  const question = JSON.stringify(retry) ?? ''
  async function ask(signal: AbortSignal): Promise<{ question: string; notes: string[] }> {
    if (retry === undefined) return { question, notes: [] }

    const [timedOut, got200] = await Promise.all([
      selects(retry, { error_class: 'timeout' }, signal).catch(() => undefined),
      selects(retry, { last_response_status: 200 }, signal).catch(() => undefined)
    ])
    return { question, notes: notesOn(timedOut, got200) }
  }
  const answer = useLoad(ask, question).data

  if (retry === undefined) return []
  return answer?.question === question ? answer.notes : undefined
}

export const RetryNotes = ({ of = [] }: { of: string[] | undefined }): JSX.Element => (
  <>
    {of.map(text => (
      <p key={text}>{text}</p>
    ))}
  </>
)
