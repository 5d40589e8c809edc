// The dialog that replays one message.
import { type JSX, useState } from 'view'
import { ApiError, call, type Schemas } from '../api'
import { useWithHost } from '../handlers/host'
import { ActionDialog } from '../lib/action-dialog'
import { useGet, useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { hasFailed, isFinished, Status } from '../lib/status'
import { ReplayNotes, type Risks } from './replay-notes'

type Delivery = Schemas['Delivery']

interface Props {
  id: string
  deliveries: Delivery[]
  close: () => void
  done: () => void
}

const replay = (id: string, body: Schemas['Replay']): Promise<Schemas['Replayed']> =>
  call('post', '/messages/{id}/replay', { path: { id }, body })

// defaultHandlers returns those that a replay chooses by itself. The server answers 409 if there are none.
async function defaultHandlers(id: string): Promise<string[]> {
  try {
    return (await replay(id, { dry_run: true })).deliveries.map(d => d.handler)
  } catch (e) {
    if (e instanceof ApiError && e.problem.status === 409) return []
    throw e
  }
}

// preview runs the dry runs of a retry at some handlers, and of a replay to others. It throws if one is refused.
async function preview(id: string, retried: string[], replayed: string[]): Promise<Risks> {
  // Unlike the call for one message, a job isn't refused if the delivery's own retry has just begun.
  const job = { action: 'retry' as const, filter: { messages: [id] }, handlers: retried, dry_run: true }
  const [ofRetry, ofReplay] = await Promise.all([
    retried.length > 0 ? (call('post', '/jobs', { body: job }) as Promise<Risks>) : undefined,
    replayed.length > 0 ? replay(id, { handlers: replayed, dry_run: true }) : undefined
  ])
  const may_overwrite = [...(ofRetry?.may_overwrite ?? []), ...(ofReplay?.may_overwrite ?? [])]
  return { ...ofRetry, may_overwrite, unsigned: ofReplay?.unsigned }
}

// choicesOf lists the handlers that the message can go to. If one of its own was deleted, or none subscribes to it,
// that can be any.
function choicesOf(deliveries: Delivery[], existing: string[], defaults: string[]): string[] {
  const own = [...deliveries.map(d => d.deleted_handler ?? d.handler), ...defaults]
  const needsAnother = own.length === 0 || own.some(name => !existing.includes(name))
  return existing.filter(name => needsAnother || own.includes(name)).sort()
}

// ReplayDialog lists the message's handlers with their statuses, and lets the user select among them.
export function ReplayDialog({ id, deliveries: latest, close, done }: Props): JSX.Element {
  // The action changes the deliveries. A dry run for their new statuses would collide with its next request.
  const [confirmed, setConfirmed] = useState<Delivery[]>()
  const deliveries = confirmed ?? latest
  // With these, a second click after a lost response sends nothing twice.
  const [replay_nos] = useState(Object.fromEntries(latest.map(d => [d.deleted_handler ?? d.handler, d.replay_no])))
  const withHost = useWithHost()
  const handlers = useGet('/handlers')
  // A failing delivery isn't FAILED during an attempt. The healthy handlers must not be selected then either.
  const [allFinished] = useState(deliveries.every(d => isFinished(d.status)))
  const defaults = useLoad(async () => (allFinished ? await defaultHandlers(id) : []), id)
  const existing = handlers.data?.items.map(h => h.name)
  const names = existing && defaults.data && choicesOf(deliveries, existing, defaults.data)

  const [choices, setChoices] = useState<Record<string, boolean>>({})
  const rows = (names ?? []).map(handler => {
    const d = deliveries.find(d => d.handler === handler && d.deleted_handler === undefined)
    const status = d?.status ?? ''
    const failed = hasFailed(status)
    const late = failed && d?.last_error_class === 'late'
    const possible = d === undefined || failed || isFinished(status)
    const byDefault = failed ? !allFinished && !late : defaults.data?.includes(handler) === true
    const choice = `${handler} ${failed}` // a delivery that succeeds while the dialog is open loses its check mark
    return { handler, status, failed, late, possible, choice, checked: possible && (choices[choice] ?? byDefault) }
  })
  const to = rows.filter(row => row.checked)
  const retried = to.filter(row => row.failed).map(row => row.handler)
  const replayed = to.filter(row => !row.failed).map(row => row.handler)

  const question = JSON.stringify([retried, replayed])
  const previewed = useLoad(async () => ({ question, risks: await preview(id, retried, replayed) }), question)
  const risks = previewed.data?.question === question ? previewed.data.risks : undefined
  const loadError = handlers.error ?? defaults.error
  return (
    <ActionDialog
      title={`Replay message ${id}?`}
      act={to.length === 1 ? `Replay to ${withHost(to[0]!.handler)}` : `Replay to ${to.length} handlers`}
      close={close}
      ready={to.length > 0 && risks !== undefined}
      onAct={async reason => {
        setConfirmed(deliveries)
        try {
          // The finished ones go last, so that repeating the action after an error doesn't send them twice.
          if (retried.length > 0) await replay(id, { handlers: retried, reason, failed: true })
          if (replayed.length > 0) await replay(id, { handlers: replayed, replay_nos, reason })
        } catch (e) {
          setConfirmed(undefined)
          throw e
        } finally {
          done()
        }
      }}
    >
      <ErrorBox error={loadError} />
      <ErrorBox error={previewed.error} retry={previewed.reload} />
      {rows.length > 0 ? (
        <fieldset class="targets">
          <legend>Handlers</legend>
          {rows.map(row => (
            <label key={row.handler}>
              <input
                type="checkbox"
                checked={row.checked}
                disabled={!row.possible}
                onChange={() => setChoices({ ...choices, [row.choice]: !row.checked })}
              />{' '}
              <span>{withHost(row.handler)}</span> {row.late ? <small>late</small> : null}{' '}
              {row.status === '' ? null : <Status of={row.status} />}
            </label>
          ))}
        </fieldset>
      ) : loadError === undefined ? (
        <p class="empty">{names === undefined ? 'Looking for its handlers…' : 'There is no handler to send it to.'}</p>
      ) : null}
      {retried.length > 0 ? <p>A failed or parked delivery is retried now.</p> : null}
      {to.some(row => isFinished(row.status)) ? (
        <p>
          A finished delivery is sent again, with the same <code>webhook-id</code> and a higher number in{' '}
          <code>inbox-replay</code>. An app that skips known event IDs ignores it.
        </p>
      ) : null}
      <div class="caveats">
        <ReplayNotes of={risks} />
      </div>
      {rows.some(row => !row.possible) ? <p>A delivery that is waiting or in flight can’t be replayed yet.</p> : null}
    </ActionDialog>
  )
}
