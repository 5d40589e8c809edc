// The subscription section of a handler's page.
import { type JSX, useState } from 'view'
import { call, type Schemas } from '../api'
import { type Difference, usePreview } from '../lib/preview'
import { rebasedList } from '../lib/rebase'
import { EditSection } from '../lib/section'
import type { Me } from '../signin'
import { subscribed } from './handlers'
import { planChange } from './settings'
import { Subscribe, type Subscription } from './subscription'

type Handler = Schemas['Handler']

const subscription = (h: Handler): Subscription => ({
  sources: h.sources,
  message_types: h.message_types,
  expression: h.expression ?? ''
})

const words = { sources: 'Sources', message_types: 'Message types', expression: 'Expression' }

// rebased applies to the current subscription what the user has changed since the form opened. So it keeps what a
// colleague has changed meanwhile.
function rebased(opened: Subscription, typed: Subscription, current: Subscription): Subscription {
  const list = (field: 'sources' | 'message_types') => rebasedList(opened[field], typed[field], current[field])
  const expression = typed.expression === opened.expression ? current.expression : typed.expression
  return { sources: list('sources'), message_types: list('message_types'), expression }
}

const fields = ['sources', 'message_types', 'expression'] as const

const changedFields = (from: Subscription, to: Subscription): Array<keyof Subscription> =>
  fields.filter(f => JSON.stringify(from[f]) !== JSON.stringify(to[f]))

const changeOf = (from: Subscription, to: Subscription): Schemas['HandlerChange'] =>
  Object.fromEntries(changedFields(from, to).map(f => [f, to[f]]))

// Subscribed shows the handler's subscription. An operator can try another one, and an admin can save it.
export function Subscribed({ handler: h, me, done }: { handler: Handler; me: Me; done: () => void }): JSX.Element {
  const [draft, setDraft] = useState<Subscription>()
  const was = subscription(h)
  const [opened, setOpened] = useState(was)
  const wanted = draft === undefined ? was : rebased(opened, draft, was)
  const show = (of: string | string[]) => (of.length === 0 ? 'none' : Array.isArray(of) ? of.join('\n') : of)
  const typed = changedFields(was, wanted).map((f): Difference => [words[f], show(was[f]), show(wanted[f])])
  const preview = usePreview(me.may('admin') ? typed : [], h.updated_at, async signal => {
    const plan = await planChange(h, changeOf(was, wanted), signal)
    return { ...plan, differences: [...typed, ...plan.differences] }
  })
  const save = async () => {
    const path = { name: h.name }
    const current = subscription(await call('get', '/handlers/{name}', { path })) // h may be seconds old
    await call('patch', '/handlers/{name}', { path, body: changeOf(current, rebased(opened, draft!, current)) })
    done()
  }
  return (
    <EditSection
      title="Subscription"
      label={me.may('admin') ? 'Test and change' : me.may('operate') ? 'Test another subscription' : undefined}
      editing={draft !== undefined}
      setEditing={on => {
        setOpened(was)
        setDraft(on ? was : undefined)
      }}
      changes={preview.count}
      ready={preview.isComplete}
      save={me.may('admin') ? save : undefined}
    >
      {draft === undefined ? (
        <p>
          Receives {subscribed(h)}. {h.expression === undefined ? null : <code>{h.expression}</code>}
        </p>
      ) : (
        <>
          <Subscribe value={draft} onChange={setDraft} />
          {preview.view}
        </>
      )}
    </EditSection>
  )
}
