// The page of one job: its filter, its result and its deliveries.
import { type ComponentChildren, type JSX, useState } from 'view'
import { call, type Schemas } from '../api'
import { Command } from '../lib/copy'
import { count } from '../lib/format'
import { Crumbs, ErrorBox, Listed, LoadingPage } from '../lib/page'
import { link } from '../lib/router'
import { useScan } from '../lib/scan'
import { Fact } from '../lib/table'
import { Time } from '../lib/time'
import { DeliveriesTable } from '../messages/deliveries-table'
import { given } from '../messages/filter-table'
import { exportLink } from '../messages/selection'
import type { Me } from '../signin'
import { counts, Problems, Verdict } from './outcome'
import { CancelJob, useJob } from './progress'
import { commandOf, conditionsOf, handlersOf, titleOf } from './text'

type Job = Schemas['Job']

// MatchingMessages links to the list with a job's filter. It is empty if the list would ignore a condition.
function MatchingMessages({ job: { filter: f, searched_by } }: { job: Job }): JSX.Element | null {
  const conditions = given({ ...f, notices: undefined })
  if (searched_by !== undefined || f.missed || conditions.some(c => !c.list)) return null
  const query = {
    status: f.message_status?.join() ?? (f.failed ? 'MANUAL_REQUIRED,FAILED' : f.status),
    ...Object.fromEntries(conditions.map(c => [c.name, c.value])),
    notices: (f.notices ?? f.source ?? f.handler) === undefined ? 'true' : undefined // the list would hide them
  }
  return (
    <a class="link" href={link('/messages', query)}>
      Messages that match now
    </a>
  )
}

const changes = { retry: 'Retried', done: 'Marked as delivered', discard: 'Discarded', replay: 'Replayed' }

export function JobPage({ id, me }: { id: string; me: Me }): JSX.Element {
  const job = useJob(id)
  const j = job.data
  const facts: Array<[string, ComponentChildren]> =
    j === undefined
      ? []
      : [
          ['Deliveries', counts(j)],
          ['Created by', j.by],
          ['Reason', [j.reason, j.note].filter(t => t !== undefined).join('. ') || 'No reason was given'],
          ['Started', <Time at={j.created_at} />],
          ['Finished', j.finished_at === undefined ? undefined : <Time at={j.finished_at} />],
          ['Rate limit', j.pace === 0 ? undefined : `${count(j.pace)} per second`],
          ['Handlers', handlersOf(j).length > 2 ? handlersOf(j).join(', ') : undefined]
        ]
  return (
    <>
      <Crumbs list="jobs" />
      {j === undefined ? (
        <LoadingPage title={'Job ' + id} of={job} />
      ) : (
        <>
          <ErrorBox error={job.error} retry={job.reload} />
          <header class="top">
            <h1>{titleOf(j)}</h1>
            <span class="gap" />
            <Verdict job={j} />
            <CancelJob job={j} me={me} changed={job.reload} />
          </header>
          {j.error === undefined ? null : <p class="trouble">{j.error}</p>}
          <dl class="facts">
            {facts
              .filter(f => f[1] !== undefined)
              .map(([name, value]) => (
                <Fact key={name} word={name}>
                  {value}
                </Fact>
              ))}
            <Fact word="Filter">
              {conditionsOf(j) || 'It has no further conditions.'} <MatchingMessages job={j} />
            </Fact>
          </dl>
          <Problems job={j} />
          <Command text={commandOf(j)} />
          {j.moved === 0 || j.status === 'running' ? null : <JobExport job={j} />}
          <JobDeliveries job={j} skipped={false} />
          {j.skipped === 0 ? null : <JobDeliveries job={j} skipped />}
        </>
      )}
    </>
  )
}

// JobExport saves the job's messages for a spreadsheet, with a column for each template that the user has typed.
function JobExport({ job }: { job: Job }): JSX.Element {
  const [text, setText] = useState('')
  const field = text.trim().split(/(?<=\})[\s,]+/)
  return (
    <div class="selection job-export" role="group" aria-label="Export">
      <label class="choice">
        <span>Add fields</span>
        <input
          placeholder="{json:data.object.amount} {json:data.object.currency}"
          autocomplete="off"
          onInput={e => setText(e.currentTarget.value)}
        />
      </label>
      <a class="button" href={exportLink({ job: job.id, field }, 'csv')} download>
        Export CSV
      </a>
    </div>
  )
}

const limit = 20

// JobDeliveries lists the deliveries that a job has moved or skipped, with their current status.
function JobDeliveries({ job, skipped }: { job: Job; skipped: boolean }): JSX.Element {
  const [cursors, setCursors] = useState<string[]>([])
  const cursor = cursors.at(-1)
  const n = skipped ? job.skipped : job.moved
  const list = useScan(
    (from = cursor, signal) =>
      call('get', '/deliveries', { query: { job: job.id, skipped, limit, cursor: from }, signal }),
    `${job.id} ${skipped} ${cursor} ${counts(job)}`,
    limit
  )
  const name = skipped ? 'Skipped' : changes[job.action]
  return (
    <section aria-label={name}>
      <h2>
        {name} <small>{count(n)}</small>
      </h2>
      {skipped ? (
        <p class="hint">Their status had changed before the job reached them, or the database rejected them.</p>
      ) : job.outcome === undefined || n === 0 ? null : (
        <p class="hint">Each status is the present one, which a later retry or replay may have changed.</p>
      )}
      <Listed
        of={list}
        none={
          n === 0
            ? `None${job.status === 'running' ? ' so far' : ''}.`
            : cursor
              ? 'There are no older ones.'
              : list.busy
                ? 'Loading…'
                : 'They are no longer stored.'
        }
      >
        <DeliveriesTable items={list.data?.items ?? []} />
      </Listed>
      <div class="pages">
        {cursors.length === 0 ? null : (
          <button type="button" onClick={() => setCursors(c => c.slice(0, -1))}>
            Newer
          </button>
        )}
        {list.data?.next === undefined ? null : (
          <button type="button" onClick={() => setCursors(c => [...c, list.data!.next!])}>
            Older
          </button>
        )}
      </div>
    </section>
  )
}
