// Jobs: one action on many deliveries. Who asked for it and why, how far it has come, and what it left alone.
import { type ComponentChildren, type JSX, useEffect, useState } from 'view'
import { call, type Refused, type Schemas } from './api'
import { Ask, Copy, capital, count, link, Mark, Status, Time, Trouble, useGet, useLoad } from './lib'
import { flags, quote } from './shell'
import type { Me } from './signin'

type Job = Schemas['Job']
type Filter = Schemas['JobFilter']

const verbs = { retry: 'Retry', done: 'Mark as done', discard: 'Discard', replay: 'Replay' }

// commandOf is the same on the command line; undefined if that can't be pasted.
export function commandOf(
  job: Pick<Job, 'action' | 'filter'> & { to_handler?: string | undefined; pace?: number }
): string | undefined {
  const f = job.filter
  return quote([
    'inboxd',
    ...(job.action === 'replay' ? ['replay'] : [f.failed === true ? 'deliveries' : 'parked', job.action]),
    ...(f.all === true ? ['--all'] : []),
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
        <small>The command line can’t name this.</small>
      ) : (
        <>
          <code>{text}</code> <Copy text={text} label="Copy as a command" />
        </>
      )}
    </p>
  )
}

// classes say how an attempt failed, where its answer doesn't.
const classes: Record<string, string> = {
  timeout: 'no answer in time',
  connection: 'no connection',
  tls: 'certificate not accepted',
  refused: 'address not allowed',
  redirect: 'redirected',
  request: 'URL can’t be used',
  token: 'no token for the handler',
  late: 'came late',
  function: 'the function failed',
  result: 'the handler’s inbox-result',
  unroutable: 'no queue for it',
  lease_expired: 'the lease ran out',
  unknown: 'reason not recorded'
}

// filterText says in words what a job chose.
function filterText(f: Filter): string {
  const status = f.last_response_status ?? f.response_status
  const parts: Array<[string, string | number | undefined]> = [
    ['', f.status === undefined || f.status === 'MANUAL_REQUIRED' ? undefined : f.status],
    ['at ', f.handler],
    ['of ', f.source],
    ['type ', f.message_type],
    ['message ', f.message_id],
    ['business key ', f.biz_key],
    ['ordering key ', f.ordering_key],
    ['', classes[f.last_error_class ?? f.error_class ?? '']],
    ['answered ', status === 0 ? undefined : status],
    ['', f.messages === undefined ? undefined : count(f.messages.length) + ' picked messages']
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

function Progress({ job, children }: { job: Job; children?: ComponentChildren }): JSX.Element {
  return job.status === 'running' ? (
    <span class="progress">
      <progress value={job.progress} aria-label={`Job ${job.id}`} /> {Math.floor(job.progress * 100)} %{children}
    </span>
  ) : (
    <Mark tone={{ done: 'good', cancelled: 'note', failed: 'bad' }[job.status]} word={capital(job.status)} />
  )
}

const moves = (job: Job): string =>
  `${count(job.moved)} moved${job.skipped > 0 ? `, ${count(job.skipped)} skipped` : ''}`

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
          <p>What it has moved stays moved. So far that is {count(job.moved)}.</p>
        </Ask>
      ) : null}
    </>
  )
}

// Latest shows the jobs that run, and those that ended within the last minute.
export function Latest({ me, at, changed }: { me: Me; at?: string; changed: () => void }): JSX.Element {
  const [busy, work] = useState(false)
  const jobs = useGet('/jobs', { query: { limit: 5 } }, busy ? 1500 : 5000)
  const shown = (jobs.data?.items ?? []).filter(
    j =>
      (at === undefined || j.filter.handler === at) &&
      (j.status === 'running' || Date.now() - Date.parse(j.finished_at ?? '') < 60e3)
  )
  useEffect(() => {
    addEventListener('job-created', jobs.reload)
    return () => removeEventListener('job-created', jobs.reload)
  }, [])
  const far = shown.map(j => `${j.id} ${j.status} ${j.moved}`).join()
  useEffect(() => {
    work(shown.some(j => j.status === 'running'))
    if (far !== '') changed()
  }, [far])
  return (
    <div role="status">
      {shown.map(j => (
        <div class="job" key={j.id}>
          <a href={link('/jobs/' + j.id)}>
            <b>
              {verbs[j.action]} {filterText(j.filter)}
            </b>
          </a>
          <span>{moves(j)}</span>
          <Progress job={j} />
          <Cancel job={j} me={me} changed={jobs.reload} />
        </div>
      ))}
    </div>
  )
}

