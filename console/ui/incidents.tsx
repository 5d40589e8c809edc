// The list of open and past incidents.
import type { JSX } from 'view'
import type { Schemas } from './api'
import { Chip, Choice } from './filters'
import { levelOf, rowsOf } from './finding-rows'
import { withTimes } from './finding-text'
import { Urgency } from './health'
import { useOpenIncidents } from './incidents-open'
import { count } from './lib/format'
import type { Loaded } from './lib/load'
import { Listed, Pagination } from './lib/page'
import { link, navigate } from './lib/router'
import { useList } from './lib/scan'
import { Table } from './lib/table'
import { Time } from './lib/time'

const states: Array<[string, string]> = [
  ['open', 'Open'],
  ['closed', 'Closed']
]

interface Props {
  query: URLSearchParams
  findings: Loaded<Schemas['FindingList']>
}

export function Incidents({ query, findings }: Props): JSX.Element {
  const q = (name: string) => query.get(name) || undefined
  const filter = { state: q('state') as 'open' | 'closed' | undefined, source: q('source'), handler: q('handler') }
  const cursor = q('cursor')
  const list = useList('/incidents', { query: { ...filter, cursor, limit: 50 } }, cursor === undefined ? 10000 : 0)
  const set = (change: Record<string, string | undefined>) =>
    navigate(link('/incidents', { ...filter, ...change }).slice(link('').length), true)

  // An open incident has the level of its row on the overview.
  const rows = rowsOf(findings.data?.items ?? [], useOpenIncidents().data ?? [], {})
  function levelOfIncident(incident: Schemas['Incident']) {
    if (incident.closed_at !== undefined) return 'ended'
    return levelOf(rows.find(row => row.incident?.id === incident.id) ?? { findings: [], incident })
  }

  return (
    <>
      <header class="top">
        <h1>Incidents</h1>
        <p>Problems that lasted. Each closes by itself when its cause is gone</p>
      </header>
      <div class="filters" role="group" aria-label="Filters">
        <Choice name="State" value={filter.state} options={states} onPick={state => set({ state })} />
        {filter.source && <Chip name="Source" value={filter.source} drop={() => set({ source: undefined })} />}
        {filter.handler && <Chip name="Handler" value={filter.handler} drop={() => set({ handler: undefined })} />}
      </div>
      <Listed
        of={list}
        none={
          cursor
            ? 'There are no older incidents in this list.'
            : Object.values(filter).some(Boolean)
              ? 'No incidents match these filters.'
              : 'There are no incidents.'
        }
      >
        <div class="incidents">
          <Table words={['Severity', 'Subject', 'Summary', 'Began', 'Closed']} numbers={['Affected']}>
            {list.data?.items.map(i => (
              <tr key={i.id}>
                <td>
                  <Urgency of={levelOfIncident(i)} />
                </td>
                <td class="wrap">
                  <a href={link(i.handler ? '/handlers/' + i.handler : i.source ? '/sources/' + i.source : '/system')}>
                    {i.handler ? 'Handler ' + i.handler : i.source ? 'Source ' + i.source : 'The installation'}
                  </a>
                </td>
                <td class="summary">{withTimes(i.summary)}</td>
                <td>
                  <Time at={i.began_at} />
                </td>
                <td>{i.closed_at === undefined ? <b>Still open</b> : <Time at={i.closed_at} />}</td>
                <td class="number">{i.affected ? count(i.affected) : '–'}</td>
              </tr>
            ))}
          </Table>
        </div>
      </Listed>
      <Pagination path="/incidents" filter={filter} cursor={cursor} next={list.data?.next} />
    </>
  )
}
