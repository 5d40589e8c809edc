// The API's findings, grouped by source or handler, with a button for each action.
import { type JSX, useState } from 'view'
import { ActionButton, allowed, Confirm, type Run } from './actions'
import type { Schemas } from './api'
import { Host, hostIn } from './handler-host'
import { IncidentSeverity, Severity } from './health'
import { Command } from './lib/copy'
import { count } from './lib/format'
import { link } from './lib/router'
import { Time } from './lib/time'
import type { Me } from './signin'

type Finding = Schemas['Finding']
type Incident = Schemas['Incident']

const subjectOf = (f: Finding | Incident): string =>
  f.handler ? '/handlers/' + f.handler : f.source ? '/sources/' + f.source : f.kind

// bySubject keeps the order of the findings, so the worst card is the first. Its keys are the paths of the subjects'
// pages; findings of the installation have a card for each kind.
export const bySubject = (all: Finding[]): Map<string, Finding[]> => Map.groupBy(all, subjectOf)

// size orders incidents. A critical incident of the installation affects everything.
const size = (i: Incident): number =>
  !i.handler && !i.source && i.severity === 'critical' ? Number.MAX_SAFE_INTEGER : (i.affected ?? 0)

// details returns the link to the list of items that a finding counts.
function details({ kind, source, handler }: Finding): string | undefined {
  if (kind === 'deliveries_parked') return link('/parked', { handler })
  if (kind === 'messages_unrouted') return link('/messages', { source, status: 'UNROUTED' })
  if (/^(source_refusing|requests_quarantined|requests_acceptable|queue_held)$/.test(kind))
    return link('/quarantine', { source })
}

// withTimes formats the timestamps in a finding's text like all other times in the console.
export const withTimes = (text: string): Array<string | JSX.Element> =>
  text
    .split(/(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)/)
    .map((part, i) => (i % 2 === 0 || Number.isNaN(Date.parse(part)) ? part : <Time at={part} />))

// Acted is a card on which the operator has pressed a button. It keeps its position after its findings are resolved.
interface Acted {
  place: number
  results: Record<string, JSX.Element> // by the action's command
}

interface Props {
  items: Finding[]
  me: Me
  changed: () => void
  incidents?: Incident[] // the open ones; with them, each card is one line that can be expanded
  handlers?: Array<Schemas['Handler']> | undefined // for their hosts
  own?: boolean // on the subject's own page
  except?: string[] // operations for which that page has its own buttons
  none?: JSX.Element | null
}

export function Findings(props: Props): JSX.Element {
  const { items, me, changed, incidents, handlers, own = false, except = [], none = null } = props
  const [acted, setActed] = useState<Record<string, Acted>>({})
  const [most, setMost] = useState(incidents === undefined ? 10 : 5)
  const [expanded, setExpanded] = useState<Record<string, boolean>>({})
  const [asked, setAsked] = useState<Run>()
  const groups = bySubject(items)
  const open = new Map(incidents?.toSorted((a, b) => size(b) - size(a)).map(i => [subjectOf(i), i]))
  const keys = [...new Set([...open.keys(), ...groups.keys()])].filter(key => !(key in acted))
  for (const [key, { place }] of Object.entries(acted).sort((a, b) => a[1].place - b[1].place))
    keys.splice(place, 0, key)

  const card = (key: string, place: number) => {
    const findings = groups.get(key) ?? []
    const [, kind, name] = /^\/(\w+)s\/(.*)/.exec(key) ?? []
    const actions = findings.flatMap(f => f.actions ?? [])
    const commands = [...new Set([...findings.flatMap(f => f.commands), ...actions.map(a => a.command)])]
    // An action that several findings share has one button.
    const buttons = (f: Finding | undefined) => (
      <div class="buttons">
        {f?.actions
          ?.filter(
            a => a === actions.find(b => b.command === a.command) && allowed(a, me) && !except.includes(a.operation)
          )
          .map(action => (
            <ActionButton
              key={action.command}
              run={{
                action,
                subject: name ?? 'inboxd',
                atHandler: kind === 'handler',
                show: show(action.command),
                changed
              }}
              confirm={setAsked}
            />
          ))}
      </div>
    )
    const show = (command: string) => (result: JSX.Element) =>
      setActed(all => ({ ...all, [key]: { place, results: { ...all[key]?.results, [command]: result } } }))
    const [first, incident] = [findings[0], open.get(key)]
    const inLine = incidents && first // the line already has its problem and its buttons
    const whole = incidents === undefined || expanded[key] === true
    const resolved = first === undefined && key in acted
    return (
      <li key={key} class={first?.severity} aria-label={name}>
        {incidents !== undefined ? (
          <div class="brief">
            {first ? <Severity of={first.severity} /> : incident ? <IncidentSeverity of={incident} /> : <span />}
            <span class="subject named">
              <a href={link(name === undefined ? '/system' : key)}>{name ?? 'Installation'}</a>
              <Host of={kind === 'handler' ? hostIn(handlers, name) : ''} />
            </span>
            {resolved ? null : (
              <button
                type="button"
                class="problem"
                aria-expanded={whole}
                onClick={() => setExpanded({ ...expanded, [key]: !whole })}
              >
                <span>{withTimes(first?.problem ?? incident?.summary ?? '')}</span>
                {findings.length > 1 ? <small>+{findings.length - 1} more</small> : null}
              </button>
            )}
            {incident === undefined ? null : (
              <a class="extent" href={link('/incidents', { handler: incident.handler, source: incident.source })}>
                {incident.affected ? <b>{count(incident.affected)} affected</b> : null}
                <span>
                  {incident.affected ? ', ' : ''}began <Time at={incident.began_at} relative />
                </span>
              </a>
            )}
            {buttons(first)}
          </div>
        ) : name === undefined || own ? null : (
          <h3>
            <a href={link(key)}>{name}</a> <small>{kind}</small>
          </h3>
        )}
        {(whole ? findings : []).map(f => (
          <div class="finding">
            {f === inLine ? <span /> : <Severity of={f.severity} />}
            <div>
              {f === inLine ? null : <b>{withTimes(f.problem)}</b>}
              <p>
                {withTimes(f.effect)}{' '}
                {details(f) && (
                  <a class="link" href={details(f)}>
                    Show them
                  </a>
                )}
              </p>
              {f === inLine ? null : buttons(f)}
            </div>
          </div>
        ))}
        {resolved ? (
          <p class="buttons resolved">
            No findings now.{incident === undefined ? '' : ' The incident closes by itself.'}
            <button type="button" onClick={() => setActed(({ [key]: _, ...others }) => others)}>
              Dismiss
            </button>
          </p>
        ) : null}
        <div role="status">
          {Object.entries(acted[key]?.results ?? {}).map(([command, result]) => (
            <div key={command} class="answer">
              {result}
            </div>
          ))}
        </div>
        {!whole || commands.length === 0 ? null : (
          <details>
            <summary>Commands</summary>
            {commands.map(text => (
              <Command key={text} text={text} />
            ))}
          </details>
        )}
      </li>
    )
  }
  return (
    <>
      {keys.length === 0 ? (
        none
      ) : (
        <ul class={incidents === undefined ? 'findings' : 'findings lines'}>{keys.slice(0, most).map(card)}</ul>
      )}
      {keys.length > most ? (
        <p class="more">
          <button type="button" class="plain" onClick={() => setMost(most + 50)}>
            Show more ({count(keys.length - most)} left)
          </button>
        </p>
      ) : null}
      {asked === undefined ? null : <Confirm run={asked} close={() => setAsked(undefined)} />}
    </>
  )
}
