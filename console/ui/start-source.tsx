// The second set-up step: creating the source, usually together with its handler.
import { type ComponentChildren, type JSX, useState } from 'view'
import { call, parseObject, type Schemas } from './api'
import { TextField, useSubmit } from './lib/form'
import { useGet } from './lib/load'
import { ErrorBox } from './lib/page'
import { link, navigate } from './lib/router'
import { Address, Vendor, Warnings } from './provider'
import { SecretField } from './secrets'
import { isLong } from './source-secrets'

// fetchedKinds lists the kinds of source from which inboxd fetches events itself.
export const fetchedKinds = ['outbox', 'queue']

// hmacTemplate is the template of settings for a sender that has no sheet.
const hmacTemplate = `{
  "signature": {"in": "header:X-Signature"},
  "message_id": ["{json:id}"],
  "message_type": ["{json:type}"]
}`

// newest follows the variants that replace the named one.
function newest(provider: Schemas['Provider'], name: string): string {
  const next = provider.variants.find(v => v.name === name)?.replaced_by
  return next === undefined ? name : newest(provider, next)
}

interface Props {
  provider: Schemas['Provider']
  vendor: string
  connected: (made: Schemas['Connected']) => void
}

export function SourceStep({ provider, vendor, connected }: Props): JSX.Element {
  const prefix = useGet('/providers').data?.url_prefix
  const sources = useGet('/sources')
  const taken = sources.data?.items.map(s => s.name) ?? []
  const [typed, setTyped] = useState<string>()
  const [variant, setVariant] = useState(newest(provider, provider.default ?? provider.variants[0]!.name))
  const [mock, setMock] = useState(false)
  const v = provider.variants.find(v => v.name === variant)!
  const usual = v.url_without?.includes(provider.name) ? provider.facts.category + 's' : provider.name
  let free = usual
  for (let n = 2; taken.includes(free); n++) free = `${usual}-${n}`
  const name = typed ?? free
  const exists = taken.includes(name)
  const siblings =
    sources.data?.items.filter(s => s.provider === provider.name && s.name !== name).map(s => s.name) ?? []
  const secrets = v.secrets ?? []
  const own = fetchedKinds.includes(provider.name)
  const [alone, setAlone] = useState(own)
  // A path token may change the URL. It is shown in advance only if the provider may need it to issue a required value.
  const needsURL = alone || v.config?.some(c => c.required)
  const { submit, error, busy } = useSubmit(async d => {
    const config = Object.fromEntries(
      (v.config ?? []).map(c => [c.name, d['config.' + c.name]?.trim() ?? '']).filter(([, text]) => text !== '')
    )
    const settings = {
      ...(provider.name === 'hmac' ? parseObject(d['settings']!) : {}),
      ...(Object.keys(config).length > 0 ? { config } : {})
    }
    const given = secrets.flatMap((s, i) => {
      const text = d['secret.' + s.name]?.trim() ?? ''
      return text === '' ? [] : [i === 0 ? text : `${s.name}=${text}`]
    })
    const source = {
      name,
      provider: provider.name,
      ...(variant === '' ? {} : { variant }),
      ...(Object.keys(settings).length > 0 ? { settings } : {}),
      ...(mock ? { mock } : { secrets: given }),
      ...(provider.name === 'queue' ? { queue: d['queue']! } : {}),
      ...(d['username'] ? { credentials: { basic: { username: d['username'], password: d['password'] ?? '' } } } : {})
    }
    navigate('/start', true) // at /, the overview would replace this page as soon as the source exists
    try {
      if (alone) await call('post', '/sources', { body: source })
      else connected(await call('post', '/connect', { body: { source, url: d['url']! } }))
    } catch (e) {
      setTyped(name)
      sources.reload() // a colleague may have created the source meanwhile
      throw e
    }
    navigate('/start?source=' + name, true)
  })
  return (
    <form onSubmit={submit}>
      <Vendor of={provider} open />
      {siblings.length === 0 ? null : (
        <AddApp to={siblings}>This form creates another source. A second app can share one that exists.</AddApp>
      )}
      {alone ? null : (
        <TextField label="URL of your app" hint="where it takes these webhooks" name="url" type="url" required />
      )}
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
          onInput={e => setTyped(e.currentTarget.value)}
        />
      </label>
      {exists ? <AddApp to={[name]}>The source {name} exists. For another source, choose another name.</AddApp> : null}
      {prefix === undefined || own || !needsURL ? null : (
        <div class="wide">
          <b>URL</b>{' '}
          <small>
            for {vendor}
            {alone ? '' : '; the next step may add a secret token'}
          </small>
          <Address url={prefix + name} provider={provider.name} vendor={vendor} />
        </div>
      )}
      {provider.variants.length < 2 ? null : (
        <label class="wide">
          Variant <small>the kind of webhook, and how inboxd verifies and orders it</small>
          <select value={variant} onChange={e => setVariant(e.currentTarget.value)}>
            {provider.variants
              .filter(v => v.replaced_by === undefined || v.name === provider.default)
              .map(v => (
                <option key={v.name} value={v.name}>
                  {v.name}
                  {v.replaced_by === undefined ? '' : ` (${v.replaced_by} is recommended)`}
                </option>
              ))}
          </select>
        </label>
      )}
      {provider.name === 'queue' ? (
        <>
          <label class="wide">
            Queue <small>a RabbitMQ, Kafka or NATS URL without a password, or sqs://REGION/ACCOUNT/NAME</small>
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
            User <small>optional; for SQS, the access key’s id</small>
            <input name="username" autocomplete="off" spellcheck={false} />
          </label>
          <label class="wide">
            Password <small>optional; for SQS, the secret access key</small>
            <input name="password" type="password" autocomplete="off" />
          </label>
        </>
      ) : null}
      {provider.name === 'hmac' ? (
        <label class="wide">
          Request format <small>where the signature, id and type are</small>
          <textarea name="settings" required spellcheck={false}>
            {hmacTemplate}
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
              <small>
                {s.about}
                {s.required && !alone ? '. You can enter it later' : ''}
              </small>
              <SecretField name={'secret.' + s.name} long={isLong(provider, variant)} required={s.required && alone} />
            </label>
          ))}
      {secrets.length === 0 || own ? null : (
        <label class="check">
          <input type="checkbox" checked={mock} onChange={() => setMock(!mock)} /> Create a mock, with a generated
          secret for test events only.
        </label>
      )}
      {own ? null : (
        <label class="check">
          <input type="checkbox" checked={alone} onChange={() => setAlone(!alone)} /> Create only the source. I choose
          handlers and safeguards myself.
        </label>
      )}
      <Warnings items={[v.decisions ?? [], v.warnings ?? []].flat()} />
      <ErrorBox error={exists ? undefined : error} />
      <button class="primary" disabled={busy || exists}>
        {alone ? 'Create the source' : 'Connect'}
      </button>
    </form>
  )
}

const maxOffers = 3

// AddApp offers to add a handler to sources that exist.
const AddApp = ({ to, children }: { to: string[]; children?: ComponentChildren }): JSX.Element => (
  <div class="offer existing" role="note">
    <span>{children}</span>
    {to.slice(0, maxOffers).map(source => (
      <a key={source} class="button" href={link('/handlers', { new: '1', source })}>
        Add an app to {source}
      </a>
    ))}
    {to.length > maxOffers ? (
      <a class="button" href={link('/handlers', { new: '1' })}>
        Choose another source
      </a>
    ) : null}
  </div>
)
