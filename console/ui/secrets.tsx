// The list of secrets and the form fields that sources and handlers share.
import { type JSX, useState } from 'view'
import type { Schemas } from './api'
import { RemoveDialog } from './lib/action-dialog'
import { SelectOptions } from './lib/form'
import type { Loaded } from './lib/load'
import { ErrorBox } from './lib/page'
import { Columns } from './lib/table'
import { Time } from './lib/time'
import type { Me } from './signin'

const overlaps = {
  '0s': 'expire immediately',
  '1h': 'stay valid for an hour',
  '24h': 'stay valid for a day',
  '168h': 'stay valid for a week'
}

export function Overlap({ first = '24h' }: { first?: keyof typeof overlaps }): JSX.Element {
  const [chosen, setChosen] = useState<string>(first)
  return (
    <select name="overlap" value={chosen} onChange={e => setChosen(e.currentTarget.value)}>
      <SelectOptions of={overlaps} />
    </select>
  )
}

// SecretField is a password field or, if long is set, a text area for keys of several lines.
export function SecretField({
  name = 'secret',
  long = false,
  required = true
}: {
  name?: string
  long?: boolean
  required?: boolean
}): JSX.Element {
  return long ? (
    <textarea name={name} required={required} spellcheck={false} autocomplete="off" />
  ) : (
    <input name={name} type="password" required={required} autocomplete="off" spellcheck={false} />
  )
}

const kinds = {
  sealed: 'stored encrypted',
  plain: 'stored as plain text',
  env: 'read from the environment',
  file: 'read from a file'
}

interface ListProps {
  list: Loaded<{ items: Array<Schemas['Secret']> }>
  me: Me
  retire: (id: string) => Promise<void>
  warning: string // the consequence of retiring a secret
  details?: boolean // also show how each secret is stored, and the API's warning about it
}

// SecretList lists secrets. An admin can retire any secret except the last one.
export function SecretList({ list, me, retire, warning, details }: ListProps): JSX.Element {
  const [retiring, setRetiring] = useState<string>()
  return (
    <>
      <ErrorBox error={list.error} retry={list.reload} />
      {list.data?.items.length === 0 ? (
        <p class="empty">There are no secrets.</p>
      ) : (
        <table class="list">
          <Columns names={['Secret', 'Added', 'Expires']} actions />
          <tbody>
            {list.data?.items.map(s => (
              <tr key={s.id}>
                <th scope="row">
                  <code>{s.id}</code> {details ? <small>{kinds[s.kind]}</small> : null}
                  {!details || s.warning === undefined ? null : <div class="trouble">It {s.warning}.</div>}
                </th>
                <td data-word="Added">
                  <Time at={s.added_at} />
                </td>
                <td data-word="Expires">{s.not_after === undefined ? 'never' : <Time at={s.not_after} relative />}</td>
                <td class="acts">
                  {me.may('admin') && list.data!.items.length > 1 ? (
                    <button type="button" onClick={() => setRetiring(s.id)}>
                      Retire…
                    </button>
                  ) : null}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {retiring === undefined ? null : (
        <RemoveDialog
          title={`Retire the secret ${retiring}?`}
          act="Retire"
          close={() => setRetiring(undefined)}
          onAct={() => retire(retiring)}
        >
          <p>{warning}</p>
        </RemoveDialog>
      )}
    </>
  )
}
