// The dialog that replays one message.
import { type JSX, useState } from 'view'
import { call } from './api'
import { useWithHost } from './handler-host'
import { ActionDialog } from './lib/action-dialog'
import { useLoad } from './lib/load'
import { ErrorBox } from './lib/page'

// ReplayDialog lists the handlers that would receive the message, and lets the user select among them.
export function ReplayDialog({ id, close, done }: { id: string; close: () => void; done: () => void }): JSX.Element {
  const [to, setTo] = useState<string[]>([])
  const withHost = useWithHost()
  const plan = useLoad(async () => {
    const { deliveries } = await call('post', '/messages/{id}/replay', { path: { id }, body: { dry_run: true } })
    setTo(deliveries.map(d => d.handler))
    return deliveries.map(d => d.handler)
  }, id)
  return (
    <ActionDialog
      title={`Replay message ${id}?`}
      act={to.length === 1 ? `Replay to ${withHost(to[0]!)}` : `Replay to ${to.length} handlers`}
      close={close}
      ready={to.length > 0}
      onAct={async reason => {
        await call('post', '/messages/{id}/replay', { path: { id }, body: { handlers: to, reason } })
        done()
      }}
    >
      {plan.error !== undefined ? (
        <ErrorBox error={plan.error} />
      ) : plan.data === undefined ? (
        <p class="empty">Looking for its handlers…</p>
      ) : (
        <>
          <p>
            The handlers receive the message with the same <code>webhook-id</code> as before, and a larger{' '}
            <code>inbox-fence</code>. An app that skips known event IDs ignores it.
          </p>
          <fieldset>
            {plan.data.map(name => (
              <label key={name}>
                <input
                  type="checkbox"
                  checked={to.includes(name)}
                  onChange={() => setTo(to.includes(name) ? to.filter(h => h !== name) : [...to, name])}
                />{' '}
                {withHost(name)}
              </label>
            ))}
          </fieldset>
        </>
      )}
    </ActionDialog>
  )
}
