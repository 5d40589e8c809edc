// What a search adds to the list of messages: why each one matched, and the notes around an order's timeline.
import { Fragment, type JSX } from 'view'
import type { Schemas } from '../api'
import { count } from '../lib/format'
import { link } from '../lib/router'
import { isRelated, type List } from './list'

const keyNames: Record<string, string> = {
  lookup_key: 'Lookup key',
  biz_key: 'Business key',
  ordering_key: 'Ordering key',
  message_id: 'Provider’s id',
  webhook_id: 'webhook-id',
  related: 'Related by ordering key'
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

const maxOtherKeys = 8 // that are offered at a time
const maxKeys = 21 // the limit of GET /lookup

const timelineLink = ([key, ...others]: string[]): string => link('/messages', { key, other_key: others })

// TimelineKeys names the keys of a timeline. Each of several can be removed.
const TimelineKeys = ({ keys }: { keys: string[] }): JSX.Element => (
  <>
    {keys.map((key, n) => (
      <Fragment key={key}>
        {n > 0 ? ', ' : ''}
        <code>{key}</code>
        {keys.length === 1 ? null : (
          <a class="remove" href={timelineLink(keys.filter(k => k !== key))} aria-label={`Remove the key ${key}`}>
            ×
          </a>
        )}
      </Fragment>
    ))}
  </>
)

// RelatedNote says that a timeline shows more than its actions cover.
export function RelatedNote({ list }: { list: List }): JSX.Element | null {
  const n = list.found?.items.filter(isRelated).length ?? 0
  return n === 0 ? null : (
    <p>
      Actions and exports leave out the {count(n)} related {n === 1 ? 'message' : 'messages'}. To include related
      messages, add their ordering key to the timeline.
    </p>
  )
}

// LookupNotes introduces the timeline of some keys, and offers what else the user may have meant.
export function LookupNotes({ list, keys }: { list: List; keys: string[] }): JSX.Element | null {
  const { found } = list
  if (found?.key !== list.key) return null
  const { items, numbered, indexing = [] } = found
  const sources = new Set(items.map(m => m.source)).size
  const room = Math.min(maxOtherKeys, maxKeys - keys.length)
  const followed = items.filter(isRelated).map(m => m.match!.text) // first, because RelatedNote refers to them
  const others = [...new Set([...followed, ...(found.values ?? [])])].slice(0, room)
  return (
    <div class="lookup" role="status">
      {items.length === 0 ? null : (
        <>
          <h2>
            Timeline of <TimelineKeys keys={keys} />
          </h2>
          <p>
            {found.next === undefined && !found.moreRelated ? '' : 'The newest '}
            {count(items.length)} {items.length === 1 ? 'message' : 'messages'} from {sources}{' '}
            {sources === 1 ? 'source' : 'sources'}, oldest first.{' '}
            <a class="link" href={link('/messages', { text: keys[0] })}>
              {keys.length === 1 ? 'Search bodies and headers too' : `Search bodies and headers for ${keys[0]}`}
            </a>
          </p>
        </>
      )}
      <RelatedNote list={list} />
      {others.length === 0 ? null : (
        <p>
          Other keys of these messages, to add to the timeline:
          {others.map(value => (
            <a key={value} class="link other" href={timelineLink([...keys, value])} title="Add its messages">
              {value}
            </a>
          ))}
          {others.length === 1 ? null : (
            <a class="link all" href={timelineLink([...keys, ...others])}>
              Add these {others.length}
            </a>
          )}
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
