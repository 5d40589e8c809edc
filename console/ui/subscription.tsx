// The editor of a handler's subscription. It tests the subscription on stored messages while the user types.
import { type JSX, useEffect, useRef, useState } from 'view'
import { ApiError, call, type Schemas } from './api'
import { useGet, useLoad } from './lib/load'
import { ErrorBox } from './lib/page'
import { link } from './lib/router'
import type { Scan } from './lib/scan'
import { Mark } from './lib/status'
import { Time } from './lib/time'
import { fromBase64, Json } from './payload'
import { Warnings } from './provider'
import { type Received, ReceivedTypes, useReceived } from './subscription-types'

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
}

export function Subscribe({ value, onChange }: Props): JSX.Element {
  const sources = useGet('/sources')
  const field = useRef<HTMLTextAreaElement>(null)
  const [types, setTypes] = useState(typesToText(value.message_types))
  const registered = sources.data?.items.map(s => s.name) ?? []
  const names = [...new Set([...registered, ...value.sources.filter(s => s !== '*'), 'inboxd'])]
  const all = value.sources.includes('*')
  const received = useReceived(value.sources)
  return (
    <>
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
                  {name === 'inboxd' ? <small> inboxd’s own notices, such as about parked deliveries</small> : null}
                </label>
              )
            })}
      </fieldset>
      <div class="type-choice">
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
        <ReceivedTypes
          received={received}
          value={value.message_types}
          onChange={message_types => {
            setTypes(typesToText(message_types))
            onChange({ ...value, message_types })
          }}
        />
      </div>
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
      <SubscriptionTest
        of={value}
        received={received}
        onPick={path => {
          const { selectionStart: from, selectionEnd: to } = field.current!
          const expression = value.expression.slice(0, from) + path + value.expression.slice(to)
          onChange({ ...value, expression })
          field.current!.focus()
        }}
      />
    </>
  )
}

const results = {
  matched: ['good', 'matches'],
  unmatched: ['note', 'no match'],
  failed: ['bad', 'fails']
} as const

interface TestProps {
  of: Subscription
  received: Scan<Received>
  onPick: (path: string) => void
}

// SubscriptionTest tests the subscription while the user types. Only the latest response is shown.
function SubscriptionTest({ of, received, onPick }: TestProps): JSX.Element {
  const [found, setFound] = useState<Schemas['TriedSubscription']>()
  const [error, setError] = useState<ApiError>()
  const [busy, setBusy] = useState(false)
  const [at, setAt] = useState<string>()
  const { sources, message_types, expression } = of
  // The server looks only among the latest messages of all sources. If it finds none, an older one is tested.
  const older = received.busy ? undefined : received.data?.items[0]?.id
  const key = JSON.stringify([of, older])
  useEffect(() => {
    if (sources.length === 0 || message_types.length === 0) return
    setBusy(true) // the displayed result is outdated
    const stop = new AbortController()
    const wait = setTimeout(() => {
      const test = (message?: string) =>
        call('post', '/handlers/try', {
          body: { sources, message_types, expression, message, limit: 50 },
          signal: stop.signal
        })
      test()
        .then(t => (t.items.length === 0 && older !== undefined ? test(older) : t))
        .then(
          t => {
            setFound(t)
            setError(undefined)
            setBusy(false)
          },
          (e: unknown) => {
            if (e instanceof ApiError) setError(e)
            if (!stop.signal.aborted) setBusy(false)
          }
        )
    }, 300)
    return () => {
      clearTimeout(wait)
      stop.abort()
    }
  }, [key])
  if (sources.length === 0 || message_types.length === 0)
    return <p class="hint">Choose a source and a message type to see which messages the handler would receive.</p>
  const shown = found?.items.find(t => t.message === at) ?? found?.items[0]
  return (
    <section class="tried" aria-label="Test on the latest messages">
      <ErrorBox error={error} />
      <Warnings items={found?.warnings} />
      {found === undefined ? null : found.items.length === 0 ? (
        <p class="empty">
          {received.data?.items.length === 0 && !received.stopped
            ? 'These sources have no messages yet'
            : 'None of the latest messages is from these sources'}
          , so the subscription can’t be tested.
        </p>
      ) : (
        <>
          <p role="status">
            Of the latest {found.items.length} messages: <Mark tone="good" word={`${found.matched} matched`} />{' '}
            <Mark tone="note" word={`${found.unmatched} not matched`} />{' '}
            {found.failed === 0 ? null : <Mark tone="bad" word={`${found.failed} on which the expression fails`} />}
          </p>
          <div class="halves">
            <div class="scrolls" tabIndex={0} role="region" aria-label="Messages">
              <table class="list" aria-busy={busy}>
                <tbody>
                  {found.items.map(t => (
                    <tr key={t.message} class={t === shown ? 'at' : ''}>
                      <td>
                        <Mark tone={results[t.result][0]} word={results[t.result][1]} />
                      </td>
                      <td class="main">
                        <button type="button" class="plain" aria-pressed={t === shown} onClick={() => setAt(t.message)}>
                          {t.message_type === '' ? 'no type' : t.message_type}
                        </button>
                        <small>{t.source}</small>
                        {t.reason === undefined ? null : <div class="hint">{t.reason}</div>}
                      </td>
                      <td>
                        <Time at={t.received_at} />
                      </td>
                    </tr>
                  ))}
                </tbody>
              </table>
            </div>
            {shown === undefined ? null : <Sample id={shown.message} onPick={onPick} />}
          </div>
        </>
      )}
    </section>
  )
}

// Sample shows a message's body. A click on a field inserts its path into the expression.
function Sample({ id, onPick }: { id: string; onPick: (path: string) => void }): JSX.Element {
  const message = useLoad(signal => call('get', '/messages/{id}', { path: { id }, signal }), id)
  const body = message.data?.decoded_body ?? message.data?.body
  return (
    <div class="payload">
      <p>
        <a class="link" href={link('/messages/' + id)}>
          Message {id}
        </a>{' '}
        <small>Click a field name to insert its path into the expression.</small>
      </p>
      <ErrorBox error={message.error} retry={message.reload} />
      {body === undefined ? null : <Json text={new TextDecoder().decode(fromBase64(body))} onPick={onPick} />}
    </div>
  )
}
