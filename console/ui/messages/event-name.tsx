// The name of an event: its type and key, which an operator recognizes, and its number as a link.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { useGet } from '../lib/load'
import { link } from '../lib/router'

type Keyed = Pick<Schemas['Message'], 'ordering_key' | 'biz_key'>

export const keyOf = (m: Keyed): string | undefined => m.ordering_key ?? m.biz_key

// EventName shows only the link while the message loads, and if it has expired or the token may not see it.
export function EventName({ id }: { id: string }): JSX.Element {
  const m = useGet('/messages', { query: { messages: id, limit: 1 } }).data?.items.find(m => m.id === id)
  const number = (
    <a class="link" href={link('/messages/' + id)}>
      message {id}
    </a>
  )
  if (m === undefined || m.message_type === '') return number

  const key = keyOf(m)
  return (
    <span class="event">
      <code title={m.message_type}>{m.message_type}</code>
      {key === undefined ? null : (
        <>
          {' of '}
          <code title={key}>{key}</code>
        </>
      )}{' '}
      <span>({number})</span>
    </span>
  )
}
