// The tabs that show a message's body and headers.
import { type JSX, useMemo, useState } from 'view'
import { call, root, type Schemas, send } from '../api'
import { Copy } from '../lib/copy'
import { bytes } from '../lib/format'
import { useLoad } from '../lib/load'
import { ErrorBox, Stopped } from '../lib/page'
import { link, navigate } from '../lib/router'
import { useScan } from '../lib/scan'
import { Time } from '../lib/time'
import { Compare, fromBase64, Hex, Json, pretty } from './payload'

const maxAutoLoad = 1 << 20 // larger bodies are loaded only on request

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

export function Payload({
  headers,
  m,
  view: asked
}: {
  headers: Array<Schemas['Header']>
  m: Schemas['Message']
  view: string | undefined
}): JSX.Element {
  const [long, setLong] = useState(false)
  const body = useBody(m, long || m.body_size <= maxAutoLoad)
  const data = body.data?.data
  const text = body.data?.text ?? ''
  const isJson = useMemo(() => data === undefined || pretty(text) !== undefined, [text])
  const view = asked ?? (isJson ? 'json' : 'text')
  const before = usePreviousMessage(m, view === 'compare')
  const previous = before.data?.items[0]
  const old = useBody(previous, (previous?.body_size ?? 0) <= maxAutoLoad)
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
                  navigate(`/messages/${m.id}?view=${to}`, true)
                  document.getElementById('tab-' + to)?.focus()
                }
              }}
              onClick={() => navigate(`/messages/${m.id}?view=${v}`, true)}
            >
              {word}
            </button>
          ))}
        </div>
        <span class="gap" />
        <small>{bytes(m.body_size)}</small>
        {data === undefined ? null : <Copy text={text} label="Copy the body" lines />}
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
          <ErrorBox error={body.error} retry={body.reload} />
        ) : data === undefined ? (
          <p class="empty">
            {m.body_size <= maxAutoLoad || long ? (
              'Loading…'
            ) : (
              <>
                The body is large.{' '}
                <button type="button" onClick={() => setLong(true)}>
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
        ) : before.stopped ? (
          <Stopped of={before} text="The search for the previous message stopped early." />
        ) : previous === undefined || old.data === undefined ? (
          <>
            <ErrorBox error={before.error ?? old.error} retry={before.reload} />
            <p class="empty">
              {previous === undefined
                ? `There is no previous message with this ${m.ordering_key === undefined ? 'type' : 'ordering key'}.`
                : 'The previous message is too large to compare.'}
            </p>
          </>
        ) : (
          <>
            <p>
              Compared with{' '}
              <a href={link('/messages/' + previous.id)}>
                {previous.message_type} {previous.id}
              </a>
              , <Time at={previous.received_at} />
            </p>
            <Compare now={text} before={old.data.text} />
          </>
        )}
      </div>
    </section>
  )
}

// usePreviousMessage finds the last message with the same ordering key, or of the same type.
const usePreviousMessage = (m: Schemas['Message'], on: boolean) =>
  useScan(
    async (cursor, signal) => {
      if (!on) return { items: [] }
      const of = m.ordering_key === undefined ? { message_type: m.message_type } : { ordering_key: m.ordering_key }
      const query = { source: m.source, ...of, to: m.received_at, cursor, limit: 1 }
      return await call('get', '/messages', { query, signal })
    },
    `${m.id} ${on}`,
    1
  )
