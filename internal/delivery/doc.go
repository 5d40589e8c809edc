// Package delivery is the state machine of deliveries. It has every statement that writes the tables delivery and lane.
// docs/design/states.md lists each transition with its guard.
//
//	create ──▶ PENDING ──claim──▶ PROCESSING ──finish──▶ DONE
//	            ▲    ▲              │   ▲  │
//	     advance│    └───release────┤   │  └──park──▶ MANUAL_REQUIRED ──discard──▶ DISCARDED
//	            │      fail, reclaim▼   │claim              │
//	create ──▶ WAITING              FAILED                  └──retry──▶ PENDING, or WAITING in a lane
//
//	DONE, DISCARDED ──replay──▶ PENDING, or WAITING in a lane
//
// These are the usual paths. For example, a release returns a retry to FAILED, and an operator may retry a FAILED
// delivery too. A DONE or DISCARDED delivery is a row of the table outcome. Only a result with the claim's token, or
// the reclaim after its lease, ends a claim. Any other result is stale: it is kept as an attempt, and changes nothing.
//
// A transaction takes its locks in this order:
//  1. the replay locks of messages, sorted
//  2. lanes, sorted and all at once, which covers their waiting deliveries; it advances them before it commits
//  3. the events that get another API version and then the keys of new messages, or the deliveries whose claims it ends
//  4. the objects of latest_only, sorted
//  5. other deliveries that aren't claimed
//
// Business keys are sorted too. An insert takes them after 3, a replay after 4, and a discard after 5. Claims, wakes
// and reviews skip locked deliveries and lanes. Only supersede may need a further lane late, after a change of the
// ordering; pg.Pool.Persist then repeats a transaction that has deadlocked.
//
// The files are the transitions. Begin with record, which has the steps that follow an attempt.
//   - create, create_parked: a new message gets its deliveries
//   - claim, claim_next, claim_pending, claim_tenants, claim_lease: an instance or a worker may attempt one
//   - record, record_commit, record_stale: the results of attempts, which lead to the next three
//   - finish, fail, release: it was accepted; it is retried or parked; it wasn't sent
//   - reclaim: its lease has expired
//   - retry, discard, replay, operator: an operator acts on one delivery, or a job on many
//   - discard_orphans: its handler was deleted
//   - advance, step_back, rebuild: a lane gets its next head, gives way to an earlier message, or is repaired
//   - pass, pass_review, pass_read, pass_row, pass_write: with pass_rejected, a later delivery goes first
//   - wake, wake_sample: a failed delivery gets an attempt before its retry is due
//   - supersede, supersede_rules, supersede_record, supersede_stored: with latest_only, a newer state replaces it
//
// The other files support them:
//   - store, args, columns: what the package needs of others, shared arguments, and the legal rows
//   - lane, lane_blocked, bizkey, late_arrival, late_keys: lanes, business keys and late arrivals
//   - delay, tenant, future_times: changes that leave the status as it is
package delivery
