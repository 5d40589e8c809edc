// The sentences that say what a retry or a replay can overwrite.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { count } from '../lib/format'
import { useGet, useLoad } from '../lib/load'
import { mayBeOvertaken } from './replay-overtaken'

// A Recipient is a handler with the number of deliveries that it will get, and of those that were parked as late.
interface Recipient {
  name: string
  deliveries: number
  late: number
}

export function recipientsOf(plan: Schemas['JobPlan'] | undefined): Recipient[] {
  return [...Map.groupBy(plan?.groups ?? [], g => g.handler)].map(([name, groups]) => ({
    name,
    deliveries: groups.reduce((n, g) => n + g.deliveries, 0),
    late: plan?.late?.[name] ?? 0
  }))
}

interface Props {
  to: Recipient[]
  retry?: Schemas['JobFilter'] | undefined // set if only failed deliveries are sent, which usually overwrite nothing
}

export function ReplayNotes({ to, retry }: Props): JSX.Element {
  const handlers = useGet('/handlers')
  const ordered = to
    .filter(r => r.deliveries > r.late && handlers.data?.items.find(h => h.name === r.name)?.ordering === 'key')
    .map(r => r.name)
  const question = JSON.stringify([retry, ordered])
  async function ask(signal: AbortSignal): Promise<{ question: string; overtaken: boolean } | undefined> {
    if (retry === undefined) return undefined
    const answers = await Promise.all(ordered.map(handler => mayBeOvertaken(retry, handler, signal)))
    return { question, overtaken: answers.includes(true) }
  }
  const search = useLoad(ask, question, 5000) // a newer message may be delivered while the dialog is open

  const isUnsearched = retry === undefined || search.error !== undefined
  const mayOverwrite = isUnsearched || search.data?.overtaken === true
  const busy = handlers.busy || !(isUnsearched || search.data?.question === question)
  return (
    <div class="replay-notes" aria-busy={busy}>
      {to
        .filter(r => r.late > 0)
        .map(r => (
          <p key={r.name} class="warn">
            This includes {count(r.late)} {r.late === 1 ? 'event' : 'events'} that {r.name} has parked as late, which
            can overwrite a newer state.
          </p>
        ))}
      {ordered.length > 0 && mayOverwrite ? (
        <p>
          Old events can overwrite newer ones at an ordered handler, which its page usually reports within a minute.
        </p>
      ) : null}
    </div>
  )
}
