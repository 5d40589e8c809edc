package doctor

import (
	"context"
	"fmt"
)

// locks reports partitions that will soon use up PostgreSQL's locks. It counts those that exist, because parked
// deliveries and restored days keep partitions beyond every source's period.
func (e *examination) locks(ctx context.Context, store Store) {
	table, err := store.LockTable(ctx)
	if err != nil {
		e.checkFailed("the size of PostgreSQL's lock table", err)
		return
	}
	if !table.RunsLow() {
		return
	}

	setting := table.SettingFor(2 * table.Used)
	e.report(severityError, "locks_short",
		fmt.Sprintf("The partitions of %d past days need %d of PostgreSQL's %d locks, and each further day needs %d.",
			table.PastDays, table.Used, table.Size(), table.PerDay),
		"When they no longer fit, nothing is delivered. Raise max_locks_per_transaction, on standbys first, and restart "+
			"PostgreSQL. Or let old days expire: shorten long retention periods and use the archive, and retry or "+
			"discard old parked deliveries, each of which keeps its day.",
		psql(fmt.Sprintf("ALTER SYSTEM SET max_locks_per_transaction = %d", setting)))
}
