// The actions of findings: the API names the request, and a button sends it and shows the result.
import { type JSX, useState } from 'view'
import { type ApiError, type Schemas, send } from '../api'
import { FollowJob } from '../jobs/progress'
import { answerText } from '../lib/answer'
import { count, sentence, shortDuration, tallied } from '../lib/format'
import { ErrorBox } from '../lib/page'
import { Mark } from '../lib/status'
import type { Me } from '../signin'
import { reasonLabel } from '../sources/refusal-reasons'
import { leftOutText, type Totals, uncountedText, verify } from '../sources/verification'

type Action = Schemas['FindingAction']

// The other actions change a setting, and need an admin.
const operating = [
  'PingHandler',
  'ResumeHandler',
  'VerifyQuarantine',
  'CreateJob',
  'CreateGapCheck',
  'DismissGaps',
  'DismissOrder'
]
export const allowed = (a: Action, me: Me): boolean => me.may(operating.includes(a.operation) ? 'operate' : 'admin')

export const isRetry = (a: Action): boolean => a.operation === 'CreateJob' && a.body?.['action'] === 'retry'

export const request = <T,>(a: Action, more?: object) =>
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

export const verificationOf = (a: Action) => a.body as Schemas['QuarantineVerification']

function verified(sum: Totals): JSX.Element {
  const reasons = Object.entries(sum.why)
  const accepted = sum.genuine
  return (
    <>
      <Mark
        tone={reasons.length > 0 ? 'bad' : accepted > 0 ? 'good' : 'quiet'}
        word={tallied('request', [[accepted, 'were accepted']]) || 'No request was accepted.'}
      />{' '}
      {tallied(
        'request',
        reasons.map(([reason, n]) => [n, `are still refused (${reasonLabel(reason).toLowerCase()})`])
      )}{' '}
      {uncountedText(sum)} {leftOutText(sum)}
    </>
  )
}

// results has the sentences for the actions whose response shows nothing more.
const results: Record<string, string> = {
  ResumeHandler: 'The handler was resumed.',
  CreateGapCheck: 'The gap check has started.',
  DismissOrder: 'The broken order was dismissed.'
}

// perform sends the action and shows its result. A long action shows its progress first. An action with a dry run
// covers only that run's selection.
export async function perform({ action: a, show, changed }: Run, reason = '', selection?: string): Promise<void> {
  switch (a.operation) {
    case 'PingHandler':
      return show(pinged(await request(a)))
    case 'CreateJob': {
      const { id } = await request<Schemas['Job']>(a, { reason, selection })
      dispatchEvent(new Event('job-created'))
      return show(<FollowJob key={id} id={id} changed={changed} />)
    }
    case 'VerifyQuarantine': {
      const progress = (sum: Totals) => show(<>Verified {count(sum.all)}…</>)
      return show(verified(await verify({ ...verificationOf(a), selection }, progress)))
    }
    case 'DismissGaps': {
      const { new_matches } = await request<Schemas['DismissedGaps']>(a, { selection })
      const left = tallied('event', [[new_matches, 'were found after the count, and are still reported']])
      return show(<>The missing events were dismissed. {left}</>)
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
  findings: Array<Schemas['Finding']> // those that offer the action; the operator may not have read them
  siblings: Array<Schemas['Finding']> // all findings of the subject
  show: (result: JSX.Element) => void
  changed: () => void
}

interface ButtonProps {
  run: Run
  confirm: (run: Run) => void
  primary: boolean
}

// ActionButton asks before anything but a ping. Its row doesn't show the caveats, and may have moved under the pointer.
export function ActionButton({ run, confirm, primary }: ButtonProps): JSX.Element {
  const { action: a, show, changed } = run
  const [busy, setBusy] = useState(false)
  const click = () => {
    if (a.operation !== 'PingHandler') return confirm(run)
    setBusy(true)
    show(<>{a.label}…</>)
    perform(run)
      .then(changed, (e: ApiError) => show(<ErrorBox error={e} />))
      .finally(() => setBusy(false))
  }
  return (
    <button type="button" class={primary ? 'primary' : ''} disabled={busy} onClick={click}>
      {a.label}
    </button>
  )
}
