// Package retries decides which delivery a handler gets next when attempts fail, and how many requests may be in
// flight. docs/design/rules-retries.md states the same rules for operators, and docs/design/glossary.md has the terms.
//
// The rules do no I/O, so TestFailingApps and TestDrawnApps can run them in simulated time. internal/core/delivery
// reads the facts and stores the decisions. Without a decision, it sends a lane's oldest delivery next, which keeps the
// order.
//
// # One failing key
//
// A lane has the unfinished deliveries of one ordering key. With pass_rejected, a later delivery may pass one that
// keeps failing. That is right for a bad message, but would break the order at the end of an outage, and no status
// tells the two apart. So a lane passes in a series of attempts:
//
//  1. It waits for a grace period after its first failure.
//  2. It sends its oldest failed deliveries once more. These attempts are checks.
//  3. If they fail, it sends the later delivery immediately. An attempt out of order is a probe.
//
// After each failure, a delivery pauses: for a while, it gets only its regular retries, and no extra attempts such as
// checks. A new message usually passes it unchecked then, but waits for the check if the lane has only just begun to
// fail.
//
// Here the handler has a pass_after of 5 s and a backoff from 5 s without jitter, and answers message 1 with 500:
//
//	time  what happens                                                          decided in
//	0:00  Message 1 fails. The failure is of the kind Rejected.                 failure.go
//	0:02  Message 2 arrives, and waits until the grace period ends at 0:05.     grace.go, candidates.go
//	0:05  The retry of message 1 fails, and counts as its check. Message 2      lane.go
//	      is sent as a probe, and is accepted. Message 1 has been passed.
//	0:15  The next retry of message 1 fails. It pauses for 5 s.                 early.go
//	0:17  Message 3 arrives and is sent without a check, because a new          checks.go
//	      message doesn't wait for the pause of one that has been passed.
//	0:25  Message 4 arrives after the pause. So message 1 is checked first,     checks.go, lane.go
//	      which uses up no retry, and then message 4 is sent.
//	later The app is fixed, and accepts a retry or a sample of message 1.       early.go, handler.go
//	      That wakes the handler's other failed deliveries.
//
// Two things change that. If other keys fail too and nothing is accepted, the grace period is 45 s (outage.go). And a
// delivery that can't be sent soon, because the handler has named a time or it has few retries, is passed without a
// check (checks.go).
//
// # A key that has fallen behind
//
// After an acceptance, a lane with a backlog waits for its [Spacing], so that an app which answers first has time for
// its work. Here three messages arrive at 0:00, 0:03 and 1:00, while the app is down until 5:00:
//
//	time    what happens
//	5:00.0  Message 1 is accepted. The app would have had 3 s until message 2, so the lane waits for 1.5 s.
//	5:01.5  Message 2 is accepted. The app would have had 57 s, so the lane waits for the maximum of 2 s.
//	5:03.5  Message 3 is accepted. The lane is empty, so a new message would be sent immediately.
//
// # The number of slots
//
// A slot is room for one request in flight. Each instance computes a handler's slots in three steps, in
// processor/slots.go:
//
//  1. [Rise] proposes a number from concurrency to max_concurrency. Without max_concurrency, it is the concurrency.
//  2. [Limit] lowers that number to what the handler answers within its timeout. After timeouts, it replaces the
//     number with one of its own, which is never above the concurrency.
//  3. The processor's readLimit lowers the number of claims further, if the database has been slow to load messages.
//
// So the lowest of the three wins. If Rise proposes 64, and the app answers one request a second with a timeout of
// 30 s, Limit leaves 30. A readLimit of 12 would leave 12. Without pass_rejected, the first two steps are skipped.
//
// # One rise
//
// Here the handler has a concurrency of 10, a max_concurrency of 64 and a backlog, and its app takes 200 ms:
//
//	time  what happens                                                          decided in
//	0:00  10 slots are in use. A round of 100 answers gives the baseline,       round.go, ramp_up.go
//	      which is the app's mean time and share of failures.
//	0:02  The slots ramp up to 14, 18 and 20, and another round is measured.    ramp_up.go
//	0:04  That round was as quick as the baseline, so they ramp up to 40.       ramp_up.go
//	0:08  After a further round they reach 64, and stay during the cool-down.   ramp_up.go
//	1:00  The slots return to 10, and everything begins again.                  rise.go
//
// Four things can end a ramp-up early:
//
//   - If the app already gets a backlog faster than the provider has sent it, no slots are added (pace.go).
//   - If the answers get slower, the latest doubling is undone, and the cool-down begins (ramp_up.go).
//   - If requests in added slots fail or hang, the slots return to 10. For 15 minutes, they may then reach only half of
//     the number that was too high. That is a setback (failure_score.go, rise.go).
//   - If the app's quota seems to be used up, the setback allows no ramp-up at all. The failures are excused, so they
//     use up no retry and nothing passes them (lead.go).
package retries
