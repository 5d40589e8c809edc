// What a search adds to the list of messages: why each one matched, and the notes around an order's timeline.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { count } from '../lib/format'
import { link } from '../lib/router'
import type { List } from './list'

const keyNames: Record<string, string> = {
  lookup_key: 'Lookup key',
  biz_key: 'Business key',
  ordering_key: 'Ordering key',
  message_id: 'Provider’s id',
  webhook_id: 'webhook-id'
}

// Matched says why a message was found, and shows the matching text.
export const Matched = ({ of: m }: { of: Schemas['Match'] | undefined }): JSX.Element | null =>
  m === undefined ? null : (
    <p class="matched">
      {keyNames[m.in] ?? `In the ${m.in}`}:{' '}
      <code>
        {m.key === undefined ? m.before : `${m.key} = `}
        <mark>{m.text}</mark>
        {m.after}
      </code>
    </p>
  )

const maxOtherKeys = 8

// LookupNotes introduces the timeline of a key, and offers what else the user may have meant.
export function LookupNotes({ list: { found, key }, text }: { list: List; text: string }): JSX.Element | null {
  if (found?.key !== key) return null
  const { items, numbered, indexing = [] } = found
  const sources = new Set(items.map(m => m.source)).size
  const others = [...new Set(found.values)].filter(value => value !== text).slice(0, maxOtherKeys)
  return (
    <div class="lookup" role="status">
      {items.length === 0 ? null : (
        <>
          <h2>
            Timeline of <code>{text}</code>
          </h2>
          <p>
            {found.next === undefined ? '' : 'The newest '}
            {count(items.length)} {items.length === 1 ? 'message' : 'messages'} from {sources}{' '}
            {sources === 1 ? 'source' : 'sources'}, oldest first.{' '}
            <a class="link" href={link('/messages', { text })}>
              Search bodies and headers too
            </a>
          </p>
        </>
      )}
      {others.length === 0 ? null : (
        <p>
          Other keys of these messages:
          {others.map(value => (
            <a key={value} class="link other" href={link('/messages', { key: value })}>
              {value}
            </a>
          ))}
        </p>
      )}
      {numbered === undefined ? null : (
        <p>
          Did you mean{' '}
          <a class="link" href={link('/messages/' + numbered.id)}>
            inboxd’s own message number {numbered.id}
          </a>
          ? It is from {numbered.source}, and doesn’t have this key.
        </p>
      )}
      {indexing.length === 0 ? null : (
        <p class="warn">Older messages may be missing, because these are still being indexed: {indexing.join(', ')}.</p>
      )}
    </div>
  )
}
