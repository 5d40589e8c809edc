// Loading a list of messages: page by page, by a search, and live.
import { useEffect, useRef, useState } from 'view'
import { call, Refused, root, type Schemas } from './api'
import { type By, type Filter, keys } from './filters'

type Message = Schemas['Message']

interface Found {
  key: string // identifies the query
  items: Message[]
  next?: string | undefined
  searched: number
  until?: string | undefined
  failed: number
  failure?: string | undefined
}

export interface List {
  key: string
  found: Found | undefined
  error: Refused | undefined
  busy: boolean
  more: () => void // loads pages until one has a match or none is left
  stop: () => void
}

// The most recent list. The Back button restores it, including the progress of a search.
let last: Found | undefined

// beside returns a message's neighbours in the list from which it was opened.
export const beside = (id: string): { newer: string | undefined; older: string | undefined } | undefined => {
  const items = last?.items ?? []
  const n = items.findIndex(m => m.id === id)
  return n < 0 ? undefined : { newer: items[n - 1]?.id, older: items[n + 1]?.id }
}

// remember updates a message in the most recent list.
export function remember(m: Message): void {
  if (last !== undefined) last.items = last.items.map(old => (old.id === m.id ? m : old))
}

// lookUp finds the messages that have a key. A key of digits can be inboxd's number, a provider's id, or both.
async function lookUp(key: string, cursor: string | undefined, signal: AbortSignal): Promise<Schemas['MessageList']> {
  const { items, next } = await call('get', '/lookup', { query: { key, cursor, limit: 50 }, signal })
  const numbered =
    cursor === undefined && /^[1-9]\d{0,17}$/.test(key)
      ? await call('get', '/messages/{id}/head', { path: { id: key }, signal }).catch((e: unknown) => {
          if (!(e instanceof Refused) || e.problem.status !== 404) throw e
        })
      : undefined
  return { items: [numbered ?? [], items].flat().map(i => i.message), next }
}

export function useFound(filter: Filter, by: By | undefined, text: string | undefined): List {
  const key = JSON.stringify([filter, by, text])
  const [state, set] = useState<{ found?: Found; error?: Refused; busy: boolean }>({ busy: true })
  const control = useRef(new AbortController())
  const load = async (from: Found | undefined, signal: AbortSignal) => {
    let found = from ?? { key, items: [], searched: 0, failed: 0 }
    const before = found.items.length
    do {
      const cursor = found.next
      const page =
        by === 'key'
          ? await lookUp(text!, cursor, signal)
          : await call('get', '/messages', {
              query: { ...filter, ...(by && { [by]: text }), cursor, limit: 50 } as never,
              signal
            })
      found = {
        key,
        items: [...found.items, ...page.items],
        next: page.next,
        searched: found.searched + (page.searched?.messages ?? 0),
        until: page.searched?.until,
        failed: found.failed + (page.searched?.failed ?? 0),
        failure: found.failure ?? page.searched?.failure
      }
      last = found
      history.replaceState('listed', '') // marks this entry of the browser's history
      set({ found, busy: true })
    } while (from !== undefined && found.items.length === before && found.next !== undefined)
    set({ found, busy: false })
  }
  // The previous list's rows stay visible only while the new list loads.
  const own = (found: Found | undefined) => (found?.key === key ? found : undefined)
  const begin = (from: Found | undefined) => {
    control.current.abort()
    const { signal } = (control.current = new AbortController())
    set(s => ({ found: s.found, busy: true }))
    load(from, signal).catch((error: unknown) => {
      if (!signal.aborted) set(s => ({ found: own(s.found), busy: false, error: error as Refused }))
    })
  }
  useEffect(() => {
    if (last?.key === key && history.state === 'listed') set({ found: last, busy: false })
    else begin(undefined)
    return () => control.current.abort()
  }, [key])
  return {
    key,
    found: state.found,
    error: state.error,
    busy: state.busy,
    more: () => begin(own(state.found)),
    stop: () => {
      control.current.abort()
      set(s => ({ ...s, busy: false }))
    }
  }
}

export const mostLive = 200 // the most rows that the live stream adds

type Told = ReadonlyMap<string, ReadonlyMap<string, Schemas['Delivery']>> // by message and handler

