// Following jobs while they run, and cancelling them.
import { type ComponentChildren, type JSX, useEffect, useRef, useState } from 'view'
import { call, type Schemas } from '../api'
import { ActionDialog } from '../lib/action-dialog'
import { type Loaded, useGet } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { link } from '../lib/router'
import type { Me } from '../signin'
import { busy, counts, Problems, unfinished, Verdict } from './outcome'
import { conditionsOf, handlersOf, titleOf } from './text'

type Job = Schemas['Job']
export function CancelJob({ job, me, changed }: { job: Job; me: Me; changed: () => void }): JSX.Element | null {
  const [asked, setAsked] = useState(false)
  if (job.status !== 'running' || !me.may('operate')) return null
  return (
    <>
      <button type="button" onClick={() => setAsked(true)}>
        Cancel…
      </button>
      {asked ? (
        <ActionDialog
          title={`Cancel job ${job.id}?`}
          act="Cancel the job"
          close={() => setAsked(false)}
          onAct={async reason => {
            await call('post', '/jobs/{id}/cancel', { path: { id: job.id }, body: { reason } })
            changed()
          }}
        >
          <p>Cancelling doesn’t undo what the job has done so far. {counts(job)}</p>
        </ActionDialog>
      ) : null}
    </>
  )
}

// useJob polls a job: every second while it is in progress, and less often while its deliveries wait.
export function useJob(id: string): Loaded<Job> {
  const [every, setEvery] = useState(1000)
  const job = useGet('/jobs/{id}', { path: { id } }, every)
  const j = job.data
  const next = j === undefined || busy(j) ? 1000 : unfinished(j) ? 3000 : 0
  useEffect(() => setEvery(next), [next])
  return job
}

function JobCard({ job, children }: { job: Job; children?: ComponentChildren }): JSX.Element {
  return (
    <div class="job">
      <a href={link('/jobs/' + job.id)}>
        <b>{titleOf(job)}</b> <small>{conditionsOf(job)}</small>
      </a>
      <Verdict job={job} />
      <span>{counts(job)}</span>
      {children}
      {job.error === undefined ? null : <span class="bad">{job.error}</span>}
      <Problems job={job} />
    </div>
  )
}

// FollowJob shows the results of a job's deliveries, and calls changed whenever its counts change.
export function FollowJob({ id, changed }: { id: string; changed?: () => void }): JSX.Element {
  const job = useJob(id)
  const state = job.data === undefined ? '' : `${job.data.status} ${counts(job.data)}`
  useEffect(() => {
    if (state !== '') changed?.()
  }, [state])
  return (
    <div role="status">
      <ErrorBox error={job.error} retry={job.reload} />
      {job.data === undefined ? null : <JobCard job={job.data} />}
    </div>
  )
}

// RecentJobs shows the jobs that are running or ended within the last minute, and the latest job with unfinished
// deliveries. A job stays visible once it has been shown, so that the user sees its result.
export function RecentJobs({ me, at, changed }: { me: Me; at?: string; changed: () => void }): JSX.Element {
  const [quick, setQuick] = useState(false)
  const jobs = useGet('/jobs', { query: { limit: 5 } }, quick ? 1000 : 5000)
  const seen = useRef(new Set<string>()).current
  const here = (jobs.data?.items ?? []).filter(
    j => at === undefined || handlersOf(j).includes(at) || j.outcome?.problems.some(p => p.handler === at)
  )
  const shown = here.filter(
    j =>
      seen.has(j.id) ||
      j === here.find(unfinished) ||
      j.status === 'running' ||
      Date.now() - Date.parse(j.finished_at ?? '') < 60e3
  )
  for (const j of shown) seen.add(j.id)
  useEffect(() => {
    addEventListener('job-created', jobs.reload)
    return () => removeEventListener('job-created', jobs.reload)
  }, [])
  const state = shown.map(j => `${j.id} ${j.status} ${counts(j)}`).join()
  useEffect(() => {
    setQuick(shown.some(busy))
    if (state !== '') changed()
  }, [state])
  return (
    <div role="status">
      <ErrorBox error={jobs.error} retry={jobs.reload} />
      {shown.map(j => (
        <JobCard key={j.id} job={j}>
          <CancelJob job={j} me={me} changed={jobs.reload} />
        </JobCard>
      ))}
    </div>
  )
}
