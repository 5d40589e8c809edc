// The host beside a handler's name. inboxd connect names a handler after its provider, although it is the user's app.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { useGet } from '../lib/load'

type Handlers = Array<Schemas['Handler']> | undefined

// hostOf returns "" for a handler without an HTTP URL.
export const hostOf = (h: Schemas['Handler'] | undefined): string =>
  /^https?:\/\/([^/?#]+)/.exec(h?.url ?? '')?.[1] ?? ''

export const hostIn = (handlers: Handlers, name: string | undefined): string =>
  hostOf(handlers?.find(h => h.name === name))

export const Host = ({ of }: { of: string }): JSX.Element | null =>
  of === '' ? null : (
    <small class="host" title={of}>
      {of}
    </small>
  )

// useWithHost returns a function that adds the host to a handler's name, once the handlers are loaded.
export function useWithHost(): (name: string) => string {
  const handlers = useGet('/handlers').data?.items
  return name => {
    const host = hostIn(handlers, name)
    return host === '' ? name : `${name} (${host})`
  }
}
