// The events that the repair of a broken order will send, with the provider's ids.
import type { JSX } from 'view'
import { call, type Schemas } from '../api'
import { Copy } from '../lib/copy'
import { plural } from '../lib/format'
import { useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { link } from '../lib/router'
import { keyOf } from '../messages/event-name'

type Message = Schemas['Message']

const perRequest = 100 // a URL with 500 numbers is near the limit of many proxies

// loadMessages returns the messages in the given order, and the number of those that the API doesn't list.
async function loadMessages(numbers: string[], signal: AbortSignal): Promise<{ events: Message[]; hidden: number }> {
  const found = new Map<string, Message>()
  for (let at = 0; at < numbers.length; at += perRequest) {
    const messages = numbers.slice(at, at + perRequest).join()
    const page = await call('get', '/messages', { query: { messages, limit: perRequest }, signal })
    for (const m of page.items) found.set(m.id, m)
  }

  const events = numbers.flatMap(number => found.get(number) ?? [])
  return { events, hidden: numbers.length - events.length }
}

export function RepairEvents({ numbers }: { numbers: string[] }): JSX.Element {
  const loaded = useLoad(signal => loadMessages(numbers, signal), numbers.join())
  if (loaded.error !== undefined) return <ErrorBox error={loaded.error} retry={loaded.reload} />
  if (loaded.data === undefined) return <p class="empty">Loading the events…</p>

  const { events, hidden } = loaded.data
  return (
    <div class="repair-events">
      <header>
        <b>The provider’s IDs</b>
        <Copy text={events.map(m => m.message_id).join('\n')} label="Copy the IDs, one on each line" lines>
          Copy {plural(events.length, 'ID')}
        </Copy>
      </header>
      <section aria-label="Events to send">
        {events.map(m => (
          <div key={m.id}>
            <a class="link" href={link('/messages/' + m.id)} target="_blank" rel="noopener">
              {m.message_id}
            </a>{' '}
            <small>{[m.message_type, keyOf(m)].filter(Boolean).join(' of ')}</small>
          </div>
        ))}
      </section>
      {hidden === 0 ? null : <p>{plural(hidden, 'more event')} can’t be shown.</p>}
    </div>
  )
}
