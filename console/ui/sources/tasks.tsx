// The parked events of a service's outbox.
import type { JSX } from 'view'
import { call } from '../api'
import { ConfirmButton } from '../lib/action-dialog'
import { Listed } from '../lib/page'
import { useList } from '../lib/scan'
import { Section } from '../lib/section'
import { Table } from '../lib/table'
import { Time } from '../lib/time'
import type { Me } from '../signin'

// Tasks lists the events of a service's outbox that couldn't be relayed.
export function Tasks({ source: name, me }: { source: string; me: Me }): JSX.Element {
  const tasks = useList('/sources/{name}/tasks', { path: { name }, query: { limit: 100 } }, 10000)
  const act = (verb: 'retry' | 'discard', id: string) => (reason: string) =>
    call('post', `/sources/{name}/tasks/{id}/${verb}`, { path: { name, id }, body: { reason } }).then(tasks.reload)
  return (
    <Section title="Parked events">
      <Listed of={tasks} none="No events are parked.">
        <Table words={['Event', 'Written']} actions>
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
                    <ConfirmButton label="Retry" title="Relay this event again?" onAct={act('retry', k.id)}>
                      <p>Its retry count is reset.</p>
                    </ConfirmButton>
                    <ConfirmButton
                      label="Discard"
                      look="destructive"
                      title="Discard this event?"
                      danger
                      onAct={act('discard', k.id)}
                    >
                      <p>It is deleted from the outbox, and never sent.</p>
                    </ConfirmButton>
                  </>
                ) : null}
              </td>
            </tr>
          ))}
        </Table>
      </Listed>
    </Section>
  )
}
