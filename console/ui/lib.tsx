// What all pages share: where we are, loading, times, statuses, dialogs.
import { type ComponentChildren, type JSX, useCallback, useEffect, useLayoutEffect, useRef, useState } from 'view'
import { type Asked, call, type Got, type Path, Refused, root, type Schemas, silence } from './api'

const base = root + '/console'

// The session cookie applies only under the path prefix, so add the prefix to a URL that lacks it.
if (!location.pathname.startsWith(base))
  history.replaceState(null, '', root + location.pathname + location.search + location.hash)

// go navigates without a page load. Filters use replace, so that the Back button leaves the list.
export function go(to: string, replace = false): void {
  history[replace ? 'replaceState' : 'pushState'](null, '', base + to)
  dispatchEvent(new PopStateEvent('popstate'))
}

// here returns the path of the current page, in the form that go accepts.
export const here = (): string => location.pathname.slice(base.length) || '/'

export function usePlace(): { path: string; query: URLSearchParams } {
  const read = () => ({
    path: here(),
    query: new URLSearchParams(location.search)
  })
  const [place, set] = useState(read)
  useEffect(() => {
    const moved = () => set(read())
    const click = (e: MouseEvent) => {
      const a = (e.target as Element).closest('a')
      if (
        a === null ||
        e.defaultPrevented ||
        e.button !== 0 ||
        e.metaKey ||
        e.ctrlKey ||
        e.shiftKey ||
        a.target !== '' ||
        a.hash !== '' ||
        !a.pathname.startsWith(base) ||
        a.origin !== location.origin
      )
        return
      e.preventDefault()
      go(a.pathname.slice(base.length) + a.search)
      scrollTo(0, 0)
    }
    addEventListener('popstate', moved)
    document.addEventListener('click', click)
    return () => {
      removeEventListener('popstate', moved)
      document.removeEventListener('click', click)
    }
  }, [])
  return place
}

export const link = (path: string, query: Record<string, string | undefined> = {}): string => {
  const q = new URLSearchParams(
    Object.entries(query).filter((e): e is [string, string] => e[1] !== undefined && e[1] !== '')
  )
  return base + path + (q.size > 0 ? '?' + q : '')
}

export interface Loaded<T> {
  data?: T
  current: T | undefined // data, unless the latest poll failed or is overdue; health uses only this
  error?: Refused
  busy: boolean
  reload: () => void
}

const overdue = 20e3 // milliseconds

// useLoad loads data and, if every is set, polls at that interval. It keeps the old data during a reload, so nothing
// flickers. It doesn't poll in a hidden tab, and it retries while inboxd is unreachable.
export function useLoad<T>(load: (signal: AbortSignal) => Promise<T>, key: string, every = 0): Loaded<T> {
  const [state, set] = useState<{ data?: T; at?: number; error?: Refused; busy: boolean }>({ busy: true })
  const [turn, again] = useState(0)
  useEffect(() => {
    const stop = new AbortController()
    const reload = () => again(n => n + 1)
    const shown = () => every > 0 && !document.hidden && reload()
    let timer = 0
    const rest = (ms: number) => {
      clearTimeout(timer)
      if (ms > 0) timer = setTimeout(() => (document.hidden ? rest(ms) : reload()), ms)
    }
    // The data is outdated if this poll starts late (the tab was hidden) or gets no response.
    set(s => ({ ...s, busy: true, at: document.hidden || Date.now() - s.at! < every + overdue ? s.at : undefined }))
    if (every > 0)
      timer = setTimeout(() => {
        set(s => ({ ...s, at: undefined }))
        rest(2 * overdue)
      }, overdue)
    load(stop.signal).then(
      data => {
        if (stop.signal.aborted) return
        set({ data, at: Date.now(), busy: false })
        rest(every)
      },
      (error: Refused) => {
        if (stop.signal.aborted) return
        set(s => ({ ...s, at: undefined, busy: false, error }))
        rest(error.problem.type === 'urn:inboxd:problem:unavailable' ? 3000 : every)
      }
    )
    addEventListener('signed-in', reload)
    document.addEventListener('visibilitychange', shown)
    return () => {
      stop.abort()
      clearTimeout(timer)
      removeEventListener('signed-in', reload)
      document.removeEventListener('visibilitychange', shown)
    }
  }, [key, turn, every])
  const current = state.at === undefined ? undefined : state.data
  return { ...state, current, reload: useCallback(() => again(n => n + 1), []) }
}

