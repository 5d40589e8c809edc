// The dialog that shows a delivery as a curl command.
import { type JSX, useState } from 'view'
import { call, root, type Schemas } from '../api'
import { Copy } from '../lib/copy'
import { Dialog } from '../lib/dialog'
import { useGet, useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'

// useCopyable returns the deliveries whose request can be shown. A deleted handler has no secret to sign it with, and
// the URL of an alert handler is a secret.
export function useCopyable(deliveries: Array<Schemas['Delivery']>): Array<Schemas['Delivery']> {
  const handlers = useGet('/handlers').data?.items ?? []
  return deliveries.filter(
    d => d.deleted_handler === undefined && handlers.some(h => h.name === d.handler && !h.format)
  )
}

// CurlDialog shows a delivery as a curl command. The server builds the command and quotes all untrusted text.
export function CurlDialog({
  deliveries,
  close
}: {
  deliveries: Array<Schemas['Delivery']>
  close: () => void
}): JSX.Element {
  const [id, setId] = useState(deliveries[0]!.id)
  const handler = deliveries.find(d => d.id === id)!.handler
  const kept = 'curl ' + handler
  const [to, setTo] = useState(localStorage.getItem(kept) ?? '')
  const request = useLoad(
    async signal =>
      await call('get', '/deliveries/{id}/request', { path: { id }, query: to === '' ? {} : { to }, signal }),
    id + ' ' + to,
    60e3
  )
  return (
    <Dialog
      title="Copy as curl"
      close={close}
      broad
      button={
        request.data && (
          <Copy text={request.data.curl} lines>
            Copy the command
          </Copy>
        )
      }
    >
      <p>The request that {handler} receives, with a new signature that is valid for five minutes.</p>
      {deliveries.length === 1 ? null : (
        <label class="wide">
          Handler
          <select
            value={id}
            onChange={e => {
              setId(e.currentTarget.value)
              setTo(localStorage.getItem('curl ' + deliveries.find(d => d.id === e.currentTarget.value)!.handler) ?? '')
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
            setTo(url)
          }}
        />
      </label>
      <ErrorBox error={request.error} />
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
    </Dialog>
  )
}
