// The page of one message: its deliveries, timeline and payload.
import { type ComponentChildren, type JSX, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'view'
import { call, Refused, root, type Schemas, send } from './api'
import { DeliveryCard } from './delivery'
import { Ask, bytes, Copy, go, link, MessageStatus, Time, Trouble, useGet, useKeys, useLoad } from './lib'
import { beside, remember } from './messages'
import { Compare, fromBase64, Hex, Json, pretty } from './payload'
import type { Me } from './signin'
import { Timeline } from './timeline'

type Delivery = Schemas['Delivery']

const ended = ['DONE', 'DISCARDED']

export function Message({ id, query, me }: { id: string; query: URLSearchParams; me: Me }): JSX.Element {
  const message = useGet('/messages/{id}/head', { path: { id } })
  const timeline = useGet('/messages/{id}/timeline', { path: { id } })
  const reload = () => {
    message.reload()
    timeline.reload()
  }
  const unfinished = message.data?.deliveries.some(d => !ended.includes(d.status))
  useEffect(() => {
    if (unfinished !== true) return
    const timer = setInterval(() => {
      if (!document.hidden) reload()
    }, 1500)
    return () => clearInterval(timer)
  }, [unfinished])
  // The timeline may have been read just before the last delivery finished.
  const was = useRef(unfinished)
  useEffect(() => {
    if (was.current === true) timeline.reload()
    was.current = unfinished
  }, [unfinished])
  useEffect(() => {
    if (message.data !== undefined) remember(message.data.message)
  }, [message.data])
  const [ask, open] = useState<'replay' | 'curl' | ['discard' | 'done', Delivery]>()
  // A conflict means that the delivery changed since the page loaded it.
  const [conflict, meet] = useState<[id: string, error: Refused]>()
  const act = async (verb: 'retry' | 'done' | 'discard', d: Delivery, reason: string) => {
    meet(undefined)
    try {
      await call('post', `/deliveries/{id}/${verb}`, { path: { id: d.id }, body: { claim_seq: d.claim_seq, reason } })
    } catch (e) {
      if (!(e instanceof Refused) || e.problem.status !== 409) throw e
      meet([d.id, e])
      return false
    } finally {
      reload()
    }
    return true
  }
  const near = useNeighbours(message.data?.message)
  useKeys({
    r: e => {
      e.preventDefault() // otherwise the letter is typed into the dialog's field
      if (me.may('operate') && message.data !== undefined) open('replay')
    },
    K: () => {
      if (near.newer !== undefined) go('/messages/' + near.newer, true)
    },
    J: () => {
      if (near.older !== undefined) go('/messages/' + near.older, true)
    },
    Escape: () => history.back()
  })
  if (message.data === undefined)
    return (
      <>
        <header class="top">
          <h1>Message {id}</h1>
        </header>
        {message.error === undefined ? <p class="empty">Loading…</p> : null}
        <Trouble error={message.error} retry={message.reload} />
      </>
    )
  const { message: m, headers, deliveries, id_derived: derived, different_from: first } = message.data
  const facts: Array<[string, JSX.Element] | undefined> = [
    ['Source', <a href={link('/messages', { source: m.source })}>{m.source}</a>],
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
    m.ordering_key === undefined ? undefined : ['Ordering key', <Key name="ordering_key" value={m.ordering_key} />],
    m.biz_key === undefined ? undefined : ['Business key', <Key name="biz_key" value={m.biz_key} />],
    m.duplicate_of === undefined
      ? undefined
      : ['Duplicate of', <a href={link('/messages/' + m.duplicate_of)}>{m.duplicate_of}</a>],
    first === undefined
      ? undefined
      : ['Body differs from', <a href={link('/messages/' + first)}>{first}, the first message with this id</a>]
  ]
  return (
    <>
      <nav class="crumbs" aria-label="Where you are">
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
        {me.is('operate') && deliveries.length > 0 ? (
          <button type="button" onClick={() => open('curl')}>
            Copy as curl…
          </button>
        ) : null}
        {me.may('operate') ? (
          <button type="button" class={unfinished === true ? '' : 'primary'} onClick={() => open('replay')}>
            Replay…
          </button>
        ) : null}
      </header>
      <Trouble error={message.error} retry={message.reload} />
      <dl class="facts">
        {facts
          .filter(f => f !== undefined)
          .map(([name, value]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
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
              retry={() => act('retry', d, '')}
              ask={a => open([a, d])}
            />
          ))}
          <Trouble error={timeline.error} retry={timeline.reload} />
          <h2>Timeline</h2>
          {timeline.data === undefined ? null : <Timeline events={timeline.data.events} start={m.received_at} />}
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
        <Payload headers={headers} m={m} view={query.get('view') ?? undefined} />
      </div>
      {ask === 'replay' ? <Replay id={id} close={() => open(undefined)} done={reload} /> : null}
      {ask === 'curl' ? <Curl deliveries={deliveries} close={() => open(undefined)} /> : null}
      {Array.isArray(ask) ? (
        <Ask
          title={ask[0] === 'done' ? `Mark as delivered at ${ask[1].handler}?` : `Discard for ${ask[1].handler}?`}
          act={ask[0] === 'done' ? 'Mark as delivered' : 'Discard'}
          danger={ask[0] === 'discard'}
          close={() => open(undefined)}
          onAct={reason => act(ask[0], ask[1], reason)}
        >
          <p>
            {ask[0] === 'done'
              ? 'Use this if you have handled it in another way. Nothing is sent.'
              : 'The handler won’t get it. You can still replay it later.'}
          </p>
        </Ask>
      ) : null}
    </>
  )
}

const Key = ({ name, value }: { name: string; value: string }): JSX.Element => (
  <span class="mono">
    <a href={link('/messages', { [name]: value })}>{value}</a>
  </span>
)

const most = 1 << 20 // larger bodies are loaded only on request

// useBody loads a body separately from its message, because the body may be large.
const useBody = (m: Schemas['Message'] | undefined, on: boolean) =>
  useLoad(async signal => {
    if (m === undefined || !on) return undefined
    const data = (await send('get', `/messages/${m.id}/body`, { signal, bytes: true })) as Uint8Array
    // A compressed or UTF-16 body has a non-text byte near its start. The server decodes such bodies.
    const encoded = data.subarray(0, 16).some(b => b < 9 || b > 126)
    const decoded = encoded
      ? (await call('get', '/messages/{id}', { path: { id: m.id }, signal })).decoded_body
      : undefined
    return { data, text: new TextDecoder().decode(decoded === undefined ? data : fromBase64(decoded)) }
  }, `${m?.id} ${on}`)

function Payload({
  headers,
  m,
  view: asked
}: {
  headers: Array<Schemas['Header']>
  m: Schemas['Message']
  view: string | undefined
}): JSX.Element {
  const [long, show] = useState(false)
  const body = useBody(m, long || m.body_size <= most)
  const data = body.data?.data
  const text = body.data?.text ?? ''
  const isJson = useMemo(() => data === undefined || pretty(text) !== undefined, [text])
  const view = asked ?? (isJson ? 'json' : 'text')
  const before = useBefore(m, view === 'compare')
  const old = useBody(before.data, (before.data?.body_size ?? 0) <= most)
  const views = [
    ['json', 'JSON'],
    ['text', 'Text'],
    ['hex', 'Hex'],
    ['headers', `Headers ${headers.length}`],
    ['compare', 'Compare']
  ] as const
  return (
    <section class="payload" aria-label="Payload">
      <div class="tabs">
        <div role="tablist" aria-label="Payload as">
          {views.map(([v, word], i) => (
            <button
              type="button"
              key={v}
              role="tab"
              id={'tab-' + v}
              aria-controls="payload"
              aria-selected={view === v}
              tabIndex={view === v ? 0 : -1}
              onKeyDown={e => {
                const by = e.key === 'ArrowRight' ? 1 : e.key === 'ArrowLeft' ? -1 : 0
                if (by !== 0) {
                  const to = views[(i + by + views.length) % views.length]![0]
                  go(`/messages/${m.id}?view=${to}`, true)
                  document.getElementById('tab-' + to)?.focus()
                }
              }}
              onClick={() => go(`/messages/${m.id}?view=${v}`, true)}
            >
              {word}
            </button>
          ))}
        </div>
        <span class="gap" />
        <small>{bytes(m.body_size)}</small>
        {data === undefined ? null : <Copy text={text} label="Copy the body" />}
        <a class="save" href={`${root}/api/v1/messages/${m.id}/body`} download title="Save the body, byte for byte">
          Save
        </a>
      </div>
      <div role="tabpanel" id="payload" aria-labelledby={'tab-' + view}>
        {view === 'headers' ? (
          <table class="headers">
            <tbody>
              {headers.map((h, i) => (
                <tr key={i}>
                  <th scope="row">{h.name}</th>
                  <td>{h.value}</td>
                </tr>
              ))}
            </tbody>
          </table>
        ) : body.error !== undefined && data === undefined ? (
          <Trouble error={body.error} retry={body.reload} />
        ) : data === undefined ? (
          <p class="empty">
            {m.body_size <= most || long ? (
              'Loading…'
            ) : (
              <>
                The body is large.{' '}
                <button type="button" onClick={() => show(true)}>
                  Show {bytes(m.body_size)}
                </button>
              </>
            )}
          </p>
        ) : data.length === 0 ? (
          <p class="empty">The body is empty.</p>
        ) : view === 'json' ? (
          <Json text={text} />
        ) : view === 'text' ? (
          <pre class="body" tabIndex={0}>
            {text}
          </pre>
        ) : view === 'hex' ? (
          <Hex data={data} />
        ) : before.busy || old.busy ? (
          <p class="empty">Looking for the previous message…</p>
        ) : before.data === undefined || old.data === undefined ? (
          <>
            <Trouble error={before.error ?? old.error} retry={before.reload} />
            <p class="empty">
              {before.data === undefined
                ? `There is no previous message with this ${m.ordering_key === undefined ? 'type' : 'ordering key'}.`
                : 'The previous message is too large to compare.'}
            </p>
          </>
        ) : (
          <>
            <p>
              Compared with{' '}
              <a href={link('/messages/' + before.data.id)}>
                {before.data.message_type} {before.data.id}
              </a>
              , <Time at={before.data.received_at} />
            </p>
            <Compare now={text} before={old.data.text} />
          </>
        )}
      </div>
    </section>
  )
}

// useBefore finds the last message with the same ordering key, or of the same type.
const useBefore = (m: Schemas['Message'], on: boolean) =>
  useLoad(async signal => {
    if (!on) return undefined
    const of = m.ordering_key === undefined ? { message_type: m.message_type } : { ordering_key: m.ordering_key }
    const query = { source: m.source, ...of, to: m.received_at, limit: 1 }
    return (await call('get', '/messages', { query, signal })).items[0]
  }, `${m.id} ${on}`)

// Replay lists the handlers that would receive the message, and lets the user select among them.
function Replay({ id, close, done }: { id: string; close: () => void; done: () => void }): JSX.Element {
  const [to, pick] = useState<string[]>([])
  const plan = useLoad(async () => {
    const { deliveries } = await call('post', '/messages/{id}/replay', { path: { id }, body: { dry_run: true } })
    pick(deliveries.map(d => d.handler))
    return deliveries.map(d => d.handler)
  }, id)
  return (
    <Ask
      title={`Replay message ${id}?`}
      act={to.length === 1 ? `Replay to ${to[0]}` : `Replay to ${to.length} handlers`}
      close={close}
      ready={to.length > 0}
      onAct={async reason => {
        await call('post', '/messages/{id}/replay', { path: { id }, body: { handlers: to, reason } })
        done()
      }}
    >
      {plan.error !== undefined ? (
        <Trouble error={plan.error} />
      ) : plan.data === undefined ? (
        <p class="empty">Looking for its handlers…</p>
      ) : (
        <>
          <p>
            The handlers receive the message with the same <code>webhook-id</code> as before, and a larger <code>inbox-fence</code>.
          </p>
          <fieldset>
            {plan.data.map(name => (
              <label key={name}>
                <input
                  type="checkbox"
                  checked={to.includes(name)}
                  onChange={() => pick(to.includes(name) ? to.filter(h => h !== name) : [...to, name])}
                />{' '}
                {name}
              </label>
            ))}
          </fieldset>
        </>
      )}
    </Ask>
  )
}

function Sheet({
  title,
  close,
  children
}: {
  title: string
  close: () => void
  children: ComponentChildren
}): JSX.Element {
  const box = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => box.current?.showModal(), [])
  return (
    <dialog ref={box} onClose={close} aria-label={title} class="broad">
      <form method="dialog">
        <h2>{title}</h2>
        {children}
      </form>
    </dialog>
  )
}

