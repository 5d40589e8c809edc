// The page of one message: its deliveries, timeline and payload.
import { type JSX, useEffect, useState } from 'view'
import { ApiError, call, type Schemas } from '../api'
import { Copy } from '../lib/copy'
import { useKeys } from '../lib/keys'
import { lazy } from '../lib/lazy'
import { useGet, useLoad } from '../lib/load'
import { ErrorBox, LoadingPage } from '../lib/page'
import { link, navigate } from '../lib/router'
import { isFinished, MessageStatus } from '../lib/status'
import { Fact } from '../lib/table'
import { Time } from '../lib/time'
import type { Me } from '../signin'
import { CurlDialog, useCopyable } from './curl'
import { DeliveryCard } from './delivery'
import { EndDialog, type Ending } from './end-delivery'
import { neighbours } from './list'
import { Payload } from './payload-tabs'
import { ReplayDialog } from './replay'
import { Timeline } from './timeline'

type Delivery = Schemas['Delivery']

export const EraseDialog = lazy(async () => (await import('../on-demand')).EraseDialog)

// isOnlyQueued reports whether a message waits for its turn at all of its handlers, so that nothing can be sent again.
const isOnlyQueued = (deliveries: Delivery[]): boolean =>
  deliveries.length > 0 && deliveries.every(d => d.status === 'PENDING' || d.status === 'WAITING')

export function Message({ id, query, me }: { id: string; query: URLSearchParams; me: Me }): JSX.Element {
  const [every, setEvery] = useState(0)
  const message = useGet('/messages/{id}/head', { path: { id } }, every)
  const timeline = useGet('/messages/{id}/timeline', { path: { id } }, every)
  const reload = () => {
    message.reload()
    timeline.reload()
  }
  const unfinished = message.data?.deliveries.some(d => !isFinished(d.status))
  // A new interval also loads again, so the timeline gets the end of the last delivery.
  useEffect(() => setEvery(unfinished ? 1500 : 0), [unfinished])
  const [ask, setAsk] = useState<'replay' | 'curl' | 'erase' | [Ending, Delivery]>()
  // A conflict means that the delivery changed since the page loaded it.
  const [conflict, setConflict] = useState<[id: string, error: ApiError]>()
  const retry = async (d: Delivery): Promise<boolean> => {
    setConflict(undefined)
    try {
      await call('post', '/deliveries/{id}/retry', { path: { id: d.id }, body: { claim_seq: d.claim_seq } })
    } catch (e) {
      if (!(e instanceof ApiError) || e.problem.status !== 409) throw e
      setConflict([d.id, e])
      return false
    } finally {
      reload()
    }
    return true
  }
  const intact = message.data !== undefined && message.data.message.erased_at === undefined
  const mayReplay = me.may('operate') && intact && !isOnlyQueued(message.data?.deliveries ?? [])
  const copyable = useCopyable(message.data?.deliveries ?? [])
  const near = useNeighbours(message.data?.message)
  useKeys({
    r: e => {
      e.preventDefault() // otherwise the letter is typed into the dialog's field
      if (mayReplay) setAsk('replay')
    },
    K: () => {
      if (near.newer !== undefined) navigate('/messages/' + near.newer, true)
    },
    J: () => {
      if (near.older !== undefined) navigate('/messages/' + near.older, true)
    },
    Escape: () => history.back()
  })
  if (message.error?.problem.status === 404 && !/^[1-9]\d{0,17}$/.test(id)) return <NotANumber id={id} />
  if (message.data === undefined) return <LoadingPage title={'Message ' + id} of={message} />
  const { message: m, headers, deliveries, query: sent, id_derived: derived, different_from: first } = message.data
  const facts: Array<[string, JSX.Element] | undefined> = [
    ['Source', <a href={link('/messages', { source: m.deleted_source ?? m.source })}>{m.source}</a>],
    [
      'Received',
      <>
        <Time at={m.received_at} />{' '}
        <small>
          <Time at={m.received_at} relative />
        </small>
      </>
    ],
    [
      derived ? 'Id, derived from the request' : 'Provider’s id',
      <span class="mono">
        {m.message_id} <Copy text={m.message_id} label="Copy the provider’s id" />
      </span>
    ],
    message.data.path === undefined ? undefined : ['Path', <span class="mono">{message.data.path}</span>],
    sent === undefined ? undefined : ['Query', <span class="mono">{sent}</span>],
    m.ordering_key === undefined ? undefined : ['Ordering key', <Key name="ordering_key" value={m.ordering_key} />],
    m.biz_key === undefined ? undefined : ['Business key', <Key name="biz_key" value={m.biz_key} />],
    m.tenant === undefined ? undefined : ['Tenant', <Key name="tenant" value={m.tenant} />],
    m.duplicate_of === undefined
      ? undefined
      : ['Duplicate of', <a href={link('/messages/' + m.duplicate_of)}>{m.duplicate_of}</a>],
    first === undefined
      ? undefined
      : ['Differs from', <a href={link('/messages/' + first)}>{first}, the first message with this id</a>]
  ]
  return (
    <>
      <nav class="crumbs" aria-label="Breadcrumbs">
        <a href={link('/messages')}>Messages</a>
        <span>/</span>
        <span>{id}</span> <Copy text={() => location.origin + location.pathname} label="Copy the link" />
        <span class="gap" />
        {near.newer === undefined ? null : (
          <a href={link('/messages/' + near.newer)} title="Shift K">
            ↑ Newer
          </a>
        )}
        {near.older === undefined ? null : (
          <a href={link('/messages/' + near.older)} title="Shift J">
            ↓ Older
          </a>
        )}
      </nav>
      <header class="top">
        <h1>{m.message_type === '' ? 'Message ' + id : m.message_type}</h1>
        <MessageStatus of={m} />
        <span class="gap" />
        {me.may('admin') && me.everything && intact ? (
          <button type="button" class="plain" onClick={() => setAsk('erase')}>
            Erase…
          </button>
        ) : null}
        {me.is('operate') && intact && copyable.length > 0 ? (
          <button type="button" onClick={() => setAsk('curl')}>
            Copy as curl…
          </button>
        ) : null}
        {mayReplay ? (
          <button type="button" class={unfinished === true ? '' : 'primary'} onClick={() => setAsk('replay')}>
            Replay…
          </button>
        ) : null}
      </header>
      <ErrorBox error={message.error} retry={message.reload} />
      <dl class="facts">
        {facts
          .filter(f => f !== undefined)
          .map(([name, value]) => (
            <Fact key={name} word={name}>
              {value}
            </Fact>
          ))}
      </dl>
      <div class="halves">
        <section aria-labelledby="deliveries">
          <h2 id="deliveries">Deliveries</h2>
          {deliveries.length === 0 ? <p class="empty">The message was not routed to any handler.</p> : null}
          {deliveries.map(d => (
            <DeliveryCard
              key={d.id}
              d={d}
              events={(timeline.data?.events ?? []).filter(e => e.delivery === d.id)}
              may={me.may('operate')}
              conflict={conflict?.[0] === d.id ? conflict[1] : undefined}
              retry={() => retry(d)}
              ask={a => setAsk([a, d])}
            />
          ))}
          <ErrorBox error={timeline.error} retry={timeline.reload} />
          <h2>Timeline</h2>
          {timeline.data === undefined ? null : (
            <Timeline events={timeline.data.events} deliveries={deliveries} start={m.received_at} me={me} />
          )}
          {timeline.data === undefined || timeline.data.not_routed.length === 0 ? null : (
            <details open={deliveries.length === 0}>
              <summary>
                {timeline.data.not_routed.length === 1
                  ? 'Not routed to 1 handler'
                  : `Not routed to ${timeline.data.not_routed.length} handlers`}
              </summary>
              <dl class="why">
                {timeline.data.not_routed.map(n => (
                  <div key={n.handler}>
                    <dt>{n.handler}</dt>
                    <dd>{n.reason}</dd>
                  </div>
                ))}
              </dl>
            </details>
          )}
        </section>
        {m.erased_at === undefined ? (
          <Payload headers={headers} m={m} view={query.get('view') ?? undefined} />
        ) : (
          <p class="empty">
            The body and the headers were erased at <Time at={m.erased_at} />.
          </p>
        )}
      </div>
      {ask === 'replay' ? (
        <ReplayDialog id={id} deliveries={deliveries} close={() => setAsk(undefined)} done={reload} />
      ) : null}
      {ask === 'erase' ? <EraseDialog target={id} close={() => setAsk(undefined)} done={reload} /> : null}
      {ask === 'curl' && copyable.length > 0 ? (
        <CurlDialog deliveries={copyable} close={() => setAsk(undefined)} />
      ) : null}
      {Array.isArray(ask) ? (
        <EndDialog verb={ask[0]} of={ask[1]} close={() => setAsk(undefined)} done={reload} />
      ) : null}
    </>
  )
}

