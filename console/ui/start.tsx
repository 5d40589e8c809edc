// The set-up page: four steps from choosing a provider to its first delivered event.
import { type JSX, useState } from 'view'
import { call, object, type Refused, type Schemas } from './api'
import { capital, go, Trouble, useGet, useLoad } from './lib'
import { Missed } from './missed'
import { Address, Vendor, Warnings } from './provider'
import { isLong, SecretField, useProvider } from './secrets'
import type { Me } from './signin'
import { Verify } from './start-verify'
import { Watch } from './start-watch'

type Source = Schemas['Source']

const often = ['stripe', 'shopify', 'github', 'paypal', 'adyen', 'easypost', 'woocommerce', 'hmac']
const categories: Record<string, string> = {
  payment: 'payments',
  subscription: 'subscriptions',
  logistics: 'logistics',
  platform: 'platform',
  generic: 'any sender'
}

// fetched lists the kinds of source from which inboxd fetches events itself.
const fetched = ['outbox', 'queue']

// useSubmit returns a form's submit handler, its last error, and whether a submission is in flight.
function useSubmit(act: (fields: Record<string, string>) => Promise<unknown>): {
  submit: (e: Event) => void
  error: Refused | undefined
  busy: boolean
} {
  const [error, fail] = useState<Refused>()
  const [busy, work] = useState(false)
  const submit = (e: Event) => {
    e.preventDefault()
    fail(undefined)
    work(true)
    act(Object.fromEntries(new FormData(e.currentTarget as HTMLFormElement)) as Record<string, string>)
      .catch(fail)
      .finally(() => work(false))
  }
  return { submit, error, busy }
}

export function Start({ query, me }: { query: URLSearchParams; me: Me }): JSX.Element {
  const name = query.get('source') ?? ''
  const [chosen, choose] = useState<string>()
  const [handler, ready] = useState<Schemas['CreatedHandler'] | string>()
  const source = useLoad(
    async signal => (name === '' ? undefined : await call('get', '/sources/{name}', { path: { name }, signal })),
    name
  )
  const provider = useProvider(source.data?.provider ?? chosen)
  const made = source.data
  const vendor = provider === undefined ? '' : provider.name === 'hmac' ? 'the sender' : provider.facts.vendor
  const own = provider !== undefined && fetched.includes(provider.name)
  if (!me.may('admin'))
    return (
      <div class="start">
        <header class="top">
          <h1>No provider is connected</h1>
        </header>
        <p class="empty">An admin can connect one on this page. Its events then appear here.</p>
      </div>
    )
  return (
    <div class="start">
      <header class="top">
        <h1>Connect a provider</h1>
        <p>After four steps, inboxd verifies and stores the provider’s events and delivers them to your service.</p>
      </header>
      <Trouble error={source.error} />
      <ol class="path">
        <Step word="Choose the sender" state={provider === undefined ? 'now' : 'past'}>
          {provider === undefined ? (
            <Who choose={choose} own={me.everything} />
          ) : (
            <p>
              <b>{capital(provider.facts.vendor)}</b>{' '}
              {made === undefined ? (
                <button type="button" class="plain" onClick={() => choose(undefined)}>
                  Change
                </button>
              ) : null}
            </p>
          )}
        </Step>
        <Step
          word={own ? 'Connect to its events' : 'Exchange URL and secret'}
          state={provider === undefined ? 'later' : made === undefined ? 'now' : 'past'}
        >
          {provider === undefined ? (
            <p class="hint">
              Enter inboxd’s URL at the provider, and the provider’s signing secret here. Requests without a valid signature are refused and quarantined.
            </p>
          ) : made === undefined ? (
            <Exchange key={provider.name} provider={provider} vendor={vendor} />
          ) : made.url === undefined ? (
            <p>
              <b>{made.name}</b>
            </p>
          ) : (
            <Address url={made.url} provider={made.provider} vendor={vendor} />
          )}
        </Step>
        <Step word="Add a handler" state={made === undefined ? 'later' : handler === undefined ? 'now' : 'past'}>
          {made === undefined ? (
            <p class="hint">A handler is a URL of your service. If it fails, messages are kept and retried.</p>
          ) : handler === undefined ? (
            <Where source={made} ready={ready} />
          ) : typeof handler === 'string' ? (
            <p>
              {handler}{' '}
              <button type="button" class="plain" onClick={() => ready(undefined)}>
                Change
              </button>
            </p>
          ) : (
            <>
              <Verify of={handler} />
              <Missed handler={handler.handler.name} />
            </>
          )}
        </Step>
        <Step word="Receive the first event" state={made === undefined || handler === undefined ? 'later' : 'now'}>
          {made === undefined || handler === undefined ? (
            <p class="hint">Send a test event first, then a real one from the provider.</p>
          ) : (
            <Watch
              own={own ? made : undefined}
              name={made.name}
              vendor={vendor}
              again={() => {
                choose(undefined)
                ready(undefined)
                go('/start')
              }}
            />
          )}
        </Step>
      </ol>
    </div>
  )
}

