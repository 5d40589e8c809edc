// Creating a handler.
import { type JSX, useState } from 'view'
import { CredentialFields, credentialsOf } from './credentials'
import { CreateHandler, NameField } from './handler-create'
import { Missed } from './handler-missed'
import { SafeguardsField, WrittenForField } from './handler-questions'
import { type Created, createHandler, type WrittenFor } from './handler-safeguards'
import { TransformEditor } from './handler-transform'
import { Command, OneTimeSecret } from './lib/copy'
import { TextField } from './lib/form'
import { Warnings } from './provider'
import { Subscribe, type Subscription } from './subscription'

// NewHandler creates a handler and shows its secret once. source is ticked at first.
export function NewHandler({ source }: { source: string | undefined }): JSX.Element {
  const [draft, setDraft] = useState<Subscription>({
    sources: source ? [source] : [],
    message_types: ['*'],
    expression: ''
  })
  const [writtenFor, setWrittenFor] = useState<WrittenFor>()
  const [wantsPull, setPull] = useState(false)
  const [typedTransform, setTransform] = useState<string>()
  // A provider sends HTTP requests with its own body.
  const asProvider = writtenFor === 'provider'
  const pull = wantsPull && !asProvider
  const transform = asProvider ? undefined : typedTransform
  const create = (form: FormData) => {
    const credentials = pull ? {} : credentialsOf(form)
    const handler = {
      name: form.get('name') as string,
      ...(pull
        ? { pull, pull_every: (form.get('pull_every') as string).trim() || '0s' }
        : { url: form.get('url') as string }),
      ...draft,
      transform: transform?.trim(),
      ...(Object.keys(credentials).length === 0 ? {} : { credentials })
    }
    return createHandler(handler, writtenFor!, form.has('safeguards'))
  }
  return (
    <CreateHandler
      title={source ? `Add an app to ${source}` : 'Create a handler'}
      create={create}
      result={result}
      ready={draft.sources.length > 0 && draft.message_types.length > 0}
    >
      <WrittenForField onChange={setWrittenFor} />
      <div class="fields">
        <NameField />
        {pull ? (
          <TextField
            key="pull"
            label="Poll interval"
            hint="such as 24h; empty if workers poll continuously"
            name="pull_every"
          />
        ) : (
          <TextField
            key="url"
            label="URL"
            hint="where messages are delivered"
            name="url"
            required
            maxLength={2048}
            placeholder="https://"
          />
        )}
      </div>
      {asProvider ? null : (
        <label class="check">
          <input type="checkbox" checked={pull} onChange={() => setPull(!pull)} />
          <span>
            <b>Pull handler</b> workers fetch the deliveries, so inboxd doesn’t call your service
          </span>
        </label>
      )}
      {pull ? null : (
        <details>
          <summary>Credentials that your service requires</summary>
          <p class="about">For an sqs:// URL, the user is the access key’s id, and the password its secret.</p>
          <CredentialFields />
        </details>
      )}
      <Subscribe value={draft} onChange={setDraft} />
      {asProvider ? null : transform === undefined ? (
        <div class="wide">
          <button type="button" onClick={() => setTransform('')}>
            Add a transform…
          </button>
        </div>
      ) : (
        <TransformEditor value={transform} onChange={setTransform} of={draft} />
      )}
      <SafeguardsField />
    </CreateHandler>
  )
}

const result = ({ handler: h, secret, summary, warnings }: Created): JSX.Element => (
  <>
    <p>{summary}</p>
    {h.as_provider ? (
      <>
        <p>If your app checks the provider’s signature, give it the same secret or key that the source has.</p>
        <details>
          <summary>A secret for inboxd’s own signature, which your app doesn’t have to check</summary>
          <OneTimeSecret text={secret} label="Copy the secret" />
        </details>
      </>
    ) : (
      <>
        <p>Your service uses this secret to verify that a message comes from inboxd:</p>
        <OneTimeSecret text={secret} label="Copy the secret" />
      </>
    )}
    <p class="hint">The handler receives the messages that arrive from now on.</p>
    <Warnings items={warnings} />
    {h.pull ? (
      <>
        <p>Its workers need a token. This command creates one that can only pull these deliveries:</p>
        <Command text={`inboxd tokens create ${h.name} --pull ${h.name}`} />
      </>
    ) : null}
    <Missed handler={h.name} />
  </>
)
