// One incident in the list: a line that opens to its summary.
import { type JSX, useState } from 'view'
import type { Schemas } from '../api'
import { Command } from '../lib/copy'
import { count } from '../lib/format'
import { link } from '../lib/router'
import { Time } from '../lib/time'
import { titleOf } from './finding-kinds'
import { withTimes } from './finding-text'
import { type Standing, Urgency } from './health'
import { referenced } from './incidents-open'

type Leftover = Schemas['Leftover']
type Incident = Schemas['Incident']

const pageOf = (s: Incident | Leftover): string =>
  link(s.handler ? '/handlers/' + s.handler : s.source ? '/sources/' + s.source : '/system')

const inQuarantine = ['requests_quarantined', 'requests_while_disabled']

// pageShowing returns the page on which an operator can deal with a leftover.
function pageShowing(l: Leftover): string {
  if (l.kind === 'deliveries_discarded') return link('/messages', { handler: l.handler, status: 'DISCARDED' })
  return inQuarantine.includes(l.kind) ? link('/quarantine', { source: l.source }) : pageOf(l)
}

// LeftLink doesn't repeat the title of the kind that stands beside it.
const LeftLink = ({ of: l, beside }: { of: Leftover; beside?: string }): JSX.Element => (
  <a class="warn" href={pageShowing(l)}>
    {l.kind === beside ? 'Show what is left' : (titleOf(l.kind) ?? 'Something is left')}
  </a>
)

export function IncidentLine({ of: i, level }: { of: Incident; level: Standing }): JSX.Element {
  const [open, setOpen] = useState(false)
  const subject = i.handler ? 'Handler ' + i.handler : i.source ? 'Source ' + i.source : 'The installation'
  const impact = impactOf(i)
  const isClosed = i.closed_at !== undefined
  const left = i.left?.map(l => referenced(l, i)) ?? []
  return (
    <>
      <tr>
        <td>
          <Urgency of={level} />
        </td>
        <td class="subject">
          <a href={pageOf(referenced(i, i))} title={subject}>
            {subject}
          </a>
        </td>
        <td class="what">
          <div>
            <button type="button" class="problem" aria-expanded={open} onClick={() => setOpen(!open)}>
              <span>{titleOf(i.kind) ?? withTimes(i.summary)}</span>
            </button>
            {left[0] === undefined ? null : <LeftLink of={left[0]} beside={i.kind} />}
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
            {left.length === 0 ? null : <Left of={left} />}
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

const Left = ({ of: left }: { of: Leftover[] }): JSX.Element => (
  <ul aria-label="What still needs you">
    {left.map(l => (
      <li>
        <LeftLink of={l} />
        <p>{withTimes(l.text)}</p>
        {l.commands.map(command => (
          <Command text={command} />
        ))}
      </li>
    ))}
  </ul>
)
