// The list of jobs. A job applies one action to many deliveries.
import { type JSX, useEffect, useState } from 'view'
import { lazy } from '../lib/lazy'
import { Listed, Pagination } from '../lib/page'
import { link } from '../lib/router'
import { useList } from '../lib/scan'
import { Columns } from '../lib/table'
import { Time } from '../lib/time'
import type { Me } from '../signin'
import { busy, counts, Verdict } from './outcome'
import { CancelJob } from './progress'
import { conditionsOf, titleOf } from './text'

const Erasures = lazy(async () => (await import('../on-demand')).Erasures)

export function Jobs({ query, me }: { query: URLSearchParams; me: Me }): JSX.Element {
  const cursor = query.get('cursor') ?? undefined
  const [quick, setQuick] = useState(false)
  const list = useList('/jobs', { query: { limit: 50, cursor } }, quick ? 1500 : 10000)
  const running = list.data?.items.some(busy) ?? false
  useEffect(() => setQuick(running), [running])
  return (
    <>
      <header class="top">
        <h1>Jobs</h1>
        <p>One action on many deliveries</p>
      </header>
      {me.is('admin') && me.everything && cursor === undefined ? <Erasures me={me} /> : null}
      <Listed
        of={list}
        none={
          <>
            <h2>{cursor === undefined ? 'There are no jobs' : 'There are no older jobs'}</h2>
            <p>A job retries, replays or discards many deliveries at once.</p>
            <a class="button" href={link('/parked')}>
              See what is parked
            </a>
          </>
        }
      >
        <table class="list">
          <Columns names={['Job', 'Created by', 'Created', 'Result', 'Deliveries']} actions />
          <tbody>
            {list.data?.items.map(j => (
              <tr key={j.id}>
                <td class="main">
                  <a href={link('/jobs/' + j.id)}>{titleOf(j)}</a>
                  <small class="sentence">{conditionsOf(j)}</small>
                </td>
                <td class="wrap">
                  {j.by}
                  {j.reason === undefined ? null : <small> {j.reason}</small>}
                </td>
                <td>
                  <Time at={j.created_at} />
                </td>
                <td>
                  <Verdict job={j} />
                </td>
                <td class="wrap">{counts(j)}</td>
                <td class="acts">
                  <CancelJob job={j} me={me} changed={list.reload} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </Listed>
      <Pagination path="/jobs" cursor={cursor} next={list.data?.next} />
    </>
  )
}
