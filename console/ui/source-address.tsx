// A source's URL, and the dialogs that protect it with a path token or basic auth.
import { type JSX, useState } from 'view'
import { call, type Schemas } from './api'
import { ActionDialog } from './lib/action-dialog'
import { OneTimeSecret } from './lib/copy'
import { Address } from './provider'
import { Overlap } from './secrets'
import type { Me } from './signin'

interface Props {
  source: Schemas['Source']
  url: string
  vendor: string
  me: Me
  done: () => void
}

export function SourceAddress({ source: s, url, vendor, me, done }: Props): JSX.Element {
  const { name } = s
  const [ask, setAsk] = useState<'token' | 'password'>()
  const [secretURL, setSecretURL] = useState('')
  const close = () => setAsk(undefined)
  return (
    <>
      <div class="address">
        <h2>{`URL for ${vendor}`}</h2>
        {secretURL === '' ? (
          <Address url={url} provider={s.provider} vendor={vendor} />
        ) : (
          <OneTimeSecret text={secretURL} label="Copy the URL" />
        )}
        {secretURL === '' && s.access.path_token ? (
          <p class="hint">
            <code>***</code> replaces the path token, which was shown only when it was created.
          </p>
        ) : null}
        {me.may('admin') ? (
          <p class="choices">
            <button type="button" class="plain" onClick={() => setAsk('token')}>
              {s.access.path_token ? 'Change the path token…' : 'Add a path token…'}
            </button>
            <button type="button" class="plain" onClick={() => setAsk('password')}>
              {s.access.username === undefined ? 'Require a password…' : 'Change the password…'}
            </button>
          </p>
        ) : null}
      </div>
      {ask === 'token' ? (
        <ActionDialog
          title={s.access.path_token ? `Change the path token of ${name}?` : `Add a path token to ${name}?`}
          act="Change the URL"
          why={false}
          close={close}
          onAct={async (_, fields) => {
            const random = Array.from(crypto.getRandomValues(new Uint8Array(24)), b => (b % 32).toString(32)).join('')
            const made = fields.get('none') === null ? random : ''
            const access = { path_token: made, overlap: fields.get('overlap') as string }
            const now = await call('patch', '/sources/{name}', { path: { name }, body: { access } })
            setSecretURL(made && (now.url ?? '').replace(/\*\*\*$/, made))
            done()
          }}
        >
          <p>The URL will end in a secret token. Requests without the token get 404. Enter the new URL at {vendor}.</p>
          {s.access.path_token ? (
            <>
              <label class="wide">
                The current token
                <Overlap />
              </label>
              <label class="check">
                <input type="checkbox" name="none" /> No token: the URL ends in the source’s name again.
              </label>
            </>
          ) : (
            <input name="overlap" value="0s" hidden />
          )}
        </ActionDialog>
      ) : ask === 'password' ? (
        <ActionDialog
          title={`Basic auth for ${name}`}
          act="Change"
          why={false}
          close={close}
          onAct={async (_, fields) => {
            const [username, password] = [fields.get('username') as string, fields.get('password') as string]
            const access =
              username === '' ? { username } : { username, password, overlap: fields.get('overlap') as string }
            await call('patch', '/sources/{name}', { path: { name }, body: { access } })
            done()
          }}
        >
          <p>
            Requests must send this user and password with basic auth, in addition to the provider’s own verification.
          </p>
          <label class="wide">
            User <small>leave empty to disable basic auth</small>
            <input name="username" autocomplete="off" defaultValue={s.access.username ?? ''} />
          </label>
          <label class="wide">
            Password
            <input name="password" type="password" autocomplete="new-password" />
          </label>
          <label class="wide">
            The current password
            <Overlap />
          </label>
        </ActionDialog>
      ) : null}
    </>
  )
}
