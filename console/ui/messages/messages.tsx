// All messages, newest first. Every filter is in the URL, so a list can be sent to a colleague.
import { type JSX, useEffect, useRef, useState } from 'view'
import type { Schemas } from '../api'
import { rangeOf, TrafficCharts } from '../health/charts'
import { useKeys } from '../lib/keys'
import { useGet } from '../lib/load'
import { ErrorBox, Loading, stoppedText } from '../lib/page'
import { link, navigate } from '../lib/router'
import { MessageStatus, statuses } from '../lib/status'
import { justAfter, Time } from '../lib/time'
import type { Me } from '../signin'
import { HandlersLine } from './deliveries-line'
import { keys, listFilters } from './filter-table'
import { type By, Chip, Choice, type Filter, type Matches, Search, searches, TimeRange } from './filters'
import { isRelated, maxSelected, useMessageList } from './list'
import { LookupNotes, Matched } from './lookup'
import { EmptyList, More, SearchProgress } from './search'
import { Selection } from './selection'
import { maxLiveRows, useTail, withUpdates } from './stream'

type Message = Schemas['Message']

// Picked is the selection: the toggled rows, or all matches except those.
interface Picked {
  all: boolean
  toggled: ReadonlySet<string>
}
const nothing: Picked = { all: false, toggled: new Set() }

