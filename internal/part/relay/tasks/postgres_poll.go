package tasks

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgtype"
)

// runningTransactions selects the transactions that may still commit a row, in the order of their ids.
//
// A snapshot lists only those with an id below its xmax, which follows the highest id that has ended. In a quiet
// database, a slow transaction stays unlisted for a long time. age counts the ids from xmax on, without using one up.
// They are one element, FIRST+COUNT, because each savepoint of an import takes an id too.
const runningTransactions = `ARRAY (SELECT x::text FROM pg_snapshot_xip(pg_current_snapshot()) AS x)
    || CASE WHEN ` + unlistedIDs + ` > 0 THEN ARRAY [concat(` + xmax + `, '+', ` + unlistedIDs + `)] END`

const (
	xmax        = `pg_snapshot_xmax(pg_current_snapshot())`
	unlistedIDs = `age(` + xmax + `::xid)`
)

// transactions is an element of runningTransactions: a listed transaction, or all unlisted ones.
type transactions struct {
	first    int64
	unlisted int64 // the number of ids from first on; 0 for a listed transaction
}

// parseTransactions decodes the result of runningTransactions.
func parseTransactions(elements []string) ([]transactions, error) {
	all := make([]transactions, len(elements))
	for i, element := range elements {
		first, count, isUnlisted := strings.Cut(element, "+")
		var err error
		all[i].first, err = strconv.ParseInt(first, 10, 64)
		if err == nil && isUnlisted {
			all[i].unlisted, err = strconv.ParseInt(count, 10, 64)
		}
		if err != nil {
			return nil, fmt.Errorf("read the running transactions: %w", err)
		}
	}
	return all, nil
}

// pollState is what the store remembers from the last poll of a track.
type pollState struct {
	at       pgtype.Timestamptz          // the database's time; −∞ before the first poll
	seen     int64                       // the highest id of the ordered tasks that was checked
	running  map[transactions]writeBound // the transactions that were running
	unlisted transactions                // those of them that the snapshot didn't list; zero for none
	again    bool                        // ready rows may be before the lower bound, so ignore it
}

// writeBound is the earliest time and id that a running transaction can have written.
type writeBound struct {
	at pgtype.Timestamptz
	id int64
}

// beginSlack allows for the time between an INSERT reading the clock and its transaction getting an id.
const beginSlack = time.Second

// boundOf returns the bound of a transaction that is running now. Later ids have the same bound, or a later one.
func (l *pollState) boundOf(xid int64) writeBound {
	if from, listed := l.running[transactions{first: xid}]; listed {
		return from
	}
	if u := l.unlisted; u.first <= xid && xid < u.first+u.unlisted {
		return l.running[u]
	}
	return writeBound{l.at, l.seen} // it began after the last poll
}

// done records the transactions that were running during a poll, and the highest task id that the poll checked.
func (l *pollState) done(at time.Time, running []transactions, seen int64) {
	bounds := make(map[transactions]writeBound, len(running))
	var unlisted transactions
	for _, r := range running {
		bounds[r] = l.boundOf(r.first)
		if r.unlisted > 0 {
			unlisted = r
		}
	}

	before := l.at.Time
	l.running = bounds
	l.unlisted = unlisted
	l.at = timestamp(at.Add(-beginSlack))
	l.seen = seen
	if at.Before(before) {
		// The clock was set back, so the rows written in the meantime have times in the future.
		l.at = timestamp(time.Time{})
		l.seen = firstID
	}
}

func timestamp(t time.Time) pgtype.Timestamptz {
	if t.IsZero() {
		return pgtype.Timestamptz{InfinityModifier: pgtype.NegativeInfinity, Valid: true}
	}
	return pgtype.Timestamptz{Time: t, Valid: true}
}
