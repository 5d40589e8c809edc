// The page of one handler: its latest answer and deliveries, and then its figures and settings.
import { type JSX, useState } from 'view'
import { call, type Schemas } from './api'
import { entryWords } from './audit-words'
import { TrafficCharts } from './charts'
import { DeleteSection } from './delete'
import { Findings } from './findings'
import { Failures, LatestAnswer, RecentDeliveries, recentDeliveries } from './handler-activity'
import { WaitingTenants } from './handler-bursts'
import { Host, hostOf } from './handler-host'
import { HandlerSecrets } from './handler-secrets'
import { HandlerSettings } from './handler-settings'
import { Subscribed } from './handler-subscription'
import { backlog, type Stats } from './handlers'
import { Health } from './health'
import { type Action, JobDialog } from './job-dialog'
import { RecentJobs } from './job-progress'
import { ActionDialog } from './lib/action-dialog'
import { capital, count, rate, shortDuration } from './lib/format'
import { lazy } from './lib/lazy'
import { useGet } from './lib/load'
import { Crumbs, ErrorBox, Listed, LoadingPage } from './lib/page'
import { link } from './lib/router'
import { useList, useScan } from './lib/scan'
import { Section } from './lib/section'
import { Fact } from './lib/table'
import { Time } from './lib/time'
import { BlockedKeys, Causes } from './parked'
import { Compare } from './payload'
import { Warnings } from './provider'
import type { Me } from './signin'

const HandlerTransform = lazy(async () => (await import('./on-demand')).HandlerTransform)

export function HandlerPage({ name, me }: { name: string; me: Me }): JSX.Element {
  const handler = useGet('/handlers/{name}', { path: { name } }, 5000)
  const stats = useGet('/stats', { query: { only_handler: name, top: 5 } }, 5000)
  const causes = useGet('/parked', { query: { handler: name } }, 5000)
  const deliveries = useList('/deliveries', { query: { handler: name, limit: recentDeliveries } }, 5000)
  const failed = useList('/attempts', { query: { handler: name, limit: 100 } }, 5000)
  const done = useList('/outcomes', { query: { handler: name, result: 'DONE', limit: 10 } }, 5000)
  const [ask, setAsk] = useState<[Action, Schemas['JobFilter']]>()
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
    for (const one of [handler, stats, causes, deliveries, failed, done]) one.reload()
  }
  const unresolved = Boolean(s?.backlog.failed.count) || parked.length > 0
  return (
    <>
      <Crumbs list="handlers" />
      <header class="top">
        <h1>{name}</h1>
        <Host of={hostOf(h)} />
        <Health of={handler.current?.health} />
        <span class="gap" />
        {me.may('operate') ? <Pause handler={h} done={handler.reload} /> : null}
      </header>
      <ErrorBox error={handler.error} />
      <LatestAnswer
        failed={failed}
        done={done}
        recent={deliveries}
        unresolved={unresolved}
        ping={me.may('operate') && !h.pull ? name : undefined}
      >
        {me.may('operate') && unresolved ? (
          <button type="button" class="primary" onClick={() => setAsk(['retry', { handler: name, failed: true }])}>
            Retry all…
          </button>
        ) : null}
      </LatestAnswer>
      <RecentJobs me={me} at={name} changed={changed} />
      <Warnings items={h.warnings} />
      <Findings
        items={h.health?.findings ?? []}
        me={me}
        changed={changed}
        own
        except={['PingHandler', 'ResumeHandler', 'CreateJob']}
      />
      <RecentDeliveries name={name} list={deliveries} />
      <dl class="figures small">
        <Fact word="Backlog">
          <a href={link('/messages', { handler: name, status: 'PENDING,PROCESSING,FAILED,WAITING,MANUAL_REQUIRED' })}>
            {s === undefined ? '–' : count(backlog(s))}
          </a>
        </Fact>
        {h.pull ? (
          <Fact word="Latest poll">{h.polled_at === undefined ? 'never' : <Time at={h.polled_at} relative />}</Fact>
        ) : null}
        {s?.slots === undefined || h.max_concurrency === undefined ? null : (
          <Fact word="Slots">
            {s.slots.join(', ')} <small>of {h.max_concurrency} per instance</small>
          </Fact>
        )}
        <Fact word="Delivered/min">{s === undefined ? '–' : rate(s.done)}</Fact>
        <Fact word="Failed attempts/min">
          {s === undefined ? '–' : rate(s.failed)} <small>5 min average</small>
        </Fact>
        <Fact word="Response time">{percentiles(s?.attempt)}</Fact>
        <Fact word="Latency">{percentiles(s?.end_to_end)}</Fact>
      </dl>
      <TrafficCharts of={{ handler: name }} only="Attempts" />
      {parked.length === 0 ? null : (
        <section class="group" aria-label="Parked">
          <header>
            <h2>Parked</h2>
          </header>
          <Causes list={parked} me={me} open={setAsk} secondary />
        </section>
      )}
      {h.ordering === 'key' ? <BlockedKeys name={name} /> : null}
      {h.tenant_rate === undefined ? null : <WaitingTenants name={name} me={me} />}
      <Failures list={failed} />
      <Subscribed handler={h} me={me} done={handler.reload} />
      {h.format ? null : <HandlerTransform handler={h} me={me} done={handler.reload} />}
      <div class="halves">
        <div>
          <HandlerSecrets handler={h} me={me} done={handler.reload} />
          {me.is('admin') ? <AuditEntries key={h.updated_at} name={name} /> : null}
        </div>
        <HandlerSettings handler={h} me={me} done={handler.reload} />
      </div>
      {me.may('admin') ? (
        <DeleteSection
          kind="handler"
          name={name}
          effect={
            (s === undefined
              ? 'Its unfinished deliveries are discarded. '
              : backlog(s).count === 0
                ? ''
                : `Its backlog of ${count(backlog(s))} is discarded. `) +
            'Discarded messages are kept for at least a week. ' +
            'You can replay them to another handler while their source exists.'
          }
        />
      ) : null}
      {ask && <JobDialog action={ask[0]} filter={ask[1]} close={() => setAsk(undefined)} done={changed} />}
    </>
  )
}

