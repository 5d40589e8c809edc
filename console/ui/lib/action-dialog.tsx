// Dialogs that confirm an API call.
import { type ComponentChildren, type JSX, useState } from 'view'
import type { ApiError } from '../api'
import { Dialog } from './dialog'
import { ErrorBox } from './page'

interface ActionProps {
  title: string
  act: string // the label of the button
  onAct: (reason: string, fields: FormData) => Promise<unknown>
  close: () => void
  danger?: boolean
  ready?: boolean // false disables the button
  why?: boolean // false omits the field for the audit reason
  children?: ComponentChildren
}

// ActionDialog asks the user to confirm an action. If the action fails, the dialog stays open and shows the error.
export function ActionDialog({
  title,
  act,
  onAct,
  close,
  danger,
  ready = true,
  why = true,
  children
}: ActionProps): JSX.Element {
  const [error, setError] = useState<ApiError>()
  const [busy, setBusy] = useState(false)
  return (
    <Dialog
      title={title}
      close={close}
      closeLabel="Cancel"
      button={
        <button class={danger ? 'danger' : 'primary'} disabled={busy || !ready}>
          {act}
        </button>
      }
      onSubmit={e => {
        e.preventDefault()
        setBusy(true)
        const fields = new FormData(e.currentTarget)
        onAct((fields.get('reason') as string | null) ?? '', fields).then(close, (e: unknown) => {
          setError(e as ApiError)
          setBusy(false)
        })
      }}
    >
      {children}
      {why ? (
        <label class="wide">
          Reason <small>optional; recorded in the audit</small>
          <input name="reason" maxLength={500} autocomplete="off" />
        </label>
      ) : null}
      <ErrorBox error={error} />
    </Dialog>
  )
}

// RemoveDialog confirms a deletion or revocation. These API calls take no reason.
export const RemoveDialog = (p: Omit<ActionProps, 'danger' | 'why'>): JSX.Element => (
  <ActionDialog {...p} danger why={false} />
)
