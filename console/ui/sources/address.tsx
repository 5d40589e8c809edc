// A source's URL, and the dialogs that protect it with a path token or basic auth.
import { type JSX, useState } from 'view'
import { call, type Schemas } from '../api'
import { ConfirmButton } from '../lib/action-dialog'
import { OneTimeSecret } from '../lib/copy'
import { TextField } from '../lib/form'
import { Section } from '../lib/section'
import { Overlap } from '../secrets'
import type { Me } from '../signin'
import { Address } from './provider'

interface Props {
  source: Schemas['Source']
  url: string
  vendor: string
  me: Me
  done: () => void
}

export function SourceAddress({ source: s, url, vendor, me, done }: Props): JSX.Element {
  const { name } = s
  const [secretURL, setSecretURL] = useState('')
  const setToken = async (_: string, fields: FormData) => {
    const random = Array.from(crypto.getRandomValues(new Uint8Array(24)), b => (b % 32).toString(32)).join('')
    const made = fields.has('none') ? '' : random
    const access = { path_token: made, overlap: (fields.get('overlap') as string | null) ?? '0s' }
    const now = await call('patch', '/sources/{name}', { path: { name }, body: { access } })
    const query = s.secret_parameter === undefined ? '' : `?${s.secret_parameter}=SECRET`
    setSecretURL(made && (now.url ?? '').replace(/\*\*\*$/, made) + query)
    done()
  }
  const setPassword = (_: string, fields: FormData) => {
    const [username, password] = [fields.get('username') as string, fields.get('password') as string]
    const access = username === '' ? { username } : { username, password, overlap: fields.get('overlap') as string }
    return call('patch', '/sources/{name}', { path: { name }, body: { access } }).then(done)
  }
  const buttons = (
    <>
      <ConfirmButton
        label={s.access.path_token ? 'Change the path token' : 'Add a path token'}
        title={s.access.path_token ? `Change the path token of ${name}?` : `Add a path token to ${name}?`}
        act="Change the URL"
        why={false}
        onAct={setToken}
      >
        <p>The URL will end in a secret token. Requests without the token get 404. Enter the new URL at {vendor}.</p>
        {s.access.path_token ? (
          <>
            <Overlap of="token" />
            <label class="check">
              <input type="checkbox" name="none" /> No token: the URL ends in the source’s name again.
            </label>
          </>
        ) : null}
      </ConfirmButton>
      <ConfirmButton
        label={s.access.username === undefined ? 'Require a password' : 'Change the password'}
        title={`Basic auth for ${name}`}
        act="Change"
        why={false}
        onAct={setPassword}
      >
        <p>
          Requests must send this user and password with basic auth, in addition to the provider’s own verification.
        </p>
        <TextField
          label="User"
          hint="leave empty to disable basic auth"
          name="username"
          defaultValue={s.access.username}
        />
        <TextField label="Password" name="password" type="password" autocomplete="new-password" />
        <Overlap of="password" />
      </ConfirmButton>
    </>
  )
  return (
    <Section title={`URL for ${vendor}`} buttons={me.may('admin') && buttons}>
      {secretURL === '' ? (
        <Address url={url} provider={s.provider} vendor={vendor} parameter={s.secret_parameter} />
      ) : (
        <OneTimeSecret text={secretURL} label="Copy the URL" />
      )}
      {secretURL === '' && s.access.path_token ? (
        <p class="hint">
          <code>***</code> replaces the path token, which was shown only when it was created.
        </p>
      ) : null}
    </Section>
  )
}
