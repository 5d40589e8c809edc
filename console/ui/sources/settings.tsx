// The settings section of a source's page.
import type { JSX } from 'view'
import { call, parseNumber, parseObject, type Schemas } from '../api'
import { typesFromText, typesToText } from '../handlers/subscription'
import { splitList } from '../lib/form'
import { newWarnings } from '../lib/preview'
import { type Change, differences, type Setting, SettingsSection } from '../lib/settings'
import { Fact } from '../lib/table'
import type { Me } from '../signin'
import { LookupFacts } from './lookup'
import { variantOf } from './provider'

type Source = Schemas['Source']

// Only the source's own variant can be a replaced one.
const variantLabel = (v: Schemas['ProviderVariant']) =>
  v.replaced_by === undefined ? v.name : `${v.name} (replaced by ${v.replaced_by})`

const variantHint = (v: Schemas['ProviderVariant'] | undefined) =>
  v?.alters === undefined
    ? 'the provider’s signature scheme'
    : `a change to ${v.replaced_by} alters ${v.alters.join(', ')}`

// settingsOf returns the settings that apply to a source. Some apply only to sources that receive requests.
function settingsOf(s: Source, provider: Schemas['Provider'] | undefined): Setting[] {
  const requests = s.provider !== 'outbox' && s.queue === ''
  const variants = provider?.variants.map(v => [v.name, variantLabel(v)]) ?? []
  const tenantKey = provider?.variants.find(v => v.tenant_key)?.tenant_key ?? '{json:account}'
  const all: Array<Setting | false> = [
    {
      field: 'enabled',
      label: 'Enabled',
      hint: 'a disabled source answers 404, and quarantines a limited number of requests',
      choices: { true: 'yes', false: 'no' }
    },
    variants.length > 1 && {
      field: 'variant',
      label: 'Variant',
      hint: variantHint(variantOf(provider, s)),
      choices: Object.fromEntries(variants)
    },
    {
      field: 'silent_after',
      label: 'Silent after',
      hint: 'reports a provider that stopped sending, such as 24h',
      off: 'never'
    },
    {
      field: 'ignore_unrouted',
      label: 'Ignore unrouted',
      hint: 'message types that need no handler, one per line; * matches any text',
      off: 'none',
      input: 'lines',
      list: 'lines'
    },
    {
      field: 'ignore_different_bodies',
      label: 'Different bodies',
      hint: 'under the id of a known message; they are kept in the quarantine',
      choices: { false: 'reported', true: 'intended' }
    },
    requests && {
      field: 'keep_path',
      label: 'Further path',
      hint: 'after the source’s URL, such as a payment’s id',
      choices: { false: 'refused', true: 'kept' }
    },
    requests && {
      field: 'rate_limit',
      label: 'Rate limit',
      hint: 'requests per second at each instance; 0 means no limit',
      off: 'none',
      unit: 'per second'
    },
    requests && {
      field: 'rate_burst',
      label: 'Burst',
      hint: 'requests allowed in a burst; 0 means one second’s worth',
      off: 'default',
      unit: 'requests',
      irrelevant: s.rate_limit === 0
    },
    requests && {
      field: 'answer_deadline',
      label: 'Response deadline',
      hint: 'a little below the provider’s timeout, such as 8s; 0s uses the sheet’s value',
      off: 'default'
    },
    {
      field: 'body_limit',
      label: 'Maximum body size',
      hint: 'such as 2 MiB, at most 100 MiB; 0 uses the server’s limit',
      off: 'default',
      unit: 'bytes'
    },
    {
      field: 'tenant_key',
      label: 'Tenant key',
      hint: 'where a message names its tenant, such as ' + tenantKey,
      off: 'none'
    },
    requests && {
      field: 'public_url',
      label: 'Public URL',
      hint: 'only if the provider calls a different URL than the server’s',
      off: 'default'
    },
    { field: 'message_days', label: 'Message retention', hint: 'days; 0 means forever', off: 'forever', unit: 'days' },
    {
      field: 'outcome_days',
      label: 'Outcome retention',
      hint: 'days; at least as long as messages',
      off: 'forever',
      unit: 'days'
    },
    {
      field: 'key_days',
      label: 'Deduplication window',
      hint: 'days; at least as long as outcomes',
      off: 'forever',
      unit: 'days'
    },
    requests && {
      field: 'networks',
      label: 'Allowed networks',
      hint: 'networks or addresses, one per line; empty allows all',
      off: 'anywhere',
      input: 'lines',
      list: 'words'
    },
    {
      field: 'settings',
      label: 'Sheet settings',
      hint: 'as JSON',
      input: 'json',
      irrelevant: JSON.stringify(s.settings) === '{}'
    },
    {
      field: 'lookup_keys',
      label: 'Lookup keys',
      hint: 'further fields that people search for, one per line, such as {json:data.order_id}',
      input: 'json',
      list: 'lines',
      irrelevant: !s.lookup_keys?.length
    }
  ]
  return all.filter(setting => setting !== false)
}

