// Calls of the operators' API, with the types of openapi.yaml.

import type { components, paths } from './api.d'
import { confirmSecret } from './confirm-secret'
import { outdate } from './lib/fresh'
import { report, withdraw } from './lib/reports'

export type Schemas = components['schemas']

// root is the path prefix under which a proxy serves inboxd, such as /inboxd. It is usually empty.
export const root = new URL('..', document.querySelector('script')!.src).pathname.slice(0, -1)

export class ApiError extends Error {
  constructor(
    readonly problem: Schemas['Problem'],
    readonly ofRead = false // the request would have changed nothing, so it can be repeated
  ) {
    super(problem.detail ?? problem.title)
  }
}

// failure is an error without a response.
export const failure = (title: string, detail: string, ofRead = false): ApiError =>
  new ApiError({ type: 'urn:inboxd:problem:unavailable', title, status: 0, detail }, ofRead)

const invalid = (title: string, detail: string) =>
  new ApiError({ type: 'urn:inboxd:problem:invalid', title, status: 422, detail })

// parseObject parses JSON that the user typed. On invalid input it throws the same error type as an API call.
export function parseObject(text: string): Record<string, unknown> {
  try {
    return JSON.parse(text)
  } catch (e) {
    throw invalid('The settings aren’t valid JSON', (e as Error).message)
  }
}

// parseNumber parses a number that the user typed. Plain JavaScript would send 0 for an empty field and null for a word.
export function parseNumber(field: string, text: string): number {
  if (!/^-?\d*\.?\d+$/.test(text)) throw invalid(field, 'must be a number, such as 20 or 0.5.')
  return Number(text)
}

type Verb = 'get' | 'post' | 'patch' | 'delete'
type Operation<P extends keyof paths, V extends Verb> = V extends keyof paths[P] ? paths[P][V] : never
type Json<R> = R extends { content: { 'application/json': infer A } } ? A : undefined
type Answer<O> = O extends { responses: infer R }
  ? { [S in keyof R & (200 | 201 | 204)]: Json<R[S]> }[keyof R & (200 | 201 | 204)]
  : never
type Body<O> = O extends { requestBody?: { content: { 'application/json': infer B } } } ? B : undefined
type Query<O> = O extends { parameters: { query?: infer Q } } ? Q : undefined

export type GetResult<P extends keyof paths> = Answer<Operation<P, 'get'>>
export type GetOptions<P extends keyof paths> = Options<Operation<P, 'get'>>
export type Path = keyof paths

export interface Options<O> {
  path?: Record<string, string>
  query?: Query<O> | undefined
  body?: Body<O>
  signal?: AbortSignal
}

export async function call<P extends keyof paths, V extends Verb>(
  verb: V,
  path: P,
  o: Options<Operation<P, V>> = {}
): Promise<Answer<Operation<P, V>>> {
  return (await send(
    verb,
    path.replace(/{(\w+)}/g, (_, name: string) => encodeURIComponent(o.path?.[name] ?? '')),
    o
  )) as Answer<Operation<P, V>>
}

const patience = 20e3 // milliseconds

// awaited reports an answer that takes long, until it arrives. It doesn't give up, because a change may still succeed.
export function awaited<T>(answer: Promise<T>, isRead: boolean): Promise<T> {
  const detail = isRead ? 'This page may be incomplete or out of date.' : 'The request may still succeed.'
  const what = failure('inboxd hasn’t answered yet.', detail, isRead)
  const timer = setTimeout(() => report({ what, lasting: true }), patience)
  return answer.finally(() => {
    clearTimeout(timer)
    withdraw(one => one.what === what)
  })
}

interface Sending {
  query?: unknown
  body?: unknown
  signal?: AbortSignal
  token?: string
  bytes?: boolean // return the response as bytes
  headOnly?: boolean // return nothing, as soon as the response begins
  confirmed?: boolean
}