export function Messages({ query, me }: { query: URLSearchParams; me: Me }): JSX.Element {
  const status = query.get('status')?.toUpperCase().replace('PARKED', 'MANUAL_REQUIRED')
  const q = (name: string) => (name === 'status' ? status : query.get(name)) || undefined // the API refuses ''
  const set = (change: Filter) => {
    // A key lookup searches all messages, so setting a key clears the filters, and setting a filter clears the key.
    const next = new URLSearchParams(change['key'] ? '' : query)
    if (listFilters.some(k => k in change)) next.delete('key')
    if (!next.has('key') || 'key' in change) next.delete('other_key')
    if ('from' in change) next.delete('last') // the chart's range no longer applies to the list
    for (const [k, v] of Object.entries(change)) v === undefined || v === '' ? next.delete(k) : next.set(k, v)
    navigate('/messages' + (next.size > 0 ? '?' + next : ''), true)
  }
  const sources = useGet('/sources')
  const handlers = useGet('/handlers')

  const by = (Object.keys(searches) as By[]).find(k => q(k) !== undefined)
  const filter: Filter = Object.fromEntries(listFilters.map(k => [k, q(k)]))
  // A source or a handler says whether notices are wanted.
  const offersNotices = by !== 'key' && q('source') === undefined && q('handler') === undefined
  if (offersNotices && q('notices') !== 'true') filter['notices'] = 'false'
  const otherKeys = by === 'key' ? query.getAll('other_key').filter(Boolean) : []
  const list = useMessageList(filter, by, by && q(by), otherKeys)
  const streams = by === undefined && ['to', 'delivered_from', 'delivered_to'].every(k => q(k) === undefined)
  const live = q('live') === '1' && streams
  const tail = useTail(live, filter, list)
  const full = tail.fresh.length === maxLiveRows // if so, there is a gap between the streamed rows and the list
  const seen = new Set<string>()
  const items = [...tail.fresh, ...(full ? [] : (list.found?.items ?? []))]
    .filter(m => !seen.has(m.id) && seen.add(m.id))
    .map(m => atHandler(withUpdates(m, tail.told), by === 'key' ? undefined : q('handler')))
  if (by === 'key') items.reverse() // a timeline

  const [at, setAt] = useState(-1)
  const [picked, setPicked] = useState(nothing)
  const isPicked = (id: string) => picked.all !== picked.toggled.has(id)
  const hasPicked = picked.all || picked.toggled.size > 0
  useEffect(() => {
    setAt(-1)
    setPicked(nothing)
  }, [list.key])
  const search = useRef<HTMLInputElement>(null)
  const move = (by: number) =>
    setAt(n => {
      const to = Math.max(0, Math.min(items.length - 1, n + by))
      document.querySelectorAll('tbody tr')[to]?.scrollIntoView({ block: 'nearest' })
      return to
    })
  const toggle = (id: string) => {
    const next = new Set(picked.toggled)
    if (!next.delete(id) && next.size < maxSelected) next.add(id)
    setPicked({ all: picked.all, toggled: next })
  }
  useKeys({
    j: () => move(1),
    k: () => move(-1),
    Enter: e => {
      const m = items[at]
      if (m !== undefined && (e.target as Element).closest('a, button') === null) navigate('/messages/' + m.id)
    },
    x: () => {
      const m = items[at]
      if (m !== undefined && me.may('operate') && !isRelated(m)) toggle(m.id)
    },
    l: () => set({ live: live ? undefined : '1' }),
    '/': e => {
      e.preventDefault()
      search.current?.focus()
    }
  })

  const any = by !== undefined || listFilters.some(k => q(k) !== undefined)
  const timelineKeys = by === 'key' ? [...new Set([q(by)!, ...otherKeys])] : []
  const matches: Matches = by === 'key' ? { key: timelineKeys } : { ...filter, ...(by && { [by]: q(by) }) }
  if (picked.toggled.size > 0) matches[picked.all ? 'except' : 'messages'] = [...picked.toggled].join()
  return (
    <>
      <header class="top">
        <h1>Messages</h1>
        <Search key={by} by={by} text={by === undefined ? '' : q(by)!} field={search} set={set} />
        <button
          type="button"
          class="live"
          aria-pressed={live}
          disabled={!streams}
          title={streams ? 'Show new messages as they arrive' : 'Not available with this search or time'}
          onClick={() => set({ live: live ? undefined : '1' })}
        >
          <i class={tail.state} />
          {tail.state === 'off' ? 'Connecting' : 'Live'}
        </button>
      </header>
      <div class="filters" role="group" aria-label="Filters">
        <Choice
          name="Status"
          value={q('status')}
          options={[
            ['MANUAL_REQUIRED,FAILED', 'Parked or failed'],
            ...Object.entries(statuses).map(([v, s]): [string, string] => [v, s[0]])
          ]}
          onPick={v => set({ status: v })}
        />
        <Choice
          name="Source"
          value={q('source')}
          options={(sources.data?.items ?? []).map(s => [s.name, s.name])}
          onPick={v => set({ source: v })}
        />
        <Choice
          name="Handler"
          value={q('handler')}
          options={(handlers.data?.items ?? []).map(h => [h.name, h.name])}
          onPick={v => set({ handler: v })}
        />
        <label class={q('message_type') === undefined ? 'choice' : 'choice on'}>
          <span>Type</span>
          <input
            key={q('message_type')}
            defaultValue={q('message_type')}
            placeholder="any, or charge.*"
            autocomplete="off"
            onChange={e => set({ message_type: e.currentTarget.value.trim() })}
          />
        </label>
        {keys.map(({ name, words = name }) =>
          q(name) === undefined ? null : (
            <Chip
              key={name}
              name={words[0]!.toUpperCase() + words.slice(1)}
              value={q(name)!}
              drop={() => set({ [name]: undefined })}
            />
          )
        )}
        <TimeRange name="Received" prefix="" filter={filter} span={rangeOf(query)} set={set} />
        <TimeRange name="Delivered" prefix="delivered_" filter={filter} span={rangeOf(query)} set={set} />
        {offersNotices ? (
          <label class="notices" title="inboxd’s own messages about incidents and parked deliveries">
            <input
              type="checkbox"
              checked={q('notices') === 'true'}
              onChange={e => set({ notices: e.currentTarget.checked ? 'true' : undefined })}
            />{' '}
            Show notices
          </label>
        ) : null}
        {any ? (
          <button type="button" class="plain" onClick={() => navigate('/messages', true)}>
            Clear
          </button>
        ) : null}
      </div>
      {by === 'key' ? (
        <LookupNotes list={list} keys={timelineKeys} />
      ) : (
        <TrafficCharts
          of={{ source: q('source'), handler: q('handler') }}
          only={q('handler') === undefined ? undefined : 'Attempts'}
          limitsList
        />
      )}
      <ErrorBox error={list.error} retry={list.more} />
      <SearchProgress list={list} by={by} />
      {items.length === 0 || (!any && !hasPicked) ? null : (
        <Selection
          key={list.key}
          filter={matches}
          clear={hasPicked ? () => setPicked(nothing) : undefined}
          list={list}
          shown={{ count: items.filter(m => !isRelated(m)).length, at_least: full || list.found?.next !== undefined }}
          live={live}
          me={me}
        />
      )}
      {list.found === undefined ? (
        <Loading error={list.error} />
      ) : items.length === 0 ? (
        <EmptyList
          list={list}
          any={any}
          by={by}
          text={by && q(by)}
          me={me}
          set={set}
          sources={sources.data?.items ?? []}
        />
      ) : (
        <div class="wide-table">
          <table class="list messages" aria-busy={list.busy}>
            <thead>
              <tr>
                {me.may('operate') ? (
                  <th scope="col" class="pick">
                    <input
                      type="checkbox"
                      aria-label="Select all matches"
                      checked={picked.all && picked.toggled.size === 0}
                      onChange={e => setPicked({ ...nothing, all: e.currentTarget.checked })}
                    />
                  </th>
                ) : null}
                <th scope="col">Status</th>
                <th scope="col">Received</th>
                <th scope="col">Type</th>
                <th scope="col">Source</th>
                <th scope="col">Handlers</th>
                <th scope="col">Key</th>
              </tr>
            </thead>
            <tbody>
              {items.map((m, n) => (
                <tr key={m.id} class={(n === at ? 'at ' : '') + (tail.fresh.some(f => f.id === m.id) ? 'new' : '')}>
                  {me.may('operate') ? (
                    <td class="pick">
                      <input
                        type="checkbox"
                        aria-label={`Select message ${m.id}`}
                        checked={isPicked(m.id) && !isRelated(m)}
                        disabled={isRelated(m)}
                        onChange={() => toggle(m.id)}
                      />
                    </td>
                  ) : null}
                  <td>
                    <MessageStatus of={m} />
                  </td>
                  <td>
                    <Time at={m.received_at} />
                  </td>
                  <td class="main">
                    <a href={link('/messages/' + m.id)} title={m.message_type}>
                      {m.message_type === '' ? <i>no type</i> : short(m.message_type)}
                    </a>
                    {m.test ? <span class="tag">test</span> : null}
                    {m.erased_at === undefined ? null : <span class="tag">erased</span>}
                    <small>{short(m.message_id)}</small>
                    <Matched of={m.match} />
                  </td>
                  <td class="name">
                    <a href={link('/messages', { source: m.deleted_source ?? m.source })}>{m.source}</a>
                  </td>
                  <td class="to">
                    <HandlersLine of={m} />
                  </td>
                  <td class="key">
                    <Key m={m} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {list.found?.stopped && items.length > 0 && !full ? <p class="stopped">{stoppedText}</p> : null}
      <nav class="pages" aria-label="More">
        {full ? (
          <button type="button" onClick={() => set({ live: undefined, to: justAfter(items.at(-1)!.received_at) })}>
            Show older ones
          </button>
        ) : list.found?.next === undefined || items.length === 0 ? null : (
          <More list={list} by={by} />
        )}
        <span>
          <kbd>j</kbd> <kbd>k</kbd> move, <kbd>Enter</kbd> open, <kbd>l</kbd> live, <kbd>?</kbd> all shortcuts
        </span>
      </nav>
    </>
  )
}

// atHandler returns a message with only its delivery to a handler, and with that delivery's status.
function atHandler(m: Message, handler: string | undefined): Message {
  const d = m.deliveries?.find(d => d.handler === handler)
  return d === undefined ? m : { ...m, deliveries: [d], status: d.status, discarded: d.status === 'DISCARDED' }
}

const Key = ({ m }: { m: Message }): JSX.Element | null =>
  m.ordering_key !== undefined ? (
    <a href={link('/messages', { ordering_key: m.ordering_key })} title="Ordering key">
      {m.ordering_key}
    </a>
  ) : m.biz_key !== undefined ? (
    <a href={link('/messages', { biz_key: m.biz_key })} title="Business key">
      {m.biz_key}
    </a>
  ) : null

// short truncates text so that a row stays small. A provider may send an id of 512 bytes.
const short = (text: string) => (text.length > 80 ? text.slice(0, 79) + '…' : text)
