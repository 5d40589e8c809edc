// Verifying refused requests again, and accepting them.
import { type JSX, useState } from 'view'
import { type ApiError, call, type Schemas } from '../api'
import { mayOverwrite } from '../health/action-texts'
import { ActionDialog } from '../lib/action-dialog'
import { count, plural, tallied } from '../lib/format'
import { ErrorBox } from '../lib/page'
import { reasonLabel } from './refusal-reasons'

interface Totals {
  all: number
  genuine: number
  duplicate: number
  why: Record<string, number>
  done: boolean
  dry: boolean
}

// Recheck verifies refused requests again with the current secrets and settings. It does a dry run first, and accepts
// the requests when the user confirms.
export function Recheck({ filter, done }: { filter: Schemas['QuarantineFilter']; done: () => void }): JSX.Element {
  const [sum, setSum] = useState<Totals>()
  const [ask, setAsk] = useState(false)
  const [error, setError] = useState<ApiError>()
  // Each call verifies one page, and the displayed totals are updated after each.
  const verify = async (dry: boolean, reason = '') => {
    setError(undefined)
    const sum: Totals = { all: 0, genuine: 0, duplicate: 0, why: {}, done: false, dry }
    setSum({ ...sum })
    for (let cursor: string | undefined; !sum.done; ) {
      const page: Schemas['VerifiedList'] = await call('post', '/quarantine/verify', {
        body: { filter, dry_run: dry, limit: 100, reason, ...(cursor === undefined ? {} : { cursor }) }
      })
      for (const v of page.items) {
        sum.all++
        if (v.genuine) sum.genuine++
        else sum.why[v.refused_for ?? ''] = (sum.why[v.refused_for ?? ''] ?? 0) + 1
        if (v.duplicate) sum.duplicate++
      }
      cursor = page.next
      sum.done = cursor === undefined
      setSum({ ...sum })
    }
    if (!dry) done()
  }
  const start = (dry: boolean, reason?: string) => {
    verify(dry, reason).catch((e: ApiError) => {
      setError(e)
      setSum(undefined)
    })
  }
  const rest = Object.entries(sum?.why ?? {}).map(([reason, n]) => `${count(n)} ${reasonLabel(reason).toLowerCase()}`)
  return (
    <>
      <span role="status" class="recheck">
        {sum === undefined ? null : !sum.done ? (
          <>
            {sum.dry ? 'Verified' : 'Accepted'} {count(sum.dry ? sum.all : sum.genuine)}…
          </>
        ) : sum.dry ? (
          <span class={sum.genuine > 0 ? 'good' : ''} title={rest.join(', ')}>
            {sum.genuine > 0
              ? `${count(sum.genuine)} of ${plural(sum.all, 'request')} would be accepted.`
              : tallied('request', [[sum.all, 'are still refused']]) || 'No request matches.'}
          </span>
        ) : (
          <span class="good">
            {tallied('request', [
              [sum.genuine, 'were accepted'],
              [sum.duplicate, 'of them had been stored before']
            ]) || 'No request was accepted.'}
          </span>
        )}
      </span>
      {sum?.done === true && sum.dry && sum.genuine > 0 ? (
        <button type="button" class="primary" onClick={() => setAsk(true)}>
          Accept {count(sum.genuine)}…
        </button>
      ) : (
        <button type="button" disabled={sum?.done === false} onClick={() => start(true)}>
          Verify again
        </button>
      )}
      <ErrorBox error={error} />
      {ask ? (
        <ActionDialog
          title={`Accept ${plural(sum!.genuine, 'request')}?`}
          act={`Accept ${count(sum!.genuine)}`}
          close={() => setAsk(false)}
          onAct={async reason => start(false, reason)}
        >
          <p>
            They leave the quarantine, are stored with their original time of receipt, and go to the current
            subscribers.{rest.length === 0 ? '' : ` These requests stay: ${rest.join(', ')}.`}
          </p>
          <div class="caveats">
            <p>{mayOverwrite}</p>
          </div>
        </ActionDialog>
      ) : null}
    </>
  )
}
