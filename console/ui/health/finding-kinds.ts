// How each kind of finding is shown in one row. The API decides what is wrong, and describes it in sentences.
import type { Schemas } from '../api'
import { count, plural } from '../lib/format'
import { reasonInBrief } from '../sources/refusal-reasons'

type Finding = Schemas['Finding']

const kinds: Record<string, [title: string, noun?: string]> = {
  // Handlers.
  handler_failing: ['Deliveries are failing', 'delivery'],
  breaker_open: ['Deliveries are failing', 'delivery'],
  handler_stalled: ['Deliveries have stalled', 'delivery'],
  handler_not_polled: ['No worker is polling', 'delivery'],
  handler_secret: ['A secret can’t be used'],
  handler_paused: ['Deliveries are paused', 'delivery'],
  handler_behind: ['Deliveries are behind', 'delivery'],
  handler_limited: ['Concurrency is limited'],
  tenant_waiting: ['A tenant is waiting'],
  deliveries_failed: ['Deliveries wait for a retry', 'delivery'],
  retry_late: ['Deliveries wait for a late retry', 'delivery'],
  deliveries_keep_failing: ['Deliveries have failed for over a day', 'delivery'],
  deliveries_parked: ['Deliveries are parked', 'delivery'],
  deliveries_discarded: ['Deliveries were discarded'],
  lease_expired: ['A lease has expired', 'delivery'],
  expression_failed: ['The expression has failed', 'message'],
  order_broken: ['Events came out of order', 'message'],
  order_swapped: ['A state may be stale', 'object'],
  handler_type_doubtful: ['A type looks mistyped'],
  types_rejected: ['The app rejects some types'],
  sent_twice: ['Messages arrive twice'],
  handler_without_source: ['Its sources were deleted'],

  // Sources.
  source_refusing: ['Requests were refused', 'request'],
  source_unstored: ['Requests weren’t stored', 'request'],
  requests_not_kept: ['Refused requests weren’t kept', 'request'],
  source_unconfirmed: ['Nothing accepted since a refusal'],
  source_secret: ['A secret or sheet can’t be used'],
  source_secret_doubtful: ['A secret looks wrong'],
  source_disabled: ['The source is disabled'],
  source_silent: ['The source is silent'],
  source_without_handler: ['The source has no handler'],
  ordering_key_missing: ['Messages have no ordering key'],
  tenants_share_order: ['Tenants share one order'],
  queue_group_shared: ['The consumer group is shared'],
  requests_while_disabled: ['Requests came while it was disabled', 'request'],
  requests_quarantined: ['Requests are in quarantine', 'request'],
  requests_acceptable: ['Refused requests would pass now', 'request'],
  queue_away: ['The queue can’t be read'],
  outbox_away: ['The outbox can’t be read'],
  queue_stalled: ['The queue has stalled'],
  outbox_stalled: ['The outbox has stalled'],
  queue_unmeasured: ['The queue isn’t measured'],
  outbox_unmeasured: ['The outbox isn’t measured'],
  queue_behind: ['The queue is behind'],
  outbox_behind: ['The outbox is behind'],
  queue_held: ['Messages can’t be read', 'message'],
  outbox_parked: ['Events are parked in the outbox', 'event'],
  queue_skipped: ['The queue removed unread messages', 'message'],
  different_bodies: ['Known ids came with other bodies', 'message'],
  messages_unrouted: ['Messages reached no handler', 'message'],
  unrouted_unmeasured: ['Unrouted messages aren’t counted'],
  gap_missing: ['Events never arrived', 'event'],
  gap_refused: ['Listed events were refused', 'event'],
  gap_check_failing: ['The gap check is failing'],
  gap_check_overdue: ['The gap check is overdue'],
  gap_unchecked: ['The gap check skipped a period'],
  gap_no_types: ['The gap check ignores all types'],
  gap_check_off: ['The gap check has no API key'],

  // The installation.
  instance_failing: ['An instance is failing'],
  instance_secrets: ['An instance can’t use secrets'],
  instance_silent: ['An instance stopped reporting'],
  task_failing: ['A background task is failing'],
  role_missing: ['No instance has a needed role'],
  no_leader: ['No instance delivers'],
  heartbeat_unknown: ['The heartbeat’s URL is unknown'],
  heartbeat_stopped: ['The heartbeat has stopped'],
  public_url_failing: ['The public URL is failing'],
  certificate_expiring: ['The certificate expires soon'],
  partitions_ending: ['Partitions are running out'],
  partitions_missing: ['Partitions are missing'],
  default_partition: ['A table has a default partition'],
  spool_stuck: ['A spool isn’t being emptied'],
  spool_held: ['Files wait in a spool'],
  spool_unwatched: ['No instance reports on a spool'],
  spool_space_low: ['A spool’s disk is almost full'],
  spool_waiting: ['A spool is being emptied'],
  copy_held: ['The database is held as a copy'],
  snapshot_held: ['A session holds an old snapshot'],
  wal_held: ['A replication slot fills the disk'],
  database_away: ['The database is unreachable'],
  database_failing: ['The database can’t be written'],
  database_read_only: ['The database is read-only'],
  connections_refused: ['The database refuses connections'],
  connections_short: ['Connections are running out'],
  locks_short: ['Locks are running out'],
  pool_full: ['The pooler’s pool is full'],
  pooler: ['inboxd connects through a pooler'],
  rights_missing: ['The database role lacks privileges'],
  tables_exposed: ['Other roles can use the tables'],
  outbox_exposed: ['Other roles can use an outbox'],
  fsync_off: ['Commits aren’t durable'],
  commit_local: ['Commits aren’t durable'],
  full_page_writes_off: ['Full page writes are off'],
  autovacuum_off: ['Autovacuum is off'],
  timeout_short: ['A database timeout is too short'],
  clock_off: ['The clocks differ'],
  schema_old: ['Migrations are missing'],
  schema_new: ['The schema is from a newer release'],
  key_file_missing: ['The key file can’t be read'],
  no_sealing_key: ['There is no encryption key'],
  secrets_plain: ['Secrets aren’t encrypted', 'secret'],
  listener_hidden: ['Providers may not reach inboxd'],
  url_unreachable: ['The public URL is unreachable'],
  kept_forever: ['Messages are kept forever'],
  path_unknown: ['Requests go to an unknown path'],
  not_examined: ['A check was skipped']
}