// NotANumber replaces the API's advice for an address that may have a provider's id.
const NotANumber = ({ id }: { id: string }): JSX.Element => (
  <>
    <header class="top">
      <h1>No such message</h1>
    </header>
    <p class="empty">
      This address needs the number that inboxd gave the message.{' '}
      <a class="link" href={link('/messages', { message_id: id })}>
        Search for it as a provider’s id
      </a>
    </p>
  </>
)

const Key = ({ name, value }: { name: string; value: string }): JSX.Element => (
  <span class="mono">
    <a href={link('/messages', { [name]: value })}>{value}</a>
  </span>
)

// useNeighbours returns the adjacent messages in the list from which the message was opened, or else by time.
function useNeighbours(m: Schemas['Message'] | undefined): { newer?: string | undefined; older?: string | undefined } {
  const near = m && neighbours(m.id)
  const found = useLoad(async signal => {
    if (m === undefined || near !== undefined) return {}
    // Messages of one commit share a timestamp, and JavaScript dates have only millisecond precision.
    const at = +new Date(m.received_at)
    const next = async (query: object) => {
      const { items } = await call('get', '/messages', { query: { ...query, limit: 100 } as never, signal })
      const at = items.findIndex(n => n.id === m.id)
      return at < 0 ? undefined : items[at + 1]?.id
    }
    return {
      newer: await next({ from: new Date(at).toISOString(), order: 'asc' }),
      older: await next({ to: new Date(at + 1).toISOString() })
    }
  }, m?.id ?? '')
  return near ?? found.data ?? {}
}
