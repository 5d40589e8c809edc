// The actions of findings: the API names the request, and a button sends it and shows the result.
import { type JSX, useState } from 'view'
import { type ApiError, type Schemas, send } from './api'
import { withTimes } from './finding-text'
import { useWithHost } from './handler-host'
import { FollowJob } from './job-progress'
import { ActionDialog } from './lib/action-dialog'
import { answerText } from './lib/answer'
import { Command } from './lib/copy'
import { count, sentence, shortDuration, tallied } from './lib/format'
import { useGet, useLoad } from './lib/load'
import { ErrorBox } from './lib/page'
import { Mark } from './lib/status'
import { reasonLabel } from './refusal-reasons'
import { ReplayNotes, recipientsOf } from './replay-notes'
import type { Me } from './signin'

type Action = Schemas['FindingAction']

// The other actions change a setting, and need an admin.
const operating = ['PingHandler', 'ResumeHandler', 'VerifyQuarantine', 'CreateJob', 'CreateGapCheck', 'DismissGaps']
export const allowed = (a: Action, me: Me): boolean => me.may(operating.includes(a.operation) ? 'operate' : 'admin')

export const isRetry = (a: Action): boolean => a.operation === 'CreateJob' && a.body?.['action'] === 'retry'

const request = <T,>(a: Action, more?: object) =>
  send(a.method.toLowerCase(), a.path, { body: more ? { ...a.body, ...more } : a.body }) as Promise<T>

function pinged(p: Schemas['Ping']): JSX.Element {
  return (
    <>
      <Mark tone={p.ok ? 'good' : 'bad'} word={p.ok ? 'Ping succeeded.' : 'Ping failed.'} />{' '}
      {p.ok
        ? `The handler answered ${p.response_status ? p.response_status + ' ' : ''}in ${shortDuration(p.duration)}.`
        : sentence(p.error ?? '')}
      {p.note ? <small> {p.note}</small> : null}
      {p.ok || p.response_body === '' ? null : <pre>{answerText(p.response_body).slice(0, 300)}</pre>}
    </>
  )
}

function verified(all: Array<Schemas['Verified']>): JSX.Element {
  const refused = all.filter(v => !v.genuine)
  const reasons = [...Map.groupBy(refused, v => reasonLabel(v.refused_for ?? '').toLowerCase())]
  const accepted = all.length - refused.length
  return (
    <>
      <Mark
        tone={refused.length > 0 ? 'bad' : accepted > 0 ? 'good' : 'quiet'}
        word={tallied('request', [[accepted, 'were accepted']]) || 'No request was accepted.'}
      />{' '}
      {tallied(
        'request',
        reasons.map(([reason, some]) => [some.length, `are still refused (${reason})`])
      )}
    </>
  )
}

// results has the sentences for the actions whose response shows nothing more.
const results: Record<string, string> = {
  ResumeHandler: 'The handler was resumed.',
  CreateGapCheck: 'The gap check has started.',
  DismissGaps: 'The missing events were dismissed.'
}

// perform sends the action and shows its result. A long action shows its progress first.
async function perform(a: Action, reason: string, show: (result: JSX.Element) => void, changed: () => void) {
  switch (a.operation) {
    case 'PingHandler':
      return show(pinged(await request(a)))
    case 'CreateJob': {
      const { id } = await request<Schemas['Job']>(a, { reason })
      dispatchEvent(new Event('job-created'))
      return show(<FollowJob key={id} id={id} changed={changed} />)
    }
    case 'VerifyQuarantine': {
      const all: Array<Schemas['Verified']> = []
      let cursor: string | undefined
      do {
        const page = await request<Schemas['VerifiedList']>(a, { cursor })
        all.push(...page.items)
        cursor = page.next
        show(cursor === undefined ? verified(all) : <>Verified {count(all.length)}…</>)
      } while (cursor !== undefined)
      return
    }
    default:
      await request(a)
      show(<>{results[a.operation] ?? 'The setting was saved.'}</>)
  }
}

export interface Run {
  action: Action
  subject: string
  atHandler: boolean
  finding: Schemas['Finding'] | undefined // the operator may not have opened its explanation
  show: (result: JSX.Element) => void
  changed: () => void
}

interface ButtonProps {
  run: Run
  confirm: (run: Run) => void
  primary: boolean
}

// ActionButton asks before anything but a ping. Its row doesn't show the cause, and may have moved under the pointer.
export function ActionButton({ run, confirm, primary }: ButtonProps): JSX.Element {
  const { action: a, show, changed } = run
  const [busy, setBusy] = useState(false)
  const click = () => {
    if (a.operation !== 'PingHandler') return confirm(run)
    setBusy(true)
    show(<>{a.label}…</>)
    perform(a, '', show, changed)
      .then(changed, (e: ApiError) => show(<ErrorBox error={e} />))
      .finally(() => setBusy(false))
  }
  return (
    <button type="button" class={primary ? 'primary' : ''} disabled={busy} onClick={click}>
      {a.label}
    </button>
  )
}

// Confirm asks before an action. It shows the finding, and the number of deliveries that a job would send.
export function Confirm({ run, close }: { run: Run; close: () => void }): JSX.Element {
  const { action: a, subject, atHandler, finding, show, changed } = run
  const withHost = useWithHost()
  const job = a.operation === 'CreateJob'
  const plan = useLoad(async () => (job ? await request<Schemas['JobPlan']>(a, { dry_run: true }) : undefined), '')
  const p = plan.data
  const body = job ? (a.body as Schemas['NewJob']) : undefined
  const repairsOrder = body?.filter.out_of_order === true
  const retry = body?.action === 'retry' ? body.filter : undefined
  const n =
    p && `${count({ count: p.deliveries, at_least: p.at_least })} ${p.deliveries === 1 ? 'delivery' : 'deliveries'}`
  return (
    <ActionDialog
      title={`${a.label} at ${atHandler ? withHost(subject) : subject}?`}
      act={a.label}
      why={job}
      close={close}
      onAct={reason => perform(a, reason, show, changed).then(changed)}
    >
      <ErrorBox error={plan.error} />
      {job && plan.error === undefined ? <p>{n ? `This sends ${n} now, oldest first.` : 'Counting…'}</p> : null}
      {job && atHandler ? <Following handler={subject} /> : null}
      {job && !repairsOrder ? <ReplayNotes to={recipientsOf(p)} retry={retry} /> : null}
      {finding === undefined || isRetry(a) ? null : (
        <p class="hint">
          {withTimes(finding.problem)} {withTimes(finding.effect)}
        </p>
      )}
      <Command text={a.command} />
    </ActionDialog>
  )
}

// Following explains why a retry counts fewer deliveries than the handler's incident affects.
export function Following({ handler }: { handler: string }): JSX.Element | null {
  const backlog = useGet('/stats', { query: { only_handler: handler, top: 1 } }).data?.handlers[0]?.backlog
  const n = backlog === undefined ? 0 : backlog.pending.count + backlog.waiting.count
  return n === 0 ? null : <p>Waiting for their turn, and sent without a retry: {count(n)} more.</p>
}
