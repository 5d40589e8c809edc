// The filters and the search field above lists.
import { type JSX, useEffect, useRef, useState } from 'view'
import type { Schemas } from '../api'
import { count } from '../lib/format'
import { inUTC } from '../lib/time'

export type Filter = Record<string, string | undefined>

// Matches has the parameters that select what a list shows. Those of a timeline have a list of keys.
export interface Matches {
  [name: string]: string | string[] | undefined
  status?: string | undefined
  messages?: string | undefined
  except?: string | undefined
}

// bodyFilter converts the parameters of a list to the filter of an erasure, which a job extends.
export function bodyFilter({ status, messages, except, notices, ...rest }: Matches): Schemas['ErasureFilter'] {
  return {
    ...rest,
    status: status?.split(',') as Schemas['ErasureFilter']['status'],
    messages: messages?.split(','),
    except: except?.split(','),
    notices: notices === undefined ? undefined : notices === 'true'
  }
}

export const searches = {
  key: ['Number or key', 'Order number, id or any key'],
  text: ['Text', 'Text in the body or a header'],
  expression: ['Expression', 'body.data.object.amount > 1000']
} as const
export type By = keyof typeof searches

// TimeRange edits the filters prefix + from and prefix + to. Until one is set, it is a button that starts span ago.
export function TimeRange(p: {
  name: string
  prefix: string
  filter: Filter
  span: number // milliseconds
  set: (change: Filter) => void
}): JSX.Element {
  const [from, to] = [p.prefix + 'from', p.prefix + 'to']
  const [opened, setOpened] = useState(false)
  const open = () => {
    setOpened(true)
    p.set({ [from]: new Date(Math.floor((Date.now() - p.span) / 60e3) * 60e3).toISOString() })
  }
  return p.filter[from] === undefined && p.filter[to] === undefined ? (
    <button type="button" onClick={open}>
      Time {p.name.toLowerCase()}
    </button>
  ) : (
    <>
      <TimeBound name={p.name + ' from'} at={p.filter[from]} focus={opened} set={at => p.set({ [from]: at })} />
      <TimeBound name={p.name + ' to'} at={p.filter[to]} set={at => p.set({ [to]: at })} />
    </>
  )
}

// TimeBound edits the start or end of a list's time range, in the time zone that the console displays.
function TimeBound(p: { name: string; at?: string; focus?: boolean; set: (at?: string) => void }): JSX.Element {
  const { name, at, set } = p
  const field = useRef<HTMLInputElement>(null)
  useEffect(() => {
    if (field.current === document.activeElement) return // don't overwrite a date while the user types it
    const t = new Date(at ?? '')
    const offset = inUTC ? 0 : t.getTimezoneOffset()
    field.current!.valueAsNumber = Math.floor(+t / 1000) * 1000 - offset * 60e3
  }, [at])
  useEffect(() => {
    if (p.focus) field.current!.focus()
  }, [])
  return (
    <label class={at === undefined ? 'choice' : 'choice on'}>
      <span>{name}</span>
      <input
        ref={field}
        type="datetime-local"
        step={1}
        onChange={({ currentTarget: { value, validity } }) => {
          if (validity.valid) set(new Date(value + (inUTC ? 'Z' : '')).toJSON() ?? undefined)
        }}
      />
    </label>
  )
}

// Search is a text field with a choice of search type. Keys are indexed; the content of messages is not.
export function Search({
  by = 'key',
  text,
  field,
  set
}: {
  by: By | undefined
  text: string
  field: { current: HTMLInputElement | null }
  set: (change: Filter) => void
}): JSX.Element {
  const [kind, setKind] = useState<By>(by)
  return (
    <form
      role="search"
      class="search"
      onSubmit={e => {
        e.preventDefault()
        const text = field.current!.value.trim()
        set({ key: undefined, text: undefined, expression: undefined, live: undefined, [kind]: text })
      }}
    >
      <select
        aria-label="Search by"
        value={kind}
        onChange={e => {
          setKind(e.currentTarget.value as By)
          field.current?.focus()
        }}
      >
        {Object.entries(searches).map(([v, [word]]) => (
          <option key={v} value={v}>
            {word}
          </option>
        ))}
      </select>
      <input
        ref={field}
        type="search"
        class={kind === 'expression' ? 'mono' : ''}
        defaultValue={text}
        aria-label={searches[kind][0]}
        placeholder={searches[kind][1]}
        autocomplete="off"
        spellcheck={false}
      />
      <kbd>/</kbd>
    </form>
  )
}

export function Choice({
  name,
  value,
  options,
  onPick
}: {
  name: string
  value: string | undefined
  options: Array<[string, string]>
  onPick: (v: string) => void
}): JSX.Element {
  return (
    <label class={value === undefined ? 'choice' : 'choice on'}>
      <span>{name}</span>
      <select value={value ?? ''} onChange={e => onPick(e.currentTarget.value)}>
        <option value="">any</option>
        {value !== undefined && !options.some(o => o[0] === value) ? <option value={value}>{value}</option> : null}
        {options.map(([v, word]) => (
          <option key={v} value={v}>
            {word}
          </option>
        ))}
      </select>
    </label>
  )
}

export const Chip = ({ name, value, drop }: { name: string; value: string; drop: () => void }): JSX.Element => (
  <span class="choice on">
    <span>{name}</span> <b>{value}</b>{' '}
    <button type="button" aria-label={`Remove the filter ${name}`} onClick={drop}>
      ×
    </button>
  </span>
)

// useNameFilter keeps a long list short: it returns its first rows, a field that filters by name, and a button for more.
export function useNameFilter<T extends { name: string }>(all: T[]) {
  const [text, setText] = useState('')
  const [most, setMost] = useState(50)
  const found = all.filter(one => one.name.includes(text.trim().toLowerCase()))
  return {
    rows: found.slice(0, most),
    field:
      all.length <= 10 && text === '' ? null : (
        <input
          type="search"
          aria-label="Filter by name"
          placeholder="Filter by name"
          onInput={e => setText(e.currentTarget.value)}
        />
      ),
    more:
      found.length > most ? (
        <p class="pages">
          <button type="button" onClick={() => setMost(most + 200)}>
            Show more ({count(found.length - most)} left)
          </button>
        </p>
      ) : null
  }
}
