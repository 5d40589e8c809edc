// Parked deliveries, grouped by handler and cause, so that one action handles a whole outage.
import { type JSX, useState } from 'view'
import { call, type Schemas } from '../api'
import { Ping } from '../handlers/ping'
import { type Action, JobDialog } from '../jobs/dialog'
import { RecentJobs } from '../jobs/progress'
import { answerText } from '../lib/answer'
import { count } from '../lib/format'
import { useGet } from '../lib/load'
import { ErrorBox, Loading, Stopped } from '../lib/page'
import { link, navigate } from '../lib/router'
import { useList, useScan } from '../lib/scan'
import { Mark } from '../lib/status'
import { Time } from '../lib/time'
import type { Me } from '../signin'
import { Chip } from './filters'
import { CauseDeliveries, filterOf, linkTo, nameOf } from './parked-cause'

type Cause = Schemas['ParkedCause']
const total = (list: Array<Schemas['Count']>): Schemas['Count'] => ({
  count: list.reduce((n, c) => n + c.count, 0),
  at_least: list.some(c => c.at_least === true)
})
const sum = (list: Cause[]): Schemas['Count'] => total(list.map(c => c.deliveries))

const maxFailing = 50 // the most handlers listed for failed deliveries alone

export function Parked({ query, me }: { query: URLSearchParams; me: Me }): JSX.Element {
  const handler = query.get('handler') || undefined
  const causes = useGet('/parked', { query: { handler } }, 5000)
  const handlers = useGet('/handlers', {}, 10000)
  const stats = useGet('/stats', { query: { top: 1000 } }, 5000)
  const failing = (stats.data?.handlers ?? []).filter(
    h => h.backlog.failed.count > 0 && !h.deleted && (handler === undefined || h.handler === handler)
  )
  const reload = () => {
    causes.reload()
    stats.reload()
  }
  const [ask, setAsk] = useState<[Action, Schemas['JobFilter']]>()
  const all = causes.data?.items ?? []
  const opened = all.find(c => c.handler === handler && nameOf(c) === query.get('cause'))
  return (
    <>
      <header class="top">
        <h1>Parked</h1>
        {all.length === 0 ? (
          failing.length > 0 && <p>No delivery is parked yet. The failed ones below are retried automatically.</p>
        ) : (
          <p>
            {count(sum(all))} {sum(all).count === 1 ? 'delivery needs' : 'deliveries need'} attention
          </p>
        )}
        {handler === undefined ? null : <Chip name="Handler" value={handler} drop={() => navigate('/parked')} />}
        {opened === undefined ? null : (
          <Chip
            name="Cause"
            value={opened.last_error || 'not recorded'}
            drop={() => navigate('/parked?handler=' + opened.handler)}
          />
        )}
      </header>
      <ErrorBox error={causes.error ?? stats.error} retry={reload} />
      <RecentJobs me={me} at={handler} changed={reload} />
      {causes.data === undefined || stats.data === undefined ? (
        <Loading error={causes.error ?? stats.error} />
      ) : all.length === 0 && failing.length === 0 ? (
        <div class="empty">
          <h2>Nothing is parked{handler === undefined ? '' : ' at ' + handler}</h2>
          <p>A delivery is parked when it has no retries left, or when its failure is permanent.</p>
        </div>
      ) : null}
      {[...new Set([...all, ...failing.slice(0, maxFailing)].map(c => c.handler))].map(name => {
        const list = all.filter(c => c.handler === name)
        const failed = failing.find(h => h.handler === name)?.backlog.failed
        const h = handlers.data?.items.find(h => h.name === name)
        return (
          <section class="group" key={name} aria-label={name}>
            <header>
              <h2>
                <a href={link('/handlers/' + name)}>{name}</a>
              </h2>
              <small class="mono">{h?.url}</small>
              {h?.paused === true ? <em>paused</em> : null}
              {h?.breaker === undefined ? null : <em title={h.breaker.reason}>breaker open</em>}
              <span class="gap" />
              {me.may('operate') ? (
                <>
                  {h?.pull ? null : <Ping key={h?.updated_at} name={name} />}
                  {opened || (list.length === 1 && failed === undefined) ? null : (
                    <button
                      type="button"
                      class="primary"
                      onClick={() => setAsk(['retry', { handler: name, failed: true }])}
                    >
                      Retry all {count(total([...list.map(c => c.deliveries), failed ?? { count: 0 }]))}…
                    </button>
                  )}
                </>
              ) : null}
            </header>
            {list.length === 0 ? null : <Causes list={opened ? [opened] : list} me={me} open={setAsk} />}
            {failed === undefined ? null : (
              <p class="held">
                <a class="link" href={link('/messages', { handler: name, status: 'FAILED' })}>
                  <Mark tone="warn" word={`${count(failed)} failed, will retry`} />
                </a>
                <LatestError handler={name} />
              </p>
            )}
            {h && h.ordering !== 'none' ? <BlockedKeys name={name} /> : null}
          </section>
        )
      })}
      {opened === undefined ? null : <CauseDeliveries of={opened} cursor={query.get('cursor') || undefined} />}
      {failing.length <= maxFailing ? null : (
        <a class="link" href={link('/messages', { status: 'FAILED' })}>
          More handlers have failed deliveries
        </a>
      )}
      {ask === undefined ? null : (
        <JobDialog action={ask[0]} filter={ask[1]} close={() => setAsk(undefined)} done={reload} />
      )}
    </>
  )
}

