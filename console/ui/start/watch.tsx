// The last step of connecting a provider: watching its first events arrive.
import { type JSX, useState } from 'view'
import { type ApiError, call, type Schemas } from '../api'
import { Ping } from '../handlers/ping'
import { Copy } from '../lib/copy'
import { sentence } from '../lib/format'
import { useGet } from '../lib/load'
import { ErrorBox, Stopped } from '../lib/page'
import { link } from '../lib/router'
import { useList } from '../lib/scan'
import { Mark, MessageStatus } from '../lib/status'
import { Time } from '../lib/time'
import { Tested } from '../sources/provider'
import { Accepted, type Outcome, Recheck } from '../sources/quarantine-verify'
import { secretReasons } from '../sources/refusal-reasons'
import { ReplaceSecret } from '../sources/secrets'

type Source = Schemas['Source']

// In a plain string literal, both databases would read a body's backslashes as escapes.
const inserts = {
  'Write an event from the service, or run this statement in its PostgreSQL database:':
    // biome-ignore lint/suspicious/noTemplateCurlyInString: these are dollar quotes of PostgreSQL
    "INSERT INTO outbox_task (message_type, body) VALUES ('order.paid', convert_to($json${}$json$, 'UTF8'))",
  'In MySQL or MariaDB, with the body in hexadecimal:':
    "INSERT INTO outbox_task (message_type, body) VALUES ('order.paid', x'7b7d')"
}

// WatchStep shows a source's first requests. It includes refused requests, because a wrong secret is the most common
// set-up mistake.
export function WatchStep({
  name,
  vendor,
  own,
  again
}: {
  name: string
  vendor: string
  own: Source | undefined // set if inboxd fetches the events from an outbox or a queue
  again: () => void
}): JSX.Element {
  const source = useGet('/sources/{name}', { path: { name } }, 3000)
  const { health, mock, secret_error, testable } = source.data ?? {}
  const takers = useGet('/handlers').data?.items.filter(h => !h.pull && h.sources.some(s => s === name || s === '*'))
  const problem = own && health?.findings.find(f => f.severity === 'error')?.problem
  const came = useList('/messages', { query: { source: name, limit: 5 } }, 1500)
  const refused = useGet('/quarantine/reasons', { query: { source: name } }, 1500)
  const [tested, setTested] = useState<Schemas['SourceTested']>()
  const [error, setError] = useState<ApiError>()
  const [busy, setBusy] = useState(false)
  const [outcome, setOutcome] = useState<Outcome>()
  const [ask, setAsk] = useState(false)
  const messages = came.data?.items ?? []
  const reasons = refused.data?.items ?? []
  const reload = () => {
    source.reload()
    came.reload()
    refused.reload()
  }
  const latest = messages[0]
  return (
    <div class="watch">
      <div role="status">
        {messages.length + reasons.length === 0 ? (
          <p class="pulse">
            Waiting for the {came.stopped ? 'next' : 'first'} {own === undefined ? 'request' : 'event'}…
          </p>
        ) : null}
        <ul>
          {messages.map(m => (
            <li key={m.id}>
              <MessageStatus of={m} /> <a href={link('/messages/' + m.id)}>{m.message_type || 'no type'}</a>
              <small class="mono">{m.message_id}</small> <Time at={m.received_at} relative />
            </li>
          ))}
        </ul>
      </div>
      <Stopped of={came} />
      {reasons.map(r => (
        <div class="refused" key={r.refused_for}>
          <p>
            <Mark tone="bad" word={r.count.count === 1 ? 'Refused' : `${r.count.count} refused`} /> {sentence(r.advice)}{' '}
            <Time at={r.newest} relative />
          </p>
          <div class="acts">
            {secretReasons.includes(r.refused_for) ? (
              <button type="button" onClick={() => setAsk(true)}>
                Replace the secret…
              </button>
            ) : null}
            {r.refused_for === 'needs_confirmation' ? null : (
              <Recheck
                filter={{ source: name, refused_for: r.refused_for }}
                requests={r.count.count}
                show={setOutcome}
              />
            )}
            <a class="button" href={link('/quarantine', { source: name, refused_for: r.refused_for })}>
              See it
            </a>
          </div>
        </div>
      ))}
      <Accepted of={outcome} />
      {tested?.result === 'refused' ? <Tested of={tested} /> : null}
      <ErrorBox error={error} />
      {problem === undefined ? null : <p class="trouble">{problem}</p>}
      {own &&
        Object.entries(own.queue === '' ? inserts : { 'Publish a message to the queue:': own.queue }).map(
          ([how, text]) => (
            <div key={how}>
              {how}
              <span class="field">
                <code>{text}</code> <Copy text={text} label="Copy" />
              </span>
            </div>
          )
        )}
      {own === undefined && secret_error !== undefined ? (
        <p class="notice">
          The source accepts nothing until it has the provider’s secret.{' '}
          <button type="button" onClick={() => setAsk(true)}>
            Enter the secret…
          </button>
        </p>
      ) : (
        takers?.map(h => (
          <p key={h.name}>
            <b>{h.name}</b> <Ping name={h.name} />
          </p>
        ))
      )}
      <footer>
        {/* With a real secret, an app would take a test event for a real one. */}
        {mock !== true || testable !== true ? null : (
          <button
            type="button"
            class={latest === undefined ? 'primary' : ''}
            disabled={busy}
            onClick={() => {
              setBusy(true)
              setError(undefined)
              call('post', '/sources/{name}/test', { path: { name }, body: {} })
                .then(setTested, setError)
                .finally(() => {
                  setBusy(false)
                  reload()
                })
            }}
          >
            Send a test event
          </button>
        )}
        {latest === undefined ? null : (
          <>
            <a class="button primary" href={link('/messages/' + latest.id)}>
              Open the message
            </a>
            <button type="button" onClick={again}>
              Connect another
            </button>
          </>
        )}
      </footer>
      {own !== undefined ? null : (
        <p>
          <small>Trigger an event at {vendor}. It appears here even if it is refused.</small>
        </p>
      )}
      {ask ? (
        <ReplaceSecret
          source={name}
          refused={reasons.length > 0}
          close={() => setAsk(false)}
          done={() => {
            setTested(undefined) // it was about the former secret
            reload()
          }}
        />
      ) : null}
    </div>
  )
}
