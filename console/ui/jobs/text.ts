// Describing a job in words and as a command.
import type { Schemas } from '../api'
import { count, plural, series } from '../lib/format'
import { flags, quote } from '../lib/shell'
import { statuses } from '../lib/status'
import { clock, day } from '../lib/time'
import { given, type Name, rows } from '../messages/filter-table'

type Job = Schemas['Job']
export const verbs = { retry: 'Retry', done: 'Mark as delivered', discard: 'Discard', replay: 'Replay' }

type Commanded = Pick<Job, 'action' | 'filter' | 'to_handler' | 'handlers' | 'searched_by'> & { pace?: number }

// byDeliveries turns the retry of a list of messages into one that inboxd replay can express, if that selects the same.
function byDeliveries(job: Commanded): Commanded {
  const { message_status: listed = ['MANUAL_REQUIRED', 'FAILED'], ...f } = job.filter
  const [name, ...others] = job.handlers ?? []
  const oneHandler = name !== undefined && others.length === 0 && (f.handler ?? name) === name
  if (!oneHandler || !listed.includes('MANUAL_REQUIRED') || f.delivered_from || f.delivered_to) return job
  const filter = { ...f, handler: name === '*' ? undefined : name, failed: listed.includes('FAILED'), all: undefined }
  return { ...job, filter, handlers: undefined }
}

// commandName returns the words of a job's command that precede its filter.
function commandName({ action, filter: f, handlers }: Commanded): string[] {
  if (handlers !== undefined) return ['messages', action]
  if (action === 'replay') return [action]
  if (action === 'retry' && !f.delivered_from && !f.delivered_to)
    return f.failed === true ? ['replay', '--failed'] : ['replay', '--status', 'parked']
  return [f.failed === true ? 'deliveries' : 'parked', action]
}

// commandOf returns the equivalent command line. It returns undefined if that isn't safe to paste, or if the job has
// a search, which the API doesn't show.
export function commandOf(asked: Commanded): string | undefined {
  const job = asked.action === 'retry' ? byDeliveries(asked) : asked
  const { filter: f, handlers, action } = job
  if (job.searched_by !== undefined || (handlers !== undefined && action === 'done')) return undefined
  return quote([
    'inboxd',
    ...commandName(job),
    ...(f.all === true ? ['--all'] : []),
    ...(f.missed === true ? ['--missed'] : []),
    ...(f.waiting === true ? ['--waiting'] : []),
    ...(f.notices === false ? ['--no-notices'] : []),
    ...flags({
      status:
        f.message_status?.join().replace('MANUAL_REQUIRED', 'parked') ?? (action === 'replay' ? f.status : undefined),
      ...Object.fromEntries(given({ ...f, notices: undefined }).map(c => [c.flag, c.value])),
      key: f.key,
      'to-handler': handlers?.join() === (f.handler ?? '*') ? undefined : (handlers?.join() ?? job.to_handler),
      pace: (job.pace ?? 0) > 0 ? job.pace : undefined
    })
  ])
}

// classes name the error classes, after "failed with".
const classes: Record<string, string> = {
  status: 'an error status',
  timeout: 'a timeout',
  connection: 'a connection error',
  tls: 'a certificate that wasn’t accepted',
  refused: 'an address that isn’t allowed',
  redirect: 'a redirect',
  request: 'a request that couldn’t be built',
  token: 'no token for the handler',
  late: 'a late arrival',
  function: 'an error of the function',
  result: 'the handler’s inbox-result',
  unroutable: 'no route to a queue',
  lease_expired: 'an expired lease',
  unknown: 'a cause that wasn’t recorded'
}

// handlersOf returns the handlers at which a job acts. An empty list means all of them.
export const handlersOf = (job: Job): string[] =>
  (job.handlers ?? [job.to_handler ?? job.filter.handler ?? '*']).filter(name => name !== '*')

export const handlersText = (action: Job['action'], names: string[]): string =>
  `${action === 'replay' ? 'to' : 'at'} ${names.length > 2 ? `${names.length} handlers` : names.join(' and ')}`

const kinds = { DONE: 'delivered', DISCARDED: 'discarded', UNROUTED: 'unrouted', DUPLICATE: 'duplicate' }

// titleOf says what a job does, such as "Replay delivered messages to books".
export function titleOf(job: Job): string {
  const { action, filter: f } = job
  const handlers = handlersOf(job)
  const failed = f.failed === true || (action === 'retry' && job.handlers !== undefined)
  const kind = f.missed === true ? 'missed' : kinds[f.status as keyof typeof kinds]
  return [
    action === 'done' ? 'Mark' : verbs[action],
    action === 'replay' ? kind : f.waiting === true ? 'unfinished' : failed ? 'failed and parked' : 'parked',
    action === 'replay' ? 'messages' : 'deliveries',
    handlers.length > 0 && handlersText(action, handlers),
    action === 'done' && 'as delivered'
  ]
    .filter(Boolean)
    .join(' ')
}

// deedOf says what a job has done, such as "Replayed 400 to books".
export function deedOf(job: Job): string {
  const handlers = handlersOf(job)
  const at = handlers.length > 0 ? handlersText(job.action, handlers) : job.moved === 1 ? 'delivery' : 'deliveries'
  const verb = { retry: 'Retried', done: 'Marked', discard: 'Discarded', replay: 'Replayed' }[job.action]
  return `${verb} ${count(job.moved)} ${at}${job.action === 'done' ? ' as delivered' : ''}${endings[job.status]}`
}

// endings follow the deed of a job or an erasure that isn't complete.
export const endings = { done: '', running: ' so far', cancelled: ', then was cancelled', failed: ', then failed' }

type Conditions = Partial<Record<Name, unknown>> & { status?: string[] | undefined }

// selectionText describes the filter of a job or an erasure in a sentence. hidden names the conditions whose values the
// API doesn't keep. It returns "" if there is no condition.
export function selectionText(f: Conditions, hidden: string[] = []): string {
  const time = (at: string) => `${day.format(new Date(at))} ${clock.format(new Date(at))}`
  const text = ({ name, list, value }: ReturnType<typeof given>[number]) => {
    if (name === 'messages' || name === 'except') return plural(value.split(',').length, 'message')
    return list === 'time'
      ? time(value)
      : name.endsWith('error_class') && Object.hasOwn(classes, value)
        ? classes[value]!
        : value
  }
  // The status of an answer says more than its class, and 0 stands for no answer.
  const redundant = ({ name, value }: { name: Name; value: string }) =>
    name.endsWith('response_status')
      ? value === '0'
      : value === 'status' && name.endsWith('error_class') && f[name.replace('error_class', 'response_status') as Name]
  const clauses = [
    ...rows.filter(row => hidden.includes(row.name)).map(row => row.hidden ?? ''),
    f.status ? 'had the status ' + f.status.map(s => `“${statuses[s]![0]}”`).join(' or ') : '',
    ...given(f)
      .filter(c => !redundant(c))
      .map(c => c.clause.replace('%', () => text(c)))
  ].filter(Boolean)
  return clauses.length === 0 ? '' : `It selected messages that ${series(clauses)}.`
}

// conditionsOf describes the conditions of a job that its title doesn't have.
export function conditionsOf(job: Job): string {
  const f = job.filter
  const handler = handlersOf(job).join() === f.handler ? undefined : f.handler
  return selectionText({ ...f, handler, status: f.message_status }, job.searched_by)
}
