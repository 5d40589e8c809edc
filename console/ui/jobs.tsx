// The list of jobs. A job applies one action to many deliveries.
import { type ComponentChildren, type JSX, useEffect, useRef, useState } from 'view'
import { call, type Refused, type Schemas } from './api'
import { Ask, Copy, count, type Loaded, link, Status, Time, Trouble, useGet, useLoad } from './lib'
import { busy, counts, Problems, unfinished, Verdict } from './outcome'
import { flags, quote } from './shell'
import type { Me } from './signin'

type Job = Schemas['Job']
type Filter = Schemas['JobFilter']

const verbs = { retry: 'Retry', done: 'Mark as delivered', discard: 'Discard', replay: 'Replay' }

// commandOf returns the equivalent command line, or undefined if it isn't safe to paste.
export function commandOf(
  job: Pick<Job, 'action' | 'filter'> & { to_handler?: string | undefined; pace?: number }
): string | undefined {
  const f = job.filter
  return quote([
    'inboxd',
    ...(job.action === 'replay' ? ['replay'] : [f.failed === true ? 'deliveries' : 'parked', job.action]),
    ...(f.all === true ? ['--all'] : []),
    ...(f.missed === true ? ['--missed'] : []),
    ...flags({
      status: job.action === 'replay' ? f.status : undefined,
      source: f.source,
      handler: f.handler,
      type: f.message_type,
      'message-id': f.message_id,
      'biz-key': f.biz_key,
      'ordering-key': f.ordering_key,
      'error-class': f.error_class,
      'response-status': f.response_status,
      'last-error-class': f.last_error_class,
      'last-response-status': f.last_response_status,
      messages: f.messages?.join(','),
      from: f.from,
      to: f.to,
      'to-handler': job.to_handler,
      pace: (job.pace ?? 0) > 0 ? job.pace : undefined
    })
  ])
}

export function Command({ text }: { text: string | undefined }): JSX.Element {
  return (
    <p class="command">
      {text === undefined ? (
        <small>This can’t be written safely as a command.</small>
      ) : (
        <>
          <code>{text}</code> <Copy text={text} label="Copy as a command" />
        </>
      )}
    </p>
  )
}

// classes are the labels of error classes.
const classes: Record<string, string> = {
  timeout: 'timeout',
  connection: 'no connection',
  tls: 'certificate not accepted',
  refused: 'address not allowed',
  redirect: 'redirected',
  request: 'URL can’t be used',
  token: 'no token for the handler',
  late: 'arrived late',
  function: 'the function failed',
  result: 'the handler’s inbox-result',
  unroutable: 'not routed to any queue',
  lease_expired: 'the lease expired',
  unknown: 'reason not recorded'
}

// filterText describes a job's filter in words.
function filterText(f: Filter): string {
  const status = f.last_response_status ?? f.response_status
  const parts: Array<[string, string | number | undefined]> = [
    ['', f.status === undefined || f.status === 'MANUAL_REQUIRED' ? undefined : f.status],
    ['', f.missed === true ? 'missed messages' : undefined],
    ['at ', f.handler],
    ['of ', f.source],
    ['type ', f.message_type],
    ['message ', f.message_id],
    ['business key ', f.biz_key],
    ['ordering key ', f.ordering_key],
    ['', classes[f.last_error_class ?? f.error_class ?? '']],
    ['after status ', status === 0 ? undefined : status],
    ['', f.messages === undefined ? undefined : count(f.messages.length) + ' selected messages']
  ]
  const text = parts.filter(p => p[1] !== undefined).map(p => p.join(''))
  return text.length === 0 ? 'everything' : text.join(', ')
}

const found = (f: Filter): string =>
  link('/messages', {
    status: f.status,
    handler: f.handler,
    source: f.source,
    message_type: f.message_type,
    biz_key: f.biz_key,
    ordering_key: f.ordering_key,
    from: f.from,
    to: f.to
  })