// LatestError shows why the newest of a handler's FAILED deliveries has failed.
function LatestError({ handler }: { handler: string }): JSX.Element | null {
  const failed = useList('/deliveries', { query: { handler, status: 'FAILED', limit: 1 } }, 10000)
  const d = failed.data?.items[0]
  return d?.last_error === undefined ? (
    <Stopped of={failed} text="The search for the latest error stopped early." />
  ) : (
    <span class="latest-error">
      Latest error:{' '}
      <a class="link" href={link('/messages/' + d.message)}>
        {d.last_error}
      </a>
    </span>
  )
}

interface Acts {
  list: Cause[]
  me: Me
  open: (ask: [Action, Schemas['JobFilter']]) => void
}

export function Causes({ list, me, open, secondary }: Acts & { secondary?: boolean }): JSX.Element {
  return (
    <table class="causes">
      <thead class="sr">
        <tr>
          <th scope="col">Parked</th>
          <th scope="col">Cause</th>
          <th scope="col">Since</th>
          <th scope="col">Actions</th>
        </tr>
      </thead>
      <tbody>
        {list.map(c => {
          const filter = filterOf(c)
          return (
            <tr key={nameOf(c)}>
              <td class="number">
                <b>{count(c.deliveries)}</b>
              </td>
              <td class="main">
                <a href={link('/messages/' + c.example.split('.')[0])} title="Open the latest of them">
                  {c.last_error === '' ? 'The reason was not recorded' : c.last_error}
                </a>
                {c.response_body === undefined ? null : (
                  <code>{answerText(c.response_body).slice(0, 200).replace(/\s+/g, ' ')}</code>
                )}
                <small>{c.message_types.map(t => (t === '' ? 'no type' : t)).join(', ')}</small>
              </td>
              <td class="since">
                since <Time at={c.oldest} />
                <a class="link" href={linkTo(c)}>
                  Show the list
                </a>
              </td>
              {me.may('operate') ? (
                <td class="acts">
                  <button
                    type="button"
                    class={list.length === 1 && !secondary ? 'primary' : ''}
                    onClick={() => open(['retry', filter])}
                  >
                    Retry {count(c.deliveries)}…
                  </button>
                  <button type="button" onClick={() => open(['done', filter])}>
                    Mark as delivered…
                  </button>
                  <button type="button" onClick={() => open(['discard', filter])}>
                    Discard…
                  </button>
                </td>
              ) : null}
            </tr>
          )
        })}
      </tbody>
    </table>
  )
}

const shownKeys = 5
// The sizes of the pages that are read. The first is small, because the server counts what waits at each key.
const keyPages = [shownKeys + 1, 50, 500, 500]

// keysWithWaiting omits the keys that have only their failed delivery, which the API lists too.
async function keysWithWaiting(name: string, cursor: string | undefined, signal: AbortSignal) {
  const items: Array<Schemas['BlockedKey']> = []
  let next = cursor
  for (const limit of keyPages) {
    const page = await call('get', '/handlers/{name}/blocked', {
      path: { name },
      query: { limit, cursor: next },
      signal
    })
    items.push(...page.items.filter(k => k.waiting.count > 0))
    next = page.next
    if (next === undefined || items.length > shownKeys) break
  }
  return { items, next }
}

// BlockedKeys lists the ordering keys whose later messages wait.
export function BlockedKeys({ name }: { name: string }): JSX.Element | null {
  // A cursor says only that the server has stopped looking. One more key shows that there are more.
  const keys = useScan((cursor, signal) => keysWithWaiting(name, cursor, signal), name, shownKeys + 1, 10000)
  if (keys.data === undefined || (keys.data.items.length === 0 && !keys.stopped)) return null
  return (
    <div class="held">
      <h3>Blocked ordering keys</h3>
      <ul>
        {keys.data.items.slice(0, shownKeys).map(k => (
          <li key={k.source + ' ' + k.ordering_key}>
            <a class="link" href={link('/messages', { ordering_key: k.ordering_key, source: k.source })}>
              {k.ordering_key}
            </a>{' '}
            <small>
              of {k.source}: {count(k.waiting)} {k.waiting.count === 1 ? 'waits' : 'wait'} for{' '}
              <a class="link" href={link('/messages/' + k.delivery.split('.')[0])}>
                a message that {k.status === 'FAILED' ? 'will be retried' : 'is parked'}
              </a>
            </small>
          </li>
        ))}
      </ul>
      {keys.data.items.length > shownKeys ? <small>There are more.</small> : null}
      <Stopped of={keys} text="The search stopped early, so there may be more." />
    </div>
  )
}
