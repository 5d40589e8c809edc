// Reading lists that have pages. The server scans a limited number of rows for each page, so a short or empty page with
// a cursor doesn't mean that there are no more matches.
import { useState } from 'view'
import { call, type GetOptions, type GetResult, type Path } from '../api'
import { type Loaded, useLoad } from './load'

export interface Page<T> {
  items: T[]
  next?: string | undefined
}

export type Scan<T> = Loaded<Page<T>> & {
  stopped: boolean // it has fewer items than were wanted, and hasn't reached the end of the list
  searching: boolean // the user has asked to go on, and the result hasn't arrived
  further: () => void
}

const growth = 5 // each request to go on allows this many times as many pages
const slowestPoll = 60e3 // milliseconds

// useScan reads one page. If the user asks to go on, it reads more pages until it has the wanted number of items. Every
// load begins at the first page, so that no new item is missed. A deeper scan is therefore polled less often.
export function useScan<T>(
  read: (cursor: string | undefined, signal: AbortSignal) => Promise<Page<T>>,
  key: string,
  wanted: number,
  every = 0
): Scan<T> {
  const [asked, setAsked] = useState({ key, pages: 1 })
  const pages = asked.key === key ? asked.pages : 1
  const list = useLoad(
    async signal => {
      let { items, next } = await read(undefined, signal)
      for (let n = 1; n < pages && next !== undefined && items.length < wanted; n++) {
        const page = await read(next, signal)
        items = [...items, ...page.items]
        next = page.next
      }
      return { items, next, pages }
    },
    `${key} ${pages}`,
    Math.min(every * pages, slowestPoll)
  )
  return {
    ...list,
    stopped: list.data?.next !== undefined && list.data.items.length < wanted,
    searching: list.busy && list.data?.pages !== pages,
    further: () => setAsked({ key, pages: pages * growth })
  }
}

type Item<P extends Path> = GetResult<P> extends Page<infer T> ? T : never

// useList is useScan for a list of the API. It wants as many items as the query's limit.
export function useList<P extends Path>(
  path: P,
  o: GetOptions<P> & { query: { limit: number; cursor?: string | undefined } },
  every = 0
): Scan<Item<P>> {
  const read = async (cursor = o.query.cursor, signal: AbortSignal) =>
    (await call('get', path, { ...o, query: { ...o.query, cursor }, signal })) as Page<Item<P>>
  return useScan(read, path + JSON.stringify(o), o.query.limit, every)
}
