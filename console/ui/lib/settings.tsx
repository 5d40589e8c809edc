// The settings section of sources and handlers: a list of values that turns into a form.
import { type ComponentChildren, type JSX, useState } from 'view'
import type { ApiError } from '../api'
import { SelectOptions } from './form'
import { ErrorBox } from './page'
import { Changes, Fact } from './table'

export interface Setting {
  field: string
  label: string
  hint: string
  off?: string // shown instead of a zero or empty value
  unit?: string
  choices?: Record<string, string> // labels by value
  input?: 'wide' | 'lines' | 'json' // a field of full width; the last two are text areas
  advanced?: boolean // in the collapsed part
  irrelevant?: boolean // has no effect with the current values, so only the form shows it
}

export type Change = [setting: Setting, value: string]

interface Props {
  settings: Setting[]
  values: Record<string, string> // by field, as the user would type them
  editable: boolean
  save: (changes: Change[], form: FormData) => Promise<void>
  advancedLabel?: string
  moreFacts?: ComponentChildren // read-only entries after the values
  moreFields?: (changes: Change[]) => ComponentChildren
}

function display({ off, unit, choices }: Setting, value: string): string {
  if (off !== undefined && ['0', '0s', ''].includes(value)) return off
  const isAmount = unit !== undefined && !Number.isNaN(Number(value))
  return choices?.[value] ?? (isAmount ? `${Number(value).toLocaleString('en')} ${unit}` : value)
}

export function SettingsSection(p: Props): JSX.Element {
  const { settings, values } = p
  // Save only the fields that the user typed: a colleague may change other fields meanwhile.
  const [typed, setTyped] = useState<Record<string, string>>()
  const [error, setError] = useState<ApiError>()
  const changes = settings
    .map((s): Change => [s, typed?.[s.field]?.trim() ?? values[s.field]!])
    .filter(([s, value]) => value !== values[s.field])
  const facts = (some: Setting[]) => (
    <dl class="settings">
      {some
        .filter(s => !s.irrelevant)
        .map(s => (
          <Fact key={s.field} word={s.label}>
            {s.input === 'json' ? <pre>{values[s.field]}</pre> : display(s, values[s.field]!)}
          </Fact>
        ))}
      {some[0]?.advanced ? null : p.moreFacts}
    </dl>
  )
  const fields = (some: Setting[]) => (
    <div class="fields">
      {some.map(s => (
        <SettingField
          key={s.field}
          of={s}
          value={typed![s.field] ?? values[s.field]!}
          set={value => setTyped({ ...typed, [s.field]: value })}
        />
      ))}
    </div>
  )
  const advanced = settings.filter(s => s.advanced)
  const layout = (part: typeof facts) => (
    <>
      {part(settings.filter(s => !s.advanced))}
      {advanced.length === 0 ? null : (
        <details>
          <summary>{p.advancedLabel}</summary>
          {part(advanced)}
        </details>
      )}
    </>
  )
  return (
    <section>
      <header class="over">
        <h2>Settings</h2>
        {p.editable && typed === undefined ? (
          <button type="button" onClick={() => setTyped({})}>
            Change…
          </button>
        ) : null}
      </header>
      {typed === undefined ? (
        layout(facts)
      ) : (
        <form
          class="edit"
          onSubmit={e => {
            e.preventDefault()
            setError(undefined)
            p.save(changes, new FormData(e.currentTarget)).then(() => setTyped(undefined), setError)
          }}
        >
          {layout(fields)}
          {p.moreFields?.(changes)}
          {changes.length === 0 ? (
            <p class="hint">No changes yet.</p>
          ) : (
            <Changes of={changes.map(([s, value]) => [s.label, display(s, values[s.field]!), display(s, value)])} />
          )}
          <ErrorBox error={error} />
          <SaveFooter changes={changes.length} cancel={() => setTyped(undefined)} />
        </form>
      )}
    </section>
  )
}

function SettingField({
  of: s,
  value,
  set
}: {
  of: Setting
  value: string
  set: (value: string) => void
}): JSX.Element {
  const changed = (e: { currentTarget: { value: string } }) => set(e.currentTarget.value)
  return (
    <label class={s.input === undefined ? 'wide' : 'wide whole'}>
      {s.label} <small>{s.hint}</small>
      {s.choices !== undefined ? (
        <select value={value} onChange={changed}>
          <SelectOptions of={s.choices} />
        </select>
      ) : s.input === 'lines' || s.input === 'json' ? (
        <textarea value={value} onInput={changed} spellcheck={false} />
      ) : (
        <input value={value} onInput={changed} autocomplete="off" spellcheck={false} />
      )}
    </label>
  )
}

// SaveFooter ends a form that changes settings. If readOnly is set, the user can only close the form.
export const SaveFooter = (p: { changes: number; cancel: () => void; readOnly?: boolean }): JSX.Element => (
  <footer class="acts">
    <button type="button" onClick={p.cancel}>
      {p.readOnly ? 'Close' : 'Cancel'}
    </button>
    {p.readOnly ? null : (
      <button class="primary" disabled={p.changes === 0}>
        Save {p.changes === 1 ? '1 change' : `${p.changes} changes`}
      </button>
    )}
  </footer>
)
