// The connection section of an outbox or queue source.
import { type JSX, useState } from 'view'
import { call, type Schemas } from './api'
import { ActionDialog } from './lib/action-dialog'
import { SecretField } from './secrets'
import type { Me } from './signin'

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
  const [ask, setAsk] = useState(false)
  const outbox = s.queue === ''
  const user = s.credentials?.basic?.username
  return (
    <section>
      <header class="over">
        <h2>Connection</h2>
        {me.may('admin') ? (
          <button type="button" onClick={() => setAsk(true)}>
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
        <ActionDialog
          title={outbox ? `Change the database of ${s.name}?` : `Change the password of ${s.name}?`}
          act="Change"
          why={false}
          close={() => setAsk(false)}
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
        </ActionDialog>
      ) : null}
    </section>
  )
}
