// Whether a retry can overwrite a newer state. The command line has the same rule, in replay_overtaken.go.
//
// A retry puts a failed delivery back into its lane, ahead of the newer ones that wait there. So it can overwrite only a
// message that has overtaken it.
import { call, type GetOptions, type Schemas } from '../api'

type Delivery = Schemas['Delivery']
type Query = NonNullable<GetOptions<'/deliveries'>['query']>

const maxPages = 5
const maxKeysAsked = 20 // more keys usually mean an outage, and one search for all of them is then shorter
const receiptSlack = 5000 // how many milliseconds earlier a message with a higher number may have been received

const laneOf = (d: Delivery): string => JSON.stringify([d.handler, d.source, d.ordering_key])
const isNewer = (a: Delivery, b: Delivery): boolean => BigInt(a.message) > BigInt(b.message)
const isLate = (d: Delivery): boolean => d.status === 'MANUAL_REQUIRED' && d.last_error_class === 'late'

// mayBeOvertaken reports whether the handler has got a newer message of a key that the retry selects. If a limited
// number of requests doesn't settle that, it assumes so. Late deliveries don't count, because they have their own note.
export async function mayBeOvertaken(
  retry: Schemas['JobFilter'],
  handler: string,
  signal: AbortSignal
): Promise<boolean> {
  // A condition that is left out here only widens the search.
  const { source, message_type, ordering_key, tenant, last_error_class, last_response_status, from, to } = retry
  const query = {
    handler,
    source,
    message_type,
    ordering_key,
    tenant,
    last_error_class,
    last_response_status,
    from,
    to
  }
  const failed = await list(query, retry.failed ? ['MANUAL_REQUIRED', 'FAILED'] : ['MANUAL_REQUIRED'], signal)
  if (failed === undefined) return true

  const oldest = new Map<string, Delivery>()
  for (const d of failed.filter(d => d.ordering_key !== undefined && !isLate(d))) {
    const other = oldest.get(laneOf(d))
    if (other === undefined || isNewer(other, d)) oldest.set(laneOf(d), d)
  }
  const overtakes = (d: Delivery) => isNewer(d, oldest.get(laneOf(d)) ?? d)

  for (const search of searchesFor([...oldest.values()])) {
    const sent = await list({ ...search, handler }, ['PROCESSING', 'DONE'], signal)
    if (sent === undefined || sent.some(overtakes)) return true
  }
  return false
}

function searchesFor(oldest: Delivery[]): Query[] {
  const since = (of: Delivery[]) =>
    new Date(Math.min(...of.map(d => Date.parse(d.received_at))) - receiptSlack).toISOString()
  if (oldest.length > maxKeysAsked) return [{ from: since(oldest) }]
  return oldest.map(d => ({ source: d.source, ordering_key: d.ordering_key, from: since([d]) }))
}

// list returns undefined if there are too many pages.
async function list(
  query: Query,
  statuses: Array<Delivery['status']>,
  signal: AbortSignal
): Promise<Delivery[] | undefined> {
  const found: Delivery[] = []
  for (const status of statuses) {
    let cursor: string | undefined
    for (let pages = 0; pages === 0 || cursor !== undefined; pages++) {
      if (pages === maxPages) return undefined
      const page = await call('get', '/deliveries', { query: { ...query, status, cursor, limit: 500 }, signal })
      found.push(...page.items)
      cursor = page.next
    }
  }
  return found
}
