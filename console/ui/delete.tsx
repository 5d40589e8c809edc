// The last section of the page of a source or handler, which deletes it.
import type { JSX } from 'view'
import { ApiError, call } from './api'
import { RemoveButton } from './lib/action-dialog'
import { navigate } from './lib/router'

// A deletion can't leave some behind. If it were bound to a number, a busy handler could never be deleted.
const discardLabels = {
  source: 'Discard authentic requests in its quarantine, also those that arrive before you confirm',
  handler: 'Discard unfinished deliveries, also those that arrive before you confirm'
}

interface Props {
  kind: 'source' | 'handler'
  name: string
  createdAt: string // tells it from a later one with the same name
  effect: string
}

export function DeleteSection(p: Props): JSX.Element {
  const { kind, name, effect } = p
  const remove = async (_: string, form: FormData) => {
    // The page may not have polled since another one took the name.
    const current = await call('get', `/${kind}s/{name}`, { path: { name } })
    if (current.created_at !== p.createdAt) {
      const detail = `This ${kind} has already been deleted. Another one has the name ${name} now, and was kept.`
      throw new ApiError({ type: 'urn:inboxd:problem:conflict', title: 'Conflict', status: 409, detail })
    }

    const query = form.has('discard') ? { discard_unfinished: true } : undefined
    await call('delete', `/${kind}s/{name}`, { path: { name }, query })
    navigate(`/${kind}s`)
  }
  return (
    <section class="delete">
      <p>
        <b>Delete this {kind}.</b> {effect}
      </p>
      <RemoveButton label="Delete" title={`Delete the ${kind} ${name}?`} onAct={remove}>
        <p>{effect}</p>
        {kind === 'source' ? <p>Its quarantined requests stay readable, but can never be accepted.</p> : null}
        <fieldset>
          <label>
            <input type="checkbox" name="discard" /> {discardLabels[kind]}
          </label>
        </fieldset>
      </RemoveButton>
    </section>
  )
}
