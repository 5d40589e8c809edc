// The running `inboxd listen` commands. The section is omitted if there are none.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { useGet } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { Table } from '../lib/table'
import { Time } from '../lib/time'

// Listeners shows each listener's subscription with describe.
export function Listeners({ describe }: { describe: (l: Schemas['Listener']) => string }): JSX.Element | null {
  const list = useGet('/listeners', {}, 5000)
  const listeners = list.data?.items ?? []
  if (listeners.length === 0) return null
  return (
    <section>
      <h2>Listeners</h2>
      <ErrorBox error={list.error} retry={list.reload} />
      <Table words={['Listener', 'Token', 'State', 'Started']} numbers={[]}>
        {listeners.map(l => (
          <tr key={l.name}>
            <td class="main">
              {l.name}
              <small>{l.to}</small>
              <p class="hint">{describe(l)}</p>
            </td>
            <td data-word="Token">{l.owner}</td>
            <td data-word="State">
              {list.error !== undefined ? (
                'Unknown'
              ) : l.connected ? (
                'Connected'
              ) : (
                <>
                  Disconnected, expires at <Time at={l.expires_at} />
                </>
              )}
            </td>
            <td data-word="Started">
              <Time at={l.created_at} relative />
            </td>
          </tr>
        ))}
      </Table>
      <p class="hint">
        Each listener is a running <code>inboxd listen</code>. It receives copies of messages and doesn’t affect
        handlers.
      </p>
    </section>
  )
}
