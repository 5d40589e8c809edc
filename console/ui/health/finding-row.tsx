// One thing to do: a title, a cause, a number and a button, with the explanation below them.
import { type JSX, useState } from 'view'
import type { Schemas } from '../api'
import { Host } from '../handlers/host'
import { Command } from '../lib/copy'
import { link } from '../lib/router'
import { Time } from '../lib/time'
import type { Me } from '../signin'
import { allowed } from './actions'
import { affectedBy, causeOf, figureOf, titleOf } from './finding-kinds'
import { levelOf, mainAction, mayStillBeWrong, needsHandler, needsSecret, type Row, subjectOf } from './finding-rows'
import { withTimes } from './finding-text'
import { Urgency } from './health'

type Finding = Schemas['Finding']
type Action = Schemas['FindingAction']

// listOf returns the link to the items that a finding counts.
function listOf({ kind, source, handler }: Finding): string | undefined {
  if (kind === 'deliveries_parked') return link('/parked', { handler })
  if (kind === 'messages_unrouted') return link('/messages', { source, status: 'UNROUTED' })
  if (kind === 'different_bodies') return link('/quarantine', { source, refused_for: 'different_body' })
  if (kind === 'gap_missing') return link('/sources/' + source, { tab: 'settings' })
  if (/^(source_refusing|requests_quarantined|requests_acceptable|queue_held)$/.test(kind))
    return link('/quarantine', { source })
}

// These kinds are about failed deliveries. Their counts can include others, which only wait.
const failingKinds = ['handler_failing', 'breaker_open', 'deliveries_failed', 'retry_late', 'deliveries_keep_failing']

interface Props {
  row: Row
  me: Me
  named: boolean // the row names its subject
  host: string
  expanded: boolean // at first
  button: (action: Action, main: boolean) => JSX.Element
  results: Record<string, JSX.Element> | undefined // of the buttons that were pressed, by their commands
  dismiss: () => void
  replaceSecret: (f: Finding) => void
}

export function FindingRow(props: Props): JSX.Element {
  const { row, me, named, host, expanded, button, results, dismiss, replaceSecret } = props
  const [open, setOpen] = useState(expanded)
  const { subject, findings, siblings, incident } = row
  const [first] = findings
  const name = subject.handler ?? subject.source
  const ended = first === undefined && results !== undefined
  const title = titleOf(subject.kind)
  const sentence = first?.problem ?? incident?.summary ?? ''
  const figure = figureOf(findings) ?? affectedBy(incident)
  const level = levelOf(row)
  const cause = title === undefined ? undefined : causeOf(findings)
  // The subject's own page has room for the sentence. That of an open breaker only adds the mechanism to the cause.
  const showsSentence = !named && title !== undefined && !open && !ended && first?.kind !== 'breaker_open'

  const main = first && mainAction(first, siblings)
  const actions = findings.flatMap(f => f.actions ?? []).filter(a => allowed(a, me))
  const byCommand = new Map(actions.map(a => [a.command, a]))
  const others = [...byCommand.values()].filter(a => a.command !== main?.command)

  const unconfirmed = me.may('admin') ? findings.find(f => mayStillBeWrong(f, siblings)) : undefined

  function nextStep(): JSX.Element {
    if (main !== undefined && allowed(main, me)) return button(main, true)
    if (first !== undefined && needsSecret(first, siblings))
      return me.may('admin') ? (
        <button type="button" class={level === 'error' ? 'primary' : ''} onClick={() => replaceSecret(first)}>
          Replace the secret…
        </button>
      ) : (
        <a class="button" href={link(subjectOf(first), { tab: 'settings' })}>
          Show the secrets
        </a>
      )
    if (first !== undefined && needsHandler(first) && me.may('admin'))
      return (
        <a class="button" href={link('/handlers', { new: '1', source: subject.source })}>
          Add an app
        </a>
      )
    return (
      <button type="button" onClick={() => setOpen(!open)}>
        {open ? 'Hide details' : 'Show details'}
      </button>
    )
  }

  return (
    <li data-level={level} aria-label={`${name ?? 'Installation'}: ${title ?? subject.kind}`}>
      <div class="brief">
        <Urgency of={ended ? 'ended' : level} />
        {named ? (
          <span class="subject named">
            <a href={link(name === undefined ? '/system' : subjectOf(subject))}>{name ?? 'Installation'}</a>
            <Host of={host} />
          </span>
        ) : null}
        {ended ? (
          <p class="outcome">
            {title === undefined ? null : <s>{title}</s>} The finding has ended.
            {incident === undefined ? '' : ' The incident closes by itself.'}
          </p>
        ) : (
          <button type="button" class="problem" aria-expanded={open} onClick={() => setOpen(!open)}>
            <span>{title ?? withTimes(sentence)}</span>
            {cause === undefined ? null : <small class="reason">{cause}</small>}
            {findings.length > 1 ? <small>+{findings.length - 1} more</small> : null}
          </button>
        )}
        {ended ? null : <span class="extent">{figure}</span>}
        <div class="next">
          {unconfirmed === undefined ? null : (
            <>
              <button type="button" onClick={() => replaceSecret(unconfirmed)}>
                Replace the secret…
              </button>{' '}
            </>
          )}
          {ended ? (
            <button type="button" onClick={dismiss}>
              Dismiss
            </button>
          ) : (
            nextStep()
          )}
        </div>
      </div>
      {showsSentence ? <p class="cause">{withTimes(sentence)}</p> : null}
      {open && !ended ? (
        <Explanation row={row} titled={title !== undefined} buttons={others.map(a => button(a, false))} />
      ) : null}
      <div role="status">
        {Object.entries(results ?? {}).map(([command, result]) => (
          <div key={command} class="answer">
            {result}
          </div>
        ))}
      </div>
    </li>
  )
}

