// The form fields for the credentials that inboxd sends to a handler.
import { type JSX, useState } from 'view'
import type { Schemas } from './api'
import { SelectOptions } from './lib/form'
import { SecretField } from './secrets'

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
  const [kind, setKind] = useState(first)
  return (
    <>
      <label class="wide">
        Authentication <small>in addition to the signature</small>
        <select name="credential-kind" value={kind} onChange={e => setKind(e.currentTarget.value)}>
          <SelectOptions of={kinds} />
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