function Cancel({ job, me, changed }: { job: Job; me: Me; changed: () => void }): JSX.Element | null {
  const [asked, ask] = useState(false)
  if (job.status !== 'running' || !me.may('operate')) return null
  return (
    <>
      <button type="button" onClick={() => ask(true)}>
        Cancel…
      </button>
      {asked ? (
        <Ask
          title={`Cancel job ${job.id}?`}
          act="Cancel the job"
          close={() => ask(false)}
          onAct={async reason => {
            await call('post', '/jobs/{id}/cancel', { path: { id: job.id }, body: { reason } })
            changed()
          }}
        >
          <p>Cancelling doesn’t undo what the job has done so far: {counts(job)}.</p>
        </Ask>
      ) : null}
    </>
  )
}

// useJob polls a job: every second while it is in progress, and less often while its deliveries wait.
function useJob(id: string): Loaded<Job> {
  const [every, poll] = useState(1000)
  const job = useGet('/jobs/{id}', { path: { id } }, every)
  const j = job.data
  const next = j === undefined || busy(j) ? 1000 : unfinished(j) ? 3000 : 0
  useEffect(() => poll(next), [next])
  return job
}

function Card({ job, children }: { job: Job; children?: ComponentChildren }): JSX.Element {
  return (
    <div class="job">
      <a href={link('/jobs/' + job.id)}>
        <b>
          {verbs[job.action]} {filterText(job.filter)}
        </b>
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
      <Trouble error={job.error} retry={job.reload} />
      {job.data === undefined ? null : <Card job={job.data} />}
    </div>
  )
}

// Latest shows the jobs that are running or ended within the last minute, and the latest job with unfinished
// deliveries. A job stays visible once it has been shown, so that the user sees its result.
export function Latest({ me, at, changed }: { me: Me; at?: string; changed: () => void }): JSX.Element {
  const [quick, poll] = useState(false)
  const jobs = useGet('/jobs', { query: { limit: 5 } }, quick ? 1000 : 5000)
  const seen = useRef(new Set<string>()).current
  const here = (jobs.data?.items ?? []).filter(
    j =>
      at === undefined || (j.to_handler ?? j.filter.handler) === at || j.outcome?.problems.some(p => p.handler === at)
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
    poll(shown.some(busy))
    if (state !== '') changed()
  }, [state])
  return (
    <div role="status">
      <Trouble error={jobs.error} retry={jobs.reload} />
      {shown.map(j => (
        <Card key={j.id} job={j}>
          <Cancel job={j} me={me} changed={jobs.reload} />
        </Card>
      ))}
    </div>
  )
}