// Explanation has the API's sentences, the other buttons and the commands. Unless the row is titled, its first line
// already has the first sentence.
function Explanation({ row, titled, buttons }: { row: Row; titled: boolean; buttons: JSX.Element[] }): JSX.Element {
  const { findings, incident } = row
  const steps = findings.flatMap(f => f.commands)
  const alternatives = findings.flatMap(f => f.actions ?? []).map(a => a.command)
  const commands = [...new Set([...steps, ...alternatives])]
  const others = new Map(findings.flatMap(f => f.other_commands ?? []).map(c => [c.purpose + c.command, c]))
  return (
    <div class="explanation">
      {findings.map((f, i) => (
        <div class="finding">
          {titled || i > 0 ? <b>{withTimes(f.problem)}</b> : null}
          <p>
            {withTimes(f.effect)}{' '}
            {listOf(f) && (
              <a class="link" href={listOf(f)}>
                Show them
              </a>
            )}
            {failingKinds.includes(f.kind) ? (
              <a class="link" href={link('/messages', { handler: f.handler, status: 'MANUAL_REQUIRED,FAILED' })}>
                Show the failed messages
              </a>
            ) : null}
          </p>
        </div>
      ))}
      {findings.length === 0 && titled ? <p>{withTimes(incident?.summary ?? '')}</p> : null}
      {incident === undefined ? null : (
        <p>
          <a class="link" href={link('/incidents', { handler: incident.handler, source: incident.source })}>
            Its incident
          </a>{' '}
          began <Time at={incident.began_at} relative />
          {incident.affected ? `, with ${affectedBy(incident)}` : ''}.
        </p>
      )}
      {buttons.length === 0 ? null : <div class="buttons">{buttons}</div>}
      {commands.length + others.size === 0 ? null : (
        <details>
          <summary>Commands</summary>
          {commands.map(text => (
            <Command key={text} text={text} />
          ))}
          {[...others].map(([key, { purpose, command }]) => (
            <div key={key} class="other-command">
              <small>{purpose}:</small>
              <Command text={command} />
            </div>
          ))}
        </details>
      )}
    </div>
  )
}
