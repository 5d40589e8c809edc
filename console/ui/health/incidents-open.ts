// The open incidents, which can raise the level of a finding's row.
import { call, type Schemas } from '../api'
import { type Loaded, useLoad } from '../lib/load'

// referenced replaces the name of an incident's deleted source or handler, which may lead to another one by now.
export const referenced = <T extends Schemas['Incident'] | Schemas['Leftover']>(
  s: T,
  { deleted }: Schemas['Incident']
): T => (deleted === undefined ? s : { ...s, handler: s.handler && deleted, source: s.source && deleted })

// openIncidents loads every page, because the API lists the newest first and the overview shows the largest first.
async function openIncidents(signal: AbortSignal): Promise<Array<Schemas['Incident']>> {
  const all: Array<Schemas['Incident']> = []
  let cursor: string | undefined
  do {
    const page = await call('get', '/incidents', { query: { state: 'open', limit: 500, cursor }, signal })
    all.push(...page.items.map(i => referenced(i, i)))
    cursor = page.next
  } while (cursor !== undefined)
  return all
}

// useOpenIncidents polls only while a page needs them.
export const useOpenIncidents = (needed = true): Loaded<Array<Schemas['Incident']>> =>
  useLoad(async signal => (needed ? await openIncidents(signal) : []), `${needed}`, needed ? 5000 : 0)
