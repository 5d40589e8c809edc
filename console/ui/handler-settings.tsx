// A handler's subscription and settings, and the forms that change them.
import { type JSX, useState } from 'view'
import { call, number, type Refused, type Schemas } from './api'
import { CredentialFields, credentialsOf } from './credentials'
import { subscribed } from './handlers'
import { Changes, Trouble } from './lib'
import type { Me } from './signin'
import { Subscribe, type Subscription } from './subscription'

type Handler = Schemas['Handler']

const subscription = (h: Handler): Subscription => ({
  sources: h.sources,
  message_types: h.message_types,
  expression: h.expression ?? ''
})

// Subscribed shows the handler's subscription. An operator can try another one, and an admin can save it.
export function Subscribed({ handler: h, me, done }: { handler: Handler; me: Me; done: () => void }): JSX.Element {
  const [draft, edit] = useState<Subscription>()
  const [error, fail] = useState<Refused>()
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
          <button type="button" onClick={() => edit(was)}>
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
              edit(undefined)
              done()
            }, fail)
          }}
        >
          <Subscribe value={draft} onChange={edit} />
          {me.may('admin') && changes.length > 0 ? (
            <Changes of={changes.map(f => [words[f], show(was[f]), show(draft[f])])} />
          ) : null}
          <Trouble error={error} />
          <footer class="acts">
            <button type="button" onClick={() => edit(undefined)}>
              {me.may('admin') ? 'Cancel' : 'Close'}
            </button>
            {me.may('admin') ? (
              <button class="primary" disabled={changes.length === 0}>
                {saves(changes.length)}
              </button>
            ) : null}
          </footer>
        </form>
      )}
    </section>
  )
}

const words = { sources: 'Sources', message_types: 'Message types', expression: 'Expression' }
const saves = (n: number): string => `Save ${n === 1 ? '1 change' : `${n} changes`}`

// settings are what else can be changed, with what the value means that switches it off.
const settings: Array<
  [field: keyof Schemas['HandlerChange'] & keyof Handler, word: string, about: string, off?: string, unit?: string]
> = [
  ['url', 'URL', 'where messages are delivered'],
  ['concurrency', 'Concurrency', 'requests in flight from each instance', undefined, 'requests'],
  ['rate_limit', 'Rate limit', 'attempts per second of all instances; 0 is none', 'none', 'per second'],
  ['timeout', 'Timeout', 'for a response, such as 30s'],
  ['max_retry_count', 'Retries', 'before a delivery is parked', 'none', 'retries'],
  ['ordering', 'Ordering', 'whether messages of an ordering key are sent one at a time'],
  ['backoff_base', 'Initial backoff', 'after the first failure, such as 5s'],
  ['backoff_factor', 'Backoff factor', 'multiplies the backoff after each failure'],
  ['backoff_cap', 'Maximum backoff', 'such as 1h'],
  ['backoff_jitter', 'Jitter', 'up to this fraction of a backoff is added, from 0 to 1', 'none'],
  ['max_age', 'Maximum age', 'from receipt until a failing delivery is parked; 0s is no limit', 'no limit'],
  ['permanent_statuses', 'Permanent statuses', 'park a delivery without a retry, such as 400 422', 'none'],
  ['default_content_type', 'Default content type', 'of a body that came without one; HTTP only', 'JSON is detected'],
  ['when_parked', 'When one is parked', 'whether later messages of its ordering key wait'],
  ['late', 'Late messages', 'those that arrive after a newer one of their ordering key'],
  ['breaker_failures', 'Breaker threshold', 'failures that open it; 0 is never', 'off', 'failures'],
  ['breaker_attempts', 'Breaker window', 'attempts in which they are counted; 0 is in a row', 'in a row', 'attempts'],
  ['breaker_pause', 'Breaker trial interval', 'such as 30s']
]
const common = 6 // the first settings; the others are folded away
const choices: Record<string, Record<string, string>> = {
  ordering: { none: 'none', key: 'by ordering key' },
  when_parked: { block: 'later messages wait', skip: 'later messages continue' },
  late: { ignore: 'deliver', mark: 'mark and deliver', hold: 'park' }
}

