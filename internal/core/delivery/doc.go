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
// A file has the name of its transition, such as claim.go or reclaim.go. Begin with record.go, which has the steps that
// follow an attempt. fail.go also parks and excuses. The files pass*.go choose a lane's head with pass_rejected, and
// the files supersede*.go have the transitions of latest_only. spacing.go makes a lane that has fallen behind wait
// after an acceptance, and spacing_late.go before a spooled or fetched message. repair.go drops the automatic repairs
// of 0.5.0. columns.go lists the legal rows.
package delivery
