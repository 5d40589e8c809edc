// The system page: findings about the installation, instances, and the database.
import type { JSX } from 'view'
import { root, type Schemas } from '../api'
import { Findings } from '../health/findings'
import { bytes, count, shortDuration } from '../lib/format'
import { type Loaded, useGet } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { Columns, Fact } from '../lib/table'
import { day, Time } from '../lib/time'
import type { Me } from '../signin'
import { Safeguards } from './safeguards'
import { Spools } from './spools'

export function System({ me, findings }: { me: Me; findings: Loaded<Schemas['FindingList']> }): JSX.Element {
  const system = useGet('/system', {}, 5000)
  const s = system.data
  const tables = [...(s?.tables ?? [])].sort((a, b) => b.bytes - a.bytes)
  const [large, rest] = [tables.slice(0, 8), tables.slice(8)]
  return (
    <>
      <header class="top">
        <h1>System</h1>
        <span class="gap" />
        <a class="button" href={root + '/docs'} target="_blank" rel="noopener">
          API reference
        </a>
      </header>
      <ErrorBox error={system.error ?? findings.error} retry={system.reload} />
      <Findings
        items={findings.data?.items.filter(f => !f.handler && !f.source) ?? []}
        me={me}
        changed={findings.reload}
        expanded
        own
        none={findings.current && <p class="empty">No findings about the installation.</p>}
      />
      <Safeguards me={me} />
      {s === undefined ? null : (
        <>
          <h2>Instances</h2>
          <table class="list">
            <Columns names={['Instance', 'Role']} numbers={['Claims']} />
            <tbody>
              {s.instances.map(i => (
                <tr key={i.owner}>
                  <th scope="row">{i.owner}</th>
                  <td>
                    {i.leading ? 'leader' : 'delivering'}
                    {i.owner === s.instance ? ', serves this page' : ''}
                  </td>
                  <td class="number">{count(i.claims)}</td>
                </tr>
              ))}
            </tbody>
          </table>
          <p>
            <small>Only the leader and instances with deliveries in flight are listed.</small>
          </p>
          {s.spools === undefined ? null : <Spools spools={s.spools} />}
          <h2>Versions and database</h2>
          <dl class="facts">
            <Fact word="inboxd">{s.version}</Fact>
            <Fact word="PostgreSQL">{s.postgresql}</Fact>
            <Fact word="Schema">
              {s.schema.applied === s.schema.known
                ? `${s.schema.applied}, up to date`
                : `${s.schema.applied}; this instance knows ${s.schema.known}`}
            </Fact>
            <Fact word="Leader">
              {s.leader.leading ? `${s.leader.owner}, term ${s.leader.term}` : 'No leader at the moment'}
            </Fact>
            <Fact word="A crash loses">
              {s.durability.risks.length === 0
                ? 'nothing that was acknowledged'
                : 'acknowledged messages, see the findings above'}
            </Fact>
            <Fact word="Oldest snapshot">
              {s.oldest_snapshot === undefined
                ? 'none'
                : `${s.oldest_snapshot.kind} ${s.oldest_snapshot.name}${s.oldest_snapshot.open === undefined ? '' : ', for ' + shortDuration(s.oldest_snapshot.open)}, ${count(s.oldest_snapshot.transactions)} transactions ago`}
            </Fact>
          </dl>
          <h2>Tables</h2>
          <table class="list">
            <thead>
              <tr>
                <th scope="col">Table</th>
                {['Rows', 'Size', 'Partitions'].map(word => (
                  <th key={word} scope="col" class="number">
                    {word}
                  </th>
                ))}
                <th scope="col">Partitions until</th>
              </tr>
            </thead>
            <tbody>
              {large.map(t => (
                <tr key={t.name}>
                  <th scope="row">{t.name}</th>
                  <td class="number" data-word="rows">
                    {count(t.rows)}
                  </td>
                  <td class="number" data-word="">
                    {bytes(t.bytes)}
                  </td>
                  <td class="number">{t.partitions.length === 0 ? '–' : t.partitions.length}</td>
                  <td data-word={t.until && 'until'}>{t.until === undefined ? '' : day.format(new Date(t.until))}</td>
                </tr>
              ))}
            </tbody>
          </table>
          <p>
            <small>
              As of <Time at={s.at} />. The other tables have {bytes(rest.reduce((n, t) => n + t.bytes, 0))} in total.
              New partitions are created days before the last one ends.
            </small>
          </p>
        </>
      )}
    </>
  )
}
