// The choice to sign a new handler's deliveries as the provider.
import type { JSX } from 'view'
import { shortDuration } from './lib/format'
import { useGet } from './lib/load'

// AsProviderField is the form field as_provider. It suggests the setting if the signature of a source expires.
export function AsProviderField({ sources }: { sources: string[] }): JSX.Element {
  const expiring = useGet('/sources').data?.items.find(
    s => s.signature_lifetime !== undefined && (sources.includes('*') || sources.includes(s.name))
  )
  return (
    <>
      <label class="check">
        <input type="checkbox" name="as_provider" />
        <span>
          <b>Sign as the provider</b> for an existing app that verifies the provider’s signature itself
        </span>
      </label>
      {expiring === undefined ? null : (
        <p class="hint" role="note">
          The signature of {expiring.provider} expires after about {shortDuration(expiring.signature_lifetime!)}.
          Without this setting, such an app refuses later retries and replays.
        </p>
      )}
    </>
  )
}
