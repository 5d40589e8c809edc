// The result of the second set-up step: the source's URL, and what to know before the provider gets it.
import { type JSX, useState } from 'view'
import type { Schemas } from '../api'
import { DialogButton } from '../lib/action-dialog'
import { OneTimeSecret } from '../lib/copy'
import { PathTokenDialog } from '../sources/path-token'
import { Address, variantOf, Warnings } from '../sources/provider'

type Connected = Schemas['Connected']

interface Props {
  source: Schemas['Source']
  provider: Schemas['Provider']
  vendor: string
  connected: Connected | undefined // set if the source was just created together with its handler
}

// decisionWarning is about the requests whose answer the provider acts on. The text of POST /connect adds the remedy.
export function decisionWarning({ source, provider, connected }: Omit<Props, 'vendor'>): string | undefined {
  const about = variantOf(provider, source)?.decisions
  if (!about) return undefined
  return connected?.decision_warning ?? about
}

export function SourceResult(p: Props): JSX.Element {
  const { source, provider, vendor, connected } = p
  const decision = decisionWarning(p)
  // If the sheet names the types of those requests, most accounts never get one.
  const isRare = variantOf(provider, source)?.decision_types !== undefined
  const warnings = [isRare ? undefined : decision, source.secret_warning, ...(source.warnings ?? [])]
  return (
    <>
      {source.url === undefined ? (
        <p>
          <b>{source.name}</b>
        </p>
      ) : source.url.endsWith('***') ? (
        <HiddenURL source={source} url={source.url} vendor={vendor} />
      ) : (
        <>
          <p>
            {whereToEnter(vendor, connected)}
            {source.access.path_token ? ' Its secret token is shown only once.' : ''}
          </p>
          <Address url={source.url} provider={source.provider} vendor={vendor} parameter={source.secret_parameter} />
        </>
      )}
      <Warnings items={warnings.filter(text => text !== undefined)} />
      {isRare ? (
        <p class="aside" data-report={decision}>
          {decision}
        </p>
      ) : null}
    </>
  )
}

// HiddenURL offers a new URL, because inboxd can't show a path token a second time.
function HiddenURL({ source, url, vendor }: { source: Schemas['Source']; url: string; vendor: string }): JSX.Element {
  const [made, setMade] = useState<string>()
  const address = (url: string) => (
    <Address url={url} provider={source.provider} vendor={vendor} parameter={source.secret_parameter} />
  )
  if (made !== undefined)
    return (
      <>
        <p>{whereToEnter(vendor, undefined)}</p>
        {made === '' ? address(url.replace(/\/\*\*\*$/, '')) : <OneTimeSecret text={made} label="Copy the URL" />}
      </>
    )
  return (
    <>
      <p>
        The URL’s secret token is hidden. If {vendor} doesn’t have it yet, you need a new URL.{' '}
        <DialogButton
          label="Create a new URL"
          dialog={close => <PathTokenDialog source={source} vendor={vendor} close={close} done={setMade} />}
        />
      </p>
      {address(url)}
    </>
  )
}

// whereToEnter says whether the source's URL belongs in the provider's dashboard, in the app, or in both.
function whereToEnter(vendor: string, connected: Connected | undefined): string {
  const url = connected?.choices.find(choice => choice.setting === 'url')
  if (url?.value === 'from the app') return url.reason
  const atVendor = `Enter this URL at ${vendor}. If your app has an endpoint there, edit it, so that its secret stays.`
  return url === undefined ? atVendor : `${atVendor} ${url.reason}`
}