function Step({ word, state, children }: { word: string; state: string; children?: unknown }): JSX.Element {
  return (
    <li class={state} aria-current={state === 'now' ? 'step' : undefined}>
      <h2>{word}</h2>
      {children as JSX.Element}
    </li>
  )
}

function Who({ choose, own }: { choose: (name: string) => void; own: boolean }): JSX.Element {
  const all = useGet('/providers')
  const [text, search] = useState('')
  const items = (all.data?.items ?? []).filter(p => p.name !== 'queue')
  const wanted = text.trim().toLowerCase()
  const shown =
    wanted === ''
      ? often.flatMap(n => items.find(p => p.name === n) ?? [])
      : items.filter(p => `${p.name} ${p.vendor} ${p.category}`.toLowerCase().includes(wanted))
  return (
    <>
      <Trouble error={all.error} retry={all.reload} />
      <input
        type="search"
        aria-label="Find a provider"
        placeholder={all.data === undefined ? 'Find a provider' : `Search ${items.length} providers`}
        value={text}
        onInput={e => search(e.currentTarget.value)}
      />
      <ul class="vendors">
        {shown.map(p => (
          <li key={p.name}>
            <button type="button" onClick={() => choose(p.name)}>
              <b>{p.name === 'hmac' ? 'Any other' : p.vendor}</b>
              <small>{p.name === 'hmac' ? 'signs with an HMAC' : (categories[p.category] ?? p.category)}</small>
            </button>
          </li>
        ))}
      </ul>
      {own && wanted === '' ? (
        <p class="own">
          Or connect your own service:{' '}
          <button type="button" onClick={() => choose('outbox')}>
            Through its outbox
          </button>{' '}
          <button type="button" onClick={() => choose('queue')}>
            Through a message queue
          </button>
        </p>
      ) : null}
      {shown.length === 0 && all.data !== undefined ? (
        <p class="hint">
          There is no sheet for “{text}”.{' '}
          <button type="button" class="plain" onClick={() => choose('hmac')}>
            Any sender that signs with an HMAC
          </button>{' '}
          can be connected, too.
        </p>
      ) : null}
    </>
  )
}

// unlisted is the template of settings for a sender that has no sheet.
const unlisted = `{
  "signature": {"in": "header:X-Signature"},
  "message_id": ["{json:id}"],
  "message_type": ["{json:type}"]
}`

