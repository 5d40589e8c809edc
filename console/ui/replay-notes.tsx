// The sentences that say what a retry or a replay can overwrite.
import type { JSX } from 'view'
import type { Schemas } from './api'
import { count } from './lib/format'
import { useGet } from './lib/load'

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

export function ReplayNotes({ to }: { to: Recipient[] }): JSX.Element {
  const handlers = useGet('/handlers').data?.items ?? []
  const ordered = to.some(r => r.deliveries > r.late && handlers.find(h => h.name === r.name)?.ordering === 'key')
  return (
    <>
      {to
        .filter(r => r.late > 0)
        .map(r => (
          <p key={r.name} class="warn">
            This includes {count(r.late)} {r.late === 1 ? 'event' : 'events'} that {r.name} has parked as late, which
            can overwrite a newer state.
          </p>
        ))}
      {ordered ? (
        <p>Old events can overwrite newer ones at an ordered handler, which its page reports within a minute.</p>
      ) : null}
    </>
  )
}
