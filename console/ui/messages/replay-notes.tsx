// The sentences that say what a retry or a replay can overwrite or repeat. The server's dry run has the facts.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { count } from '../lib/format'

export type Risks = Pick<Schemas['JobPlan'], 'late' | 'may_overwrite' | 'may_repeat' | 'unsigned'>

const mayRepeat = 'The app may have done the work, so a retry may repeat it.'

function repeatText(causes: string[]): string | undefined {
  const failures: string[] = []
  if (causes.includes('timeout')) failures.push('timed out at least once')
  if (causes.includes('answered_200')) failures.push('failed although the app answered 200')
  if (failures.length > 0) return `This includes deliveries that ${failures.join(', or ')}. ${mayRepeat}`

  if (causes.length === 0) return undefined
  return 'inboxd couldn’t check all of these deliveries. If one has timed out, a retry may repeat the app’s work.'
}

interface Props {
  of: Risks | undefined
  at?: string[] // the handlers that the user has chosen; by default all
}

export function ReplayNotes({ of: risks = {}, at }: Props): JSX.Element {
  const isChosen = (handler: string): boolean => at?.includes(handler) ?? true
  const chosen = <T,>(byHandler: Record<string, T> = {}): Array<[string, T]> =>
    Object.entries(byHandler).filter(([handler]) => isChosen(handler))
  const repeats = repeatText(chosen(risks.may_repeat).flatMap(([, causes]) => causes))
  return (
    <div class="replay-notes">
      {repeats === undefined ? null : <p>{repeats}</p>}
      {chosen(risks.late).map(([handler, n]) => (
        <p key={handler} class="warn">
          This includes {count(n)} {n === 1 ? 'event' : 'events'} that {handler} has parked as late, which can overwrite
          a newer state.
        </p>
      ))}
      {risks.unsigned?.filter(isChosen).map(handler => (
        <p key={'unsigned ' + handler} class="warn">
          {handler} gets no new signature and no password of the provider for a message whose source was deleted or
          isn’t one of its own. Its app may refuse that message.
        </p>
      ))}
      {risks.may_overwrite?.some(isChosen) ? (
        <p>
          Old events can overwrite newer ones at an ordered handler, which its page usually reports within a minute.
        </p>
      ) : null}
    </div>
  )
}

// RetryHint stands beside a button that retries one delivery without a dialog.
export function RetryHint({ causes = [] }: { causes: string[] | undefined }): JSX.Element | null {
  if (causes.includes('timeout')) return <p class="hint">An attempt timed out. {mayRepeat}</p>
  return causes.includes('answered_200') ? <p class="hint">An attempt got the status 200. {mayRepeat}</p> : null
}
