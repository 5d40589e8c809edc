// The parked events of a service's outbox.
import { type JSX, useState } from 'view'
import { call } from './api'
import { ActionDialog } from './lib/action-dialog'
import { useLoad } from './lib/load'
import { ErrorBox } from './lib/page'
import { Columns } from './lib/table'
import { Time } from './lib/time'
import type { Me } from './signin'

// Tasks lists the events of a service's outbox that couldn't be relayed.
export function Tasks({ source, me }: { source: string; me: Me }): JSX.Element {
  const tasks = useLoad(
    async signal =>
      await call('get', '/sources/{name}/tasks', { path: { name: source }, query: { limit: 100 }, signal }),
    source,
    10000
  )
  const [ask, setAsk] = useState<['retry' | 'discard', string]>()
  return (
    <section>
      <h2>Parked events</h2>
      <ErrorBox error={tasks.error} retry={tasks.reload} />
      {tasks.data?.items.length === 0 ? (
        <p class="empty">No events are parked.</p>
      ) : (
        <table class="list">
          <Columns names={['Event', 'Written']} actions />
          <tbody>
            {tasks.data?.items.map(k => (
              <tr key={k.id}>
                <td class="main">
                  <b>{k.message_type || 'no type'}</b>
                  <small>{k.message_id}</small>
                  <div>{k.last_error}</div>
                </td>
                <td>
                  <Time at={k.created_at} />
                </td>
                <td class="acts">
                  {me.may('operate') ? (
                    <>
                      <button type="button" onClick={() => setAsk(['retry', k.id])}>
                        Retry…
                      </button>
                      <button type="button" onClick={() => setAsk(['discard', k.id])}>
                        Discard…
                      </button>
                    </>
                  ) : null}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {ask === undefined ? null : (
        <ActionDialog
          title={ask[0] === 'retry' ? 'Relay this event again?' : 'Discard this event?'}
          act={ask[0] === 'retry' ? 'Retry' : 'Discard'}
          danger={ask[0] === 'discard'}
          close={() => setAsk(undefined)}
          onAct={async reason => {
            await call('post', `/sources/{name}/tasks/{id}/${ask[0]}`, {
              path: { name: source, id: ask[1] },
              body: { reason }
            })
            tasks.reload()
          }}
        >
          <p>{ask[0] === 'retry' ? 'Its retry count is reset.' : 'It is deleted from the outbox, and never sent.'}</p>
        </ActionDialog>
      )}
    </section>
  )
}
