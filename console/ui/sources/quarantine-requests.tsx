// The list of refused requests, and the details of one request.
import { Fragment, type JSX, useState } from 'view'
import { call, type Schemas } from '../api'
import { RemoveDialog } from '../lib/action-dialog'
import { Copy } from '../lib/copy'
import { bytes } from '../lib/format'
import { useLoad } from '../lib/load'
import { ErrorBox, Loading } from '../lib/page'
import { link } from '../lib/router'
import { Columns } from '../lib/table'
import { Time } from '../lib/time'
import { fromBase64, Hex, Json } from '../messages/payload'
import type { Me } from '../signin'
import { type Outcome, Recheck } from './quarantine-verify'
import { reasonLabel } from './refusal-reasons'

interface Actions {
  me: Me
  changed: () => void
  show: (outcome: Outcome | undefined) => void
}

export function Requests({ items, ...actions }: Actions & { items: Array<Schemas['Quarantined']> }): JSX.Element {
  const [open, setOpen] = useState('')
  return (
    <table class="list">
      <Columns names={['Reason', 'Source', 'Received', 'From']} numbers={['Size']} />
      <tbody>
        {items.map(r => (
          <Fragment key={r.id}>
            <tr>
              <td class="main">
                <button
                  type="button"
                  class="fold-row"
                  aria-expanded={open === r.id}
                  onClick={() => setOpen(open === r.id ? '' : r.id)}
                >
                  {reasonLabel(r.refused_for)}
                </button>
              </td>
              <td>
                <a href={link('/sources/' + (r.deleted_source ?? r.source))}>{r.source}</a>
                {r.deleted_source === undefined ? null : <small> deleted</small>}
              </td>
              <td>
                <Time at={r.received_at} />
              </td>
              <td class="key">{r.client}</td>
              <td class="number">{bytes(r.body_size)}</td>
            </tr>
            {open === r.id ? (
              <tr class="inside">
                <td colSpan={5}>
                  <RequestDetails of={r} {...actions} />
                </td>
              </tr>
            ) : null}
          </Fragment>
        ))}
      </tbody>
    </table>
  )
}

// urls finds the confirmation URLs in a request. They are shown as text, not as links, because the sender isn't
// trusted.
function urls(text: string): string[] {
  try {
    return Object.entries(JSON.parse(text) as object).flatMap(([name, v]) =>
      /url$/i.test(name) && typeof v === 'string' && v.startsWith('https://') && !/cert/i.test(name) ? [v] : []
    )
  } catch {
    return []
  }
}

function RequestDetails({ of: r, me, changed, show }: Actions & { of: Schemas['Quarantined'] }): JSX.Element {
  const detail = useLoad(async signal => await call('get', '/quarantine/{id}', { path: { id: r.id }, signal }), r.id)
  const [ask, setAsk] = useState(false)
  if (detail.error?.problem.status === 404) return <p class="empty">This request is no longer in the quarantine.</p>
  if (detail.data === undefined) return detail.error ? <ErrorBox error={detail.error} /> : <Loading />
  const data = fromBase64(detail.data.decoded_body ?? detail.data.body)
  const text = new TextDecoder().decode(data)
  const isDeleted = r.deleted_source !== undefined
  const confirm = r.refused_for === 'needs_confirmation' && !isDeleted ? urls(text) : []
  return (
    <>
      {confirm.map(url => (
        <p class="asked" key={url}>
          If you created this subscription, open this URL once to confirm it:
          <span class="field">
            <code>{url}</code> <Copy text={url} label="Copy the address" />
          </span>
        </p>
      ))}
      {r.detail === undefined ? null : <p class="asked">Details: {r.detail}</p>}
      {r.different_from === undefined ? null : (
        <p class="asked">
          It has the same id as{' '}
          {r.different_from.map(id => (
            <a key={id} href={link('/messages/' + id)}>
              message {id}{' '}
            </a>
          ))}
        </p>
      )}
      <div class="halves">
        <table class="headers">
          <tbody>
            {[
              { name: 'Method', value: r.method + (detail.data.query === '' ? '' : ' with ?' + detail.data.query) },
              ...(detail.data.path === undefined ? [] : [{ name: 'Path', value: detail.data.path }]),
              ...detail.data.headers
            ].map((h, i) => (
              <tr key={i}>
                <th scope="row">{h.name}</th>
                <td>{h.value}</td>
              </tr>
            ))}
          </tbody>
        </table>
        {data.length === 0 ? (
          <p class="empty">The body is empty.</p>
        ) : text.includes('\uFFFD') ? (
          <Hex data={data} />
        ) : (
          <Json text={text} />
        )}
      </div>
      {me.may('operate') ? (
        <footer class="acts">
          {r.refused_for === 'needs_confirmation' || isDeleted ? null : (
            <Recheck filter={{ ids: [r.id] }} source={r.source} requests={1} show={show} />
          )}
          <button type="button" onClick={() => setAsk(true)}>
            Delete…
          </button>
        </footer>
      ) : null}
      {ask ? (
        <RemoveDialog
          title="Delete this refused request?"
          act="Delete"
          close={() => setAsk(false)}
          onAct={async () => {
            await call('delete', '/quarantine/{id}', { path: { id: r.id } })
            changed()
          }}
        >
          <p>It is deleted permanently{r.held ? ', and the queue won’t send it again' : ''}.</p>
        </RemoveDialog>
      ) : null}
    </>
  )
}
