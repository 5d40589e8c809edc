// The page of one handler: its health, backlog and settings.
import { type JSX, useState } from 'view'
import { call, type Schemas } from './api'
import { TrafficCharts } from './charts'
import { Findings } from './findings'
import { HandlerSecrets } from './handler-secrets'
import { HandlerSettings } from './handler-settings'
import { Subscribed } from './handler-subscription'
import { backlog, type Stats } from './handlers'
import { Health } from './health'
import { type Action, JobDialog } from './job-dialog'
import { RecentJobs } from './job-progress'
import { ActionDialog, RemoveDialog } from './lib/action-dialog'
import { count, rate, shortDuration } from './lib/format'
import { lazy } from './lib/lazy'
import { useGet } from './lib/load'
import { Crumbs, ErrorBox, LoadingPage } from './lib/page'
import { link, navigate } from './lib/router'
import { Fact } from './lib/table'
import { Time } from './lib/time'
import { BlockedKeys, Causes } from './parked'
import { Compare } from './payload'
import { Ping } from './ping'
import { Warnings } from './provider'
import type { Me } from './signin'

const HandlerTransform = lazy(async () => (await import('./on-demand')).HandlerTransform)

export function HandlerPage({ name, me }: { name: string; me: Me }): JSX.Element {
  const handler = useGet('/handlers/{name}', { path: { name } }, 5000)
  const stats = useGet('/stats', { query: { only_handler: name, top: 5 } }, 5000)
  const causes = useGet('/parked', { query: { handler: name } }, 5000)
  const [ask, setAsk] = useState<'pause' | 'delete' | [Action, Schemas['JobFilter']]>()
  const close = () => setAsk(undefined)
  const h = handler.data
  if (h === undefined)
    return (
      <>
        <Crumbs list="handlers" />
        <LoadingPage title={name} of={handler} />
      </>
    )
  const s = stats.data?.handlers.find(s => !s.deleted)
  const parked = causes.data?.items ?? []
  const changed = () => {
    for (const one of [handler, stats, causes]) one.reload()
  }
  return (
    <>
      <Crumbs list="handlers" />
      <header class="top">
        <h1>{name}</h1>
        <Health of={handler.current?.health} />
        <span class="gap" />
        {me.may('operate') ? (
          <>
            {h.pull ? null : <Ping name={name} />}
            {s?.backlog.failed.count || parked.length > 0 ? (
              <button type="button" onClick={() => setAsk(['retry', { handler: name, failed: true }])}>
                Retry all…
              </button>
            ) : null}
            <button type="button" onClick={() => setAsk('pause')}>
              {h.paused ? 'Resume…' : 'Pause…'}
            </button>
          </>
        ) : null}
        {me.may('admin') ? (
          <button type="button" onClick={() => setAsk('delete')}>
            Delete…
          </button>
        ) : null}
      </header>
      <ErrorBox error={handler.error} />
      <Warnings items={h.warnings} />
      <Findings
        items={h.health?.findings ?? []}
        me={me}
        changed={changed}
        own
        except={['PingHandler', 'ResumeHandler', 'CreateJob']}
      />
      <RecentJobs me={me} at={name} changed={changed} />
      <dl class="facts">
        <Fact word="Backlog">
          <a href={link('/messages', { handler: name, status: 'PENDING,PROCESSING,FAILED,WAITING,MANUAL_REQUIRED' })}>
            {s === undefined ? '–' : count(backlog(s))}
          </a>
        </Fact>
        {h.pull ? (
          <Fact word="Latest poll">{h.polled_at === undefined ? 'never' : <Time at={h.polled_at} relative />}</Fact>
        ) : null}
        <Fact word="Delivered/min">{s === undefined ? '–' : rate(s.done)}</Fact>
        <Fact word="Failed attempts/min">{s === undefined ? '–' : rate(s.failed)}</Fact>
        <Fact word="Response time">{percentiles(s?.attempt)}</Fact>
        <Fact word="Latency">{percentiles(s?.end_to_end)}</Fact>
        <Fact word="Messages">
          <a href={link('/messages', { handler: name })}>Show</a>
        </Fact>
      </dl>
      <TrafficCharts of={{ handler: name }} only="Attempts" />
      {parked.length === 0 ? null : (
        <section class="group" aria-label="Parked">
          <header>
            <h2>Parked</h2>
          </header>
          <Causes list={parked} me={me} open={setAsk} />
        </section>
      )}
      {h.ordering === 'key' ? <BlockedKeys name={name} /> : null}
      <Subscribed handler={h} me={me} done={handler.reload} />
      {h.format ? null : <HandlerTransform handler={h} me={me} done={handler.reload} />}
      <div class="halves">
        <div>
          <Failures name={name} />
          <HandlerSecrets handler={h} me={me} done={handler.reload} />
          {me.is('admin') ? <AuditEntries name={name} /> : null}
        </div>
        <HandlerSettings handler={h} me={me} done={handler.reload} />
      </div>
      {Array.isArray(ask) ? (
        <JobDialog action={ask[0]} filter={ask[1]} close={close} done={changed} />
      ) : ask === 'pause' ? (
        <ActionDialog
          title={`${h.paused ? 'Resume' : 'Pause'} ${name}?`}
          act={h.paused ? 'Resume' : 'Pause'}
          close={close}
          onAct={async reason => {
            await call('post', h.paused ? '/handlers/{name}/resume' : '/handlers/{name}/pause', {
              path: { name },
              body: { reason }
            })
            handler.reload()
          }}
        >
          <p>
            {h.paused
              ? 'Waiting messages are delivered as fast as the handler accepts them.'
              : 'Deliveries stop within a second. Messages are kept until you resume the handler.'}
          </p>
        </ActionDialog>
      ) : ask === 'delete' ? (
        <RemoveDialog
          title={`Delete the handler ${name}?`}
          act="Delete"
          close={close}
          onAct={async () => {
            await call('delete', '/handlers/{name}', { path: { name } })
            navigate('/handlers')
          }}
        >
          <p>
            {s === undefined
              ? 'Its unfinished deliveries are discarded.'
              : `Its backlog of ${count(backlog(s))} is discarded.`}{' '}
            The messages are kept, and you can replay them to another handler.
          </p>
        </RemoveDialog>
      ) : null}
    </>
  )
}