// These kinds can be notes, although events stay missing, stale or doubled until a person acts.
const waiting = [
  'order_broken',
  'expression_failed',
  'handler_paused',
  'sent_twice',
  'different_bodies',
  'requests_while_disabled',
  'requests_not_kept',
  'source_unstored',
  'source_disabled'
]

// needsAttention is true for errors, warnings, and the notes that wait for a person.
export const needsAttention = (f: Finding): boolean => f.severity !== 'note' || waiting.includes(f.kind)

// These kinds name a source or a handler, but aren't part of its health. So its page doesn't show them.
const outsideHealth = [
  'listener_hidden',
  'path_unknown',
  'kept_forever',
  'outbox_exposed',
  'ordering_key_missing',
  'handler_type_doubtful',
  'old_defaults'
]

export const isOutsideHealth = (f: Finding): boolean =>
  (f.handler ?? f.source) !== undefined && outsideHealth.includes(f.kind)

// titleOf returns undefined for a kind that the console doesn't know, such as one of a later release.
export const titleOf = (kind: string): string | undefined => (Object.hasOwn(kinds, kind) ? kinds[kind]![0] : undefined)

// causeOf returns the first cause that a row's findings name. A handler's cause is text, and a source's is a code.
export function causeOf(findings: Finding[]): string | undefined {
  const f = findings.find(f => f.cause)
  if (f?.cause === undefined) return undefined
  return f.handler === undefined ? reasonInBrief(f.cause) : f.cause
}

function counted(f: Finding): (Schemas['Count'] & { noun: string }) | undefined {
  const noun = kinds[f.kind]?.[1]
  return noun === undefined || f.count === undefined ? undefined : { ...f.count, noun }
}

// figureOf returns the main number of a row's findings, such as "3 deliveries", if they have one. Deliveries add up,
// because a waiting one isn't parked. Two findings can count the same requests, so the first one's number is used.
export function figureOf(findings: Finding[]): string | undefined {
  const all = findings.flatMap(f => counted(f) ?? [])
  const [first] = all
  if (first === undefined) return undefined
  if (first.noun !== 'delivery') return plural(first, first.noun)

  const sum = all.reduce((n, one) => n + one.count, 0)
  return plural({ count: sum, at_least: all.some(one => one.at_least) }, first.noun)
}

export const affectedBy = (i: Schemas['Incident'] | undefined): string | undefined =>
  i?.affected ? `${count(i.affected)} affected` : undefined
