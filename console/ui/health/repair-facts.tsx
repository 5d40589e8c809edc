// The events that the repair of a broken order withholds, and the choice of those that need their type named.
import { type JSX, useRef } from 'view'
import type { Schemas } from '../api'
import { plural } from '../lib/format'
import { link } from '../lib/router'

type Action = Schemas['FindingAction']
type Withheld = Schemas['WithheldEvents']

const linked = 5 // of the messages that are withheld for one reason

const needsType = (w: Withheld): boolean => w.reason === 'fact' || w.reason === 'swapped'

// The API takes globs between commas. Only * matches an event without a type.
const globOf = (type: string): string => (type === '' ? '*' : type.replace(/[,*?[\\\s]/g, '?'))

// withFacts returns the repair with exactly these types, whichever the finding has named.
export function withFacts(a: Action, types: string[]): Action {
  const { message_type: _, ...filter } = (a.body as Schemas['NewJob']).filter
  const named = types.length === 0 ? {} : { message_type: types.map(globOf).join() }
  const command = `inboxd replay --handler ${filter.handler} --out-of-order`
  return { ...a, command, body: { ...a.body, filter: { ...filter, ...named } } }
}

interface Props {
  withheld: Withheld[]
  ticked: string[]
  onChange: (ticked: string[]) => void
}

export function RepairFacts({ withheld, ticked, onChange }: Props): JSX.Element {
  // A ticked type is no longer withheld, but keeps its box.
  const offered = useRef(new Set<string>()).current
  for (const w of withheld) if (needsType(w)) offered.add(w.message_type)
  const toggle = (type: string) => onChange(ticked.includes(type) ? ticked.filter(t => t !== type) : [...ticked, type])

  return (
    <div class="repair-withheld">
      {withheld
        .filter(w => !needsType(w))
        .map(w => (
          <p key={w.message_type + w.reason}>
            Withheld, because {w.detail}: {plural(w.count, 'event')} of {w.message_type || 'no type'} (
            {w.messages.slice(0, linked).map((number, n) => (
              <span key={number}>
                {n === 0 ? '' : ', '}
                <a class="link" href={link('/messages/' + number)} target="_blank" rel="noopener">
                  message {number}
                </a>
              </span>
            ))}
            {w.count > linked ? ', …' : ''}).
          </p>
        ))}
      {offered.size === 0 ? null : (
        <fieldset>
          <legend>Also send these types. What your app does on them, such as a booking, is done again.</legend>
          {[...offered].sort().map(type => (
            <label key={type}>
              <input type="checkbox" checked={ticked.includes(type)} onChange={() => toggle(type)} />{' '}
              {type === '' ? <i>all types</i> : type}
            </label>
          ))}
        </fieldset>
      )}
    </div>
  )
}
