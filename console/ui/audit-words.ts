// The words for the actions in the audit.
import { capital } from './lib/format'

// verbLabels maps the verb of an audit action to its label.
const verbLabels: Record<string, string> = {
  accept: 'accepted',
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
  return [capital(kind), verbLabels[verb] ?? verb]
}
