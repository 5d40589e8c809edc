// The editor of a handler's subscription. It tests the subscription on stored messages while the user types.
import { type JSX, useRef, useState } from 'view'
import { ErrorsAt } from '../lib/field-errors'
import { Fold } from '../lib/fold'
import { useGet } from '../lib/load'
import { TestCounts, TestedMessages, useSubscriptionTest } from './subscription-test'
import { ReceivedTypes, useReceived } from './subscription-types'

export interface Subscription {
  sources: string[]
  message_types: string[]
  expression: string
}

// Each message type has its own line, because a type may contain a comma. "" stands for messages without a type.
export const typesToText = (list: string[]): string => list.map(t => (t === '' ? '""' : t)).join('\n')
export const typesFromText = (text: string): string[] =>
  text
    .split('\n')
    .filter(t => t !== '')
    .map(t => (t === '""' ? '' : t))

interface Props {
  value: Subscription
  onChange: (value: Subscription) => void
  folded?: boolean // fold the expression and the tested messages away
}

export function Subscribe({ value, onChange, folded = false }: Props): JSX.Element {
  const sources = useGet('/sources')
  const field = useRef<HTMLTextAreaElement>(null)
  const [types, setTypes] = useState(typesToText(value.message_types))
  const registered = sources.data?.items.map(s => s.name) ?? []
  const names = [...new Set([...registered, ...value.sources.filter(s => s !== '*'), 'inboxd'])]
  const all = value.sources.includes('*')
  const received = useReceived(value.sources)
  const test = useSubscriptionTest(value, received)
  const insert = (path: string) => {
    const { selectionStart: from, selectionEnd: to } = field.current!
    onChange({ ...value, expression: value.expression.slice(0, from) + path + value.expression.slice(to) })
    field.current!.focus()
  }
  const expression = (
    <>
      <ErrorsAt field="expression" subject="The expression is invalid:">
        <label class="wide">
          Expression <small>in CEL, such as body.amount {'>='} 10000; optional</small>
          <textarea
            ref={field}
            value={value.expression}
            maxLength={1000}
            spellcheck={false}
            onInput={e => onChange({ ...value, expression: e.currentTarget.value })}
          />
        </label>
      </ErrorsAt>
      <TestedMessages test={test} onPick={insert} />
    </>
  )
  return (
    <>
      <ErrorsAt field="sources" subject="Sources:">
        <fieldset class="sources">
          <legend>Sources</legend>
          <label>
            <input type="checkbox" checked={all} onChange={() => onChange({ ...value, sources: all ? [] : ['*'] })} />{' '}
            all, including future sources
          </label>
          {all
            ? null
            : names.map(name => {
                const on = value.sources.includes(name)
                const next = on ? value.sources.filter(s => s !== name) : [...value.sources, name]
                return (
                  <label key={name}>
                    <input type="checkbox" checked={on} onChange={() => onChange({ ...value, sources: next })} /> {name}
                    {name === 'inboxd' ? <small> inboxd’s own notices, such as about incidents</small> : null}
                  </label>
                )
              })}
        </fieldset>
      </ErrorsAt>
      <div class="type-choice">
        <ErrorsAt field="message_types" subject="A message type">
          <label class="wide">
            Message types <small>one per line; * matches any text, as in invoice.*</small>
            <textarea
              class="types"
              value={types}
              spellcheck={false}
              onInput={e => {
                setTypes(e.currentTarget.value)
                onChange({ ...value, message_types: typesFromText(e.currentTarget.value) })
              }}
            />
          </label>
        </ErrorsAt>
        <ReceivedTypes
          received={received}
          value={value.message_types}
          onChange={message_types => {
            setTypes(typesToText(message_types))
            onChange({ ...value, message_types })
          }}
        />
      </div>
      <TestCounts test={test} received={received} />
      {folded ? (
        <Fold title="Filter by content" hint={value.expression.trim() ? 'an expression is set' : undefined}>
          {expression}
        </Fold>
      ) : (
        expression
      )}
    </>
  )
}
