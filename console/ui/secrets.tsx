// A source's secrets: adding, replacing with an overlap, and retiring.
import { type JSX, useState } from 'view'
import { call, type Schemas } from './api'
import { Ask, Time, Trouble, useGet, useLoad } from './lib'
import type { Me } from './signin'

const overlaps = {
  '0s': 'expire immediately',
  '1h': 'stay valid for an hour',
  '24h': 'stay valid for a day',
  '168h': 'stay valid for a week'
}

export function Overlap({ first = '24h' }: { first?: keyof typeof overlaps }): JSX.Element {
  const [chosen, choose] = useState<string>(first)
  return (
    <select name="overlap" value={chosen} onChange={e => choose(e.currentTarget.value)}>
      {Object.entries(overlaps).map(([d, text]) => (
        <option key={d} value={d}>
          {text}
        </option>
      ))}
    </select>
  )
}

// SecretField is a password field or, if long is set, a text area for keys of several lines.
export function SecretField({
  name = 'secret',
  long = false,
  required = true
}: {
  name?: string
  long?: boolean
  required?: boolean
}): JSX.Element {
  return long ? (
    <textarea name={name} required={required} spellcheck={false} autocomplete="off" />
  ) : (
    <input name={name} type="password" required={required} autocomplete="off" spellcheck={false} />
  )
}

interface Asked {
  source: string
  close: () => void
  done: () => void
}

// Replace replaces a source's secret. If the old secret was wrong, the overlap defaults to none.
export function Replace({ source, wrong = false, close, done }: Asked & { wrong?: boolean }): JSX.Element {
  const about = useGet('/sources/{name}', { path: { name: source } })
  const long = isLong(useProvider(about.data?.provider), about.data?.variant)
  return (
    <Ask
      title={`Replace the secret of ${source}?`}
      act="Replace"
      close={close}
      onAct={async (reason, fields) => {
        const [secret, overlap] = [fields.get('secret') as string, fields.get('overlap') as string]
        await call('post', '/sources/{name}/secrets/rotate', {
          path: { name: source },
          body: { secret, overlap, reason }
        })
        done()
      }}
    >
      <p>The new secret is valid on every instance within a second.</p>
      <label class="wide">
        New secret <small>as the provider shows it</small>
        <SecretField long={long} />
      </label>
      <label class="wide">
        The current secrets
        <Overlap first={wrong ? '0s' : '24h'} />
      </label>
    </Ask>
  )
}

// outbox describes outbox sources in the form of a provider. They have no sheet, because inboxd fetches their events.
const outbox: Schemas['Provider'] = {
  name: 'outbox',
  about:
    'The service writes each event as a row of the table outbox_task, in the transaction of the change that it reports. inboxd fetches it from there.',
  variants: [
    {
      name: '',
      scheme: 'token',
      secrets: [{ name: 'secret', about: 'postgres://user:password@host/database', required: true }],
      message_id: '',
      body_unsigned: false,
      answer: ''
    }
  ],
  facts: { vendor: 'Outbox of a service', category: 'generic', sure: 'verified' }
}

export function useProvider(name: string | undefined): Schemas['Provider'] | undefined {
  return useLoad(
    async signal =>
      name === undefined
        ? undefined
        : name === 'outbox'
          ? outbox
          : await call('get', '/providers/{name}', { path: { name }, signal }),
    name ?? ''
  ).data
}

// isLong reports whether a provider's secret is a key or certificate of several lines. Other secrets are masked.
export function isLong(provider: Schemas['Provider'] | undefined, variant = ''): boolean {
  const v = provider?.variants.find(v => v.name === (variant || provider.default || ''))
  return v !== undefined && !/^(hmac|digest|token|paytm|jwt-hs256|none)$/.test(v.scheme)
}

export function Secrets({ source, me, done }: { source: Schemas['Source']; me: Me; done: () => void }): JSX.Element {
  const { name } = source
  const list = useGet('/sources/{name}/secrets', { path: { name } })
  const long = isLong(useProvider(source.provider), source.variant)
  const [ask, open] = useState<'replace' | 'add' | Schemas['Secret']>()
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
            <button type="button" onClick={() => open('replace')}>
              Replace…
            </button>
            <button type="button" onClick={() => open('add')}>
              Add…
            </button>
          </>
        ) : null}
      </header>
      <Trouble error={list.error} retry={list.reload} />
      {list.data?.items.length === 0 ? (
        <p class="empty">It has none.</p>
      ) : (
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
                  <code>{s.id}</code> <small>{kinds[s.kind]}</small>
                  {s.warning === undefined ? null : <div class="trouble">It {s.warning}.</div>}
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
      )}
      {ask === undefined ? null : ask === 'replace' ? (
        <Replace source={name} close={close} done={changed} />
      ) : ask === 'add' ? (
        <Ask
          title={`Add a secret to ${name}?`}
          act="Add"
          close={close}
          onAct={async (reason, fields) => {
            const secret = fields.get('secret') as string
            await call('post', '/sources/{name}/secrets', { path: { name }, body: { secret, reason } })
            changed()
          }}
        >
          <p>Requests signed with this secret will be accepted too. The existing secrets stay valid.</p>
          <label class="wide">
            Secret
            <SecretField long={long} />
          </label>
        </Ask>
      ) : (
        <Ask
          title={`Retire the secret ${ask.id}?`}
          act="Retire"
          danger
          why={false}
          close={close}
          onAct={async () => {
            await call('delete', '/sources/{name}/secrets/{secret}', { path: { name, secret: ask.id } })
            changed()
          }}
        >
          <p>Requests signed with this secret will be refused.</p>
        </Ask>
      )}
    </section>
  )
}

// Connection shows and changes how inboxd connects to an outbox or a queue.
export function Connection({
  source: s,
  me,
  done
}: {
  source: Schemas['Source']
  me: Me
  done: () => void
}): JSX.Element {
  const [ask, open] = useState(false)
  const outbox = s.queue === ''
  const user = s.credentials?.basic?.username
  return (
    <section>
      <header class="over">
        <h2>Connection</h2>
        {me.may('admin') ? (
          <button type="button" onClick={() => open(true)}>
            {outbox ? 'Change the database…' : 'Change the password…'}
          </button>
        ) : null}
      </header>
      <p class="about">
        {outbox ? (
          'inboxd reads events from the service’s outbox table. The database URL is stored encrypted.'
        ) : (
          <>
            inboxd reads <code>{s.queue}</code>
            {user === undefined ? '' : ` as ${user}`}.
          </>
        )}
      </p>
      {ask ? (
        <Ask
          title={outbox ? `Change the database of ${s.name}?` : `Change the password of ${s.name}?`}
          act="Change"
          why={false}
          close={() => open(false)}
          onAct={async (_, fields) => {
            const secret = fields.get('secret') as string
            const basic = { username: fields.get('username') as string, password: secret }
            const body = outbox ? { secrets: [secret] } : { credentials: { basic } }
            await call('patch', '/sources/{name}', { path: { name: s.name }, body })
            done()
          }}
        >
          {outbox ? null : (
            <label class="wide">
              User
              <input name="username" required autocomplete="off" defaultValue={user ?? ''} />
            </label>
          )}
          <label class="wide">
            {outbox ? 'URL' : 'Password'} <small>{outbox ? 'postgres://user:password@host/database' : ''}</small>
            <SecretField />
          </label>
        </Ask>
      ) : null}
    </section>
  )
}

const kinds = {
  sealed: 'stored encrypted',
  plain: 'stored as plain text',
  env: 'read from the environment',
  file: 'read from a file'
}
