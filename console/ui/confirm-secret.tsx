// The confirmation before a secret that looks like a placeholder is stored. It opens above any form or dialog.
import { render } from 'view'
import { Dialog } from './lib/dialog'

// confirmSecret shows the API's warnings, and resolves to true if the user wants to store the secret anyway.
export function confirmSecret(warnings: Array<{ field: string; detail: string }>): Promise<boolean> {
  const container = document.body.appendChild(document.createElement('div'))
  let confirmed = false
  return new Promise(resolve =>
    render(
      <Dialog
        title="Use this secret anyway?"
        closeLabel="Go back"
        closeIsPrimary
        button={<button>Use it anyway</button>}
        onSubmit={() => (confirmed = true)}
        close={() => {
          container.remove()
          resolve(confirmed)
        }}
      >
        {warnings.map(w => (
          <p>
            The {w.field.endsWith('password') ? 'password' : 'secret'} {w.detail}.
          </p>
        ))}
        <p>You can keep it for a test, but anyone who guesses it can send messages.</p>
      </Dialog>,
      container
    )
  )
}
