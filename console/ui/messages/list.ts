// Loading a list of messages, page by page or by a search.
import { useEffect, useRef, useState } from 'view'
import { ApiError, call, type Schemas } from '../api'
import { useOutdated } from '../lib/fresh'
import type { By, Filter } from './filters'

type Message = Schemas['Message']

// Lookup is what a lookup finds besides its messages.
interface Lookup {
  values?: string[] // the other keys of the messages
  moreRelated?: boolean | undefined // older related messages may be missing
  numbered?: Message | undefined // has the key as its number, which rarely means that it is about that order
  indexing?: string[] | undefined // the sources whose stored messages aren't all indexed yet
}

interface Found extends Lookup {
  key: string // identifies the query
  pages: number
  items: Message[]
  next?: string | undefined
  stopped?: boolean // the latest page was short, although older messages may match
  searched: number
  until?: string | undefined
  failed: number
  failure?: string | undefined
  unsearched: number
  unsearchedDetail?: string | undefined
}

export const pageSize = 50
export const maxSelected = 500 // the most messages that a filter can name

export interface List {
  key: string
  found: Found | undefined
  error: ApiError | undefined
  busy: boolean
  more: () => void // loads pages until one has a match or none is left
  stop: () => void
  refresh: () => void // updates the statuses of the first rows, which stay even if they no longer match
}

// The most recent list. The Back button loads as many pages again. No row is kept, because it may have been erased.
let last: { key: string; pages: number; ids: string[] } | undefined

// neighbours returns a message's neighbours in the list from which it was opened.
export const neighbours = (id: string): { newer: string | undefined; older: string | undefined } | undefined => {
  const ids = last?.ids ?? []
  const n = ids.indexOf(id)
  return n < 0 ? undefined : { newer: ids[n - 1], older: ids[n + 1] }
}

// isRelated is true of a row that only shares a match's ordering key. No action on the list covers it.
export const isRelated = (row: Message): boolean => row.match?.in === 'related'

// updated returns a row with its message's current state. The excerpt of a search is part of the erased text.
const updated = (row: Message, now: Message | undefined): Message =>
  now === undefined ? row : { ...now, match: now.erased_at === undefined || isRelated(row) ? row.match : undefined }

// newestFirst sorts the rows of a timeline. Two pages can have the same related message.
const newestFirst = (rows: Message[]): Message[] =>
  [...new Map(rows.map(m => [m.id, m])).values()].sort((a, b) => b.id.localeCompare(a.id, 'en', { numeric: true }))

const retryAfter = 3000 // milliseconds

type Page = Schemas['MessageList'] & Lookup

// lookUp finds the messages that have key or one of the others. It also tries key as a message's number.
async function lookUp(key: string, others: string[], cursor: string | undefined, signal: AbortSignal): Promise<Page> {
  const answer = await call('get', '/lookup', { query: { key, other_key: others, cursor, limit: pageSize }, signal })
  const { next, indexing, more_related: moreRelated } = answer
  const found = [...answer.items, ...(answer.related ?? [])]
  const items = found.map(f => f.message)
  const page = { items, next, indexing, moreRelated, values: found.flatMap(f => f.other_keys ?? []) }
  const head =
    cursor === undefined && /^[1-9]\d{0,17}$/.test(key)
      ? await call('get', '/messages/{id}/head', { path: { id: key }, signal }).catch((e: unknown) => {
          if (!(e instanceof ApiError) || e.problem.status !== 404) throw e
        })
      : undefined
  if (!head || items.some(m => m.id === head.message.id)) return page
  return { ...page, numbered: head.message }
}

export function useMessageList(
  filter: Filter,
  by: By | undefined,
  text: string | undefined,
  otherKeys: string[]
): List {
  const key = JSON.stringify([filter, by, text, otherKeys])
  const [state, setState] = useState<{ found?: Found; error?: ApiError; busy: boolean }>({ busy: true })
  const control = useRef(new AbortController())
  const [turn, setTurn] = useState(0)
  const load = async (from: Found | undefined, pages: number, signal: AbortSignal) => {
    let found: Found = from ?? { key, pages: 0, items: [], searched: 0, failed: 0, unsearched: 0 }
    const before = found.items.length
    const wantsMore = () => found.pages < pages || (from !== undefined && found.items.length === before)
    do {
      const cursor = found.next
      const page: Page =
        by === 'key'
          ? await lookUp(text!, otherKeys, cursor, signal)
          : await call('get', '/messages', {
              query: { ...filter, ...(by && { [by]: text }), cursor, limit: pageSize } as never,
              signal
            })
      const items = [...found.items, ...page.items]
      found = {
        key,
        pages: found.pages + 1,
        items: by === 'key' ? newestFirst(items) : items,
        next: page.next,
        stopped: page.next !== undefined && page.items.length < pageSize,
        values: [...(found.values ?? []), ...(page.values ?? [])],
        moreRelated: found.moreRelated || page.moreRelated,
        numbered: found.numbered ?? page.numbered,
        indexing: page.indexing,
        searched: found.searched + (page.searched?.messages ?? 0),
        until: page.searched?.until,
        failed: found.failed + (page.searched?.failed ?? 0),
        failure: found.failure ?? page.searched?.failure,
        unsearched: found.unsearched + (page.searched?.unsearched ?? 0),
        unsearchedDetail: found.unsearchedDetail ?? page.searched?.unsearched_detail
      }
      last = { key, pages: found.pages, ids: found.items.map(m => m.id) }
      history.replaceState('listed', '') // marks this entry of the browser's history
      setState({ found, busy: true })
    } while (wantsMore() && found.next !== undefined)
    setState({ found, busy: false })
  }
  // The previous list's rows stay visible only while the new list loads.
  const own = (found: Found | undefined) => (found?.key === key ? found : undefined)
  const begin = (from: Found | undefined, pages = 1) => {
    control.current.abort()
    const { signal } = (control.current = new AbortController())
    setState(s => ({ found: s.found, busy: true }))
    load(from, pages, signal).catch((error: unknown) => {
      if (!signal.aborted) setState(s => ({ found: from && own(s.found), busy: false, error: error as ApiError }))
    })
  }
  const more = () => begin(own(state.found))
  const refresh = async () => {
    const messages = state.found?.items.slice(0, maxSelected).map(m => m.id) ?? []
    if (messages.length === 0) return

    const { items } = await call('get', '/messages', { query: { messages: messages.join(), limit: maxSelected } })
    const now = new Map(items.map(m => [m.id, m]))
    const update = (found: Found) => ({ ...found, items: found.items.map(row => updated(row, now.get(row.id))) })
    setState(s => ({ ...s, found: s.found && update(s.found) }))
  }

  useEffect(() => {
    const isBack = last?.key === key && history.state === 'listed' && state.found === undefined
    begin(undefined, isBack ? last!.pages : 1)
    return () => control.current.abort()
  }, [key, turn])
  useOutdated(cause => {
    if (cause === 'question') setTurn(n => n + 1)
    else if (state.error !== undefined) more()
    else if (state.busy && own(state.found) === undefined) begin(undefined)
    else void refresh()
  })
  useEffect(() => {
    if (state.error?.problem.type !== 'urn:inboxd:problem:unavailable') return
    const timer = setTimeout(more, retryAfter)
    return () => clearTimeout(timer)
  }, [state.error])

  return {
    key,
    found: state.found,
    error: state.error,
    busy: state.busy,
    more,
    refresh,
    stop: () => {
      control.current.abort()
      setState(s => ({ ...s, busy: false }))
    }
  }
}