// asTold returns a message with the delivery updates from the stream applied.
export function asTold(m: Message, told: Told): Message {
  const since = told.get(m.id)
  if (since === undefined) return m
  const byHandler = new Map(m.deliveries?.map(d => [d.handler, d]))
  for (const d of since.values())
    byHandler.set(d.handler, { ...d, response_status: d.last_response_status ?? d.response_status })
  const deliveries = [...byHandler.values()]
  const discarded = deliveries.some(d => d.status === 'DISCARDED')
  const order = ['MANUAL_REQUIRED', 'PROCESSING', 'FAILED', 'PENDING', 'WAITING'] as const
  return { ...m, deliveries, discarded, status: order.find(s => deliveries.some(d => d.status === s)) ?? 'DONE' }
}

// useTail streams new messages and delivery updates. It closes the stream while the page is hidden, because a browser
// opens at most six connections to a host and each stream uses one.
export function useTail(
  live: boolean,
  filter: Filter,
  { key, found }: List
): { fresh: Message[]; told: Told; state: string } {
  // Streamed rows stay when Live is switched off, because users switch it off to read them.
  const nothing = { key, fresh: [] as Message[], told: new Map() as Told }
  const [kept, set] = useState(nothing)
  const heard = kept.key === key ? kept : nothing
  useEffect(() => set(nothing), [key])
  const [state, tell] = useState('')
  const shown = useRef<{ listed: Message[]; since?: string }>({ listed: [] })
  shown.current = { listed: found?.items ?? [], since: (heard.fresh[0] ?? found?.items[0])?.received_at }
  const on = live && found?.key === key
  useEffect(() => {
    if (!on) {
      tell('')
      return
    }
    let stream: EventSource | undefined
    let [timer, again, over] = [0, 0, false]
    const { source, handler, status, message_type } = filter
    // The stream has no filter for keys.
    const fits = (m: Message) => keys.every(k => filter[k] === undefined || m[k] === filter[k])
    const open = () => {
      stream?.close()
      clearTimeout(again)
      if (document.hidden) return
      const asked = { source, handler, status, message_type, since: shown.current.since }
      const query = new URLSearchParams(Object.entries(asked).filter((e): e is [string, string] => e[1] !== undefined))
      stream = new EventSource(root + '/api/v1/tail?' + query)
      stream.onopen = () => tell('on')
      stream.onerror = () => {
        tell('off')
        if (stream?.readyState === EventSource.CLOSED) again = setTimeout(open, 5000) // the server refused the stream
      }
      let [messages, deliveries]: [Message[], Array<Schemas['Delivery']>] = [[], []]
      const flush = async () => {
        const [m, d] = [messages.reverse(), deliveries]
        ;[messages, deliveries] = [[], []]
        // The stream reports a message only when it is stored. A message that was parked later didn't match the status
        // filter then, so query the list again.
        if (status !== undefined && d.length > 0) {
          const query = { ...filter, limit: 50 } as never
          m.push(...((await call('get', '/messages', { query }).catch(() => undefined))?.items ?? []))
        }
        if (over) return
        timer = messages.length + deliveries.length > 0 ? setTimeout(flush, 250) : 0
        set(before => {
          const known = new Set([...before.fresh, ...shown.current.listed].map(x => x.id))
          const fresh = [...m.filter(x => fits(x) && !known.has(x.id) && known.add(x.id)), ...before.fresh].slice(
            0,
            mostLive
          )
          const told = new Map([...before.told].filter(([id]) => known.has(id)))
          for (const one of d) told.set(one.message, new Map([...(told.get(one.message) ?? []), [one.handler, one]]))
          return { key, fresh, told }
        })
      }
      const hear = (take: (text: string) => void) => (e: MessageEvent<string>) => {
        take(e.data)
        if (timer === 0) timer = setTimeout(flush, 250)
      }
      stream.addEventListener(
        'message',
        hear(text => messages.push(JSON.parse(text)))
      )
      stream.addEventListener(
        'delivery',
        hear(text => deliveries.push(JSON.parse(text)))
      )
    }
    open()
    document.addEventListener('visibilitychange', open)
    return () => {
      over = true
      stream?.close()
      clearTimeout(timer)
      clearTimeout(again)
      document.removeEventListener('visibilitychange', open)
    }
  }, [on, key])
  return { ...heard, state }
}
