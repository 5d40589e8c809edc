// The words for the actions in the audit.
import type { Schemas } from '../api'
import { capital } from '../lib/format'

// verbLabels maps the verb of an audit action to its label.
const verbLabels: Record<string, string> = {
  accept: 'accepted',
  adopt: 'adopted',
  cancel: 'cancelled',
  change: 'changed',
  check: 'checked',
  create: 'created',
  delete: 'deleted',
  discard: 'discarded',
  dismiss: 'dismissed',
  done: 'marked as delivered',
  dry_run: 'compared secrets in a dry run',
  erase: 'erased',
  expire: 'expired',
  hold: 'held',
  lift: 'no longer held',
  pass: 'passed',
  rekey: 're-encrypted with a new key',
  release: 'tenant released',
  reopen: 'reopened',
  replay: 'replayed',
  retry: 'retried',
  revoke: 'revoked',
  'secret.add': 'secret added',
  'secret.retire': 'secret retired',
  'secret.rotate': 'secret replaced',
  set: 'set',
  sign_in: 'signed in',
  test: 'tested'
}

// actionWords splits an action into the words before and after the name of its object, such as "Source" and "created".
export function actionWords(action: string): [kind: string, verb: string] {
  const [kind = '', ...rest] = action.split('.')
  const verb = rest.join('.')
  if (action === 'gaps.cancel') return ['Gap check', 'cancelled']
  return [capital(kind), Object.hasOwn(verbLabels, verb) ? verbLabels[verb]! : verb]
}

// changedFields names the fields that differ before and after an entry.
export function changedFields(e: Schemas['AuditEntry']): string[] {
  const [a, b] = [e.before ?? {}, e.after ?? {}] as Array<Record<string, unknown>>
  return [...new Set([...Object.keys(a!), ...Object.keys(b!)])].filter(
    k => JSON.stringify(a![k]) !== JSON.stringify(b![k])
  )
}

// switches has the verbs for the changes that turn something on or off.
const switches: Record<string, [field: string, ifTrue: string, ifFalse: string]> = {
  'handler.change': ['paused', 'paused', 'resumed'],
  'source.change': ['enabled', 'enabled', 'disabled']
}

// entryWords is like actionWords, but tells a pause from a resume, which the API records as the same action.
export function entryWords(e: Schemas['AuditEntry']): [kind: string, verb: string] {
  const [kind, verb] = actionWords(e.action)
  const [field = '', ifTrue, ifFalse] = switches[e.action] ?? []
  const fields = changedFields(e)
  if (!fields.includes(field)) return [kind, verb]
  const switched = (e.after as Record<string, unknown> | undefined)?.[field] ? ifTrue! : ifFalse!
  return [kind, fields.length > 1 ? `${verb} and ${switched}` : switched]
}
