// The safeguards that are missing, as inboxd doctor --production lists them.
import type { JSX } from 'view'
import { Findings } from '../health/findings'
import { useGet } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { Section } from '../lib/section'
import type { Me } from '../signin'

export function Safeguards({ me }: { me: Me }): JSX.Element {
  const missing = useGet('/safeguards', {}, 30_000)
  return (
    <Section title="Missing safeguards">
      <ErrorBox error={missing.error} retry={missing.reload} />
      <Findings
        items={missing.data?.items ?? []}
        me={me}
        changed={missing.reload}
        none={missing.current && <p class="empty">No safeguard is missing.</p>}
      />
    </Section>
  )
}
