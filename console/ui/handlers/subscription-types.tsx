// The types that a subscription's sources have received, to tick.
import type { JSX } from 'view'
import { call } from '../api'
import { ErrorBox, Stopped } from '../lib/page'
import { type Scan, useScan } from '../lib/scan'
import { subscribes } from './handlers'

// Received is a stored message of a chosen source.
export interface Received {
  id: string
  type: string
}

const limit = 500 // the API's largest page
const maxSources = 20 // each takes a request; more are read as one list of all sources
const maxTypes = 200

// useReceived reads the latest messages of each source, so that a busy source doesn't hide the types of a quiet one.
export function useReceived(sources: string[]): Scan<Received> {
  const all = sources.includes('*')
  const lists = all || sources.length > maxSources ? [''] : sources
  const read = async (cursor: string | undefined, signal: AbortSignal) => {
    const unread: Array<[source: string, cursor?: string]> = cursor ? JSON.parse(cursor) : lists.map(name => [name])
    const pages = await Promise.all(
      unread.map(([source, cursor]) => call('get', '/messages', { query: { source, cursor, limit }, signal }))
    )
    const rest = pages.flatMap(({ next }, i) => (next === undefined ? [] : [[unread[i]![0], next]]))
    const messages = pages.flatMap(p => p.items).filter(m => subscribes({ sources }, m.source))
    return {
      items: messages.map(m => ({ id: m.id, type: m.message_type })),
      next: rest.length === 0 ? undefined : JSON.stringify(rest)
    }
  }
  return useScan(read, sources.join(), Number.POSITIVE_INFINITY)
}

interface Props {
  received: Scan<Received>
  value: string[]
  onChange: (types: string[]) => void
}

export function ReceivedTypes({ received, value, onChange }: Props): JSX.Element | null {
  // The field of patterns has one type on each line.
  const types = [...new Set(received.data?.items.map(m => m.type))].filter(t => !t.includes('\n'))
  if (types.length === 0 && !received.stopped) return <ErrorBox error={received.error} retry={received.reload} />
  // With * in the list, a ticked type would change nothing.
  const toggle = (type: string) =>
    onChange(value.includes(type) ? value.filter(t => t !== type) : [...value.filter(t => t !== '*'), type])
  return (
    <fieldset class="received">
      <legend>
        Received so far <small>{value.includes('*') ? 'tick some to get only those' : 'tick to add'}</small>
      </legend>
      <div>
        {types
          .slice(0, maxTypes)
          .sort()
          .map(type => (
            <label key={type}>
              <input type="checkbox" checked={value.includes(type)} onChange={() => toggle(type)} />
              <span>{type === '' ? <i>no type</i> : type}</span>
            </label>
          ))}
      </div>
      {types.length > maxTypes ? <p class="hint">These are the latest {maxTypes} types.</p> : null}
      <ErrorBox error={received.error} retry={received.reload} />
      <Stopped of={received} text="Older messages may have other types." />
    </fieldset>
  )
}