export const useGet = <P extends Path>(path: P, o: Asked<P> = {}, every = 0): Loaded<Got<P>> =>
  useLoad(async signal => await call('get', path, { ...o, signal }), path + JSON.stringify(o), every)

// useKeys handles keys that are pressed outside of fields.
export function useKeys(keys: Record<string, (e: KeyboardEvent) => void>): void {
  const latest = useRef(keys)
  latest.current = keys
  useEffect(() => {
    const press = (e: KeyboardEvent) => {
      if (e.ctrlKey || e.metaKey || e.altKey || (e.target as Element).closest('input,select,textarea,dialog') !== null)
        return
      latest.current[e.key]?.(e)
    }
    addEventListener('keydown', press)
    return () => removeEventListener('keydown', press)
  }, [])
}

// Times are shown in the browser's time zone or in UTC. Changing this preference reloads the page.
export const inUTC = localStorage.getItem('times') === 'UTC'
const format = (o: Intl.DateTimeFormatOptions) =>
  new Intl.DateTimeFormat('en-GB', inUTC ? { ...o, timeZone: 'UTC' } : o)
export const clock = format({ hour: '2-digit', minute: '2-digit', second: '2-digit' })
export const day = format({ day: 'numeric', month: 'short' })
const date = format({ day: 'numeric', month: 'short', year: 'numeric' })
const whole = format({ dateStyle: 'medium', timeStyle: 'long' })

export function ago(at: string | number): string {
  const s = (Date.now() - +new Date(at)) / 1000
  const [n, unit] =
    Math.abs(s) < 60
      ? [s, 's']
      : Math.abs(s) < 3600
        ? [s / 60, 'min']
        : Math.abs(s) < 172800
          ? [s / 3600, 'h']
          : [s / 86400, 'days']
  return s < 0 ? `in ${Math.ceil(-n)} ${unit}` : `${Math.floor(n)} ${unit} ago`
}

// justAfter returns the end of a time range that includes at. The API's times have microseconds, and its ranges
// exclude their end.
export const justAfter = (at: string): string => new Date(+new Date(at) + 1).toISOString()

export function Time({ at, relative = false }: { at: string; relative?: boolean }): JSX.Element {
  const t = new Date(at)
  const [then, now] = [date.format(t), date.format(new Date())]
  const on = then === now ? '' : then.slice(-4) === now.slice(-4) ? day.format(t) : then
  return (
    <time dateTime={at} title={`${whole.format(t)} · ${ago(at)} · ${t.toISOString()}`}>
      {relative ? ago(at) : `${on} ${clock.format(t)}`.trim()}
    </time>
  )
}

export const count = (c: Schemas['Count'] | number): string =>
  typeof c === 'number'
    ? c.toLocaleString('en')
    : (c.estimated === true ? '≈ ' : '') + c.count.toLocaleString('en') + (c.at_least === true ? '+' : '')
export const rate = (r: Schemas['Rate']): string =>
  (r.estimated === true ? '≈ ' : '') +
  r.per_minute.toLocaleString('en', { maximumFractionDigits: r.per_minute < 10 ? 1 : 0 })
export function bytes(n: number): string {
  const power = Math.min(4, Math.floor(Math.log2(n) / 10))
  return n < 1024 ? `${n} bytes` : `${(n / 1024 ** power).toFixed(1)} ${'KMGT'[power - 1]}iB`
}
// brief shortens a duration as Go writes it, such as 1m3.217s.
export const brief = (d = ''): string =>
  [...d.matchAll(/([\d.]+)(\D+)/g)]
    .slice(0, 2)
    .map(
      ([, n, unit], i) => `${+n! < 10 && i === 0 ? +(+n!).toFixed(1) : Math.floor(+n!)} ${unit === 'm' ? 'min' : unit}`
    )
    .join(' ')

