// Verifying refused requests again, and accepting them.
import { type JSX, useEffect, useRef, useState } from 'view'
import { ApiError, call, type Schemas } from '../api'
import { mayOverwrite } from '../health/action-texts'
import { ActionDialog } from '../lib/action-dialog'
import { count, plural, tallied } from '../lib/format'
import { useOutdated } from '../lib/fresh'
import { useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { reasonLabel } from './refusal-reasons'
import { noTotals, passingText, type Totals, uncountedText, verify } from './verification'

interface Progress extends Totals {
  done: boolean
  dry: boolean
  version?: string // of the sources, before the dry run that has ended
}

// Outcome is how an acceptance has ended. The page shows it, because the card or row may be gone by then.
export type Outcome = Totals | ApiError

export function Accepted({ of: outcome }: { of: Outcome | undefined }): JSX.Element {
  const failed = outcome instanceof ApiError
  return (
    <div>
      <ErrorBox error={failed ? outcome : undefined} />
      <div role="status">{outcome === undefined || failed ? null : <p class="good">{acceptedText(outcome)}</p>}</div>
    </div>
  )
}

function acceptedText(sum: Totals): string {
  const accepted = tallied('request', [
    [sum.genuine, 'were accepted'],
    [sum.duplicate, 'of them had been stored before']
  ])
  return `${accepted || 'No request was accepted.'} ${uncountedText(sum)}`
}

interface Props {
  filter: Schemas['QuarantineFilter']
  source?: string // of the requests, if the filter doesn't name it
  requests: number // how many the filter selects now
  show: (outcome: Outcome | undefined) => void
}

// versionOf returns a text that changes with a source. Without a name or a reference, it changes with every source.
async function versionOf(source: string | undefined, signal?: AbortSignal): Promise<string> {
  const name = source?.split('~')[0]
  const { items } = await call('get', '/sources', { signal })
  const sources = items.filter(s => name === undefined || s.name === name)
  return JSON.stringify(sources.map(s => s.updated_at))
}

// Recheck verifies refused requests again with the current secrets and settings. It does a dry run first, and accepts
// the requests when the user confirms.
export function Recheck({ filter, source = filter.source, requests, show }: Props): JSX.Element {
  const [sum, setSum] = useState<Progress>()
  const [ask, setAsk] = useState(false)
  const [error, setError] = useState<ApiError>()
  // An open dialog keeps what it has counted.
  const forget = () => {
    if (sum?.done === true && !ask) setSum(undefined)
  }
  useOutdated(forget) // a new secret or setting changes which requests pass
  // A colleague's change shows only in a poll.
  const version = sum?.version
  const outdated = useLoad(
    async signal => (version === undefined || (await versionOf(source, signal)) === version ? undefined : version),
    version ?? '',
    version === undefined ? 0 : 5000
  ).data
  useEffect(() => {
    if (version !== undefined && version === outdated) forget()
  }, [version, outdated, ask])
  const earlier = useRef(requests)
  useEffect(() => {
    if (requests < earlier.current) forget() // a colleague has accepted or deleted some
    earlier.current = requests
  }, [requests])

  const run = async (dry: boolean, reason = '') => {
    const selection = dry ? undefined : sum!.selection
    const progress = (totals: Totals) => setSum({ ...totals, done: false, dry })
    setError(undefined)
    progress(noTotals())
    try {
      return await verify({ filter, dry_run: dry, reason, selection }, progress)
    } finally {
      setSum(undefined)
    }
  }
  const check = async () => {
    setSum({ ...noTotals(), done: false, dry: true })
    try {
      const before = await versionOf(source)
      const totals = await run(true)
      setSum({ ...totals, done: true, dry: true, version: before })
    } catch (e) {
      setSum(undefined)
      setError(e as ApiError)
    }
  }
  const accept = (reason: string) => {
    show(undefined)
    run(false, reason).then(show, show)
  }
  const rest = Object.entries(sum?.why ?? {}).map(([reason, n]) => `${count(n)} ${reasonLabel(reason).toLowerCase()}`)
  return (
    <>
      <span role="status" class="recheck">
        {sum === undefined ? null : !sum.done ? (
          <>
            {sum.dry ? 'Verified' : 'Accepted'} {count(sum.dry ? sum.all : sum.genuine)}…
          </>
        ) : (
          <span class={sum.genuine > 0 ? 'good' : ''} title={rest.join(', ')}>
            {passingText(sum)}
          </span>
        )}
      </span>
      {sum?.done === true && sum.genuine > 0 ? (
        <button type="button" class="primary" onClick={() => setAsk(true)}>
          Accept {count(sum.genuine)}…
        </button>
      ) : (
        <button type="button" disabled={sum?.done === false} onClick={check}>
          Verify again
        </button>
      )}
      <ErrorBox error={error} />
      {ask && sum !== undefined ? (
        <ActionDialog
          title={`Accept ${plural(sum.genuine, 'request')}?`}
          act={`Accept ${count(sum.genuine)}`}
          close={() => setAsk(false)}
          onAct={async reason => accept(reason)}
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
