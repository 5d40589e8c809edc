// The third set-up step: creating a handler.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { WrittenForField } from '../handlers/questions'
import { type Created, createHandler, type WrittenFor } from '../handlers/safeguards'
import { ErrorsAt } from '../lib/field-errors'
import { TextField, useSubmit } from '../lib/form'
import { useGet } from '../lib/load'
import { ErrorBox } from '../lib/page'

export function HandlerStep({
  source,
  ready
}: {
  source: Schemas['Source']
  ready: (h: Created | string) => void
}): JSX.Element {
  const all = useGet('/handlers')
  const takers = all.data?.items.filter(h => h.sources.includes('*') || h.sources.includes(source.name)) ?? []
  const names = takers.map(h => h.name).join(', ')
  const { submit, error, busy } = useSubmit(async d => {
    const body = { name: d['name']!, url: d['url']!, sources: [source.name] }
    ready(await createHandler(body, d['written_for'] as WrittenFor))
  })
  return (
    <form class="compact" onSubmit={submit}>
      {takers.length === 0 ? null : (
        <p>
          <b>{names}</b> {takers.length === 1 ? 'gets' : 'get'} this source’s messages already.
        </p>
      )}
      <WrittenForField />
      <div class="pair">
        <ErrorsAt field="url" subject="The URL">
          <TextField
            label="URL of your service"
            hint="must accept POST requests"
            name="url"
            type="url"
            required
            placeholder="https://books.example/events"
          />
        </ErrorsAt>
        <ErrorsAt field="name" subject="The name">
          <TextField
            label="Name"
            hint="of the service"
            name="name"
            required
            maxLength={63}
            pattern="[a-z0-9][a-z0-9_\-]*"
            title="Lowercase letters, digits, - and _"
            placeholder="books"
          />
        </ErrorsAt>
      </div>
      <ErrorBox error={error} />
      <div class="submit">
        <button class="primary" disabled={busy}>
          Create the handler
        </button>
        <button
          type="button"
          onClick={() =>
            ready(
              takers.length === 0
                ? 'No handler yet. Messages are stored, and you can replay them to a handler later.'
                : `To ${names}.`
            )
          }
        >
          {takers.length === 0 ? 'Skip this step' : 'Use the existing handlers'}
        </button>
      </div>
      {takers.length === 0 ? (
        <p class="aside">
          <small>Without a handler, messages are stored, and you can replay them to a handler later.</small>
        </p>
      ) : null}
    </form>
  )
}
