// A handler's settings against bursts, and the tenants that wait for its rate.
import type { JSX } from 'view'
import { call, parseNumber, type Schemas } from '../api'
import { ConfirmButton } from '../lib/action-dialog'
import { count } from '../lib/format'
import { useGet } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { link } from '../lib/router'
import type { Setting } from '../lib/settings'
import { Time } from '../lib/time'
import type { Me } from '../signin'

type Field = 'delay' | 'latest_only' | 'tenant_rate' | 'tenant_burst'

export const burstSettings = (h: Schemas['Handler']): (Setting & { field: Field })[] => [
  { field: 'delay', label: 'Delay', hint: 'from arrival to the first attempt, such as 5s', off: 'none' },
  {
    field: 'latest_only',
    label: 'Send only the newest',
    hint: 'of each type and object; only for events that carry a whole state',
    choices: { '': 'no', true: 'yes' }
  },
  {
    field: 'tenant_rate',
    label: 'Tenant rate',
    hint: 'attempts per second for each tenant; needs the source’s tenant key',
    off: 'none',
    unit: 'per second'
  },
  {
    field: 'tenant_burst',
    label: 'Tenant burst',
    hint: 'attempts that an idle tenant gets at once',
    off: 'one second’s worth',
    unit: 'attempts',
    irrelevant: h.tenant_rate === undefined
  }
]

// burstValue converts the text of one of these settings for the API. It returns undefined for any other setting.
export function burstValue(field: string, label: string, text: string): string | number | boolean | undefined {
  if (field === 'delay') return text || '0s'
  if (field === 'latest_only') return text !== ''
  return field === 'tenant_rate' || field === 'tenant_burst' ? parseNumber(label, text || '0') : undefined
}

// WaitingTenants lists the tenants that have waited longest.
export function WaitingTenants({ name, me }: { name: string; me: Me }): JSX.Element | null {
  const tenants = useGet('/handlers/{name}/tenants', { path: { name }, query: { limit: 10 } }, 5000)
  if (tenants.data === undefined) return <ErrorBox error={tenants.error} />
  if (tenants.data.items.length === 0) return null
  const release = async (tenant: string, reason: string) => {
    await call('post', '/handlers/{name}/tenants/release', { path: { name }, body: { tenant, reason } })
    tenants.reload()
  }
  return (
    <div class="held">
      <h3>Tenants that wait longest</h3>
      <ul>
        {tenants.data.items.map(t => (
          <li key={t.tenant}>
            {t.tenant === '' ? (
              'No tenant'
            ) : (
              <a class="link" href={link('/messages', { handler: name, tenant: t.tenant })}>
                {t.tenant}
              </a>
            )}{' '}
            <small>
              {count(t.deliveries)} waiting, due since <Time at={t.due_since} />
              {t.released ? ', released' : null}
            </small>{' '}
            {t.tenant === '' || t.released || !me.may('operate') ? null : (
              <ConfirmButton
                label="Release"
                look="plain"
                title={`Release ${t.tenant}?`}
                onAct={reason => release(t.tenant, reason)}
              >
                <p>Its current deliveries are sent without waiting for the rate. Later messages are limited again.</p>
              </ConfirmButton>
            )}
          </li>
        ))}
      </ul>
    </div>
  )
}
