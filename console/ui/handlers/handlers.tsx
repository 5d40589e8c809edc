// All handlers, with their health and backlog.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { Health, worstFirst } from '../health/health'
import { count, rate, shortDuration } from '../lib/format'
import { useGet } from '../lib/load'
import { ErrorBox, Listed } from '../lib/page'
import { link } from '../lib/router'
import { Table } from '../lib/table'
import { useNameFilter } from '../messages/filters'
import type { Me } from '../signin'
import { Listeners } from './listeners'

type Handler = Schemas['Handler']
export type Stats = Schemas['HandlerStats']

// backlog counts all unfinished deliveries, the parked ones too, as the total of /stats does.
export const backlog = (s: Stats): Schemas['Count'] => {
  const all = Object.values(s.backlog)
  return { count: all.reduce((n, c) => n + c.count, 0), at_least: all.some(c => c.at_least === true) }
}

export const subscribed = (h: Pick<Handler, 'sources' | 'message_types'>): string =>
  `${h.message_types.includes('*') ? 'all messages' : h.message_types.map(t => (t === '' ? 'no type' : t)).join(', ')} of ` +
  (h.sources.includes('*') ? 'all sources' : h.sources.join(', ') || 'other teams’ sources')

// subscribes reports whether a handler takes a source's messages. "*" doesn't include inboxd, the source of notices.
export const subscribes = ({ sources }: Pick<Handler, 'sources'>, source: string): boolean =>
  sources.includes(source) || (sources.includes('*') && source !== 'inboxd')

const handlerColumns = ['Backlog', 'Parked', 'Delivered/min', 'Failed attempts/min', 'Latency p95']

function HandlerFigures({ of: s }: { of: Stats | undefined }): JSX.Element {
  if (s === undefined) return <td colSpan={handlerColumns.length} />
  const parked = s.backlog.manual_required
  return (
    <>
      <td class="number" data-word="Backlog">
        {count(backlog(s))}
      </td>
      <td class="number" data-word="Parked">
        {parked.count === 0 ? 0 : <a href={link('/parked', { handler: s.handler })}>{count(parked)}</a>}
      </td>
      <td class="number">{rate(s.done)}</td>
      <td class="number">{rate(s.failed)}</td>
      <td class="number" title="From received to delivered">
        {shortDuration(s.end_to_end?.p95) || '–'}
      </td>
    </>
  )
}

export function Handlers({ me }: { me: Me }): JSX.Element {
  const list = useGet('/handlers', {}, 5000)
  const stats = useGet('/stats', {}, 5000)
  const byName = new Map(stats.data?.handlers.filter(s => !s.deleted).map(s => [s.handler, s]))
  const { rows, field, more } = useNameFilter(worstFirst(list.data?.items ?? []))
  return (
    <>
      <header class="top">
        <h1>Handlers</h1>
        <span class="gap" />
        {field}
        {me.may('admin') && me.everything ? (
          <a class="button" href={link('/handlers', { new: 'alerts' })}>
            Set up alerts
          </a>
        ) : null}
        {me.may('admin') ? (
          <a class="button primary" href={link('/handlers', { new: '1' })}>
            Create a handler
          </a>
        ) : null}
      </header>
      <ErrorBox error={list.error ? undefined : stats.error} retry={stats.reload} />
      <Listed
        of={list}
        none={
          <>
            <h2>There are no handlers</h2>
            <p>
              Messages are stored but not delivered. A new handler receives new messages, and you can replay earlier
              ones.
            </p>
          </>
        }
      >
        <Table words={['Handler', 'Health']} numbers={handlerColumns}>
          {rows.map(h => (
            <tr key={h.name}>
              <td class="main clipped">
                <a class="whole-name" href={link('/handlers/' + h.name)}>
                  {h.name}
                </a>
                <small title={h.url}>{h.pull ? 'pulled by workers' : h.url}</small>
                <p class="hint">{subscribed(h)}</p>
              </td>
              <td>
                <Health of={list.current && h.health} />
              </td>
              <HandlerFigures of={byName.get(h.name)} />
            </tr>
          ))}
        </Table>
      </Listed>
      {more}
      <Listeners describe={subscribed} />
    </>
  )
}
