// Creating a handler.
import { type JSX, useState } from 'view'
import { ErrorsAt } from '../lib/field-errors'
import { Fold } from '../lib/fold'
import { TextField } from '../lib/form'
import { CreateHandler, NameField } from './create'
import { CredentialFields, credentialsOf } from './credentials'
import { WrittenForField } from './questions'
import { HandlerResult } from './result'
import { createHandler, type WrittenFor } from './safeguards'
import { Subscribe, type Subscription } from './subscription'
import { TransformEditor } from './transform'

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
      transform: transform?.trim() || undefined,
      ...(Object.keys(credentials).length === 0 ? {} : { credentials })
    }
    return createHandler(handler, writtenFor!)
  }
  return (
    <CreateHandler
      title={source ? `Add an app to ${source}` : 'Create a handler'}
      create={create}
      result={made => <HandlerResult of={made} />}
      ready={draft.sources.length > 0 && draft.message_types.length > 0}
    >
      <div class="compact">
        <WrittenForField onChange={setWrittenFor} />
        <div class="pair">
          <NameField />
          {pull ? (
            <ErrorsAt key="pull" field="pull_every" subject="The interval">
              <TextField
                label="Poll interval"
                hint="such as 24h; empty if workers poll continuously"
                name="pull_every"
              />
            </ErrorsAt>
          ) : (
            <ErrorsAt key="url" field="url" subject="The URL">
              <TextField
                label="URL"
                hint="where messages are delivered"
                name="url"
                required
                maxLength={2048}
                placeholder="https://"
              />
            </ErrorsAt>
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
        <Subscribe value={draft} onChange={setDraft} folded />
        {asProvider ? null : (
          <Fold
            title="Transform the body"
            hint={transform?.trim() ? 'a transform is set' : undefined}
            onOpen={() => setTransform(transform ?? '')}
          >
            {transform === undefined ? null : <TransformEditor value={transform} onChange={setTransform} of={draft} />}
          </Fold>
        )}
        {pull ? null : (
          <Fold title="Credentials that your service requires">
            <p class="about">For an sqs:// URL, the user is the access key’s id, and the password its secret.</p>
            <ErrorsAt field="credentials" subject="The credentials">
              <CredentialFields />
            </ErrorsAt>
          </Fold>
        )}
      </div>
    </CreateHandler>
  )
}
