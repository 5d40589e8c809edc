// The subscription section of a handler's page.
import { type JSX, useState } from 'view'
import { type ApiError, call, type Schemas } from './api'
import { subscribed } from './handlers'
import { ErrorBox } from './lib/page'
import { SaveFooter } from './lib/settings'
import { Changes } from './lib/table'
import type { Me } from './signin'
import { Subscribe, type Subscription } from './subscription'

type Handler = Schemas['Handler']

const subscription = (h: Handler): Subscription => ({
  sources: h.sources,
  message_types: h.message_types,
  expression: h.expression ?? ''
})

const words = { sources: 'Sources', message_types: 'Message types', expression: 'Expression' }

// Subscribed shows the handler's subscription. An operator can try another one, and an admin can save it.
export function Subscribed({ handler: h, me, done }: { handler: Handler; me: Me; done: () => void }): JSX.Element {
  const [draft, setDraft] = useState<Subscription>()
  const [error, setError] = useState<ApiError>()
  const was = subscription(h)
  const changes = (['sources', 'message_types', 'expression'] as const).filter(
    f => draft !== undefined && String(draft[f]) !== String(was[f])
  )
  const show = (of: string | string[]) => (of.length === 0 ? 'none' : Array.isArray(of) ? of.join('\n') : of)
  return (
    <section>
      <header class="over">
        <h2>Subscription</h2>
        {me.may('operate') && draft === undefined ? (
          <button type="button" onClick={() => setDraft(was)}>
            {me.may('admin') ? 'Test and change…' : 'Test another subscription…'}
          </button>
        ) : null}
      </header>
      {draft === undefined ? (
        <p>
          Receives {subscribed(h)}. {h.expression === undefined ? null : <code>{h.expression}</code>}
        </p>
      ) : (
        <form
          class="edit group"
          onSubmit={e => {
            e.preventDefault()
            const body = Object.fromEntries(changes.map(f => [f, draft[f]]))
            call('patch', '/handlers/{name}', { path: { name: h.name }, body }).then(() => {
              setDraft(undefined)
              done()
            }, setError)
          }}
        >
          <Subscribe value={draft} onChange={setDraft} />
          {me.may('admin') && changes.length > 0 ? (
            <Changes of={changes.map(f => [words[f], show(was[f]), show(draft[f])])} />
          ) : null}
          <ErrorBox error={error} />
          <SaveFooter changes={changes.length} cancel={() => setDraft(undefined)} readOnly={!me.may('admin')} />
        </form>
      )}
    </section>
  )
}
