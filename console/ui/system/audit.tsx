// The audit: who changed what, and why.
import type { JSX } from 'view'
import { call, type GetOptions, type Schemas } from '../api'
import { JobLink } from '../jobs/link'
import { capital } from '../lib/format'
import { useGet } from '../lib/load'
import { Listed, Pagination } from '../lib/page'
import { link, navigate } from '../lib/router'
import { useScan } from '../lib/scan'
import { Columns } from '../lib/table'
import { inUTC, Time } from '../lib/time'
import { Chip, Choice } from '../messages/filters'
import { Compare } from '../messages/payload'
import type { Me } from '../signin'
import { ErasureCells, JobCells } from './audit-jobs'
import { actionWords, changedFields, entryWords } from './audit-words'

type Entry = Schemas['AuditEntry']

// actions are the choices of the filter. The audit may contain other actions too.
const actions: Record<string, string> = {
  source: 'create change delete test secret.add secret.rotate secret.retire',
  handler: 'create change delete secret.rotate secret.retire',
  listener: 'create delete expire',
  delivery: 'retry done discard replay',
  job: 'create cancel',
  message: 'erase',
  erasure: 'create cancel',
  quarantine: 'accept delete',
  gaps: 'check cancel dismiss',
  task: 'retry discard',
  token: 'create revoke',
  person: 'sign_in',
  secrets: 'rekey'
}

const options = Object.entries(actions).flatMap(([kind, names]) =>
  names.split(' ').map((name): [string, string] => [`${kind}.${name}`, actionWords(`${kind}.${name}`).join(' ')])
)

// Registry has the present sources and handlers. A list is undefined until it has loaded.
type Registry = Record<'source' | 'handler', Array<{ name: string; created_at: string }> | undefined>

// mayBeNamesake reports whether the name in an entry may lead to a later source or handler than the entry's own.
function mayBeNamesake(e: Entry, present: Registry['source']): boolean {
  return present?.some(p => p.name === e.object && Date.parse(p.created_at) > Date.parse(e.at)) ?? true
}

// objectLink returns the link to an entry's object, or undefined if the object has no page that the user can open.
function objectLink(e: Entry, me: Me, registry: Registry): string | undefined {
  const [kind, ...rest] = e.action.split('.')
  if (e.message !== undefined) return link('/messages/' + e.message)
  if ((kind === 'source' || kind === 'gaps') && mayBeNamesake(e, registry.source)) return undefined
  if (kind === 'handler' && mayBeNamesake(e, registry.handler)) return undefined
  if (kind === 'gaps') return link('/sources/' + encodeURIComponent(e.object), { tab: 'settings' })
  if (kind === 'erasure') return link('/jobs')
  if (rest[0] === 'delete') return undefined
  if (kind === 'job' && !me.seesJobsOf(e.actor)) return undefined
  if (kind === 'source' || kind === 'handler' || kind === 'job')
    return link(`/${kind}s/${encodeURIComponent(e.object)}`)
  return kind === 'token' || kind === 'person' ? link('/tokens') : undefined
}

const zone = inUTC ? 'UTC' : undefined
const dayOf = (at: string | undefined, less = 0): string =>
  at === undefined ? '' : new Date(+new Date(at) - less).toLocaleDateString('sv', { timeZone: zone })
const startOf = (day: string, more = 0): string | undefined => {
  if (day === '') return undefined
  const at = new Date(day + 'T00:00:00' + (inUTC ? 'Z' : ''))
  if (inUTC) at.setUTCDate(at.getUTCDate() + more)
  else at.setDate(at.getDate() + more)
  return at.toISOString()
}

const limit = 50

// readPage continues past the empty pages that a large job leaves, but not through the whole log.
async function readPage(query: GetOptions<'/audit'>['query'], signal: AbortSignal): Promise<Schemas['AuditList']> {
  let page: Schemas['AuditList'] = { items: [], next: query?.cursor }
  for (let n = 0; n < 10; n++) {
    page = await call('get', '/audit', { query: { ...query, cursor: page.next, limit }, signal })
    if (page.items.length > 0 || page.next === undefined) break
  }
  return page
}

