// Creating a handler with the safeguards that the server recommends for its sources.
import { ApiError, call, type Schemas } from '../api'
import { subscribes } from './handlers'

type NewHandler = Schemas['NewHandler']
type Plan = Schemas['Connected']

// WrittenFor says whose requests an app expects.
export type WrittenFor = 'provider' | 'inboxd'

// Created is a new handler, with what the user must know about its settings.
export type Created = Schemas['CreatedHandler'] & { warnings: string[] }

const isHTTP = (h: NewHandler) => /^https?:/i.test(h.url ?? '')

// placeholderURL stands for a queue or a pull handler in a dry run, which needs an http or https URL but never calls it.
// The server may allow only some hosts, so the host of another handler is the first choice.
async function placeholderURL(): Promise<string> {
  const { items } = await call('get', '/handlers')
  return items.map(h => /^https?:\/\/[^/?#@]+(?=[/?#]|$)/.exec(h.url)?.[0]).find(Boolean) ?? 'https://app.invalid'
}

const futureSources =
  'The safeguards were chosen for the sources that exist now. After you add a source, run: inboxd doctor --production'

// createHandler creates a handler in one request, so that it gets no message before it has its safeguards.
export async function createHandler(h: NewHandler, writtenFor: WrittenFor, safeguards: boolean): Promise<Created> {
  const { plans, refusals } = safeguards ? await dryRuns(h) : { plans: [], refusals: [] }
  const body = { ...settingsOf(plans, h, writtenFor), ...h, as_provider: writtenFor === 'provider' }
  const made = await call('post', '/handlers', { body })
  // The response has the only copy of the secret, so nothing below may fail.
  const missing = await review(made.handler, writtenFor, safeguards).catch((e: Error) => [
    `The handler’s safeguards weren’t checked: ${e.message}`
  ])

  // The form has already asked for whom the app was written.
  const isAnswered = (text: string) => writtenFor === 'inboxd' && text.endsWith('--as-provider')
  const own = (made.handler.warnings ?? []).filter(text => !isAnswered(text))
  const warnings = [...refusals, ...own, ...missing]
  if (safeguards && h.sources?.includes('*')) warnings.push(futureSources)
  return { ...made, warnings: [...new Set(warnings)] }
}

// dryRuns asks what POST /connect would choose for each of the handler's sources that receive webhooks.
async function dryRuns(h: NewHandler): Promise<{ plans: Plan[]; refusals: string[] }> {
  const sources = (await call('get', '/sources')).items.filter(
    s => s.provider !== 'outbox' && s.queue === '' && subscribes({ sources: h.sources ?? ['*'] }, s.name)
  )
  const alike = Map.groupBy(sources, s => JSON.stringify([s.provider, s.variant, s.settings]))
  const url = isHTTP(h) ? h.url! : await placeholderURL()
  const plans: Plan[] = []
  const refusals: string[] = []
  for (const [first] of alike.values()) {
    const { name, provider } = first!
    try {
      plans.push(
        await call('post', '/connect', { body: { source: { name, provider }, handler: h.name, url, dry_run: true } })
      )
    } catch (e) {
      // If the handler's name or URL is the cause, creating it fails too. A source without a usable sheet must not
      // prevent the handler.
      if (!(e instanceof ApiError) || ![409, 422].includes(e.problem.status)) throw e
      refusals.push(`No safeguards were chosen for the source ${name}. ${e.message}`)
    }
  }
  return { plans, refusals }
}

// settingsOf merges the plans. Each omits its defaults, so the handler has a setting if any of them has it.
function settingsOf(plans: Plan[], h: NewHandler, writtenFor: WrittenFor): Partial<NewHandler> {
  const merged: NewHandler = Object.assign({}, ...plans.map(p => p.configuration.handlers[0]))
  const { url: _, check_answer, ...settings } = merged
  if (isHTTP(h)) return writtenFor === 'provider' ? { ...settings, check_answer } : settings
  // Only an HTTP handler has answers to keep, and workers need no breaker.
  const { keep_answers: _kept, breaker_failures, ...shared } = settings
  return h.pull ? shared : { ...shared, breaker_failures }
}

// limitsOrder has the kinds of a source's findings that make the summary's sentence on order less true.
const limitsOrder = ['no_parent_key', 'no_ordering']

// review accepts that an app for inboxd lacks as_provider. It returns the other findings, unless the user wants none.
async function review(h: Schemas['Handler'], writtenFor: WrittenFor, safeguards: boolean): Promise<string[]> {
  // An app that was written for the provider may also expect that its answer decides.
  const sourceKinds = h.as_provider ? [...limitsOrder, 'answer_decides'] : limitsOrder
  const isAccepted = (f: Schemas['Finding']) => f.kind === 'answer_decides' && f.severity === 'note'
  const open = (await call('get', '/safeguards')).items.filter(f =>
    f.handler
      ? f.handler === h.name && f.severity !== 'note'
      : f.source !== undefined && subscribes(h, f.source) && sourceKinds.includes(f.kind) && !isAccepted(f)
  )
  const intended = open.find(f => f.kind === 'no_as_provider' && writtenFor === 'inboxd')
  if (intended) await call('post', '/safeguards/accept', { body: { id: `${intended.kind}:${h.name}` } })
  return open.filter(f => safeguards && f !== intended).map(warningOf)
}

// The handler's own warnings already say why its app's check fails, so that finding adds only the remedy.
function warningOf(f: Schemas['Finding']): string {
  const remedy = 'Let the app check inboxd’s signature instead. This prints a secret for it:'
  return [f.problem, f.kind === 'app_check_fails' ? remedy : f.effect, ...f.commands].join(' ')
}
