// The settings section of a handler's page.
import type { JSX } from 'view'
import { call, parseNumber, type Schemas } from '../api'
import { splitList } from '../lib/form'
import { newWarnings, type Plan } from '../lib/preview'
import { type Change, differences, type Setting, SettingsSection } from '../lib/settings'
import type { Me } from '../signin'
import { burstSettings, burstValue } from './bursts'
import { CredentialFields, credentialsOf } from './credentials'

type Handler = Schemas['Handler']
type HandlerSetting = Setting & { field: keyof Schemas['HandlerChange'] & keyof Handler }

const common = (h: Handler): HandlerSetting[] => [
  { field: 'url', label: 'URL', hint: 'where messages are delivered', input: 'wide' },
  {
    field: 'concurrency',
    label: 'Concurrency',
    hint: 'requests in flight from each instance; changed alone, it becomes a hard limit',
    unit: 'requests'
  },
  {
    field: 'max_concurrency',
    label: 'Maximum concurrency',
    hint: 'a backlog may raise the concurrency this far while the app keeps up; 0 turns that off',
    off: 'off',
    unit: 'requests',
    irrelevant: !h.pass_rejected
  },
  {
    field: 'rate_limit',
    label: 'Rate limit',
    hint: 'attempts per second across all instances; 0 means no limit',
    off: 'none',
    unit: 'per second'
  },
  { field: 'timeout', label: 'Timeout', hint: 'for a response, such as 30s' },
  { field: 'max_retry_count', label: 'Retries', hint: 'before a delivery is parked', off: 'none', unit: 'retries' },
  {
    field: 'ordering',
    label: 'Ordering',
    hint: 'whether messages of an ordering key are sent one at a time',
    choices: { auto: 'automatic, where the key fits', none: 'none', key: 'by ordering key' }
  }
]

const advanced = (h: Handler): HandlerSetting[] => [
  { field: 'backoff_base', label: 'Initial backoff', hint: 'after the first failure, such as 5s' },
  { field: 'backoff_factor', label: 'Backoff factor', hint: 'multiplies the backoff after each failure' },
  { field: 'backoff_cap', label: 'Maximum backoff', hint: 'such as 1h' },
  {
    field: 'backoff_jitter',
    label: 'Jitter',
    hint: 'up to this fraction of a backoff is added, from 0 to 1',
    off: 'none',
    unit: 'of a backoff'
  },
  {
    field: 'max_age',
    label: 'Maximum age',
    hint: 'from receipt until a failing delivery is parked; 0s means no limit',
    off: 'no limit'
  },
  {
    field: 'permanent_statuses',
    label: 'Permanent statuses',
    hint: 'park a delivery without a retry, such as 400 422',
    off: 'none',
    list: 'words'
  },
  {
    field: 'default_content_type',
    label: 'Default content type',
    hint: 'for a body that arrived without one; HTTP only',
    off: 'JSON is detected'
  },
  {
    field: 'body_form',
    label: 'Items of a batch',
    hint: 'how an event is sent that arrived in a batch, as at Adyen',
    choices: { provider: 'as a batch of one', item: 'alone' },
    irrelevant: !!(h.as_provider || h.transform || h.format)
  },
  {
    field: 'as_provider',
    label: 'Sign as the provider',
    hint: 'for an app that verifies the provider’s signature',
    choices: { '': 'no', true: 'yes' }
  },
  {
    field: 'signed_url',
    label: 'Signed URL',
    hint: 'that the app expects in the signature',
    off: 'default',
    irrelevant: !h.as_provider
  },
  {
    field: 'check_answer',
    label: 'Check the answer',
    hint: 'a 200 fails if its body asks the provider for a resend',
    choices: { '': 'no', true: 'yes' },
    irrelevant: !h.as_provider
  },
  {
    field: 'type_in_url',
    label: 'Route for each type',
    hint: 'replaces {type} in the path',
    choices: { '': 'no', true: 'yes' },
    irrelevant: !h.url.includes('{type}')
  },
  {
    field: 'keep_answers',
    label: 'Stored responses',
    hint: 'an app may report an error with the status 200',
    choices: { '': 'of failures', true: 'all' }
  },
  {
    field: 'ignore_expression_failures',
    label: 'Expression failures',
    hint: 'messages that the handler misses because its expression fails',
    choices: { '': 'reported', true: 'intended' },
    irrelevant: !h.expression
  },
  {
    field: 'when_parked',
    label: 'When a delivery is parked',
    hint: 'whether later messages of its ordering key wait',
    choices: { block: 'later messages wait', skip: 'later messages continue' },
    irrelevant: h.ordering === 'none'
  },
  {
    field: 'pass_rejected',
    label: 'Pass rejected messages',
    hint: 'a rejected message holds up others only briefly, and the backlog is retried early after a recovery',
    choices: { '': 'no', true: 'yes' }
  },
  {
    field: 'pass_after',
    label: 'Pass after',
    hint: 'how long later messages wait after the app has rejected one, from 1s to 45s',
    irrelevant: h.ordering === 'none' || !h.pass_rejected
  },
  {
    field: 'late',
    label: 'Late messages',
    hint: 'messages that arrive after a newer one with the same ordering key',
    choices: { ignore: 'deliver', mark: 'mark and deliver', hold: 'park' }
  },
  {
    field: 'breaker_failures',
    label: 'Breaker threshold',
    hint: 'failures that open the breaker; 0 disables it',
    off: 'off',
    unit: 'failures'
  },
  {
    field: 'breaker_attempts',
    label: 'Breaker window',
    hint: 'attempts in which failures are counted; 0 counts failures in a row',
    off: 'in a row',
    unit: 'attempts',
    irrelevant: h.breaker_failures === 0
  },
  { field: 'breaker_pause', label: 'Breaker trial interval', hint: 'such as 30s', irrelevant: h.breaker_failures === 0 }
]

