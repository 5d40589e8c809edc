// What the user must know about a handler that was just created.
import type { JSX } from 'view'
import { Command, OneTimeSecret } from '../lib/copy'
import { Warnings } from '../sources/provider'
import { VerifyCode } from '../start/verify'
import { Missed } from './missed'
import type { Created } from './safeguards'

// Summary shows the server's sentences about a new handler, one on each line as inboxd connect prints them.
export const Summary = (p: { text: string | undefined; warnings: string[] | undefined }): JSX.Element => (
  <>
    {p.text === undefined ? null : (
      <ul class="sentences" aria-label="What your app gets">
        {p.text.split(/(?<=\.) /).map((sentence, i) => (
          <li key={i}>{sentence}</li>
        ))}
      </ul>
    )}
    <Warnings items={p.warnings} />
  </>
)

// HandlerResult also has the handler's secret, which is shown only once, and the stored messages that match it.
export const HandlerResult = ({ of: { handler: h, secret, summary, warnings } }: { of: Created }): JSX.Element => (
  <div class="handler-result">
    <Summary text={summary} warnings={warnings} />
    {h.as_provider ? (
      <>
        <p>If your app checks the provider’s signature, give it the same secret or key that the source has.</p>
        <details>
          <summary>A secret for inboxd’s own signature, which your app doesn’t have to check</summary>
          <OneTimeSecret text={secret} label="Copy the secret" />
          <VerifyCode />
        </details>
      </>
    ) : (
      <>
        <p>Your service uses this secret to verify that a message comes from inboxd:</p>
        <OneTimeSecret text={secret} label="Copy the secret" />
        {/^https?:/i.test(h.url) ? <VerifyCode /> : null}
      </>
    )}
    {h.pull ? (
      <>
        <p>Its workers need a token. This command creates one that can only pull these deliveries:</p>
        <Command text={`inboxd tokens create ${h.name} --pull ${h.name}`} />
      </>
    ) : null}
    <p class="hint">The handler receives the messages that arrive from now on.</p>
    <Missed handler={h.name} />
  </div>
)