export function Jobs({ query, me }: { query: URLSearchParams; me: Me }): JSX.Element {
  const cursor = query.get('cursor') ?? undefined
  const [busy, work] = useState(false)
  const list = useGet(
    '/jobs',
    { query: { limit: 50, ...(cursor === undefined ? {} : { cursor }) } },
    busy ? 1500 : 10000
  )
  const running = list.data?.items.some(j => j.status === 'running') ?? false
  useEffect(() => work(running), [running])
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
          <p>A retry of all that is parked for one cause is one.</p>
          <a class="button" href={link('/parked')}>
            See what is parked
          </a>
        </div>
      ) : (
        <table class="list">
          <thead>
            <tr>
              <th scope="col">What</th>
              <th scope="col">Who, and why</th>
              <th scope="col">When</th>
              <th scope="col">How far</th>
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
                  <Progress job={j} />
                </td>
                <td>{moves(j)}</td>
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

// Pages leads through a list that is too long for one.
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
    <nav class="pages" aria-label="Parts of the list">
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
  const [busy, work] = useState(false)
  const job = useGet('/jobs/{id}', { path: { id } }, busy ? 1500 : 0)
  const j = job.data
  useEffect(() => work(j?.status === 'running'), [j?.status])
  const facts: Array<[string, ComponentChildren]> =
    j === undefined
      ? []
      : [
          ['Who', j.by],
          ['Why', [j.reason, j.note].filter(t => t !== undefined).join('. ') || 'No reason was given'],
          ['Began', <Time at={j.created_at} />],
          ['Ended', j.finished_at === undefined ? undefined : <Time at={j.finished_at} />],
          ['Pace', j.pace === 0 ? undefined : `${count(j.pace)} a second at most`],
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
            <Progress job={j} />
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
              <dt>Its filter</dt>
              <dd>
                <a class="link" href={found(j.filter)}>
                  Messages that it finds now
                </a>
              </dd>
            </div>
          </dl>
          <Command text={commandOf(j)} />
          <Part job={j} skipped={false} />
          {j.skipped === 0 ? null : <Part job={j} skipped />}
        </>
      )}
    </>
  )
}

// Part lists what a job has moved or skipped, as it is now.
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
    `${job.id} ${skipped} ${cursor} ${n}`
  )
  const name = skipped ? 'Skipped' : 'Moved'
  return (
    <section aria-label={name}>
      <h2>
        {name} <small>{count(n)}</small>
      </h2>
      {skipped ? <p class="hint">They had moved on when their turn came, or the database refused them.</p> : null}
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
          <th scope="col">Is now</th>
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

// Many says what a job would do before it does it.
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
  const act = { retry: `Retry ${n}`, done: `Mark ${n} as done`, discard: `Discard ${n}` }[action]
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
      {filter.failed === true ? <p>These are all that failed there, parked or not.</p> : null}
      <Trouble error={error} />
      {plan === undefined ? (
        <p class="empty">{error === undefined ? 'Counting…' : ''}</p>
      ) : plan.deliveries === 0 ? (
        <p class="empty">None is parked for this any more.</p>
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
          Pace
          <select value={pace} onChange={e => slow(+e.currentTarget.value)}>
            {[0, 5, 50, 500].map(p => (
              <option key={p} value={p}>
                {p === 0 ? 'As fast as the handler takes them' : `${p} a second` + lasts((plan?.deliveries ?? 0) / p)}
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
  retry: 'They run again, the oldest first, with all their retries. Live messages go before them.',
  done: 'For what was put right by other means. Nothing is sent.',
  discard: 'The handler won’t get them. A replay can still run them again.'
}

function lasts(seconds: number): string {
  if (seconds === 0) return ''
  const [n, unit] = seconds < 100 ? [seconds, 's'] : seconds < 6000 ? [seconds / 60, 'min'] : [seconds / 3600, 'h']
  return `, about ${Math.ceil(n)} ${unit}`
}
