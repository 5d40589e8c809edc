// One incident in the list: a line that opens to its summary.
import { type JSX, useState } from 'view'
import type { Schemas } from '../api'
import { count } from '../lib/format'
import { link } from '../lib/router'
import { Time } from '../lib/time'
import { isOutsideHealth, titleOf } from './finding-kinds'
import type { Level } from './finding-rows'
import { withTimes } from './finding-text'
import { Urgency } from './health'

type Finding = Schemas['Finding']
type Incident = Schemas['Incident']

const pageOf = (s: Incident | Finding): string =>
  link(s.handler ? '/handlers/' + s.handler : s.source ? '/sources/' + s.source : '/system')

const pageShowing = (f: Finding): string => (isOutsideHealth(f) ? link('/') : pageOf(f))

interface Props {
  of: Incident
  level: Level | 'ended'
  waiting: Finding[] | undefined // undefined unless it is its subject's latest incident, and the findings are current
}

export function IncidentLine({ of: i, level, waiting }: Props): JSX.Element {
  const [open, setOpen] = useState(false)
  const subject = i.handler ? 'Handler ' + i.handler : i.source ? 'Source ' + i.source : 'The installation'
  const impact = impactOf(i)
  const isClosed = i.closed_at !== undefined
  // An open incident already says that its own problem needs a person.
  const next = waiting?.find(f => isClosed || titleOf(f.kind) !== titleOf(i.kind))
  const nextTitle = next && titleOf(next.kind)
  return (
    <>
      <tr>
        <td>
          <Urgency of={level} />
        </td>
        <td class="subject">
          <a href={pageOf(i)} title={subject}>
            {subject}
          </a>
        </td>
        <td class="what">
          <div>
            <button type="button" class="problem" aria-expanded={open} onClick={() => setOpen(!open)}>
              <span>{titleOf(i.kind) ?? withTimes(i.summary)}</span>
            </button>
            {next === undefined ? null : (
              <a class="warn" href={pageShowing(next)}>
                Still needs you{nextTitle === undefined ? '' : ': ' + nextTitle}
              </a>
            )}
          </div>
        </td>
        <td data-word="began">
          <Time at={i.began_at} />
        </td>
        <td data-word={i.closed_at && 'closed'}>
          {i.closed_at === undefined ? <b>Still open</b> : <Time at={i.closed_at} />}
        </td>
        <td class="number" data-word={i.affected ? 'affected' : undefined}>
          {i.affected ? count(i.affected) : '–'}
        </td>
      </tr>
      {open ? (
        <tr class="summary">
          <td colSpan={6}>
            {waiting === undefined ? null : <Waiting of={waiting} />}
            <p>
              {isClosed ? <b>While it was open: </b> : null}
              {withTimes(i.summary)}
            </p>
            {impact === '' ? null : <p class="hint">{impact}</p>}
          </td>
        </tr>
      ) : null}
    </>
  )
}

function impactOf(i: Incident): string {
  const wasBlocked = i.severity === 'critical' && (i.handler ?? i.source) !== undefined
  const blocked = wasBlocked ? 'Messages didn’t get through. ' : ''
  return i.affected ? `${blocked}Affected at its worst: ${count(i.affected)}.` : blocked
}

function Waiting({ of: findings }: { of: Finding[] }): JSX.Element {
  if (findings.length === 0) return <p class="hint">No current finding needs you.</p>
  return (
    <ul aria-label="What still needs you">
      {findings.map(f => (
        <li>
          Now:{' '}
          <a class="link" href={pageShowing(f)}>
            {titleOf(f.kind) ?? withTimes(f.problem)}
          </a>{' '}
          {(f.handler ?? f.source) ? <small>at {f.handler ?? f.source}</small> : null}
        </li>
      ))}
    </ul>
  )
}