function bodyOf(s: Source, changes: Change[]): Schemas['SourceChange'] {
  const body: Record<string, unknown> = {}
  for (const [{ field, label }, text] of changes) {
    if (field === 'networks') body['access'] = { networks: splitList(text) }
    else if (field === 'ignore_unrouted') body[field] = typesFromText(text)
    else if (field === 'lookup_keys') body[field] = text.split(/\s*\n\s*/).filter(Boolean)
    else if (field === 'settings') body[field] = parseObject(text || '{}')
    else if (['enabled', 'ignore_different_bodies', 'keep_path'].includes(field)) body[field] = text === 'true'
    else body[field] = typeof s[field as keyof Source] === 'number' ? parseNumber(label, text) : text
  }
  return body
}

interface Props {
  source: Source
  provider: Schemas['Provider'] | undefined
  me: Me
  done: () => void
}

export function SourceSettings({ source: s, provider, me, done }: Props): JSX.Element {
  const settings = settingsOf(s, provider)
  const valuesOf = (of: Source): Record<string, string> => ({
    ...Object.fromEntries(settings.map(({ field }) => [field, String(of[field as keyof Source] ?? '')])),
    variant: variantOf(provider, of)?.name ?? of.variant,
    ignore_unrouted: typesToText(of.ignore_unrouted ?? []),
    ignore_different_bodies: String(of.ignore_different_bodies ?? false),
    keep_path: String(of.keep_path ?? false),
    lookup_keys: of.lookup_keys?.join('\n') ?? '',
    networks: of.access.networks.join('\n'),
    settings: JSON.stringify(of.settings, null, 2)
  })
  const path = { name: s.name }
  const dryRun = async (changes: Change[], signal: AbortSignal) => {
    const body = { ...bodyOf(s, changes), dry_run: true }
    const after = await call('patch', '/sources/{name}', { path, body, signal })
    return { differences: differences(settings, valuesOf(s), valuesOf(after)), warnings: newWarnings(s, after) }
  }
  const save = async (changes: Change[]) => {
    await call('patch', '/sources/{name}', { path, body: bodyOf(s, changes) })
    done()
  }
  const moreFacts = (
    <>
      <LookupFacts source={s} me={me} done={done} />
      {s.queue === '' ? null : (
        <Fact word="Queue">
          <code>{s.queue}</code>
        </Fact>
      )}
      {s.access.username === undefined ? null : <Fact word="Basic auth user">{s.access.username}</Fact>}
    </>
  )
  return (
    <SettingsSection
      settings={settings}
      values={valuesOf(s)}
      effective={{ ...s.effective, public_url: s.public_url || s.url }}
      editable={me.may('admin')}
      version={s.updated_at}
      dryRun={dryRun}
      save={save}
      moreFacts={moreFacts}
    />
  )
}
