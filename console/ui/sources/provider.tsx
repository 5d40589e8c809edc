// Instructions for setting up a provider, and the result of a test event.
import { type JSX } from 'view'
import { call, type Schemas } from '../api'
import { Copy } from '../lib/copy'
import { capital, sentence } from '../lib/format'
import { useLoad } from '../lib/load'
import { Warning } from '../lib/page'
import { link } from '../lib/router'
import { quote } from '../lib/shell'

// unreachable returns the reason why providers can't reach a URL, or "" if the URL may be public.
function unreachable(url: string | undefined): string {
  const host = url === undefined || !URL.canParse(url) ? '' : new URL(url).hostname
  return /^(localhost|127\..*|\[::1\])$/.test(host)
    ? `${host} is a loopback address`
    : /^(10\.|192\.168\.|172\.(1[6-9]|2\d|3[01])\.)/.test(host)
      ? `${host} is a private address`
      : ''
}

// Address shows the URL to enter at the provider, with advice if the provider can't reach it. parameter is the
// source's secret_parameter.
export function Address(p: {
  url: string
  provider: string
  vendor: string
  parameter?: string | undefined
  brief?: boolean // omit the advice, because the next step has it
}): JSX.Element {
  const { provider, vendor, parameter } = p
  const url = parameter === undefined ? p.url : `${p.url}?${parameter}=SECRET`
  const isMasked = p.url.endsWith('***')
  const why = p.brief ? '' : unreachable(url)
  const forward = quote(['stripe', 'listen', '--forward-to', url])
  return (
    <>
      <span class="field">
        <code>{url}</code> {isMasked ? null : <Copy text={url} label="Copy the URL" />}
      </span>
      {isMasked ? (
        <p class="hint">
          <code>***</code> replaces the path token, which was shown only when it was created.
        </p>
      ) : null}
      {parameter === undefined ? null : <p class="hint">Replace SECRET with the source’s secret.</p>}
      {why === '' ? null : (
        <div class="notice">
          {capital(vendor)} can’t reach this URL: {why}. Start inboxd with <code>--public-url</code> set to its public
          address, or use a tunnel.
          {provider === 'stripe' && forward !== undefined && !isMasked ? (
            <>
              {' '}
              The Stripe CLI includes a tunnel, which has its own signing secret:
              <span class="field">
                <code>{forward}</code> <Copy text={forward} label="Copy the command" />
              </span>
            </>
          ) : null}
        </div>
      )}
    </>
  )
}

// Warnings explains how a source's messages can be forged or missed, and how to prevent it.
export function Warnings({ items = [] }: { items: string[] | undefined }): JSX.Element {
  return (
    <>
      {items.map(warning => (
        <Warning key={warning} text={warning} />
      ))}
    </>
  )
}

// Vendor shows a provider's set-up instructions, timeout, retry policy and pitfalls.
export function Vendor({ of: p, open = false }: { of: Schemas['Provider']; open?: boolean }): JSX.Element {
  const { vendor, timeout, retries, missed, pitfalls = [], details = [] } = p.facts
  const notes = [missed ?? [], pitfalls, details].flat()
  return (
    <section>
      {open ? null : <h2>Set-up at {vendor}</h2>}
      <p class="about">{sentence(p.about)}</p>
      {timeout === undefined && retries === undefined && notes.length === 0 ? null : (
        <details>
          <summary>Notes on {vendor}</summary>
          <ul class="facts-list">
            {timeout === undefined ? null : <li>Response timeout: {timeout}.</li>}
            {retries === undefined ? null : <li>Retries: {sentence(retries)}</li>}
            {notes.map(f => (
              <li key={f}>{sentence(f)}</li>
            ))}
          </ul>
        </details>
      )}
    </section>
  )
}

// Tested shows the result of a test event.
export function Tested({ of: t }: { of: Schemas['SourceTested'] }): JSX.Element {
  return t.result === 'refused' ? (
    <div class="trouble" role="status">
      <b>The test event was refused.</b> {sentence(t.advice ?? '')}
    </div>
  ) : (
    <div class="job" role="status">
      The test event is{' '}
      <a href={link('/messages/' + t.messages[0])}>
        <b>message {t.messages[0]}</b>
      </a>
      {t.result === 'duplicate' ? ', a duplicate' : ''}
      {t.remarks?.map(remark => `; ${remark}`)}
    </div>
  )
}

// outbox describes outbox sources in the form of a provider. They have no sheet, because inboxd fetches their events.
const outbox: Schemas['Provider'] = {
  name: 'outbox',
  about:
    'The service writes each event as a row of the table outbox_task, in the transaction of the change that it reports. inboxd fetches it from there.',
  variants: [
    {
      name: '',
      scheme: 'token',
      secrets: [{ name: 'secret', about: 'postgres://user:password@host/database', required: true }],
      message_id: '',
      body_unsigned: false,
      answer: ''
    }
  ],
  facts: { vendor: 'Outbox of a service', category: 'generic', sure: 'verified' }
}

// useProvider loads a source's provider, which has the source's variant even if another one replaces it. Without a
// source, it loads the named provider.
export function useProvider(source: Schemas['Source'] | undefined, chosen?: string): Schemas['Provider'] | undefined {
  const name = source?.provider ?? chosen
  const load = async (signal: AbortSignal) => {
    if (name === undefined) return undefined
    if (name === 'outbox') return outbox
    if (source === undefined) return await call('get', '/providers/{name}', { path: { name }, signal })
    return await call('get', '/sources/{name}/provider', { path: { name: source.name }, signal })
  }
  return useLoad(load, JSON.stringify([name, source?.name, source?.variant])).data
}

// variantOf returns the variant that a source has. A stored source may name none.
export const variantOf = (
  provider: Schemas['Provider'] | undefined,
  source: Pick<Schemas['Source'], 'variant'> | undefined
): Schemas['ProviderVariant'] | undefined =>
  provider?.variants.find(v => v.name === (source?.variant || provider.unnamed || provider.default || ''))
