// The test of a subscription on stored messages.
import { type JSX, useEffect, useState } from 'view'
import { ApiError, call, type Schemas } from '../api'
import { useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { link } from '../lib/router'
import type { Scan } from '../lib/scan'
import { Mark } from '../lib/status'
import { Time } from '../lib/time'
import { fromBase64, Json } from '../messages/payload'
import { Warnings } from '../sources/provider'
import type { Subscription } from './subscription'
import type { Received } from './subscription-types'

const results = {
  matched: ['good', 'matches'],
  unmatched: ['note', 'no match'],
  failed: ['bad', 'fails']
} as const

interface Test {
  isComplete: boolean // the subscription has a source and a type
  found: Schemas['TriedSubscription'] | undefined
  error: ApiError | undefined
  busy: boolean
}

// useSubscriptionTest tests the subscription while the user types. It keeps only the latest response.
export function useSubscriptionTest(of: Subscription, received: Scan<Received>): Test {
  const [found, setFound] = useState<Schemas['TriedSubscription']>()
  const [error, setError] = useState<ApiError>()
  const [busy, setBusy] = useState(false)
  const { sources, message_types, expression } = of
  const isComplete = sources.length > 0 && message_types.length > 0
  // The server looks only among the latest messages of all sources. If it finds none, an older one is tested.
  const older = received.busy ? undefined : received.data?.items[0]?.id
  const key = JSON.stringify([of, older])
  useEffect(() => {
    if (!isComplete) return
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
  return { isComplete, found, error, busy }
}

// TestCounts says how many of the latest messages match, and has the server's warnings about the subscription.
export function TestCounts({ test, received }: { test: Test; received: Scan<Received> }): JSX.Element {
  const { isComplete, found } = test
  if (!isComplete)
    return (
      <p class="tested hint">Choose a source and a message type to see which messages the handler would receive.</p>
    )
  if (test.error) return <p class="tested hint">The subscription can’t be tested because of an error.</p>
  if (found === undefined) return <p class="tested hint">Testing the subscription…</p>

  const hasNoMessages = received.data?.items.length === 0 && !received.stopped
  return (
    <>
      {found.items.length === 0 ? (
        <p class="tested hint">
          {hasNoMessages ? 'These sources have no messages yet' : 'None of the latest messages is from these sources'},
          so the subscription can’t be tested.
        </p>
      ) : (
        <p class="tested" role="status">
          Of the latest {found.items.length} messages: <Mark tone="good" word={`${found.matched} matched`} />{' '}
          <Mark tone="note" word={`${found.unmatched} not matched`} />{' '}
          {found.failed === 0 ? null : <Mark tone="bad" word={`${found.failed} on which the expression fails`} />}
        </p>
      )}
      <Warnings items={found.warnings} />
    </>
  )
}

// TestedMessages lists the result for each message, beside the body of one of them.
export function TestedMessages({ test, onPick }: { test: Test; onPick: (path: string) => void }): JSX.Element | null {
  const [at, setAt] = useState<string>()
  const { isComplete, found, error, busy } = test
  if (!isComplete) return null

  const shown = found?.items.find(t => t.message === at) ?? found?.items[0]
  return (
    <section class="tried" aria-label="Test on the latest messages">
      <ErrorBox error={error} />
      {found === undefined || shown === undefined ? null : (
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
          <Sample id={shown.message} onPick={onPick} />
        </div>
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
