// Which incidents are the latest of their subjects, and what still waits for a person after them.
import { call, type Schemas } from '../api'
import { useLoad } from '../lib/load'
import { isOutsideHealth, needsAttention } from './finding-kinds'

type Incident = Schemas['Incident']
type Finding = Schemas['Finding']
type Filter = { source: string | undefined; handler: string | undefined }

const ownerOf = (s: Incident | Finding): string =>
  s.handler ? 'handler ' + s.handler : s.source ? 'source ' + s.source : ''

function firstOfEach(newestFirst: Incident[]): string[] {
  return [...Map.groupBy(newestFirst, ownerOf).values()].map(some => some[0]!.id)
}

// searchLatest reads the list from its start, until it has seen the subject of each shown incident.
async function searchLatest(shown: Incident[], filter: Filter, signal: AbortSignal): Promise<string[]> {
  const unseen = new Set(shown.map(ownerOf))
  const all: Incident[] = []
  let cursor: string | undefined
  while (unseen.size > 0) {
    const page = await call('get', '/incidents', { query: { ...filter, cursor, limit: 500 }, signal })
    all.push(...page.items)
    for (const incident of page.items) unseen.delete(ownerOf(incident))

    cursor = page.next
    if (cursor === undefined) break
  }
  return firstOfEach(all)
}

// useLatest returns the ids of the subjects' latest incidents. If the page may omit newer ones, it asks the API.
export function useLatest(shown: Incident[], filter: Filter, omitsNewer: boolean): string[] {
  const sought = omitsNewer ? shown : []
  const found = useLoad(signal => searchLatest(sought, filter, signal), sought.map(i => i.id).join())
  return omitsNewer ? (found.data ?? []) : firstOfEach(shown)
}

// An outage of the installation leaves these findings at its sources.
const leftByOutage = ['source_unstored', 'requests_not_kept']

// waitingAfter returns the current findings that need a person, for a subject's latest incident. Those of its health
// come first.
export function waitingAfter(incident: Incident, findings: Finding[]): Finding[] {
  const owner = ownerOf(incident)
  const isRelated = (f: Finding) => ownerOf(f) === owner || (owner === '' && leftByOutage.includes(f.kind))
  const wasRefused = (f: Finding) => f.kind === 'requests_quarantined' && incident.kind === 'source_refusing'
  const waiting = findings.filter(f => isRelated(f) && (needsAttention(f) || wasRefused(f)))
  return [...waiting.filter(f => !isOutsideHealth(f)), ...waiting.filter(isOutsideHealth)]
}
