// The settings section of sources and handlers: a list of values that turns into a form.
import { type ComponentChildren, type JSX, useState } from 'view'
import { SelectOptions, splitList } from './form'
import { type Difference, type Plan, usePreview } from './preview'
import { rebasedList } from './rebase'
import { EditSection } from './section'
import { display, isUnset, parse } from './setting-text'
import { Fact } from './table'

export interface Setting {
  field: string
  label: string
  hint: string
  off?: string // shown instead of a zero or empty value
  unit?: string
  choices?: Record<string, string> // labels by value
  input?: 'wide' | 'lines' | 'json' // a field of full width; the last two are text areas
  list?: 'lines' | 'words' // what the items are, if the value is a list
  advanced?: boolean // in the collapsed part
  irrelevant?: boolean // has no effect with the current values, so only the form shows it
}

export type Change = [setting: Setting, value: string]

interface Props {
  settings: Setting[]
  values: Record<string, string> // by field, as the user would type them
  effective?: Record<string, string | number | undefined> | undefined // by field, where inboxd may apply another value
  editable: boolean
  version: string // changes with the stored object
  dryRun: (changes: Change[], signal: AbortSignal) => Promise<Plan>
  save: (changes: Change[], form: FormData) => Promise<void>
  advancedLabel?: string
  moreFacts?: ComponentChildren // read-only entries after the values
  moreFields?: (changes: Change[]) => ComponentChildren
}

type Values = Record<string, string>

// differences lists the settings whose values differ.
export const differences = (settings: Setting[], before: Values, after: Values): Difference[] =>
  settings
    .filter(s => before[s.field] !== after[s.field])
    .map(s => [s.label, display(s, before[s.field]!), display(s, after[s.field]!)])

// Value shows the value that applies, and says so if it isn't the one that was set.
function Value(p: { of: Setting; value: string; effective: string | number | undefined }): JSX.Element {
  if (p.of.input === 'json') return <pre>{p.value}</pre>
  const set = display(p.of, p.value)
  const applied = p.effective === undefined ? set : display(p.of, String(p.effective))
  return (
    <>
      {applied} {applied === set ? null : <small>{isUnset(p.value) ? 'default' : `lowered from ${set}`}</small>}
    </>
  )
}

// rebased keeps the items that a colleague has added to a list, or removed from it, since the user began to edit it.
function rebased(s: Setting, opened: string, typed: string, current: string): string {
  if (s.list === undefined || opened === current) return typed
  const items = (text: string) => (s.list === 'words' ? splitList(text) : text.split('\n').filter(Boolean))
  return rebasedList(items(opened), items(typed), items(current)).join(s.input === undefined ? ' ' : '\n')
}

export function SettingsSection(p: Props): JSX.Element {
  const { settings, values } = p
  // Save only the fields that the user typed: a colleague may change other fields meanwhile.
  const [typed, setTyped] = useState<Record<string, string>>()
  const [opened, setOpened] = useState<Values>({}) // the value of each field when the user began to edit it
  const wantedOf = (s: Setting): string => {
    const current = values[s.field]!
    const text = typed?.[s.field]?.trim()
    return text === undefined ? current : rebased(s, opened[s.field]!, parse(s, text, current), current)
  }
  const changes = settings.map((s): Change => [s, wantedOf(s)]).filter(([s, value]) => value !== values[s.field])
  const wanted = { ...values, ...Object.fromEntries(changes.map(([s, value]) => [s.field, value])) }
  const version = JSON.stringify([p.version, wanted])
  const preview = usePreview(differences(settings, values, wanted), version, signal => p.dryRun(changes, signal))
  const type = (field: string, value: string) => {
    const { [field]: earlier, ...others } = typed!
    if (earlier === undefined) setOpened({ ...opened, [field]: values[field]! })
    setTyped(value === values[field] ? others : { ...others, [field]: value })
  }
  const facts = (some: Setting[]) => (
    <dl class="settings">
      {some
        .filter(s => !s.irrelevant)
        .map(s => (
          <Fact key={s.field} word={s.label}>
            <Value of={s} value={values[s.field]!} effective={p.effective?.[s.field]} />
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
          set={value => type(s.field, value)}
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
    <EditSection
      title="Settings"
      label={p.editable ? 'Change' : undefined}
      editing={typed !== undefined}
      setEditing={on => setTyped(on ? {} : undefined)}
      changes={preview.count}
      ready={preview.isComplete}
      save={form => p.save(changes, form)}
    >
      {typed === undefined ? (
        layout(facts)
      ) : (
        <>
          {layout(fields)}
          {p.moreFields?.(changes)}
          {preview.view}
        </>
      )}
    </EditSection>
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
        <select data-field={s.field} value={value} onChange={changed}>
          <SelectOptions of={s.choices} />
        </select>
      ) : s.input === 'lines' || s.input === 'json' ? (
        <textarea data-field={s.field} value={value} onInput={changed} spellcheck={false} />
      ) : (
        <input data-field={s.field} value={value} onInput={changed} autocomplete="off" spellcheck={false} />
      )}
    </label>
  )
}