export function Audit({ query, me }: { query: URLSearchParams; me: Me }): JSX.Element {
  const q = (name: string) => query.get(name) || undefined
  const filter = {
    actor: q('actor'),
    action: q('action'),
    object: q('object'),
    message: q('message'),
    job: q('job'),
    from: q('from'),
    to: q('to')
  }
  const cursor = q('cursor')
  // A job is one row, unless the filter asks for what it did to single deliveries or messages.
  const summary =
    (filter.job ?? filter.message) === undefined && !/^(delivery|message|quarantine)\./.test(filter.action ?? '')
  const list = useScan(
    (from = cursor, signal) => readPage({ ...filter, summary, cursor: from }, signal),
    JSON.stringify([filter, cursor]),
    limit,
    cursor === undefined ? 10000 : 0
  )
  const sources = useGet('/sources', {}, 10000)
  const handlers = useGet('/handlers', {}, 10000)
  const registry = { source: sources.data?.items, handler: handlers.data?.items }
  const set = (change: Record<string, string | undefined>) =>
    navigate(link('/audit', { ...filter, ...change }).slice(link('').length), true)
  const any = Object.values(filter).some(v => v !== undefined)
  return (
    <>
      <header class="top">
        <h1>Audit</h1>
        <p>Who changed what, and why</p>
      </header>
      <div class="filters" role="group" aria-label="Filters">
        <Choice name="Action" value={filter.action} options={options} onPick={v => set({ action: v })} />
        {(
          [
            ['actor', 'Actor', 'any'],
            ['object', 'Name or number', 'any']
          ] as const
        ).map(([name, label, placeholder]) => (
          <label key={name} class={filter[name] === undefined ? 'choice' : 'choice on'}>
            <span>{label}</span>
            <input
              key={filter[name]}
              defaultValue={filter[name]}
              placeholder={placeholder}
              autocomplete="off"
              spellcheck={false}
              onChange={e => set({ [name]: e.currentTarget.value.trim() })}
            />
          </label>
        ))}
        <label class={filter.from === undefined ? 'choice' : 'choice on'}>
          <span>From</span>
          <input type="date" value={dayOf(filter.from)} onChange={e => set({ from: startOf(e.currentTarget.value) })} />
        </label>
        <label class={filter.to === undefined ? 'choice' : 'choice on'}>
          <span>To</span>
          <input
            type="date"
            value={dayOf(filter.to, 1)}
            onChange={e => set({ to: startOf(e.currentTarget.value, 1) })}
          />
        </label>
        {(['job', 'message'] as const).map(name => {
          const value = filter[name]
          return value && <Chip key={name} name={capital(name)} value={value} drop={() => set({ [name]: '' })} />
        })}
        {any ? (
          <button type="button" class="plain" onClick={() => navigate('/audit', true)}>
            Clear
          </button>
        ) : null}
      </div>
      <Listed
        of={list}
        none={
          cursor !== undefined
            ? 'There are no older changes in this list.'
            : any
              ? 'No changes match these filters.'
              : 'There are no changes yet.'
        }
      >
        <table class="list audit">
          <Columns names={['Time', 'Actor', 'Action', 'Reason and changes']} />
          <tbody>
            {list.data?.items.map(e => (
              <Row key={e.id} of={e} filter={filter} me={me} registry={registry} />
            ))}
          </tbody>
        </table>
      </Listed>
      <Pagination path="/audit" filter={filter} cursor={cursor} next={list.data?.next} />
    </>
  )
}

interface CellsProps {
  of: Entry
  me: Me
  registry: Registry
}

function Row({
  of: e,
  filter,
  me,
  registry
}: CellsProps & { filter: Record<string, string | undefined> }): JSX.Element {
  return (
    <tr>
      <td>
        <Time at={e.at} />
      </td>
      <td class="wrap">
        <a href={link('/audit', { ...filter, actor: e.actor })} title="Show all changes by this actor">
          {e.actor}
        </a>
      </td>
      {e.action === 'job.create' && me.seesJobsOf(e.actor) ? (
        <JobCells of={e} />
      ) : e.action === 'erasure.create' ? (
        <ErasureCells of={e} />
      ) : (
        <Cells of={e} me={me} registry={registry} />
      )}
    </tr>
  )
}

function Cells({ of: e, me, registry }: CellsProps): JSX.Element {
  const to = objectLink(e, me, registry)
  const fields = changedFields(e)
  const [kind, verb] = entryWords(e)
  const switched = fields.length === 1 && verb !== actionWords(e.action)[1] // the verb says it all
  return (
    <>
      <td class="main">
        {kind}
        {e.action.startsWith('gaps.') ? ' of' : ''} {to === undefined ? <b>{e.object}</b> : <a href={to}>{e.object}</a>}
        {verb.startsWith('secret') ? ': ' : ' '}
        {verb}
        {e.job === undefined || e.action.startsWith('job.') ? null : (
          <small>
            {' '}
            by <JobLink id={e.job} by={e.actor} me={me} />
          </small>
        )}
      </td>
      <td class="wrap">
        {e.reason}
        {e.note === undefined ? null : <small> {e.note}</small>}
        {fields.length === 0 || switched ? null : (
          <details>
            <summary>
              {e.before === undefined
                ? 'Initial values'
                : e.after === undefined
                  ? 'Last values'
                  : fields.slice(0, 4).join(', ') + (fields.length > 4 ? ` and ${fields.length - 4} more` : '')}
            </summary>
            <Compare before={JSON.stringify(e.before ?? {})} now={JSON.stringify(e.after ?? {})} />
          </details>
        )}
      </td>
    </>
  )
}
