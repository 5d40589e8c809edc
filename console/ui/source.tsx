// One source: its health, its traffic, its URL and secrets.
import { type JSX, useState } from 'view'
import { call, type Schemas } from './api'
import { Findings } from './findings'
import { Health } from './health'
import { History } from './history'
import { Ask, capital, count, Fact, go, link, Once, Time, Trouble, useGet } from './lib'
import { Address, Tested, Vendor, Warnings } from './provider'
import { secretReasons } from './quarantine'
import { Connection, Overlap, Replace, Secrets, useProvider } from './secrets'
import type { Me } from './signin'
import { Settings } from './source-settings'
import { useSourceStats } from './sources'
import { Tasks } from './tasks'

type Source = Schemas['Source']

export function SourcePage({ name, me }: { name: string; me: Me }): JSX.Element {
  const source = useGet('/sources/{name}', { path: { name } }, 5000)
  const stats = useSourceStats()
  const handlers = useGet('/handlers', {}, 60000)
  const s = source.data
  const provider = useProvider(s?.provider)
  const [ask, open] = useState<'test' | 'delete' | 'token' | 'password' | 'replace'>()
  const [tested, tell] = useState<Schemas['SourceTested']>()
  const [secretURL, show] = useState('')
  const close = () => open(undefined)
  if (s === undefined)
    return (
      <>
        <header class="top">
          <h1>{name}</h1>
        </header>
        {source.error === undefined ? (
          <p class="empty">Loading…</p>
        ) : (
          <Trouble error={source.error} retry={source.reload} />
        )}
      </>
    )
  const t = stats.data?.sources.find(t => t.source === name)
  const outbox = stats.data?.outboxes.find(o => o.source === name)
  const takers = handlers.data?.items.filter(h => h.sources.includes('*') || h.sources.includes(name)) ?? []
  const requests = s.provider !== 'outbox' && s.queue === ''
  const vendor = provider?.facts.vendor ?? s.provider
  return (
    <>
      <nav class="crumbs" aria-label="Where">
        <a href={link('/sources')}>Sources</a> /
      </nav>
      <header class="top">
        <h1>{name}</h1>
        <p>{capital(vendor)}</p>
        <Health of={source.current?.health} />
        <span class="gap" />
        {me.may('admin') && secretReasons.includes(s.refusing?.refused_for ?? '') ? (
          <button type="button" onClick={() => open('replace')}>
            Replace the secret…
          </button>
        ) : null}
        {me.may('operate') && requests ? (
          <button type="button" onClick={() => open('test')}>
            Send a test event…
          </button>
        ) : null}
        {me.may('admin') ? (
          <button type="button" onClick={() => open('delete')}>
            Delete…
          </button>
        ) : null}
      </header>
      <Trouble error={source.error} />
      {tested === undefined ? null : <Tested of={tested} />}
      <Findings items={s.health?.findings ?? []} me={me} changed={source.reload} own />
      <Warnings items={s.warnings} />
      <dl class="facts">
        <Fact word="Last accepted">
          {t?.last_accepted === undefined ? 'nothing yet' : <Time at={t.last_accepted} relative />}
        </Fact>
        {requests ? (
          <>
            <Fact word="Accepted in 15 min">{t === undefined ? '–' : count(t.accepted)}</Fact>
            <Fact word="Refused in 15 min">
              {t === undefined ? '–' : <a href={link('/quarantine', { source: name })}>{count(t.refused)}</a>}
            </Fact>
          </>
        ) : null}
        {s.queue_state === undefined ? null : (
          <>
            <Fact word="Lag">{count(s.queue_state.lag)}</Fact>
            <Fact word="In quarantine">
              <a href={link('/quarantine', { source: name, held: 'true' })}>{count(s.queue_state.held)}</a>
            </Fact>
            {s.queue_state.skipped === undefined ? null : (
              <Fact word="Removed unread, last 7 days">{count(s.queue_state.skipped)}</Fact>
            )}
          </>
        )}
        {outbox === undefined ? null : <Fact word="Lag">{count(outbox.pending)}</Fact>}
        <Fact word="Handlers">
          {takers.length === 0
            ? 'none'
            : takers.slice(0, 5).map((h, i) => (
                <>
                  {i > 0 ? ', ' : ''}
                  <a key={h.name} href={link('/handlers/' + h.name)}>
                    {h.name}
                  </a>
                </>
              ))}
          {takers.length > 5 ? ` and ${count(takers.length - 5)} more` : ''}
        </Fact>
        <Fact word="Messages">
          <a href={link('/messages', { source: name })}>Show</a>
        </Fact>
      </dl>
      <History of={{ source: name }} only={requests ? undefined : 'Attempts'} />
      <div class="halves">
        <div>
          {s.url === undefined ? null : (
            <div class="address">
              <h2>{`URL for ${vendor}`}</h2>
              {secretURL === '' ? (
                <Address url={s.url} provider={s.provider} vendor={vendor} />
              ) : (
                <Once text={secretURL} label="Copy the URL" />
              )}
              {secretURL === '' && s.access.path_token ? (
                <p class="hint">
                  <code>***</code> replaces the path token, which was shown only when it was created.
                </p>
              ) : null}
              {me.may('admin') ? (
                <p class="choices">
                  <button type="button" class="plain" onClick={() => open('token')}>
                    {s.access.path_token ? 'Change the path token…' : 'Add a path token…'}
                  </button>
                  <button type="button" class="plain" onClick={() => open('password')}>
                    {s.access.username === undefined ? 'Require a password…' : 'Change the password…'}
                  </button>
                </p>
              ) : null}
            </div>
          )}
          {s.provider === 'outbox' && outbox?.problem === undefined ? <Tasks source={name} me={me} /> : null}
          {requests ? (
            <Secrets source={s} me={me} done={source.reload} />
          ) : (
            <Connection source={s} me={me} done={source.reload} />
          )}
          {provider === undefined || !requests ? null : <Vendor of={provider} />}
        </div>
        <Settings source={s} provider={provider} me={me} done={source.reload} />
      </div>
      {ask === 'test' ? (
        <Test source={s} takers={takers.map(h => h.name)} close={close} done={tell} />
      ) : ask === 'replace' ? (
        <Replace source={name} wrong close={close} done={source.reload} />
      ) : ask === 'token' ? (
        <Ask
          title={s.access.path_token ? `Change the path token of ${name}?` : `Add a path token to ${name}?`}
          act="Change the URL"
          why={false}
          close={close}
          onAct={async (_, fields) => {
            const random = Array.from(crypto.getRandomValues(new Uint8Array(24)), b => (b % 32).toString(32)).join('')
            const made = fields.get('none') === null ? random : ''
            const access = { path_token: made, overlap: fields.get('overlap') as string }
            const now = await call('patch', '/sources/{name}', { path: { name }, body: { access } })
            show(made && (now.url ?? '').replace(/\*\*\*$/, made))
            source.reload()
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
        </Ask>
      ) : ask === 'password' ? (
        <Ask
          title={`Basic auth for ${name}`}
          act="Change"
          why={false}
          close={close}
          onAct={async (_, fields) => {
            const [username, password] = [fields.get('username') as string, fields.get('password') as string]
            const access =
              username === '' ? { username } : { username, password, overlap: fields.get('overlap') as string }
            await call('patch', '/sources/{name}', { path: { name }, body: { access } })
            source.reload()
          }}
        >
          <p>Requests must send this user and password with basic auth, in addition to the provider’s own verification.</p>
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
        </Ask>
      ) : ask === 'delete' ? (
        <Ask
          title={`Delete the source ${name}?`}
          act="Delete"
          danger
          why={false}
          close={close}
          onAct={async () => {
            await call('delete', '/sources/{name}', { path: { name } })
            go('/sources')
          }}
        >
          <p>
            {requests
              ? 'The provider will get 404 responses, and may drop its events.'
              : 'inboxd stops reading from it.'}{' '}
            Stored messages are kept and still delivered.
          </p>
        </Ask>
      ) : null}
    </>
  )
}

function Test({
  source,
  takers,
  close,
  done
}: {
  source: Source
  takers: string[]
  close: () => void
  done: (t: Schemas['SourceTested']) => void
}): JSX.Element {
  return (
    <Ask
      title={`Send ${source.name} a test event?`}
      act="Send it"
      close={close}
      onAct={async (reason, fields) => {
        const type = fields.get('type') as string
        const body = type === '' ? { reason } : { reason, message_type: type }
        done(await call('post', '/sources/{name}/test', { path: { name: source.name }, body }))
      }}
    >
      <p>
        inboxd creates a sample event, signs it like the provider, and stores it.{' '}
        {takers.length === 0
          ? 'No handler subscribes to this source.'
          : `${takers.length > 5 ? count(takers.length) + ' handlers' : takers.join(', ')} may receive it like a real event.`}
      </p>
      <label class="wide">
        Message type <small>leave empty for a typical type</small>
        <input name="type" maxLength={200} autocomplete="off" spellcheck={false} />
      </label>
    </Ask>
  )
}