export function Settings({ handler: h, me, done }: { handler: Handler; me: Me; done: () => void }): JSX.Element {
  // Only what was typed is saved: a colleague may change something else meanwhile.
  const [typed, edit] = useState<Record<string, string>>()
  const [error, fail] = useState<Refused>()
  const now = Object.fromEntries(settings.map(([f]) => [f, [h[f]].flat().join(' ')]))
  const draft = typed && { ...now, ...typed }
  const show = (f: string, v: string): string => {
    const [, , , off, unit] = settings.find(s => s[0] === f)!
    if (off !== undefined && ['0', '0s', ''].includes(v)) return off
    return (
      choices[f]?.[v] ??
      (unit === undefined || Number.isNaN(Number(v)) ? v : `${Number(v).toLocaleString('en')} ${unit}`)
    )
  }
  const matters = (f: string) =>
    (f !== 'when_parked' || h.ordering === 'key') && (!/^breaker_[ap]/.test(f) || h.breaker_failures > 0)
  const changes = settings.filter(([f]) => draft !== undefined && draft[f]!.trim() !== now[f])
  const moved = h.credentials !== undefined && changes.some(c => c[0] === 'url')
  const save = async (form: FormData) => {
    const body: Record<string, unknown> = moved ? { credentials: credentialsOf(form) } : {}
    for (const [f, word] of changes) {
      const v = draft![f]!.trim()
      body[f] = Array.isArray(h[f])
        ? v
            .split(/[\s,]+/)
            .filter(n => n !== '')
            .map(n => number(word, n))
        : typeof h[f] === 'number'
          ? number(word, v)
          : v
    }
    await call('patch', '/handlers/{name}', { path: { name: h.name }, body: body as Schemas['HandlerChange'] })
    edit(undefined)
    done()
  }
  const facts = (some: typeof settings) => (
    <dl class="settings">
      {some
        .filter(([f]) => matters(f))
        .map(([f, word]) => (
          <div key={f}>
            <dt>{word}</dt>
            <dd>{show(f, now[f]!)}</dd>
          </div>
        ))}
    </dl>
  )
  const fields = (some: typeof settings) => (
    <div class="fields">
      {some.map(([f, word, about]) => {
        const set = (e: { currentTarget: { value: string } }) => edit({ ...typed, [f]: e.currentTarget.value })
        return (
          <label class={f === 'url' ? 'wide whole' : 'wide'} key={f}>
            {word} <small>{about}</small>
            {choices[f] === undefined ? (
              <input value={draft![f]} onInput={set} autocomplete="off" spellcheck={false} />
            ) : (
              <select value={draft![f]} onChange={set}>
                {Object.entries(choices[f]).map(([v, text]) => (
                  <option key={v} value={v}>
                    {text}
                  </option>
                ))}
              </select>
            )}
          </label>
        )
      })}
    </div>
  )
  const folded = (draw: typeof facts) => (
    <>
      {draw(settings.slice(0, common))}
      <details>
        <summary>Advanced: backoff, breaker and more</summary>
        {draw(settings.slice(common))}
      </details>
    </>
  )
  return (
    <section>
      <header class="over">
        <h2>Settings</h2>
        {me.may('admin') && draft === undefined ? (
          <button type="button" onClick={() => edit({})}>
            Change…
          </button>
        ) : null}
      </header>
      {draft === undefined ? (
        folded(facts)
      ) : (
        <form
          class="edit"
          onSubmit={e => {
            e.preventDefault()
            fail(undefined)
            save(new FormData(e.currentTarget)).catch(fail)
          }}
        >
          {folded(fields)}
          {moved ? (
            <>
              <p class="notice">A new URL takes its credentials again, so that nobody else gets them.</p>
              <CredentialFields />
            </>
          ) : null}
          {changes.length === 0 ? (
            <p class="hint">Nothing is changed yet.</p>
          ) : (
            <Changes of={changes.map(([f, word]) => [word, show(f, now[f]!), show(f, draft[f]!.trim())])} />
          )}
          <Trouble error={error} />
          <footer class="acts">
            <button type="button" onClick={() => edit(undefined)}>
              Cancel
            </button>
            <button class="primary" disabled={changes.length === 0}>
              {saves(changes.length)}
            </button>
          </footer>
        </form>
      )}
    </section>
  )
}