const percentiles = (p: Stats['attempt']): string =>
  p === undefined || p.sample === 0 ? '–' : `p50 ${shortDuration(p.p50)}, p95 ${shortDuration(p.p95)}`

// Failures groups the latest failed attempts. Answers that differ only in numbers and ids count as equal.
function Failures({ name }: { name: string }): JSX.Element {
  const list = useGet('/attempts', { query: { handler: name, limit: 100 } }, 10000)
  const groups = Map.groupBy(
    list.data?.items ?? [],
    ({ attempt: a }) => a.response_status + (a.error + a.response_body).replace(/[\w-]+/g, w => (/\d/.test(w) ? '' : w))
  )
  return (
    <section>
      <h2>Latest failures</h2>
      <ErrorBox error={list.error} retry={list.reload} />
      {list.data === undefined ? null : groups.size === 0 ? (
        <p class="empty">
          {list.data.next === undefined ? 'No attempt has failed.' : 'None among the latest attempts.'}
        </p>
      ) : (
        <table class="list failures">
          <thead>
            <tr>
              <th scope="col">Failure</th>
              <th scope="col" class="number">
                {list.data.next === undefined ? 'Attempts' : `Of the last ${list.data.items.length}`}
              </th>
              <th scope="col">Latest</th>
            </tr>
          </thead>
          <tbody>
            {[...groups].slice(0, 10).map(([key, equal]) => {
              const { message, attempt } = equal[0]!
              return (
                <tr key={key}>
                  <td class="main">
                    <a href={link('/messages/' + message)}>{attempt.error}</a>
                    {attempt.response_body === '' ? null : (
                      <code>{attempt.response_body.slice(0, 200).replace(/\s+/g, ' ')}</code>
                    )}
                  </td>
                  <td class="number" data-word="">
                    {equal.length} ×
                  </td>
                  <td>
                    <Time at={attempt.finished_at} />
                  </td>
                </tr>
              )
            })}
          </tbody>
        </table>
      )}
    </section>
  )
}

// AuditEntries lists the audit entries of the handler.
function AuditEntries({ name }: { name: string }): JSX.Element {
  const list = useGet('/audit', { query: { object: name, limit: 10 } })
  const text = (of: unknown) => JSON.stringify(of ?? {})
  return (
    <section>
      <h2>Changes</h2>
      <ErrorBox error={list.error} retry={list.reload} />
      <ul class="changes">
        {list.data?.items.map(e => (
          <li key={e.id}>
            <details>
              <summary>
                <Time at={e.at} /> <b>{e.action}</b> by {e.actor}
                {e.reason === undefined ? null : <small> {e.reason}</small>}
              </summary>
              <Compare now={text(e.after)} before={text(e.before)} />
            </details>
          </li>
        ))}
      </ul>
    </section>
  )
}
