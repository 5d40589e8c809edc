// Turns findings and open incidents into a list of things to do, the most urgent first.
import type { Schemas } from '../api'
import { secretReasons } from '../sources/refusal-reasons'
import { isOutsideHealth, needsAttention } from './finding-kinds'

type Finding = Schemas['Finding']
type Incident = Schemas['Incident']
type Action = Schemas['FindingAction']

// Subject is what a row is about. Without a source and a handler, that is the installation.
export type Subject = Pick<Finding, 'kind' | 'source' | 'handler'>

// Row is one thing to do. Findings of one subject share a row if they have the same next step.
export interface Row {
  key: string
  subject: Subject
  findings: Finding[] // most severe first; empty if they have ended, or if only an incident is open
  siblings: Finding[] // all findings of its subject
  incident?: Incident
}

// subjectOf returns the path of the subject's page, or the kind for the installation.
export const subjectOf = (s: Subject): string =>
  s.handler ? '/handlers/' + s.handler : s.source ? '/sources/' + s.source : s.kind

// mainAction returns the action that fixes a finding. A ping fixes nothing, so it is the last choice. An alternative
// such as "This is intended" isn't among the commands, and is never chosen: the operator should read the explanation.
export function mainAction(f: Finding, siblings: Finding[]): Action | undefined {
  if (needsSecret(f, siblings)) return undefined // verifying again can't work yet

  const steps = f.actions?.filter(a => f.commands.includes(a.command)) ?? []
  return steps.find(a => a.operation !== 'PingHandler') ?? steps[0]
}

export const needsHandler = (f: Finding): boolean => f.needs === 'handler'

// somePass reports whether a source would now accept requests that it has refused.
export const somePass = (siblings: Finding[]): boolean => siblings.some(f => f.kind === 'requests_acceptable')

// needsSecret reports whether a source refuses requests until it gets another secret. The reason alone doesn't show
// that, because some sources verify with keys that they fetch from their provider. If some refused requests would
// pass now, the secret is probably right, and the latest request was a stranger's.
export const needsSecret = (f: Finding, siblings: Finding[]): boolean => f.needs === 'secret' && !somePass(siblings)

// mayStillBeWrong reports whether a source was changed after a refusal that another secret could fix, and nothing shows
// yet that the change has helped.
export const mayStillBeWrong = (f: Finding, siblings: Finding[]): boolean =>
  f.kind === 'source_unconfirmed' && secretReasons.includes(f.cause ?? '') && !somePass(siblings)

function keyOf(f: Finding, siblings: Finding[]): string {
  if (needsSecret(f, siblings)) return `${subjectOf(f)} secret`

  const step = mainAction(f, siblings)?.command ?? (needsHandler(f) ? f.commands[0] : f.kind)
  return `${subjectOf(f)} ${step}`
}

export const levels = ['error', 'warning', 'waiting', 'note'] as const
export type Level = (typeof levels)[number]

// levelOf returns a row's urgency. An open incident can raise it above the severity of the findings.
export function levelOf({ findings, incident }: Pick<Row, 'findings' | 'incident'>): Level {
  const severity = findings[0]?.severity
  if (severity === 'error' || incident?.severity === 'critical') return 'error'
  if (severity === 'warning') return 'warning'
  if (findings.some(needsAttention)) return 'waiting'
  return incident === undefined ? 'note' : 'warning'
}

// size orders the rows of one level. A critical incident of the installation affects everything.
function size({ incident: i }: Row): number {
  if (i === undefined) return -1
  const affectsAll = !i.handler && !i.source && i.severity === 'critical'
  return affectsAll ? Number.MAX_SAFE_INTEGER : (i.affected ?? 0)
}

const byUrgency = (a: Row, b: Row): number =>
  levels.indexOf(levelOf(a)) - levels.indexOf(levelOf(b)) || size(b) - size(a)

// Kept is a row in which the operator has pressed a button. It keeps its place, even after its findings have ended.
export interface Kept {
  subject: Subject
  place: number
}

export function rowsOf(findings: Finding[], incidents: Incident[], kept: Record<string, Kept>): Row[] {
  const findingsOf = Map.groupBy(findings, subjectOf)
  const siblingsOf = (subject: Subject) => findingsOf.get(subjectOf(subject)) ?? []
  const rows: Row[] = [...Map.groupBy(findings, f => keyOf(f, siblingsOf(f)))].map(([key, some]) => ({
    key,
    subject: some[0]!,
    findings: some,
    siblings: siblingsOf(some[0]!)
  }))
  for (const [key, { subject }] of Object.entries(kept))
    if (!rows.some(row => row.key === key)) rows.push({ key, subject, findings: [], siblings: [] })

  const bySubject = Map.groupBy(rows, row => subjectOf(row.subject))
  for (const incident of incidents) {
    const row = rowFor(incident, bySubject.get(subjectOf(incident)) ?? [])
    if (row === undefined)
      rows.push({ key: 'incident ' + incident.id, subject: incident, findings: [], siblings: [], incident })
    else row.incident = incident
  }

  const sorted = rows.filter(row => !(row.key in kept)).sort(byUrgency)
  const pinned = rows.filter(row => row.key in kept).sort((a, b) => kept[a.key]!.place - kept[b.key]!.place)
  for (const row of pinned) sorted.splice(kept[row.key]!.place, 0, row)
  return sorted
}

// rowFor chooses the row that shows an incident, among those of its subject. An incident outlasts its findings by a
// minute, and must not make an unrelated note look urgent meanwhile. Only the subject's health counts, so that
// its page and the overview choose the same row.
const rowFor = (incident: Incident, rows: Row[]): Row | undefined =>
  rows.find(row => row.findings.some(f => f.kind === incident.kind)) ??
  rows.find(row => row.findings.some(f => f.severity !== 'note' && !isOutsideHealth(f))) ??
  rows.find(row => row.findings.length === 0)
