// The dialog that deletes the quarantined requests of one source and reason.
import { type JSX, useState } from 'view'
import { ApiError, call, type Schemas } from '../api'
import { RemoveDialog } from '../lib/action-dialog'
import { count, plural, sentence } from '../lib/format'
import { useCount } from '../lib/load'
import { ErrorBox } from '../lib/page'

interface Props {
  of: Schemas['RefusalReason']
  period: { from: string | undefined; to: string | undefined }
  close: () => void
  done: () => void
}

async function numbersOf({ of: r, period }: Props, signal: AbortSignal): Promise<string[]> {
  const source = r.reference ?? r.source
  const query = { ...period, source, refused_for: r.refused_for, held: r.held || undefined, limit: 500 }
  const numbers: string[] = []
  let cursor: string | undefined
  do {
    const page = await call('get', '/quarantine', { query: { ...query, cursor }, signal })
    numbers.push(...page.items.filter(request => request.held === r.held).map(request => request.id))
    cursor = page.next
  } while (cursor !== undefined)
  return numbers
}

// ignoreGone passes over a request that was accepted, deleted or dropped since it was counted.
function ignoreGone(error: unknown): void {
  if (!(error instanceof ApiError) || error.problem.status !== 404) throw error
}

// DeleteGroup lists the requests when it opens, and deletes exactly those. Later ones stay on the page.
export function DeleteGroup(p: Props): JSX.Element {
  const { of: r } = p
  const listed = useCount(signal => numbersOf(p, signal), '')
  const numbers = listed.data
  const [deleted, setDeleted] = useState(0)
  return (
    <RemoveDialog
      title={`Delete ${numbers ? plural(numbers.length, 'refused request') : 'the refused requests'}?`}
      act={numbers ? `Delete ${count(numbers.length)}` : 'Delete'}
      ready={numbers !== undefined && numbers.length > 0}
      close={p.close}
      onAct={async () => {
        for (const [n, id] of numbers!.entries()) {
          await call('delete', '/quarantine/{id}', { path: { id } }).catch(ignoreGone)
          setDeleted(n + 1)
        }
        p.done()
      }}
    >
      <p>
        They are deleted permanently{r.held ? ', and the queue won’t send them again' : ''}. {sentence(r.advice)}
      </p>
      <ErrorBox error={listed.error} retry={listed.reload} />
      {deleted === 0 ? null : <p role="status">{count(deleted)} deleted…</p>}
    </RemoveDialog>
  )
}
