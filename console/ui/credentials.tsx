// A handler's signing secrets, and the credentials that inboxd sends to it.
import { type JSX, useState } from 'view'
import { call, type Schemas } from './api'
import { Ask, Once, Time, Trouble, useGet } from './lib'
import { Overlap, SecretField } from './secrets'
import type { Me } from './signin'

type Credentials = Schemas['Credentials']

const kinds = {
  none: 'none',
  header: 'a header',
  bearer: 'a bearer token',
  basic: 'user and password',
  oauth2: 'an OAuth 2.0 token',
  tls: 'a client certificate'
}

const fields: Record<
  string,
  Array<[name: string, word: string, kind: 'text' | 'secret' | 'long', required: boolean]>
> = {
  none: [],
  header: [
    ['name', 'Header', 'text', true],
    ['secret', 'Value', 'secret', true]
  ],
  bearer: [['secret', 'Token', 'secret', true]],
  basic: [
    ['name', 'User', 'text', true],
    ['secret', 'Password', 'secret', false]
  ],
  oauth2: [
    ['url', 'URL of the token endpoint', 'text', true],
    ['name', 'Client id', 'text', true],
    ['secret', 'Client secret', 'secret', true],
    ['scopes', 'Scopes, separated by spaces', 'text', false]
  ],
  tls: [
    ['secret', 'Certificate with its chain, in PEM', 'long', true],
    ['key', 'Private key, in PEM', 'long', true]
  ]
}

export function CredentialFields({ first = 'none' }: { first?: string }): JSX.Element {
  const [kind, choose] = useState(first)
  return (
    <>
      <label class="wide">
        Authentication <small>in addition to the signature</small>
        <select name="credential-kind" value={kind} onChange={e => choose(e.currentTarget.value)}>
          {Object.entries(kinds).map(([k, word]) => (
            <option key={k} value={k}>
              {word}
            </option>
          ))}
        </select>
      </label>
      {fields[kind]!.map(([name, word, type, required]) => (
        <label class="wide" key={kind + name}>
          {word}
          {type === 'text' ? (
            <input name={'credential-' + name} required={required} autocomplete="off" spellcheck={false} />
          ) : (
            <SecretField name={'credential-' + name} long={type === 'long'} required={required} />
          )}
        </label>
      ))}
    </>
  )
}

export function credentialsOf(form: FormData): Credentials {
  const f = (name: string) => (form.get('credential-' + name) as string | null) ?? ''
  switch (f('kind')) {
    case 'header':
      return { headers: [{ name: f('name'), value: f('secret') }] }
    case 'bearer':
      return { bearer: f('secret') }
    case 'basic':
      return { basic: { username: f('name'), password: f('secret') } }
    case 'oauth2': {
      const scopes = f('scopes')
        .split(/\s+/)
        .filter(s => s !== '')
      return { oauth2: { token_url: f('url'), client_id: f('name'), client_secret: f('secret'), scopes } }
    }
    case 'tls':
      return { tls: { certificate: f('secret'), key: f('key') } }
  }
  return {}
}

export function shown(c: Schemas['ShownCredentials'] | undefined): string {
  const all = [
    ...(c?.headers ?? []).map(h => 'the header ' + h),
    c?.bearer === true ? 'a bearer token' : '',
    c?.basic === undefined ? '' : `the user ${c.basic.username} with a password`,
    c?.oauth2 === undefined ? '' : `a token from ${c.oauth2.token_url} for ${c.oauth2.client_id}`,
    c?.tls?.subject === undefined ? '' : `the certificate ${c.tls.subject}`
  ].filter(t => t !== '')
  return all.join(', ')
}

interface Props {
  handler: Schemas['Handler']
  me: Me
  done: () => void
}

export function Secrets({ handler: h, me, done }: Props): JSX.Element {
  const { name } = h
  const list = useGet('/handlers/{name}/secrets', { path: { name } })
  const [ask, open] = useState<'rotate' | 'credentials' | Schemas['Secret']>()
  const [made, show] = useState('')
  const changed = () => {
    list.reload()
    done()
  }
  const close = () => open(undefined)
  return (
    <section>
      <header class="over">
        <h2>Secrets</h2>
        {me.may('admin') ? (
          <>
            <button type="button" onClick={() => open('rotate')}>
              Replace…
            </button>
            <button type="button" onClick={() => open('credentials')}>
              Credentials…
            </button>
          </>
        ) : null}
      </header>
      <p class="about">
        inboxd signs each delivery{shown(h.credentials) === '' ? '' : `, and authenticates with ${shown(h.credentials)}`}.
      </p>
      {made === '' ? null : <Once text={made} label="Copy the secret" />}
      <Trouble error={list.error} retry={list.reload} />
      <table class="list">
        <thead>
          <tr>
            <th scope="col">Secret</th>
            <th scope="col">Added</th>
            <th scope="col">Expires</th>
            <th scope="col">
              <span class="sr">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {list.data?.items.map(s => (
            <tr key={s.id}>
              <th scope="row">
                <code>{s.id}</code>
              </th>
              <td data-word="Added">
                <Time at={s.added_at} />
              </td>
              <td data-word="Expires">{s.not_after === undefined ? 'never' : <Time at={s.not_after} relative />}</td>
              <td class="acts">
                {me.may('admin') && list.data!.items.length > 1 ? (
                  <button type="button" onClick={() => open(s)}>
                    Retire…
                  </button>
                ) : null}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {ask === undefined ? null : ask === 'rotate' ? (
        <Ask
          title={`Replace the signing secret of ${name}?`}
          act="Create a new secret"
          close={close}
          onAct={async (reason, fields) => {
            const body = { reason, overlap: fields.get('overlap') as string }
            show((await call('post', '/handlers/{name}/secrets/rotate', { path: { name }, body })).secret ?? '')
            changed()
          }}
        >
          <p>Until the old secrets expire, deliveries carry both signatures, so the handler can switch at any time.</p>
          <label class="wide">
            The current secrets
            <Overlap />
          </label>
        </Ask>
      ) : ask === 'credentials' ? (
        <Ask
          title={`Change the credentials for ${name}?`}
          act="Change"
          why={false}
          close={close}
          onAct={async (_, fields) => {
            await call('patch', '/handlers/{name}', { path: { name }, body: { credentials: credentialsOf(fields) } })
            changed()
          }}
        >
          <p>
            {shown(h.credentials) === ''
              ? 'inboxd currently sends only the signature.'
              : `The new credentials replace ${shown(h.credentials)}.`}
          </p>
          <CredentialFields />
        </Ask>
      ) : (
        <Ask
          title={`Retire the secret ${ask.id}?`}
          act="Retire"
          danger
          why={false}
          close={close}
          onAct={async () => {
            await call('delete', '/handlers/{name}/secrets/{secret}', { path: { name, secret: ask.id } })
            changed()
          }}
        >
          <p>If the handler knows only this secret, it will refuse all deliveries.</p>
        </Ask>
      )}
    </section>
  )
}
