// The dialog that replays one message.
import { type JSX, useState } from 'view'
import { call, type Schemas } from '../api'
import { useWithHost } from '../handlers/host'
import { ActionDialog } from '../lib/action-dialog'
import { useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { hasFailed, isFinished, Status } from '../lib/status'
import { ReplayNotes } from './replay-notes'
import { notesOnDeliveries, RetryNotes } from './retry-notes'

interface Props {
  id: string
  deliveries: Array<Schemas['Delivery']>
  events: Array<Schemas['Event']>
  close: () => void
  done: () => void
}

// ReplayDialog lists the message's handlers with their statuses, and lets the user select among them.
export function ReplayDialog({ id, deliveries, events, close, done }: Props): JSX.Element {
  const withHost = useWithHost()
  const replay = (body: Schemas['Replay']) => call('post', '/messages/{id}/replay', { path: { id }, body })
  // A failing delivery isn't FAILED during an attempt. The healthy handlers must not be selected then either.
  const [allFinished] = useState(deliveries.every(d => isFinished(d.status)))
  // The dry run omits deleted handlers, and finds the subscribers of a message without deliveries.
  const plan = useLoad(async () => {
    if (!allFinished && !deliveries.some(d => isFinished(d.status))) return []
    return (await replay({ dry_run: true })).deliveries.map(d => d.handler)
  }, id)
  const [choices, setChoices] = useState<Record<string, boolean>>({})
  const planned = plan.data ?? []
  const listed = deliveries.length > 0 ? deliveries : planned.map(handler => ({ handler, status: '' }))
  const rows = listed.map(({ handler, status }) => {
    const failed = hasFailed(status)
    const late = deliveries.some(d => d.handler === handler && failed && d.last_error_class === 'late')
    const possible = failed || (planned.includes(handler) && (status === '' || isFinished(status)))
    const choice = `${handler} ${failed}` // a delivery that succeeds while the dialog is open loses its check mark
    return {
      handler,
      status,
      failed,
      late,
      possible,
      choice,
      checked: possible && (choices[choice] ?? (failed !== allFinished && !late))
    }
  })
  rows.sort((a, b) => a.handler.localeCompare(b.handler))
  const to = rows.filter(row => row.checked)
  const retried = deliveries.filter(d => hasFailed(d.status) && to.some(row => row.handler === d.handler))
  return (
    <ActionDialog
      title={`Replay message ${id}?`}
      act={to.length === 1 ? `Replay to ${withHost(to[0]!.handler)}` : `Replay to ${to.length} handlers`}
      close={close}
      ready={to.length > 0}
      onAct={async reason => {
        // The finished ones go last, so that repeating the action after an error doesn't send them twice.
        for (const failed of [true, false]) {
          const handlers = to.filter(row => row.failed === failed).map(row => row.handler)
          if (handlers.length > 0) await replay({ handlers, reason, ...(failed && { failed }) }).finally(done)
        }
      }}
    >
      {rows.some(row => row.failed) && plan.error?.problem.status === 409 ? null : <ErrorBox error={plan.error} />}
      {rows.length > 0 ? (
        <fieldset class="targets">
          <legend>Handlers</legend>
          {rows.map((row, i) => (
            <label key={i}>
              <input
                type="checkbox"
                checked={row.checked}
                disabled={!row.possible}
                onChange={() => setChoices({ ...choices, [row.choice]: !row.checked })}
              />{' '}
              <span>{withHost(row.handler)}</span> {row.late ? <small>late</small> : null}{' '}
              {row.status === '' ? null : <Status of={row.status} />}
            </label>
          ))}
        </fieldset>
      ) : plan.error === undefined ? (
        <p class="empty">Looking for its handlers…</p>
      ) : null}
      {to.some(row => row.failed) ? <p>A failed or parked delivery is retried now.</p> : null}
      {to.some(row => isFinished(row.status)) ? (
        <p>
          A finished delivery is sent again, with the same <code>webhook-id</code> and a higher number in{' '}
          <code>inbox-replay</code>. An app that skips known event IDs ignores it.
        </p>
      ) : null}
      <div class="caveats">
        <RetryNotes of={notesOnDeliveries(retried, events)} />
        <ReplayNotes to={to.map(row => ({ name: row.handler, deliveries: 1, late: row.late ? 1 : 0 }))} />
      </div>
      {deliveries.some(d => !hasFailed(d.status) && !isFinished(d.status)) ? (
        <p>A delivery that is waiting or in flight can’t be replayed yet.</p>
      ) : null}
    </ActionDialog>
  )
}
