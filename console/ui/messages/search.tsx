// The progress of a message search, and the empty states of the list.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { count } from '../lib/format'
import { link } from '../lib/router'
import { clock, day } from '../lib/time'
import type { Me } from '../signin'
import type { By, Filter } from './filters'
import type { List } from './list'

const moment = (at: string) => {
  const t = new Date(at)
  return (day.format(t) === day.format(new Date()) ? '' : day.format(t) + ' ') + clock.format(t)
}

const searchedBy = (by: By | undefined): boolean => by === 'text' || by === 'expression'

// SearchProgress shows the progress of a search.
export function SearchProgress({ list: { found, busy }, by }: { list: List; by: By | undefined }): JSX.Element | null {
  if (!searchedBy(by)) return null
  return (
    <p class="searched" role="status">
      {found === undefined || (busy && found.searched === 0) ? (
        'Searching…'
      ) : (
        <>
          Searched {count(found.searched)} {found.searched === 1 ? 'message' : 'messages'}
          {found.until === undefined ? ', which is all of them' : <> back to {moment(found.until)}</>}.
          {found.failure === undefined ? null : (
            <>
              {' '}
              The expression failed on {count(found.failed)} of them: <code>{found.failure}</code>
            </>
          )}
          {found.unsearched === 0
            ? null
            : ` ${count(found.unsearched)} of them couldn’t be searched completely: ${found.unsearchedDetail}.`}
        </>
      )}
    </p>
  )
}

export const More = ({ list, by }: { list: List; by: By | undefined }): JSX.Element =>
  list.busy ? (
    <button type="button" onClick={list.stop}>
      Stop
    </button>
  ) : (
    <button type="button" onClick={list.more}>
      {searchedBy(by) || list.found?.stopped ? 'Search further back' : 'Show older ones'}
    </button>
  )

const maxKeyless = 8 // sources that a failed search names

export function EmptyList({
  list,
  any,
  by,
  text,
  me,
  set,
  sources
}: {
  list: List
  any: boolean
  by: By | undefined
  text: string | undefined
  me: Me
  set: (change: Filter) => void
  sources: Array<Schemas['Source']>
}): JSX.Element {
  const goesOn = list.found?.next !== undefined
  const keyless = by === 'key' ? sources.filter(s => !s.lookup_keys?.length && !s.sheet_lookup_keys?.length) : []
  return (
    <div class="empty">
      <h2>{goesOn ? 'No match in the latest messages' : any ? 'No message matches' : 'No messages yet'}</h2>
      <p>
        {goesOn
          ? 'The search stopped early, so older messages may match.'
          : !any
            ? 'They appear here as soon as a provider sends one.'
            : by === 'key'
              ? 'No message has this key or provider’s id.'
              : 'Remove a filter, or choose another time.'}
      </p>
      {goesOn ? (
        <More list={list} by={by} />
      ) : by === 'key' ? (
        <button type="button" onClick={() => set({ key: undefined, text })}>
          Search for it in bodies and headers
        </button>
      ) : any ? (
        <a class="button" href={link('/messages')}>
          Clear the filters
        </a>
      ) : me.may('admin') ? (
        <a class="button" href={link('/start')}>
          Connect a provider
        </a>
      ) : null}
      {keyless.length === 0 ? null : (
        <p class="keyless">
          An order number is found only in sources that have lookup keys.{' '}
          {me.may('admin') ? 'Set the lookup keys of ' : 'Ask an admin to set those of '}
          {keyless.slice(0, maxKeyless).map((s, n) => (
            <>
              {n > 0 ? ', ' : ''}
              <a class="link" href={link('/sources/' + s.name, { show: 'lookup_keys' })}>
                {s.name}
              </a>
            </>
          ))}
          {keyless.length > maxKeyless ? (
            <>
              {' or '}
              <a class="link" href={link('/sources')}>
                another source
              </a>
            </>
          ) : null}
          .
        </p>
      )}
    </div>
  )
}
