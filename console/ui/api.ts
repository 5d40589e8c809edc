// Calls of the operators' API, with the types of openapi.yaml.

import type { components, paths } from './api.d'
import { confirmSecret } from './confirm-secret'

export type Schemas = components['schemas']

// root is the path prefix under which a proxy serves inboxd, such as /inboxd. It is usually empty.
export const root = new URL('..', document.querySelector('script')!.src).pathname.slice(0, -1)

export class ApiError extends Error {
  constructor(readonly problem: Schemas['Problem']) {
    super(problem.detail ?? problem.title)
  }
}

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

export const noResponse = 'inboxd doesn’t answer.'

// send is the untyped form of call. It can also send a bearer token and read the response as bytes.
export async function send(
  verb: string,
  path: string,
  o: {
    query?: unknown
    body?: unknown
    signal?: AbortSignal
    token?: string
    bytes?: boolean
    confirmed?: boolean
  } = {}
): Promise<unknown> {
  const query = new URLSearchParams(
    Object.entries(o.query ?? {})
      .filter(([, v]) => v !== undefined && v !== '')
      .map(([k, v]) => [k, String(v)])
  )
  const unanswered = (e: unknown): never => {
    if (o.signal?.aborted === true) throw e
    const detail =
      noResponse + (verb === 'get' ? '' : ' The request may have succeeded, so check before you try again.')
    throw new ApiError({ type: 'urn:inboxd:problem:unavailable', title: 'No answer', status: 0, detail })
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
  if (response.ok && o.bytes === true) return new Uint8Array(await response.arrayBuffer().catch(unanswered))
  if (response.ok) return response.status === 204 ? undefined : await response.json().catch(unanswered)
  const said = await response.json().catch(() => undefined)
  const problem: Schemas['Problem'] =
    typeof said?.title === 'string'
      ? said
      : {
          type: 'urn:inboxd:problem:unavailable',
          title: `Answer ${response.status}`,
          status: response.status,
          detail: 'The response came from a proxy, not from inboxd.'
        }
  if (problem.confirmable === true && (await confirmSecret(problem.errors ?? [])))
    return send(verb, path, { ...o, confirmed: true })
  if (response.status === 401) dispatchEvent(new CustomEvent('signed-out', { detail: problem.sign_in }))
  throw new ApiError(problem)
}