// Curl shows a delivery as a curl command. The server builds the command and quotes all untrusted text.
function Curl({ deliveries, close }: { deliveries: Delivery[]; close: () => void }): JSX.Element {
  const [id, choose] = useState(deliveries[0]!.id)
  const handler = deliveries.find(d => d.id === id)!.handler
  const kept = 'curl ' + handler
  const [to, send] = useState(localStorage.getItem(kept) ?? '')
  const request = useLoad(
    async signal =>
      await call('get', '/deliveries/{id}/request', { path: { id }, query: to === '' ? {} : { to }, signal }),
    id + ' ' + to,
    60e3
  )
  return (
    <Sheet title="Copy as curl" close={close}>
      <p>The request that {handler} receives, with a new signature that is valid for five minutes.</p>
      {deliveries.length === 1 ? null : (
        <label class="wide">
          Handler
          <select
            value={id}
            onChange={e => {
              choose(e.currentTarget.value)
              send(localStorage.getItem('curl ' + deliveries.find(d => d.id === e.currentTarget.value)!.handler) ?? '')
            }}
          >
            {deliveries.map(d => (
              <option key={d.id} value={d.id}>
                {d.handler}
              </option>
            ))}
          </select>
        </label>
      )}
      <label class="wide">
        Send it to
        <input
          type="url"
          key={id}
          defaultValue={to}
          placeholder={request.data?.url ?? 'http://localhost:3000/'}
          onChange={e => {
            const url = e.currentTarget.value.trim()
            url === '' ? localStorage.removeItem(kept) : localStorage.setItem(kept, url)
            send(url)
          }}
        />
      </label>
      <Trouble error={request.error} />
      {request.data === undefined ? null : (
        <>
          {request.data.body_file === undefined ? null : (
            <p>
              The body is too large to paste.{' '}
              <a class="link" href={`${root}/api/v1/messages/${id.split('.')[0]}/body`} download>
                Save {request.data.body_file}
              </a>{' '}
              first, in the folder where you run the command.
            </p>
          )}
          <pre class="pasted" tabIndex={0}>
            {request.data.curl}
          </pre>
        </>
      )}
      <footer>
        <button>Close</button>
        {request.data === undefined ? null : <Copy text={request.data.curl}>Copy the command</Copy>}
      </footer>
    </Sheet>
  )
}

// useNeighbours returns the adjacent messages in the list from which the message was opened, or else by time.
function useNeighbours(m: Schemas['Message'] | undefined): { newer?: string | undefined; older?: string | undefined } {
  const near = m && beside(m.id)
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
