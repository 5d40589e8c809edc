// The actions on all matches of the list of messages, or on its selected rows.
import { type JSX, useState } from 'view'
import { ApiError, call, root, type Schemas, searchParams } from '../api'
import { useWithHost } from '../handlers/host'
import { createJob, PaceField, PlanTable } from '../jobs/dialog'
import { FollowJob } from '../jobs/progress'
import { commandOf, handlersText, verbs } from '../jobs/text'
import { ActionDialog } from '../lib/action-dialog'
import { Command } from '../lib/copy'
import { countPages } from '../lib/count-pages'
import { count } from '../lib/format'
import { useCount, useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'
import type { Me } from '../signin'
import { bodyFilter, type Matches } from './filters'
import { type List, pageSize } from './list'
import { RelatedNote } from './lookup'
import { EraseDialog } from './message'
import { RedirectDialog } from './redirect'
import { ReplayNotes } from './replay-notes'

type Action = 'replay' | 'retry' | 'discard'

// kinds has the deliveries that a dialog can act on. A replay offers a choice of the first three.
const kinds = {
  retry: {
    action: 'retry',
    label: 'Failed and parked',
    does: 'Their parked and failed deliveries are retried now, oldest first. Nothing that was delivered is sent again.',
    none: 'No parked or failed deliveries match.'
  },
  replay: {
    action: 'replay',
    label: 'Finished',
    does:
      'The chosen handlers get the messages that they have accepted again, oldest first. No other handler does. ' +
      'An app that skips known event IDs ignores them. An unrouted message goes to those that subscribe to it now.',
    none: 'No accepted deliveries match. To send one that was marked as delivered, open its message.'
  },
  discarded: {
    action: 'replay',
    label: 'Discarded',
    does: 'The chosen handlers get these discarded messages, oldest first.',
    none:
      'No discarded messages match at a handler that still exists. If a message is still open at another handler, ' +
      'filter the list by the handler that has discarded it.'
  },
  discard: {
    action: 'discard',
    label: 'Parked',
    does: 'Their parked deliveries are discarded. You can still replay them later.',
    none: 'No parked deliveries match.'
  }
} as const
type Kind = keyof typeof kinds

const ended = ['DONE', 'DISCARDED', 'UNROUTED', 'DUPLICATE']

// mayList reports whether a list with this filter can have one of the statuses.
const mayList = (filter: Matches, ...statuses: string[]): boolean =>
  filter['status']?.split(',').some(s => statuses.includes(s)) ?? true

// actionsOn omits the actions that can't apply to any message of the list.
function actionsOn(filter: Matches): Action[] {
  const actions: Action[] = []
  if (mayList(filter, 'MANUAL_REQUIRED', 'FAILED', ...ended)) actions.push('replay')
  if (mayList(filter, 'MANUAL_REQUIRED', 'FAILED')) actions.push('retry')
  if (mayList(filter, 'MANUAL_REQUIRED')) actions.push('discard')
  return actions
}

// replayKindsOf returns what a replay of the list can send, with the default first. Only the filter decides that. If the
// deliveries' statuses did, the same clicks would send duplicates to healthy handlers as soon as a retry has begun.
function replayKindsOf(filter: Matches): Kind[] {
  if (filter['status'] === 'DISCARDED') return ['discarded']
  if (filter['status']?.split(',').every(s => ended.includes(s))) return ['replay']
  // With a handler, the status is that of its delivery, and the others' deliveries can have any.
  if (filter['status'] !== undefined)
    return filter['handler'] || mayList(filter, ...ended) ? ['retry', 'replay'] : ['retry']
  return filter['delivered_from'] || filter['delivered_to'] ? ['replay', 'retry'] : ['retry', 'replay', 'discarded']
}

// hasCondition reports whether a filter has a condition besides the given ones.
const hasCondition = (filter: Matches, ...besides: string[]) =>
  Object.entries(filter).some(([name, value]) => value !== undefined && !besides.includes(name))

// exportLink returns the URL of the export of a list.
export const exportLink = (filter: Matches, format: 'csv' | 'jsonl'): string =>
  `${root}/api/v1/export/messages?${searchParams({ ...filter, format })}`

interface Props {
  filter: Matches
  list: List
  shown: Schemas['Count'] // the rows, with those that Live has added
  live: boolean
  clear?: () => void
  me: Me
}

// matchesText names all matches with their number, as far as it is known.
const matchesText = (n: Schemas['Count'] | undefined): string =>
  n === undefined
    ? 'Counting the matches…'
    : n.at_least
      ? `All matches, at least ${count(n.count)}`
      : n.count < 2
        ? ['No matches any more', '1 match'][n.count]!
        : `All ${count(n)} matches`

// exceptText names the matches that stay selected after some rows were unticked.
const exceptText = (n: Schemas['Count'] | undefined, unticked: number): string =>
  n === undefined || n.at_least
    ? `All matches except ${count(unticked)}`
    : `${count(Math.max(0, n.count - unticked))} selected`

// Selection offers the actions on what the list shows with this filter. It follows the job in place.
export function Selection(p: Props): JSX.Element {
  const { filter, me } = p
  const [ask, setAsk] = useState<Action | 'erase'>()
  const [job, setJob] = useState<string>()
  const close = () => setAsk(undefined)
  const { except, ...listed } = filter
  const unticked = except?.split(',').length ?? 0
  const rows = filter['messages']?.split(',').length
  const [changes, setChanges] = useState(0) // a job changes what a filter by status matches
  const found = p.list.found?.key === p.list.key ? p.list.found : undefined
  // The list has the number if it is complete. A search that couldn't fill a page is too slow to repeat.
  const hasMore = p.shown.at_least && (p.live || p.shown.count >= pageSize)
  const mayBeOutdated = changes > 0 || (p.live && filter.status !== undefined)
  const asks = found && rows === undefined && (hasMore || mayBeOutdated)
  const matches = useLoad(
    async signal =>
      asks
        ? await countPages(page => call('get', '/messages', { query: { ...listed, ...page } as never, signal }))
        : undefined,
    `${Boolean(asks)} ${changes}`,
    p.live ? 10000 : 0
  )
  const total = asks ? matches.data : found && p.shown
  const changed = () => {
    setChanges(n => n + 1)
    p.list.refresh()
  }
  return (
    <>
      <div class={p.clear ? 'selection picked' : 'selection'} role="group" aria-label="Actions on messages">
        <b>
          {unticked > 0
            ? exceptText(rows === undefined ? total : p.shown, unticked)
            : rows !== undefined
              ? `${count(rows)} ${p.clear ? 'selected' : 'shown'}`
              : matches.error
                ? 'All matches'
                : matchesText(total)}
        </b>
        {me.may('operate')
          ? actionsOn(filter).map(action => (
              <button key={action} type="button" onClick={() => setAsk(action)}>
                {verbs[action]}…
              </button>
            ))
          : null}
        <a class="button" href={exportLink(filter, 'csv')} title="Save the rows for a spreadsheet" download>
          Export CSV
        </a>
        <a class="button" href={exportLink(filter, 'jsonl')} title="Save as JSON Lines, with the payloads" download>
          Export JSON
        </a>
        {p.clear ? (
          <button type="button" class="plain" onClick={p.clear}>
            Clear selection
          </button>
        ) : null}
        {me.may('admin') && me.everything && hasCondition(listed, 'notices') ? (
          <button type="button" class="plain erase" onClick={() => setAsk('erase')}>
            Erase…
          </button>
        ) : null}
      </div>
      {job === undefined ? null : <FollowJob key={job} id={job} changed={changed} />}
      {ask === 'erase' ? (
        <EraseDialog target={filter} close={close} note={<RelatedNote list={p.list} />} />
      ) : ask === undefined ? null : (
        <SelectionDialog action={ask} filter={filter} list={p.list} me={me} close={close} done={setJob} />
      )}
    </>
  )
}

// dryRun counts an action's deliveries, and names the handlers that may have some. If the server refuses the action for
// all handlers, its refusal has the counts.
async function dryRun(kind: Kind, filter: Schemas['JobFilter'], signal: AbortSignal) {
  // The filter's handler is the only one that the dialog selects by itself.
  const all_handlers = filter.handler !== undefined
  const body = { action: kinds[kind].action, filter, handlers: ['*'], all_handlers, dry_run: true }
  let refusal: string | undefined
  const plan = (await call('post', '/jobs', { body, signal }).catch(e => {
    if (!(e instanceof ApiError) || e.problem.plan === undefined) throw e
    refusal = e.problem.detail
    return e.problem.plan
  })) as Schemas['JobPlan']
  // If counting stopped early, any handler may have deliveries.
  const others = plan.at_least ? (await call('get', '/handlers', { signal })).items.map(h => h.name) : []
  const names = new Set([filter.handler ?? [], Object.keys(plan.handlers ?? {}), others].flat())
  return { kind, plan, refusal, names: [...names] }
}

// SelectionDialog counts the deliveries at each handler with a dry run, and lets the operator choose among them.
function SelectionDialog(p: {
  action: Action
  filter: Matches
  list: List
  me: Me
  close: () => void
  done: (job: string) => void
}): JSX.Element {
  const [listed] = useState(p.filter) // the operator confirms what was counted
  const { status, ...conditions } = bodyFilter(listed)
  const offered = p.action === 'replay' ? replayKindsOf(listed) : [p.action]
  const [kind, setKind] = useState(offered[0]!)
  const { action } = kinds[kind]
  const filter: Schemas['JobFilter'] = {
    ...conditions,
    message_status: kind === 'discarded' ? ['DISCARDED'] : status,
    all: !hasCondition(listed, 'status', 'notices', 'except') || undefined
  }
  const counted = useCount(signal => dryRun(kind, filter, signal), kind)
  const { plan, refusal, names = [] } = (counted.data?.kind === kind ? counted.data : undefined) ?? {}
  const [redirects, setRedirects] = useState(false)
  const [choice, setChoice] = useState<string[]>()
  const [pace, setPace] = useState(0)
  const withHost = useWithHost()
  const at = (name: string) => plan?.handlers?.[name] ?? 0
  const late = (name: string) => plan?.late?.[name] ?? 0
  // The list without a filter has the flag all, which the server takes for a choice that the operator hasn't made.
  const repeatsAll = kind === 'replay' && filter.all && names.length > 1 && listed['status'] !== 'UNROUTED'
  const isPreselected = (name: string): boolean => {
    // A handler that has only late events is healthy, and they could overwrite its newer states.
    if (filter.handler !== undefined) return name === filter.handler && (late(name) === 0 || late(name) < at(name))
    return action === 'replay' ? refusal === undefined && !repeatsAll : late(name) === 0
  }
  const handlers = choice ?? names.filter(isPreselected)
  const amount = (n: number) => count({ count: n, at_least: plan?.at_least })
  const n = handlers.reduce((n, name) => n + at(name), 0)
  const ready = handlers.length > 0 && (n > 0 || plan?.at_least === true)
  const searched = plan?.searched
  const job = { action, filter, handlers, pace }
  // The command for all handlers would refuse late events.
  const retriesAll =
    action === 'retry' && !handlers.some(late) && handlers.length > 1 && handlers.length === names.length

  // These messages may have no handler of their own to go to.
  const homeless = kind === 'discarded' ? 'DISCARDED' : listed['status'] === 'UNROUTED' ? 'UNROUTED' : undefined
  const isEmpty = plan?.deliveries === 0 && !plan.at_least
  if (homeless !== undefined && (redirects || (isEmpty && offered.length === 1)))
    return <RedirectDialog status={homeless} filter={filter} me={p.me} close={p.close} done={p.done} />

  return (
    <ActionDialog
      title={`${verbs[p.action]} ${(filter.messages ?? filter.except) === undefined ? 'all matches' : 'the selected messages'}?`}
      act={
        ready
          ? `${verbs[p.action]} ${amount(n)} ${handlersText(p.action, handlers.length === 1 ? handlers.map(withHost) : handlers)}`
          : verbs[p.action]
      }
      danger={action === 'discard'}
      close={p.close}
      ready={ready}
      onAct={async reason => p.done(await createJob({ ...job, reason }, plan!))}
    >
      {offered.length === 1 ? null : (
        <label class="wide">
          Deliveries
          <select
            value={kind}
            onChange={e => {
              setKind(e.currentTarget.value as Kind)
              setChoice(undefined)
            }}
          >
            {offered.map(k => (
              <option key={k} value={k}>
                {kinds[k].label}
              </option>
            ))}
          </select>
        </label>
      )}
      {plan === undefined ? null : <p>{kinds[kind].does}</p>}
      {kind === 'discarded' && filter.handler !== undefined && names.length > 1 ? (
        <p>They were discarded at {filter.handler}. Another handler gets them again even if it has accepted them.</p>
      ) : null}
      {action === 'retry' && listed['status'] === 'FAILED' ? (
        <p>This list has no parked deliveries. To send those too, choose the status “Parked or failed”.</p>
      ) : null}
      {refusal === undefined ? null : <p class="warn">{refusal} So it goes only to the handlers that you select.</p>}
      <ErrorBox error={counted.error} retry={counted.reload} />
      {plan === undefined ? (
        <p class="empty">{counted.error === undefined ? 'Counting…' : ''}</p>
      ) : isEmpty ? (
        <p class="empty">
          {kinds[kind].none}
          {kind === 'retry' && offered.includes('replay')
            ? ' To send what was already delivered, choose “Finished”.'
            : ''}
        </p>
      ) : (
        <>
          <fieldset class="targets">
            <legend>Handlers</legend>
            {names.map(name => (
              <label key={name}>
                <input
                  type="checkbox"
                  checked={handlers.includes(name)}
                  onChange={() => setChoice(names.filter(h => handlers.includes(h) !== (h === name)))}
                />{' '}
                <span>{withHost(name)}</span> {late(name) > 0 ? <small>{count(late(name))} late</small> : null}{' '}
                <b>{amount(at(name))}</b>
              </label>
            ))}
          </fieldset>
          <PlanTable plan={{ ...plan, groups: plan.groups.filter(g => handlers.includes(g.handler)) }} />
          {action === 'discard' ? null : (
            <div class="caveats">
              <ReplayNotes of={plan} at={handlers} />
            </div>
          )}
          {action === 'discard' ? null : <PaceField pace={pace} set={setPace} deliveries={n} />}
          {ready ? <Command text={commandOf(retriesAll ? { ...job, handlers: ['*'] } : job)} /> : null}
        </>
      )}
      {homeless === undefined || plan === undefined ? null : (
        <p>
          <button type="button" onClick={() => setRedirects(true)}>
            Replay to another handler…
          </button>
        </p>
      )}
      <RelatedNote list={p.list} />
      {searched?.failed ? <p>The expression failed on {count(searched.failed)} more, which are left out.</p> : null}
      {searched?.unsearched ? (
        <p>{count(searched.unsearched)} more couldn’t be searched completely, and are left out.</p>
      ) : null}
    </ActionDialog>
  )
}