// statuses has the label, colour, explanation and icon of each status. No status is shown by colour alone.
export const statuses: Record<string, [word: string, tone: string, about: string, shape: string]> = {
  MANUAL_REQUIRED: [
    'Parked',
    'bad',
    'Needs an operator: retry it, mark it as delivered or discard it',
    'M5.2 1.5h5.6l3.7 3.7v5.6l-3.7 3.7H5.2l-3.7-3.7V5.2zM8 4.6v4.2M8 11.2v.1'
  ],
  FAILED: [
    'Failed, will retry',
    'warn',
    'The last attempt failed, and another is scheduled',
    'M13.5 8A5.5 5.5 0 1 1 11.6 3.8M13.6 1.6v3.2h-3.2'
  ],
  PROCESSING: [
    'Processing',
    'busy',
    'An attempt is in flight',
    'M8 2.5a5.5 5.5 0 1 0 0 11a5.5 5.5 0 1 0 0-11M8 2.5v11'
  ],
  PENDING: ['Pending', 'wait', 'Ready to be sent', 'M8 2.5a5.5 5.5 0 1 0 0 11a5.5 5.5 0 1 0 0-11'],
  WAITING: ['Waiting', 'wait', 'Waits for an earlier message of its ordering key', 'M3 4.5h10M3 8h10M3 11.5h6'],
  DONE: ['Done', 'good', 'Delivered', 'M2.8 8.6l3.4 3.4l7-7.4'],
  DISCARDED: ['Discarded', 'quiet', 'An operator discarded it, or its handler was deleted', 'M4 4l8 8M12 4l-8 8'],
  DUPLICATE: ['Duplicate', 'quiet', 'An earlier message has the same business key', 'M2.5 5.5h8v8h-8zM5.5 5.3V2.5h8v8h-2.8'],
  UNROUTED: ['Unrouted', 'note', 'No handler subscribed to it', 'M2.5 8h7M7 5.2L9.8 8L7 10.8M13.2 3.5v9']
}

export function Status({ of, label }: { of: string; label?: string }): JSX.Element {
  const [word, tone, about, shape] = statuses[of] ?? [of, 'quiet', '', 'M8 8v.1']
  return (
    <span class={`status ${tone}`} title={`${label === undefined ? '' : word + '. '}${about} (${of})`}>
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={shape} />
      </svg>
      {label ?? word}
      {label === undefined ? null : <span class="sr">: {word}</span>}
    </span>
  )
}

// MessageStatus is never green for a message with a discarded delivery, whose status is DONE too.
export function MessageStatus({ of: m }: { of: Schemas['Message'] }): JSX.Element {
  if (m.status !== 'DONE' || !m.discarded) return <Status of={m.status} />
  const some = m.deliveries?.some(d => d.status === 'DONE')
  return some ? <Mark tone="note" word="Partly discarded" /> : <Status of="DISCARDED" />
}

const marks: Record<string, string> = {
  good: 'DONE',
  warn: 'FAILED',
  bad: 'MANUAL_REQUIRED',
  wait: 'WAITING',
  note: 'DISCARDED',
  quiet: 'PENDING'
}

// Mark shows a state that isn't a delivery status, with the same colours and icons.
export function Mark({
  tone,
  word,
  about,
  shape
}: {
  tone: string
  word: string
  about?: string
  shape?: string | undefined
}): JSX.Element {
  return (
    <span class={`status ${tone}`} title={about}>
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={shape ?? statuses[marks[tone]!]![3]} />
      </svg>
      {word}
    </span>
  )
}

export function Trouble({ error, retry }: { error: Refused | undefined; retry?: () => void }): JSX.Element | null {
  if (error === undefined) return null
  return (
    <div class={error.message === silence ? 'trouble silence' : 'trouble'} role="alert">
      <b>{error.problem.title}</b> {error.problem.detail}
      {error.problem.errors?.map(f => (
        <div key={f.field}>
          <code>{f.field}</code> {f.detail}
        </div>
      ))}
      {retry === undefined ? null : (
        <button type="button" onClick={retry}>
          Try again
        </button>
      )}
    </div>
  )
}

// copy puts text on the clipboard. Browsers offer navigator.clipboard only over HTTPS and on localhost.
export async function copy(text: string): Promise<void> {
  if (isSecureContext) return await navigator.clipboard.writeText(text)
  const give = (e: ClipboardEvent) => {
    e.clipboardData?.setData('text/plain', text)
    e.preventDefault()
  }
  document.addEventListener('copy', give)
  document.execCommand('copy')
  document.removeEventListener('copy', give)
}

