// The dialog that retries, discards or marks many deliveries.
import { type JSX, useEffect, useState } from 'view'
import { type ApiError, call, type Schemas } from './api'
import { commandOf } from './job-text'
import { ActionDialog } from './lib/action-dialog'
import { Command } from './lib/copy'
import { count } from './lib/format'
import { ErrorBox } from './lib/page'

type Filter = Schemas['JobFilter']
const explanations = {
  retry: 'They are sent again, oldest first, with a full set of retries. New messages have priority.',
  done: 'Use this if you have handled them in another way. Nothing is sent.',
  discard: 'The handler won’t get them. You can still replay them later.'
}

// JobDialog previews a job with a dry run, and creates the job when the user confirms.
export function JobDialog({
  action,
  filter,
  close,
  done
}: {
  action: 'retry' | 'done' | 'discard'
  filter: Filter
  close: () => void
  done: () => void
}): JSX.Element {
  const [plan, setPlan] = useState<Schemas['JobPlan']>()
  const [error, setError] = useState<ApiError>()
  const [pace, setPace] = useState(0)
  useEffect(() => {
    call('post', '/jobs', { body: { action, filter, dry_run: true } }).then(
      p => setPlan(p as Schemas['JobPlan']),
      setError
    )
  }, [])
  const all = (n: number) => count({ count: n, at_least: plan?.at_least ?? false })
  const n = plan === undefined ? '' : all(plan.deliveries)
  const act = { retry: `Retry ${n}`, done: `Mark ${n} as delivered`, discard: `Discard ${n}` }[action]
  const more = (plan?.groups.length ?? 0) - 6
  return (
    <ActionDialog
      title={`${act} at ${filter.handler}?`}
      act={act}
      danger={action === 'discard'}
      close={close}
      ready={plan !== undefined && plan.deliveries > 0}
      onAct={async reason => {
        await call('post', '/jobs', { body: { action, filter, pace, reason } })
        dispatchEvent(new Event('job-created'))
        done()
      }}
    >
      <p>{explanations[action]}</p>
      {filter.failed === true ? <p>This includes both failed and parked deliveries.</p> : null}
      <ErrorBox error={error} />
      {plan === undefined ? (
        <p class="empty">{error === undefined ? 'Counting…' : ''}</p>
      ) : plan.deliveries === 0 ? (
        <p class="empty">No deliveries match any more.</p>
      ) : (
        <table class="plan">
          <tbody>
            {plan.groups.slice(0, 6).map(g => (
              <tr key={g.message_type}>
                <th scope="row">{g.message_type === '' ? 'no type' : g.message_type}</th>
                <td class="number">{all(g.deliveries)}</td>
              </tr>
            ))}
            {more > 0 ? (
              <tr>
                <th scope="row">{more} more types</th>
                <td class="number">{all(plan.groups.slice(6).reduce((n, g) => n + g.deliveries, 0))}</td>
              </tr>
            ) : null}
          </tbody>
        </table>
      )}
      {action !== 'retry' ? null : (
        <label class="wide">
          Rate limit
          <select value={pace} onChange={e => setPace(+e.currentTarget.value)}>
            {[0, 5, 50, 500].map(p => (
              <option key={p} value={p}>
                {p === 0
                  ? 'As fast as the handler accepts them'
                  : `${p} per second` + estimatedTime((plan?.deliveries ?? 0) / p)}
              </option>
            ))}
          </select>
        </label>
      )}
      <Command text={commandOf({ action, filter, pace })} />
    </ActionDialog>
  )
}

function estimatedTime(seconds: number): string {
  if (seconds === 0) return ''
  const [n, unit] = seconds < 100 ? [seconds, 's'] : seconds < 6000 ? [seconds / 60, 'min'] : [seconds / 3600, 'h']
  return `, about ${Math.ceil(n)} ${unit}`
}

export type Action = 'retry' | 'done' | 'discard'