function Exchange({ provider, vendor }: { provider: Schemas['Provider']; vendor: string }): JSX.Element {
  const prefix = useGet('/providers').data?.url_prefix
  const taken = useGet('/sources').data?.items.map(s => s.name) ?? []
  const [typed, rename] = useState<string>()
  const [variant, choose] = useState(provider.default ?? provider.variants[0]!.name)
  const [mock, only] = useState(false)
  let free = provider.name
  for (let n = 2; taken.includes(free); n++) free = `${provider.name}-${n}`
  const name = typed ?? free
  const v = provider.variants.find(v => v.name === variant)!
  const secrets = v.secrets ?? []
  const own = fetched.includes(provider.name)
  const { submit, error, busy } = useSubmit(async d => {
    const config = Object.fromEntries(
      (v.config ?? []).map(c => [c.name, d['config.' + c.name]?.trim() ?? '']).filter(([, text]) => text !== '')
    )
    const settings = {
      ...(provider.name === 'hmac' ? object(d['settings']!) : {}),
      ...(Object.keys(config).length > 0 ? { config } : {})
    }
    const given = secrets.flatMap((s, i) => {
      const text = d['secret.' + s.name]?.trim() ?? ''
      return text === '' ? [] : [i === 0 ? text : `${s.name}=${text}`]
    })
    const made = await call('post', '/sources', {
      body: {
        name,
        provider: provider.name,
        ...(variant === '' ? {} : { variant }),
        ...(Object.keys(settings).length > 0 ? { settings } : {}),
        ...(mock ? { mock } : { secrets: given }),
        ...(provider.name === 'queue' ? { queue: d['queue']! } : {}),
        ...(d['username'] ? { credentials: { basic: { username: d['username'], password: d['password'] ?? '' } } } : {})
      }
    })
    go('/start?source=' + made.name, true)
  })
  return (
    <form onSubmit={submit}>
      <Vendor of={provider} open />
      <label class="wide">
        Name <small>{own ? 'of the source' : 'part of the URL'}</small>
        <input
          value={name}
          required
          maxLength={63}
          pattern="[a-z0-9][a-z0-9_\-]*"
          title="Lowercase letters, digits, - and _"
          autocomplete="off"
          spellcheck={false}
          onInput={e => rename(e.currentTarget.value)}
        />
      </label>
      {prefix === undefined || own ? null : (
        <div class="wide">
          <b>URL</b> <small>for {vendor}</small>
          <Address url={prefix + name} provider={provider.name} vendor={vendor} />
        </div>
      )}
      {provider.variants.length < 2 ? null : (
        <label class="wide">
          Variant <small>the signature scheme</small>
          <select value={variant} onChange={e => choose(e.currentTarget.value)}>
            {provider.variants
              .filter(v => v.replaced_by === undefined)
              .map(v => (
                <option key={v.name} value={v.name}>
                  {v.name}
                </option>
              ))}
          </select>
        </label>
      )}
      <Warnings items={v.warnings} />
      {provider.name === 'queue' ? (
        <>
          <label class="wide">
            Queue <small>a RabbitMQ, Kafka or NATS URL, without a password</small>
            <input
              name="queue"
              type="url"
              required
              placeholder="amqps://host/vhost?queue=orders"
              autocomplete="off"
              spellcheck={false}
            />
          </label>
          <label class="wide">
            User <small>optional</small>
            <input name="username" autocomplete="off" spellcheck={false} />
          </label>
          <label class="wide">
            Password <small>optional</small>
            <input name="password" type="password" autocomplete="off" />
          </label>
        </>
      ) : null}
      {provider.name === 'hmac' ? (
        <label class="wide">
          Request format <small>where the signature, id and type are</small>
          <textarea name="settings" required spellcheck={false}>
            {unlisted}
          </textarea>
        </label>
      ) : null}
      {mock
        ? null
        : (v.config ?? []).map(c => (
            <label class="wide" key={c.name}>
              {c.name.replaceAll('_', ' ')} <small>{c.about}</small>
              <input name={'config.' + c.name} required={c.required} autocomplete="off" spellcheck={false} />
            </label>
          ))}
      {mock
        ? null
        : secrets.map((s, i) => (
            <label class="wide" key={s.name}>
              {provider.name === 'outbox' ? 'URL of its database' : i === 0 ? 'Secret' : s.name.replaceAll('_', ' ')}{' '}
              <small>{s.about}</small>
              <SecretField name={'secret.' + s.name} long={isLong(provider, variant)} required={s.required} />
            </label>
          ))}
      {secrets.length === 0 || own ? null : (
        <label class="check">
          <input type="checkbox" checked={mock} onChange={() => only(!mock)} /> I have no secret yet. Generate one, for test events only.
        </label>
      )}
      <Trouble error={error} />
      <button class="primary" disabled={busy}>
        Create the source
      </button>
    </form>
  )
}

function Where({
  source,
  ready
}: {
  source: Source
  ready: (h: Schemas['CreatedHandler'] | string) => void
}): JSX.Element {
  const all = useGet('/handlers')
  const takers = all.data?.items.filter(h => h.sources.includes('*') || h.sources.includes(source.name)) ?? []
  const names = takers.map(h => h.name).join(', ')
  const { submit, error, busy } = useSubmit(async d =>
    ready(await call('post', '/handlers', { body: { name: d['name']!, url: d['url']!, sources: [source.name] } }))
  )
  return (
    <form onSubmit={submit}>
      {takers.length === 0 ? null : (
        <p>
          <b>{names}</b> {takers.length === 1 ? 'gets' : 'get'} this source’s messages already.
        </p>
      )}
      <label class="wide">
        URL of your service <small>must accept POST requests</small>
        <input name="url" type="url" required placeholder="https://books.example/events" autocomplete="off" />
      </label>
      <label class="wide">
        Name <small>of the service</small>
        <input
          name="name"
          required
          maxLength={63}
          pattern="[a-z0-9][a-z0-9_\-]*"
          title="Lowercase letters, digits, - and _"
          placeholder="books"
          autocomplete="off"
          spellcheck={false}
        />
      </label>
      <Trouble error={error} />
      <button class="primary" disabled={busy}>
        Create the handler
      </button>{' '}
      <button
        type="button"
        onClick={() =>
          ready(
            takers.length === 0
              ? 'No handler yet. Messages are stored, and you can replay them to a handler later.'
              : `To ${names}.`
          )
        }
      >
        {takers.length === 0 ? 'Skip this step' : 'Use the existing handlers'}
      </button>
      {takers.length === 0 ? (
        <p>
          <small>Without a handler, messages are stored, and you can replay them to a handler later.</small>
        </p>
      ) : null}
    </form>
  )
}
