package retention

import "github.com/inboxd/inboxd/inbox"

// longDays is the longest period that works on a small server with PostgreSQL's default number of locks. Each day has
// three partitions, and many statements lock them all.
const longDays = 365

// LongPeriodRisk is the sentence for an operator who keeps data for longer.
const LongPeriodRisk = "Keeping data for over a year can use up PostgreSQL's locks and stop all deliveries, so raise " +
	"max_locks_per_transaction or use the archive, as docs/retention.md#long-periods explains."

// LongPeriodWarnings has a warning if a source's messages or outcomes get a new period that is long or unlimited.
func LongPeriodWarnings(before, after inbox.Retention) []string {
	becomesLong := func(from, to int) bool { return to != from && (to == 0 || to > longDays) }
	if becomesLong(before.MessageDays, after.MessageDays) || becomesLong(before.OutcomeDays, after.OutcomeDays) {
		return []string{LongPeriodRisk}
	}
	return nil
}
