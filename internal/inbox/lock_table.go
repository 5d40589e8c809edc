package inbox

import "fmt"

// LockTable is the size of PostgreSQL's lock table, and how much of it inboxd's partitions need. All sessions of a
// server share that table. Planning a statement locks every partition of its tables, and each of their indexes. If
// they don't fit, the statement fails with SQLSTATE 53200, and then nothing is delivered.
type LockTable struct {
	PerProcess int // max_locks_per_transaction
	Processes  int // the most connections, background processes and prepared transactions that the server allows

	PerDay   int // the partitions and indexes of one day
	Used     int // the partitions and indexes that exist
	PastDays int // the days before today that have a partition of messages
}

// The shares of the table, in percent. The rest is for other tables and sessions. The gap between the two keeps an
// accepted period from becoming a finding.
const (
	periodShare = 80
	lowShare    = 90
)

const (
	// extraDays have partitions beyond a period: today, the 14 that the leader creates ahead, one more of outcomes, and
	// one that is about to be removed.
	extraDays = 17
	// foreverDays is the period that stands for 0. No table bears an endless one, and RunsLow is true before it is full.
	foreverDays = 3650
)

// Size returns the number of objects that can be locked. It is NLOCKENTS of PostgreSQL's storage/lmgr/lock.c. Some
// servers take a few more from spare shared memory, which is not promised.
func (t LockTable) Size() int { return t.PerProcess * t.Processes }

// RunsLow reports whether the partitions will soon not fit.
func (t LockTable) RunsLow() bool { return t.Used > t.Size()*lowShare/100 }

// SettingFor returns a max_locks_per_transaction that bears a number of partitions and indexes.
func (t LockTable) SettingFor(relations int) int {
	const step = 32
	perStep := step * t.Processes * periodShare / 100
	return step * (relations/perStep + 1)
}

// longestPeriod returns the most days that a source may get. A period that needs no more partitions than exist is
// always allowed, so that an operator can take back a shorter one before its messages are deleted.
func (t LockTable) longestPeriod() int {
	borne := t.Size()*periodShare/100/t.PerDay - extraDays
	return max(borne, t.PastDays, DefaultRetention.OutcomeDays)
}

// allows reports whether a period may change. A stored one may always stay, or get shorter.
func (t LockTable) allows(from, to int) bool {
	return outlasts(from, to) || finiteDays(to) <= t.longestPeriod()
}

func finiteDays(period int) int {
	if period == 0 {
		return foreverDays
	}
	return period
}

// CheckChange refuses a longer period of messages or outcomes whose partitions won't fit. Keys have no partitions. The
// error is an *InvalidError.
func (t LockTable) CheckChange(from, to Retention) error {
	switch {
	case !t.allows(from.MessageDays, to.MessageDays):
		return t.refusal("message_days", to.OutcomeDays) // outcomes are kept at least as long
	case !t.allows(from.OutcomeDays, to.OutcomeDays):
		return t.refusal("outcome_days", to.OutcomeDays)
	}
	return nil
}

func (t LockTable) refusal(field string, period int) error {
	setting := t.SettingFor(t.PerDay * (finiteDays(period) + extraDays))
	return &InvalidError{Field: field, Detail: fmt.Sprintf("can be at most %d days on this server, or the daily "+
		"partitions would use up PostgreSQL's locks and stop all deliveries. Keep older messages in the archive "+
		"(the server's --archive), or set PostgreSQL's max_locks_per_transaction to %d and restart it",
		t.longestPeriod(), setting)}
}

// Nearest returns to, with each period that CheckChange would refuse cut to the longest that it accepts.
func (t LockTable) Nearest(from, to Retention) Retention {
	if !t.allows(from.MessageDays, to.MessageDays) {
		to.MessageDays = max(from.MessageDays, t.longestPeriod())
	}
	if !t.allows(from.OutcomeDays, to.OutcomeDays) {
		to.OutcomeDays = max(from.OutcomeDays, t.longestPeriod())
	}
	return to
}
