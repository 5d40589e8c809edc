// Whether a retry selects deliveries whose work the app may have done already.
import { call, type Schemas } from '../api'

type Filter = Schemas['JobFilter']

// Retry is a job that retries deliveries. With handlers, its filter selects messages, as their list does.
export interface Retry {
  filter: Filter
  handlers?: string[]
}

// Failure describes any attempt that timed out, or a latest attempt that got 200. The API can't select an earlier 200.
export type Failure = { error_class: 'timeout' } | { last_response_status: 200 }

const maxListed = 250 // for each of two statuses, because a job names at most 500 messages

async function selectsAny(job: Retry, signal: AbortSignal): Promise<boolean | undefined> {
  const body = { action: 'retry' as const, ...job, dry_run: true }
  const plan = (await call('post', '/jobs', { body, signal })) as Schemas['JobPlan']
  if (plan.deliveries > 0) return true
  return plan.at_least ? undefined : false
}

// selects reports whether a retry includes a delivery with this failure. It returns undefined if a limit was reached.
export async function selects(retry: Retry, failure: Failure, signal: AbortSignal): Promise<boolean | undefined> {
  const { all: _, ...filter } = retry.filter
  if (retry.handlers !== undefined) return await selectsAtHandlers(filter, retry.handlers, failure, signal)

  // A filter describes only one of the earlier attempts, so this asks about a wider selection.
  const { error_class = 'timeout', response_status, ...wider } = filter
  const describesOther = error_class !== 'timeout' || response_status !== undefined
  if ('error_class' in failure && describesOther) {
    const found = await selectsAny({ filter: { ...wider, ...failure } }, signal)
    return found === false ? false : undefined
  }

  const contradicts = Object.entries(failure).some(
    ([name, value]) => (filter[name as keyof typeof filter] ?? value) !== value
  )
  return contradicts ? false : await selectsAny({ filter: { ...filter, ...failure } }, signal)
}

// A job with handlers takes no filter on deliveries. So list those with the failure, and ask about their messages.
async function selectsAtHandlers(filter: Filter, handlers: string[], failure: Failure, signal: AbortSignal) {
  const { source, message_type, from, to } = filter
  const handler = handlers.length === 1 ? handlers[0] : undefined
  const query = { source, message_type, from, to, handler, ...failure, limit: maxListed }
  const statuses = ['FAILED', 'MANUAL_REQUIRED'] as const
  const pages = await Promise.all(
    statuses.map(status => call('get', '/deliveries', { query: { ...query, status }, signal }))
  )

  const candidates = pages
    .flatMap(page => page.items)
    .filter(d => handlers.includes(d.handler) && (filter.messages?.includes(d.message) ?? true))
  let isComplete = pages.every(page => page.next === undefined)
  for (const [name, deliveries] of Map.groupBy(candidates, d => d.handler)) {
    const messages = deliveries.map(d => d.message)
    const found = await selectsAny({ filter: { ...filter, messages }, handlers: [name] }, signal)
    if (found) return true
    if (found === undefined) isComplete = false
  }
  return isComplete ? false : undefined
}
