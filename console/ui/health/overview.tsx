// The overview page: figures, problems and the flow of messages. It stays short for any number of handlers.
import type { JSX } from 'view'
import type { Schemas } from '../api'
import { count, rate } from '../lib/format'
import { lazy } from '../lib/lazy'
import { type Loaded, useGet } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { link } from '../lib/router'
import { Section } from '../lib/section'
import { Mark } from '../lib/status'
import { Fact } from '../lib/table'
import type { Me } from '../signin'
import { TrafficCharts } from './charts'
import { Findings } from './findings'
import { Flow, listsEvery } from './flow'
import { useOpenIncidents } from './incidents-open'

const AlertsOffer = lazy(async () => (await import('../on-demand')).AlertsOffer)

interface Props {
  me: Me
  stats: Loaded<Schemas['Stats']>
  findings: Loaded<Schemas['FindingList']>
}

export function Overview({ me, stats, findings }: Props): JSX.Element {
  const s = stats.data
  const incidents = useOpenIncidents()
  const handlers = useGet('/handlers', {}, listsEvery(s))
  // Notes about the installation appear only on the System page.
  const items = findings.data?.items.filter(f => f.severity !== 'note' || (f.handler ?? f.source)) ?? []
  const loading = findings.data === undefined && findings.error === undefined
  const changed = () => {
    for (const one of [findings, stats, incidents]) one.reload()
  }
  return (
    <>
      <header class="top">
        <h1>Overview</h1>
        <p>Rates are averages of the last 5 minutes</p>
      </header>
      {s === undefined ? null : (
        <dl class="figures">
          <Fact word="Received/min">{rate(s.received)}</Fact>
          <Fact word="Finished/min">{rate(s.ended)}</Fact>
          <Fact word="Failed attempts/min">{rate(s.failed)}</Fact>
          <Fact word="Backlog">{count(s.unfinished)}</Fact>
          <Fact word="Parked">
            <a href={link('/parked')} class={s.backlog.manual_required.count > 0 ? 'bad' : undefined}>
              {count(s.backlog.manual_required)}
            </a>
          </Fact>
        </dl>
      )}
      <Section title="Needs attention">
        {findings.current !== undefined ? null : loading ? (
          <p class="verdict">Checking…</p>
        ) : (
          <p class="verdict notice" role="alert">
            <b>Health is unknown.</b> The findings couldn’t be refreshed, so this list may be out of date.
          </p>
        )}
        <ErrorBox error={findings.error ?? stats.error ?? incidents.error} retry={changed} />
        <Findings
          items={items}
          incidents={incidents.data ?? []}
          handlers={handlers.data?.items}
          me={me}
          changed={changed}
          foldsNotes
          none={
            findings.current && (
              <p class="verdict">
                <Mark tone="good" word="Nothing needs attention" />
              </p>
            )
          }
        />
      </Section>
      {s === undefined ? null : (
        <>
          <Flow stats={s} handlers={handlers} />
          <TrafficCharts />
        </>
      )}
      {me.may('admin') && me.everything ? <AlertsOffer /> : null}
    </>
  )
}