// Pause keeps its action while its dialog is open: a colleague may pause or resume the handler meanwhile.
function Pause({ handler: { name, paused }, done }: { handler: Schemas['Handler']; done: () => void }): JSX.Element {
  const [verb, setVerb] = useState<'pause' | 'resume'>()
  return (
    <>
      <button type="button" onClick={() => setVerb(paused ? 'resume' : 'pause')}>
        {paused ? 'Resume…' : 'Pause…'}
      </button>
      {verb && (
        <ActionDialog
          title={`${capital(verb)} ${name}?`}
          act={capital(verb)}
          close={() => setVerb(undefined)}
          onAct={reason => call('post', `/handlers/{name}/${verb}`, { path: { name }, body: { reason } }).then(done)}
        >
          <p>
            {verb === 'resume'
              ? 'Waiting messages are delivered as fast as the handler accepts them.'
              : 'Deliveries stop within a second. Messages are kept until you resume the handler.'}
          </p>
        </ActionDialog>
      )}
    </>
  )
}

const percentiles = (p: Stats['attempt']): string | JSX.Element =>
  p === undefined || p.sample === 0 ? (
    '–'
  ) : (
    <>
      {shortDuration(p.p50)} <small>median, p95 {shortDuration(p.p95)}</small>
    </>
  )

const shownChanges = 10

// AuditEntries lists the audit entries of the handler. Only the action tells them from those of a source or a token
// with the same name.
function AuditEntries({ name }: { name: string }): JSX.Element {
  const read = async (cursor: string | undefined, signal: AbortSignal) => {
    const page = await call('get', '/audit', { query: { object: name, cursor, limit: 100 }, signal })
    return { ...page, items: page.items.filter(e => e.action.startsWith('handler.')) }
  }
  const list = useScan(read, name, shownChanges)
  const text = (of: unknown) => JSON.stringify(of ?? {})
  return (
    <Section title="Changes">
      <Listed of={list} none="The audit has no changes of this handler.">
        <ul class="changes">
          {list.data?.items.slice(0, shownChanges).map(e => (
            <li key={e.id}>
              <details>
                <summary>
                  <Time at={e.at} /> <b>{capital(entryWords(e)[1])}</b> by {e.actor}
                  {e.reason === undefined ? null : <small> {e.reason}</small>}
                </summary>
                <Compare now={text(e.after)} before={text(e.before)} />
              </details>
            </li>
          ))}
        </ul>
      </Listed>
    </Section>
  )
}
