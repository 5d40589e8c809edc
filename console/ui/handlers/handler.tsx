// The page of one handler: its health and findings, above the tabs for its activity and its settings.
import { type JSX, useState } from 'view'
import { call, type Schemas } from '../api'
import { resumeText } from '../health/action-texts'
import { isRetry } from '../health/actions'
import { TrafficCharts } from '../health/charts'
import { mainAction } from '../health/finding-rows'
import { Findings } from '../health/findings'
import { Health } from '../health/health'
import { type Action, JobDialog } from '../jobs/dialog'
import { RecentJobs } from '../jobs/progress'
import { ActionDialog } from '../lib/action-dialog'
import { capital } from '../lib/format'
import { type Loaded, useGet } from '../lib/load'
import { Crumbs, ErrorBox } from '../lib/page'
import { useList } from '../lib/scan'
import { Tabs } from '../lib/tabs'
import { LoadingOrDeleted } from '../messages/deleted'
import { BlockedKeys, Causes } from '../messages/parked'
import type { Me } from '../signin'
import { Warnings } from '../sources/provider'
import { Failures, LatestAnswer, RecentDeliveries, recentDeliveries } from './activity'
import { WaitingTenants } from './bursts'
import { HandlerFigures } from './figures'
import { Host, hostOf } from './host'
import { SettingsTab } from './settings-tab'

interface Props {
  name: string
  query: URLSearchParams
  me: Me
}

// HandlerPage loads the handler first, so that a wrong name causes only one error.
export function HandlerPage(p: Props): JSX.Element {
  const handler = useGet('/handlers/{name}', { path: { name: p.name } }, 5000)
  const h = handler.data
  // The key closes the forms and dialogs if another handler takes the name.
  if (h !== undefined) return <Sections key={h.created_at} {...p} handler={handler} />
  return (
    <>
      <Crumbs list="handlers" />
      <LoadingOrDeleted kind="handler" name={p.name} of={handler} />
    </>
  )
}

function Sections({ name, query, me, handler }: Props & { handler: Loaded<Schemas['Handler']> }): JSX.Element {
  const stats = useGet('/stats', { query: { only_handler: name, top: 5 } }, 5000)
  const causes = useGet('/parked', { query: { handler: name } }, 5000)
  const deliveries = useList('/deliveries', { query: { handler: name, limit: recentDeliveries } }, 5000)
  const failed = useList('/attempts', { query: { handler: name, limit: 100 } }, 5000)
  const done = useList('/outcomes', { query: { handler: name, result: 'DONE', limit: 10 } }, 5000)
  const [ask, setAsk] = useState<[Action, Schemas['JobFilter']]>()
  const h = handler.data!
  const s = stats.data?.handlers.find(s => !s.deleted)
  const parked = causes.data?.items ?? []
  const changed = () => {
    for (const one of [handler, stats, causes, deliveries, failed, done]) one.reload()
  }
  const unresolved = Boolean(s?.backlog.failed.count) || parked.length > 0
  const findings = h.health?.findings ?? []
  const offersRetry = findings.map(f => mainAction(f, findings)).some(a => a !== undefined && isRetry(a))
  const aboutFailures = findings.filter(f => f.cause !== undefined || f.actions?.some(isRetry))
  const retry = () => setAsk(['retry', { handler: name, failed: true }])

  const activity = (
    <>
      <LatestAnswer
        key={h.updated_at} // a ping says nothing about another URL or secret
        failed={failed}
        done={done}
        recent={deliveries}
        unresolved={unresolved}
        ping={me.may('operate') && !h.pull ? name : undefined}
      >
        {me.may('operate') && unresolved && !offersRetry ? (
          <button type="button" class="primary" onClick={retry}>
            Retry all…
          </button>
        ) : null}
      </LatestAnswer>
      <HandlerFigures handler={h} stats={s} />
      <TrafficCharts of={{ handler: name }} only="Attempts" />
      <RecentDeliveries name={name} list={deliveries} />
      {parked.length === 0 ? null : (
        <section class="group" aria-label="Parked">
          <header>
            <h2>Parked</h2>
          </header>
          <Causes list={parked} me={me} open={setAsk} secondary />
        </section>
      )}
      {h.ordering !== 'none' ? <BlockedKeys name={name} /> : null}
      {h.tenant_rate === undefined ? null : <WaitingTenants name={name} me={me} />}
      <Failures list={failed} />
    </>
  )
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
      <Findings items={findings} me={me} changed={changed} own ownJobs={{ retry }} />
      <RecentJobs me={me} at={name} changed={changed} />
      <Warnings items={h.warnings} />
      <Tabs
        query={query}
        activity={activity}
        settings={<SettingsTab handler={h} stats={s} me={me} done={handler.reload} />}
      />
      {ask && (
        <JobDialog
          action={ask[0]}
          filter={ask[1]}
          findings={ask[0] === 'retry' ? aboutFailures : []}
          close={() => setAsk(undefined)}
          done={changed}
        />
      )}
    </>
  )
}

// Pause keeps its action while its dialog is open: a colleague may pause or resume the handler meanwhile.
function Pause({
  handler: { name, paused, health },
  done
}: {
  handler: Schemas['Handler']
  done: () => void
}): JSX.Element {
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
              ? resumeText(health?.findings.find(f => f.kind === 'handler_paused'))
              : 'Deliveries stop within a second. Messages are kept until you resume the handler.'}
          </p>
        </ActionDialog>
      )}
    </>
  )
}