const pullEvery: HandlerSetting = {
  field: 'pull_every',
  label: 'Poll interval',
  hint: 'how often workers poll, such as 24h; deliveries may wait that long',
  off: 'continuous'
}

const httpSwitches = ['as_provider', 'check_answer', 'type_in_url', 'keep_answers']
const pushOnly = ['concurrency', 'max_concurrency', 'permanent_statuses', 'signed_url', ...httpSwitches]
const switches = [...httpSwitches, 'ignore_expression_failures', 'pass_rejected']

// forPull adapts a setting to a pull handler, and omits it if it has no effect there.
function forPull(s: HandlerSetting): HandlerSetting[] {
  if (s.field === 'url')
    return [{ ...s, hint: 'if you enter one, inboxd sends the deliveries to it', off: 'none: workers pull' }]
  if (s.field === 'timeout') return [{ ...s, hint: 'for a worker to report a result or extend its lease' }, pullEvery]
  return pushOnly.includes(s.field) ? [] : [s]
}

// forAlerts adapts a setting to a handler with a format.
function forAlerts(s: HandlerSetting): HandlerSetting[] {
  if (s.field === 'url') return [s, { field: 'format', label: 'Format', hint: 'slack, teams, discord or pagerduty' }]
  return [s.field === 'rate_limit' ? { ...s, hint: 'can only lower the service’s limit', off: 'default' } : s]
}

const allSettings = (h: Handler): HandlerSetting[] => [
  ...common(h),
  ...[...burstSettings(h), ...advanced(h)].map(s => ({ ...s, advanced: true }))
]

// settingsOf returns the settings that apply to the handler's kind.
function settingsOf(h: Handler): HandlerSetting[] {
  const all = allSettings(h)
  return h.pull ? all.flatMap(forPull) : h.format ? all.flatMap(forAlerts) : all
}

const valuesOf = (h: Handler, settings: HandlerSetting[]): Record<string, string> =>
  Object.fromEntries(settings.map(s => [s.field, [h[s.field]].flat().join(' ')]))

function bodyOf(h: Handler, changes: Change[]): Schemas['HandlerChange'] {
  const body: Record<string, unknown> = {}
  for (const [{ field, label }, text] of changes) {
    const current = h[field as keyof Handler]
    if (Array.isArray(current)) body[field] = splitList(text).map(n => parseNumber(label, n))
    else if (switches.includes(field)) body[field] = text !== ''
    else if (field === 'pull_every') body[field] = text || '0s'
    else if (field === 'max_concurrency') body[field] = parseNumber(label, text || '0')
    else body[field] = burstValue(field, label, text) ?? (typeof current === 'number' ? parseNumber(label, text) : text)
  }
  return body
}

// planChange returns what a change would do to a handler's settings, also to those that its form omits.
export async function planChange(h: Handler, change: Schemas['HandlerChange'], signal: AbortSignal): Promise<Plan> {
  const body = { ...change, dry_run: true }
  const after = await call('patch', '/handlers/{name}', { path: { name: h.name }, body, signal })
  const settings = [...new Map([...allSettings(h), ...settingsOf(h)].map(s => [s.field, s])).values()]
  const url = change.url ?? after.url // the response masks its secrets, which may be all that changes
  return {
    differences: differences(settings, valuesOf(h, settings), valuesOf({ ...after, url }, settings)),
    warnings: newWarnings(h, after)
  }
}

export function HandlerSettings({ handler: h, me, done }: { handler: Handler; me: Me; done: () => void }): JSX.Element {
  const settings = settingsOf(h)
  const needsCredentials = (changes: Change[]) =>
    h.credentials !== undefined && changes.some(([s]) => s.field === 'url')
  const save = async (changes: Change[], form: FormData) => {
    const credentials = needsCredentials(changes) ? credentialsOf(form) : undefined
    const body = { ...bodyOf(h, changes), credentials }
    await call('patch', '/handlers/{name}', { path: { name: h.name }, body })
    done()
  }
  return (
    <div>
      <SettingsSection
        settings={settings}
        values={valuesOf(h, settings)}
        effective={{ rate_limit: h.effective_rate_limit, signed_url: h.signed_url || h.url }}
        editable={me.may('admin')}
        version={h.updated_at}
        dryRun={async (changes, signal) => await planChange(h, bodyOf(h, changes), signal)}
        save={save}
        advancedLabel="Advanced: backoff, breaker and more"
        moreFields={changes =>
          needsCredentials(changes) ? (
            <>
              <p class="notice">Enter the credentials again. inboxd doesn’t send stored credentials to a new URL.</p>
              <CredentialFields stored={h.credentials} />
            </>
          ) : null
        }
      />
    </div>
  )
}