export function Jobs({ query, me }: { query: URLSearchParams; me: Me }): JSX.Element {
  const cursor = query.get('cursor') ?? undefined
  const [quick, poll] = useState(false)
  const list = useGet(
    '/jobs',
    { query: { limit: 50, ...(cursor === undefined ? {} : { cursor }) } },
    quick ? 1500 : 10000
  )
  const running = list.data?.items.some(busy) ?? false
  useEffect(() => poll(running), [running])
  return (
    <>
      <header class="top">
        <h1>Jobs</h1>
        <p>One action on many deliveries</p>
      </header>
      <Trouble error={list.error} retry={list.reload} />
      {list.data === undefined ? (
        <p class="empty">{list.error === undefined ? 'Loading…' : ''}</p>
      ) : list.data.items.length === 0 ? (
        <div class="empty">
          <h2>{cursor === undefined ? 'There are no jobs' : 'There are no older jobs'}</h2>
          <p>A job retries, replays or discards many deliveries at once.</p>
          <a class="button" href={link('/parked')}>
            See what is parked
          </a>
        </div>
      ) : (
        <table class="list">
          <thead>
            <tr>
              <th scope="col">Job</th>
              <th scope="col">Created by</th>
              <th scope="col">Created</th>
              <th scope="col">Result</th>
              <th scope="col">Deliveries</th>
              <th scope="col">
                <span class="sr">Actions</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {list.data.items.map(j => (
              <tr key={j.id}>
                <td class="main">
                  <a href={link('/jobs/' + j.id)}>
                    {verbs[j.action]} {filterText(j.filter)}
                  </a>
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
                  <Cancel job={j} me={me} changed={list.reload} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <Pages path="/jobs" cursor={cursor} next={list.data?.next} />
    </>
  )
}

// Pages links to the first and the next page of a list.
export function Pages({
  path,
  filter = {},
  cursor,
  next
}: {
  path: string
  filter?: Record<string, string | undefined>
  cursor?: string | undefined
  next?: string | undefined
}) {
  if (cursor === undefined && next === undefined) return null
  return (
    <nav class="pages" aria-label="Pages of the list">
      {cursor === undefined ? null : (
        <a class="button" href={link(path, filter)}>
          Latest
        </a>
      )}
      {next === undefined ? null : (
        <a class="button" href={link(path, { ...filter, cursor: next })}>
          Older
        </a>
      )}
    </nav>
  )
}

export function OneJob({ id, me }: { id: string; me: Me }): JSX.Element {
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
          ['To', j.to_handler]
        ]
  return (
    <>
      <nav class="crumbs" aria-label="Where">
        <a href={link('/jobs')}>Jobs</a> /
      </nav>
      <Trouble error={job.error} retry={job.reload} />
      {j === undefined ? (
        <p class="empty">{job.error === undefined ? 'Loading…' : ''}</p>
      ) : (
        <>
          <header class="top">
            <h1>
              {verbs[j.action]} {filterText(j.filter)}
            </h1>
            <span class="gap" />
            <Verdict job={j} />
            <Cancel job={j} me={me} changed={job.reload} />
          </header>
          {j.error === undefined ? null : <p class="trouble">{j.error}</p>}
          <dl class="facts">
            {facts
              .filter(f => f[1] !== undefined)
              .map(([name, value]) => (
                <div key={name}>
                  <dt>{name}</dt>
                  <dd>{value}</dd>
                </div>
              ))}
            <div>
              <dt>Filter</dt>
              <dd>
                <a class="link" href={found(j.filter)}>
                  Messages that match now
                </a>
              </dd>
            </div>
          </dl>
          <Problems job={j} />
          <Command text={commandOf(j)} />
          <Part job={j} skipped={false} />
          {j.skipped === 0 ? null : <Part job={j} skipped />}
        </>
      )}
    </>
  )
}

// Part lists the deliveries that a job has moved or skipped, with their current status.
function Part({ job, skipped }: { job: Job; skipped: boolean }): JSX.Element {
  const [cursors, turn] = useState<string[]>([])
  const cursor = cursors.at(-1)
  const n = skipped ? job.skipped : job.moved
  const list = useLoad(
    signal =>
      call('get', '/deliveries', {
        query: { job: job.id, skipped, limit: 20, ...(cursor === undefined ? {} : { cursor }) },
        signal
      }),
    `${job.id} ${skipped} ${cursor} ${counts(job)}`
  )
  const name = skipped ? 'Skipped' : 'Moved'
  return (
    <section aria-label={name}>
      <h2>
        {name} <small>{count(n)}</small>
      </h2>
      {skipped ? (
        <p class="hint">Their status had changed before the job reached them, or the database rejected them.</p>
      ) : null}
      <Trouble error={list.error} retry={list.reload} />
      {n === 0 ? <p class="empty">None so far.</p> : <Deliveries items={list.data?.items ?? []} />}
      <div class="pages">
        {cursors.length === 0 ? null : (
          <button type="button" onClick={() => turn(c => c.slice(0, -1))}>
            Newer
          </button>
        )}
        {list.data?.next === undefined ? null : (
          <button type="button" onClick={() => turn(c => [...c, list.data!.next!])}>
            Older
          </button>
        )}
      </div>
    </section>
  )
}

function Deliveries({ items }: { items: Array<Schemas['Delivery']> }): JSX.Element {
  return (
    <table class="list">
      <thead>
        <tr>
          <th scope="col">Message</th>
          <th scope="col">Handler</th>
          <th scope="col">Current status</th>
          <th scope="col">Received</th>
        </tr>
      </thead>
      <tbody>
        {items.map(d => (
          <tr key={d.id}>
            <td class="main">
              <a href={link('/messages/' + d.message)}>{d.message_type === '' ? 'no type' : d.message_type}</a>
              <small>{d.source}</small>
            </td>
            <td>{d.handler}</td>
            <td>
              <Status of={d.status} />
            </td>
            <td>
              <Time at={d.received_at} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

// Many previews a job with a dry run, and creates the job when the user confirms.
export function Many({
  action,
  filter,
  close,
  done
}: {
  action: 'retry' | 'done' | 'discard'
  filter: Filter
  close: () => void
  done: () => void
}): JSX.Element {
  const [plan, set] = useState<Schemas['JobPlan']>()
  const [error, fail] = useState<Refused>()
  const [pace, slow] = useState(0)
  useEffect(() => {
    call('post', '/jobs', { body: { action, filter, dry_run: true } }).then(p => set(p as Schemas['JobPlan']), fail)
  }, [])
  const all = (n: number) => count({ count: n, at_least: plan?.at_least ?? false })
  const n = plan === undefined ? '' : all(plan.deliveries)
  const act = { retry: `Retry ${n}`, done: `Mark ${n} as delivered`, discard: `Discard ${n}` }[action]
  const more = (plan?.groups.length ?? 0) - 6
  return (
    <Ask
      title={`${act} at ${filter.handler}?`}
      act={act}
      danger={action === 'discard'}
      close={close}
      ready={plan !== undefined && plan.deliveries > 0}
      onAct={async reason => {
        await call('post', '/jobs', { body: { action, filter, pace, reason } })
        dispatchEvent(new Event('job-created'))
        done()
      }}
    >
      <p>{about[action]}</p>
      {filter.failed === true ? <p>This includes both failed and parked deliveries.</p> : null}
      <Trouble error={error} />
      {plan === undefined ? (
        <p class="empty">{error === undefined ? 'Counting…' : ''}</p>
      ) : plan.deliveries === 0 ? (
        <p class="empty">No deliveries match any more.</p>
      ) : (
        <table class="plan">
          <tbody>
            {plan.groups.slice(0, 6).map(g => (
              <tr key={g.message_type}>
                <th scope="row">{g.message_type === '' ? 'no type' : g.message_type}</th>
                <td class="number">{all(g.deliveries)}</td>
              </tr>
            ))}
            {more > 0 ? (
              <tr>
                <th scope="row">{more} more types</th>
                <td class="number">{all(plan.groups.slice(6).reduce((n, g) => n + g.deliveries, 0))}</td>
              </tr>
            ) : null}
          </tbody>
        </table>
      )}
      {action !== 'retry' ? null : (
        <label class="wide">
          Rate limit
          <select value={pace} onChange={e => slow(+e.currentTarget.value)}>
            {[0, 5, 50, 500].map(p => (
              <option key={p} value={p}>
                {p === 0
                  ? 'As fast as the handler accepts them'
                  : `${p} per second` + lasts((plan?.deliveries ?? 0) / p)}
              </option>
            ))}
          </select>
        </label>
      )}
      <Command text={commandOf({ action, filter, pace })} />
    </Ask>
  )
}

const about = {
  retry: 'They are sent again, oldest first, with a full set of retries. New messages have priority.',
  done: 'Use this if you have handled them in another way. Nothing is sent.',
  discard: 'The handler won’t get them. You can still replay them later.'
}

function lasts(seconds: number): string {
  if (seconds === 0) return ''
  const [n, unit] = seconds < 100 ? [seconds, 's'] : seconds < 6000 ? [seconds / 60, 'min'] : [seconds / 3600, 'h']
  return `, about ${Math.ceil(n)} ${unit}`
}
