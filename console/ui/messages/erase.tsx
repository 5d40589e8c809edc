// The dialog that erases one message, or all messages that match a filter.
import { type JSX, useState } from 'view'
import { call, type Schemas } from '../api'
import { ActionDialog } from '../lib/action-dialog'
import { count } from '../lib/format'
import { recount, useCount } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { link, navigate } from '../lib/router'
import { bodyFilter, type Matches } from './filters'
import { Spared, type SparedNumbers } from './spared'

type Item = Schemas['ErasureItem']

// Target is a message's number, or the filters of the list.
type Target = string | Matches

interface Plan {
  of: boolean // the value of discard for which it was made
  messages: Item[]
  quarantined: number
  failed: number
  unsearched: number
  spared: SparedNumbers
  more: boolean // counting stopped before the end
  selection: string | undefined // binds the erasure to this plan
}

const maxPlanned = 5000 // messages

export const counted = (n: number, one: string, many = one + 's'): string => `${count(n)} ${n === 1 ? one : many}`

// dryRun combines the pages of a dry run. A message can be on several of them.
async function dryRun(target: Target, discard: boolean, signal: AbortSignal): Promise<Plan> {
  const messages = new Map<string, Item>()
  const quarantined = new Set<string>()
  const pages: Array<Schemas['ErasureReport']> = []
  let failed = 0
  let unsearched = 0
  let cursor: string | undefined
  do {
    const body = { dry_run: true, discard_unfinished: discard }
    const page = (await (typeof target === 'string'
      ? call('post', '/messages/{id}/erase', { path: { id: target }, body, signal })
      : call('post', '/erasures', {
          body: { ...body, filter: bodyFilter(target), cursor },
          signal
        }))) as Schemas['ErasureReport']
    for (const m of page.messages) messages.set(m.id, m)
    for (const id of page.quarantined) quarantined.add(id)
    failed += page.searched?.failed ?? 0
    unsearched += page.searched?.unsearched ?? 0
    pages.push(page)
    cursor = page.next
  } while (cursor !== undefined && messages.size < maxPlanned)
  const more = cursor !== undefined
  const selection = pages.flatMap(page => page.selection ?? []).join() || undefined

  // One page can spare what another erases, as the copy of a match or because it has a match's id.
  const spared = (list: 'partial_messages' | 'partial_requests' | 'left_requests'): string[] =>
    pages.flatMap(page => page[list] ?? []).filter(id => !messages.has(id) && !quarantined.has(id))
  const partialMessages = spared('partial_messages')
  const partialRequests = spared('partial_requests')
  return {
    of: discard,
    messages: [...messages.values()],
    quarantined: quarantined.size,
    failed,
    unsearched,
    spared: {
      partial_matches: partialMessages.length + partialRequests.length,
      partial_messages: partialMessages,
      partial_requests: partialRequests,
      left_requests: spared('left_requests')
    },
    more,
    selection
  }
}

// With one of these filters, an erasure deletes or reports the customer's quarantined requests. An expression
// may have no value that can be searched for.
const contentFilters = ['text', 'key', 'message_id', 'biz_key', 'ordering_key', 'tenant']

// EraseDialog shows a dry run first. It calls done after it has erased one message; a job opens the list of erasures.
export function EraseDialog(p: {
  target: Target
  close: () => void
  done?: () => void
  note?: JSX.Element
}): JSX.Element {
  const { target } = p
  const [discard, setDiscard] = useState(false)
  const [reason, setReason] = useState('')
  const loaded = useCount(signal => dryRun(target, discard, signal), String(discard))
  const plan = loaded.data?.of === discard ? loaded.data : undefined
  const erased = plan?.messages.filter(m => m.left === undefined) ?? []
  const left = plan?.messages.filter(m => m.left !== undefined) ?? []
  const discarded = erased.reduce((n, m) => n + m.unfinished, 0)
  const one = typeof target === 'string'
  const groups = new Map<string, number>()
  for (const m of erased) {
    const name = `${m.message_type === '' ? 'no type' : m.message_type} from ${m.source}`
    groups.set(name, (groups.get(name) ?? 0) + 1)
  }
  const possible = plan !== undefined && (one ? left.length === 0 : plan.more || erased.length + plan.quarantined > 0)
  return (
    <ActionDialog
      title={
        one
          ? `Erase message ${target}?`
          : `Erase the ${(target.messages ?? target.except) === undefined ? 'matching' : 'selected'} messages?`
      }
      act="Erase"
      danger
      why={false}
      close={p.close}
      ready={possible && !loaded.busy && reason.trim() !== ''}
      onAct={async () => {
        const body = { reason, discard_unfinished: discard, selection: plan!.selection }
        if (typeof target === 'string') {
          await call('post', '/messages/{id}/erase', { path: { id: target }, body }).catch(recount(loaded))
          p.done?.()
        } else {
          await call('post', '/erasures', { body: { ...body, filter: bodyFilter(target) } })
          navigate('/jobs')
        }
      }}
    >
      <p>
        Bodies, headers and handlers’ answers are removed. This can’t be undone. Ids and keys remain, and so do copies
        in archive files and backups.
      </p>
      <ErrorBox error={loaded.error} retry={loaded.reload} />
      {plan === undefined ? (
        <p class="empty">{loaded.error === undefined ? 'Searching…' : ''}</p>
      ) : (
        <div role="status" class="plan">
          <p>
            <b>
              {plan.more ? 'At least ' : ''}
              {counted(erased.length, 'message')}
              {plan.quarantined === 0 ? '' : ` and ${counted(plan.quarantined, 'quarantined request')}`} will be erased.
            </b>
            {discarded === 0 ? null : ` ${counted(discarded, 'delivery', 'deliveries')} will be discarded.`}
            {plan.failed === 0 ? null : ` The expression failed on ${count(plan.failed)} more, which stay.`}
            {plan.unsearched === 0
              ? null
              : ` ${count(plan.unsearched)} more couldn’t be searched completely, and stay.`}
          </p>
          <Spared of={plan.spared} />
          {p.note}
          {!one && contentFilters.some(name => target[name] !== undefined) ? null : (
            <p>The quarantine may have other requests of the customer. To erase those too, search for a text or key.</p>
          )}
          <table class="plan">
            <tbody>
              {[...groups].slice(0, 6).map(([name, n]) => (
                <tr key={name}>
                  <th scope="row">{name}</th>
                  <td class="number">{count(n)}</td>
                </tr>
              ))}
              {groups.size > 6 ? (
                <tr>
                  <th scope="row">other types</th>
                  <td class="number">{count([...groups.values()].slice(6).reduce((a, b) => a + b))}</td>
                </tr>
              ) : null}
            </tbody>
          </table>
          {left.length === 0 ? null : (
            <p>
              <b>{counted(left.length, 'message')} can’t be erased yet.</b>{' '}
              <a href={link('/messages/' + left[0]!.id)}>Message {left[0]!.id}</a>: {left[0]!.left}
            </p>
          )}
        </div>
      )}
      {discard || left.length > 0 || plan?.more === true ? (
        <fieldset>
          <label>
            <input type="checkbox" checked={discard} onChange={() => setDiscard(!discard)} /> Discard unfinished
            deliveries
          </label>
        </fieldset>
      ) : null}
      <label class="wide">
        Reason <small>required; the audit keeps it, so don’t name the person</small>
        <input maxLength={500} autocomplete="off" value={reason} onInput={e => setReason(e.currentTarget.value)} />
      </label>
    </ActionDialog>
  )
}
