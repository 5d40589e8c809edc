package copyhold

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// Alarm is a row of hold_alarm. It is stored so that all instances send one alert, and end it after a restart too.
type Alarm struct {
	RaisedAt time.Time
	Told     []int64 // the handlers at which the alert is open
	Held     bool    // false after the lift
	Leased   bool    // the caller may send for AlarmLease, and must then call Save or End
}

// AlarmLease is how long the other instances leave an alarm to the one that is sending.
const AlarmLease = time.Minute

// Alarms stores the alarm of one database.
type Alarms struct {
	Conn    pg.Conn
	Address string // of the database, without secrets
}

const (
	isHeld     = `EXISTS (SELECT FROM copy_hold WHERE held_by <> '')`
	raiseAlarm = `INSERT INTO hold_alarm (address) SELECT $1 WHERE ` + isHeld + ` ON CONFLICT DO NOTHING`
	leaseAlarm = `
WITH leased AS (
    UPDATE hold_alarm SET busy_until = now() + $2::interval WHERE address = $1 AND (busy_until > now()) IS NOT TRUE
    RETURNING told
)
SELECT raised_at, (SELECT told FROM leased), ` + isHeld + `, EXISTS (SELECT FROM leased)
FROM hold_alarm WHERE address = $1`
	saveAlarm = `UPDATE hold_alarm SET told = coalesce($2::bigint[], '{}'), busy_until = NULL WHERE address = $1`
	endAlarm  = `DELETE FROM hold_alarm WHERE address = $1`
)

// Raise opens the alarm, if the database is held and has none.
func (s Alarms) Raise(ctx context.Context) error {
	_, err := s.Conn.Exec(ctx, raiseAlarm, s.Address)
	return pg.MapError(err)
}

// Lease returns the alarm, or nil if there is none. It takes the lease unless another instance has it.
func (s Alarms) Lease(ctx context.Context) (*Alarm, error) {
	rows, _ := s.Conn.Query(ctx, leaseAlarm, s.Address, AlarmLease)
	a, err := pgx.CollectExactlyOneRow(rows, pgx.RowToAddrOfStructByPos[Alarm])
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	return a, pg.MapError(err)
}

// Save stores the handlers at which the alert is open, and ends the lease.
func (s Alarms) Save(ctx context.Context, told []int64) error {
	_, err := s.Conn.Exec(ctx, saveAlarm, s.Address, told)
	return pg.MapError(err)
}

// End removes the alarm.
func (s Alarms) End(ctx context.Context) error {
	_, err := s.Conn.Exec(ctx, endAlarm, s.Address)
	return pg.MapError(err)
}