export function Copy({
  text,
  label = 'Copy',
  children
}: {
  text: string | (() => string)
  label?: string
  children?: ComponentChildren
}): JSX.Element {
  const [done, set] = useState(false)
  return (
    <button
      type="button"
      class={children === undefined ? 'copy' : ''}
      aria-label={children === undefined ? label : undefined}
      title={label}
      onClick={() => {
        void copy(typeof text === 'string' ? text : text()).then(() => {
          set(true)
          setTimeout(() => set(false), 1200)
        })
      }}
    >
      {done
        ? 'Copied'
        : (children ?? (
            <svg viewBox="0 0 16 16" aria-hidden="true">
              <path d="M5.5 5.5h8v8h-8zM10.4 5.3V2.5h-8v8h2.9" />
            </svg>
          ))}
    </button>
  )
}

// Ask is a dialog that says what will happen, and takes the reason for the audit, where the call has one.
export function Ask({
  title,
  act,
  danger = false,
  close,
  onAct,
  children,
  ready = true,
  why = true
}: {
  title: string
  act: string
  danger?: boolean
  close: () => void
  onAct: (reason: string, fields: FormData) => Promise<unknown>
  children?: ComponentChildren
  ready?: boolean
  why?: boolean
}): JSX.Element {
  const box = useRef<HTMLDialogElement>(null)
  const [error, fail] = useState<Refused>()
  const [busy, work] = useState(false)
  useLayoutEffect(() => box.current?.showModal(), [])
  return (
    <dialog ref={box} onClose={close} aria-label={title}>
      <form
        method="dialog"
        onSubmit={e => {
          e.preventDefault()
          work(true)
          const fields = new FormData(e.currentTarget as HTMLFormElement)
          onAct((fields.get('reason') as string | null) ?? '', fields).then(close, (e: unknown) => {
            fail(e as Refused)
            work(false)
          })
        }}
      >
        <h2>{title}</h2>
        {children}
        {why ? (
          <label class="wide">
            Reason <small>optional; recorded in the audit</small>
            <input name="reason" maxLength={500} autocomplete="off" />
          </label>
        ) : null}
        <Trouble error={error} />
        <footer>
          <button type="button" onClick={() => box.current?.close()}>
            Cancel
          </button>
          <button class={danger ? 'danger' : 'primary'} disabled={busy || !ready}>
            {act}
          </button>
        </footer>
      </form>
    </dialog>
  )
}

// Table is a list with text columns followed by number columns.
export const Table = (p: { words: string[]; numbers: string[]; children?: ComponentChildren }): JSX.Element => (
  <div class="wide-table">
    <table class="list">
      <thead>
        <tr>
          {[...p.words, ...p.numbers].map((word, i) => (
            <th key={word} scope="col" class={i < p.words.length ? '' : 'number'}>
              {word}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{p.children}</tbody>
    </table>
  </div>
)

// Fact is one entry of a description list.
export const Fact = ({ word, children }: { word: string; children?: ComponentChildren }): JSX.Element => (
  <div>
    <dt>{word}</dt>
    <dd>{children}</dd>
  </div>
)

// Once shows a secret that the API returns only once. The console doesn't store it.
export function Once({ text, label }: { text: string; label: string }): JSX.Element {
  return (
    <span class="field once">
      <code>{text}</code> <Copy text={text} label={label} />
      <small>Shown only once.</small>
    </span>
  )
}

// Changes is a table of changed fields with their old and new values.
export function Changes({ of }: { of: Array<[field: string, before: string, now: string]> }): JSX.Element {
  return (
    <table class="compare">
      <thead>
        <tr>
          <th scope="col">Field</th>
          <th scope="col">Before</th>
          <th scope="col">Now</th>
        </tr>
      </thead>
      <tbody>
        {of.map(([field, before, now]) => (
          <tr key={field}>
            <th scope="row">{field}</th>
            <td>
              <del>{before}</del>
            </td>
            <td>
              <ins>{now}</ins>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)

// sentence capitalizes a text from the API and adds a full stop if it has none.
export const sentence = (text: string): string => capital(text).replaceAll("'", '’') + (/[.?!]$/.test(text) ? '' : '.')