// send is the untyped form of call, and the place that every request passes. It reports a response's warnings, and each
// failure that isn't a refusal. A refusal is an answer that the caller may expect; it is reported if nobody catches it.
// After a request that may have changed something, all data is loaded again.
export async function send(verb: string, path: string, o: Sending = {}): Promise<unknown> {
  const isDryRun = [o.body, o.query].some(part => (part as { dry_run?: boolean } | undefined)?.dry_run === true)
  const isRead = verb === 'get' || isDryRun || o.signal !== undefined // nobody aborts a change
  const request = `${verb} ${path} ${isRead}`
  const tell = (what: ApiError | string) => {
    const end = report({ what, request })
    o.signal?.addEventListener('abort', end)
  }

  try {
    const answer = await awaited(exchange(verb, path, o, isRead), isRead)
    withdraw(one => one.request === request)
    if (verb !== 'get') warningsIn(answer).forEach(tell) // an object's page shows the warnings that it always has
    if (!isRead) outdate('change')
    return answer
  } catch (e) {
    if (!(e instanceof ApiError)) throw e

    const { status, confirmable, errors = [], sign_in } = e.problem
    if (confirmable === true && (await confirmSecret(errors))) return send(verb, path, { ...o, confirmed: true })
    if (status === 401) dispatchEvent(new CustomEvent('signed-out', { detail: sign_in }))
    if (status === 0 || status >= 500) tell(e)
    if (!isRead && (status === 0 || status >= 500)) outdate('change')
    throw e
  }
}

// warningsIn returns the warnings of a response, and of the source or handler in it.
function warningsIn(answer: unknown): string[] {
  type Warned = { warnings?: string[]; secret_warning?: string; source?: Warned; handler?: Warned } | undefined
  const top = answer as Warned
  return [top, top?.source, top?.handler].flatMap(part => [part?.secret_warning ?? [], part?.warnings ?? []].flat())
}

// searchParams omits parameters without a value, and repeats a parameter for each value of a list.
export const searchParams = (query: object): URLSearchParams =>
  new URLSearchParams(
    Object.entries(query)
      .flatMap(([name, values]) => [values ?? ''].flat().map((value: unknown) => [name, String(value)]))
      .filter(([, value]) => value !== '')
  )

async function exchange(verb: string, path: string, o: Sending, isRead: boolean): Promise<unknown> {
  const query = searchParams(o.query ?? {})
  const unanswered = (e: unknown): never => {
    if (o.signal?.aborted === true) throw e
    const detail = isRead
      ? 'This page may be incomplete or out of date.'
      : 'The request may have succeeded, so check before you try again.'
    throw failure('inboxd doesn’t answer.', detail, isRead)
  }
  const response = await fetch(root + '/api/v1' + path + (query.size > 0 ? '?' + query : ''), {
    method: verb.toUpperCase(),
    signal: o.signal ?? null,
    headers: {
      ...(o.token === undefined ? {} : { Authorization: 'Bearer ' + o.token }),
      ...(o.body === undefined ? {} : { 'Content-Type': 'application/json' }),
      // With this header the API refuses a secret that looks like a placeholder, so the user is asked first.
      ...(o.body === undefined || o.confirmed === true ? {} : { Prefer: 'handling=strict' })
    },
    body: o.body === undefined ? null : JSON.stringify(o.body)
  }).catch(unanswered)
  if (response.ok && o.headOnly === true) return await response.body?.cancel()
  if (response.ok && o.bytes === true) return new Uint8Array(await response.arrayBuffer().catch(unanswered))
  if (response.ok) return response.status === 204 ? undefined : await response.json().catch(unanswered)

  const said = await response.json().catch(() => undefined)
  o.signal?.throwIfAborted()
  // The HTTP server refuses these before the API sees them.
  if (response.status === 414 || response.status === 431)
    throw invalid('The input is too long.', 'Check the page’s address, or what you have pasted.')

  const ofProxy: Schemas['Problem'] = {
    type: 'urn:inboxd:problem:unavailable',
    title: `Answer ${response.status}`,
    status: response.status,
    detail: 'The response came from a proxy, not from inboxd.'
  }
  throw new ApiError(typeof said?.title === 'string' ? said : ofProxy, isRead)
}
