// Sending inboxd's notices to a chat or to PagerDuty.
import { type JSX, useState } from 'view'
import { call } from '../api'
import { Field, SelectOptions, TextField } from '../lib/form'
import { useGet } from '../lib/load'
import { link } from '../lib/router'
import { CreateHandler, NameField } from './create'

const services = {
  slack: { name: 'Slack', hint: 'in a Slack app, under Incoming Webhooks' },
  teams: { name: 'Microsoft Teams', hint: 'from a workflow that posts to a channel when it receives a webhook' },
  discord: { name: 'Discord', hint: 'in the channel’s settings, under Integrations' },
  pagerduty: { name: 'PagerDuty', hint: 'of an Events API v2 integration' }
}
type Format = keyof typeof services

const dismissed = 'alerts offer'

// AlertsOffer appears while no handler subscribes to notices, until the user dismisses it.
export function AlertsOffer(): JSX.Element | null {
  const [hidden, setHidden] = useState(localStorage.getItem(dismissed) !== null)
  const hide = () => {
    localStorage.setItem(dismissed, 'dismissed')
    setHidden(true)
  }
  return hidden ? null : <Offer hide={hide} />
}

function Offer({ hide }: { hide: () => void }): JSX.Element | null {
  const handlers = useGet('/handlers', {}).data?.items
  if (handlers === undefined || handlers.some(h => h.sources.includes('inboxd'))) return null
  return (
    <div class="offer">
      <span>
        <b>Nobody gets alerts.</b> inboxd can report problems to Slack, Microsoft Teams, Discord or PagerDuty.
      </span>
      <a class="button" href={link('/handlers', { new: 'alerts' })}>
        Set up alerts
      </a>
      <button type="button" onClick={hide}>
        Dismiss
      </button>
    </div>
  )
}

// NewAlertHandler creates a handler with a format.
export function NewAlertHandler(): JSX.Element {
  const [format, setFormat] = useState<Format>('slack')
  const service = services[format]
  const paging = format === 'pagerduty'
  const create = (form: FormData) => {
    const secret = (form.get('secret') as string).trim()
    const url =
      paging && !secret.includes('/') ? `https://${form.get('host')}/v2/enqueue?routing_key=${secret}` : secret
    const body = { name: form.get('name') as string, format, url, sources: ['inboxd'] }
    return call('post', '/handlers', { body })
  }
  const result = () => (
    <p>
      inboxd now reports incidents to {service.name}.{' '}
      {paging ? 'A ping opens a test incident and resolves it.' : 'A ping posts a test message.'}
    </p>
  )
  return (
    <CreateHandler title="Set up alerts" create={create} result={result}>
      <div class="fields">
        <Field label="Service">
          <select value={format} onChange={e => setFormat(e.currentTarget.value as Format)}>
            <SelectOptions of={Object.fromEntries(Object.entries(services).map(([value, s]) => [value, s.name]))} />
          </select>
        </Field>
        <TextField
          label={paging ? 'Integration key' : 'Webhook URL'}
          hint={service.hint}
          name="secret"
          data-field="url"
          type="password"
          required
          maxLength={2048}
        />
        {paging ? (
          <Field label="Region">
            <select name="host">
              <SelectOptions of={{ 'events.pagerduty.com': 'US', 'events.eu.pagerduty.com': 'EU' }} />
            </select>
          </Field>
        ) : null}
        <NameField />
      </div>
      <p class="hint">inboxd encrypts the {paging ? 'key' : 'URL'}, and never shows it again.</p>
      {paging ? (
        <p class="hint">Unless the service uses Dynamic Notifications, a warning or a test wakes somebody.</p>
      ) : null}
    </CreateHandler>
  )
}
