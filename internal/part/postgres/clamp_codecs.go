package postgres

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

// PostgreSQL can store times and numbers that JSON or Go can't represent, such as infinity. One such value would fail
// the whole list that contains it. So the codecs in this file read them as the nearest representable value. The API
// therefore shows such a value inexactly.

// lastTime is the last microsecond that RFC 3339 can represent.
var lastTime = time.Date(9999, time.December, 31, 23, 59, 59, 999_999_000, time.UTC)

// clampTime returns t, or the nearest representable time. A time that is too early becomes the zero time.
func clampTime(t pgtype.Timestamptz) time.Time {
	switch {
	case t.InfinityModifier == pgtype.Infinity || (t.InfinityModifier == pgtype.Finite && t.Time.After(lastTime)):
		return lastTime
	case t.InfinityModifier == pgtype.NegativeInfinity || t.Time.Before(time.Time{}):
		return time.Time{}
	}
	return t.Time
}

// registerClampingCodecs makes a connection use the codecs of this file.
func registerClampingCodecs(_ context.Context, conn *pgx.Conn) error {
	conn.TypeMap().RegisterType(&pgtype.Type{Name: "timestamptz", OID: pgtype.TimestamptzOID, Codec: &timeCodec{}})
	conn.TypeMap().RegisterType(&pgtype.Type{Name: "float8", OID: pgtype.Float8OID, Codec: numberCodec{}})
	return nil
}

var errNull = errors.New("cannot scan NULL into a time")

type timeCodec struct{ pgtype.TimestamptzCodec }

// PlanScan implements pgtype.Codec.
func (c *timeCodec) PlanScan(m *pgtype.Map, oid uint32, format int16, target any) pgtype.ScanPlan {
	if _, ok := target.(*time.Time); ok {
		return scanTime{c.TimestamptzCodec.PlanScan(m, oid, format, new(pgtype.Timestamptz))}
	}
	return c.TimestamptzCodec.PlanScan(m, oid, format, target)
}

type scanTime struct{ any pgtype.ScanPlan }

// Scan implements pgtype.ScanPlan.
func (s scanTime) Scan(src []byte, target any) error {
	var t pgtype.Timestamptz
	if err := s.any.Scan(src, &t); err != nil {
		return err
	}
	if !t.Valid {
		return errNull
	}
	*target.(*time.Time) = clampTime(t)
	return nil
}

type numberCodec struct{ pgtype.Float8Codec }

// PlanScan implements pgtype.Codec.
func (c numberCodec) PlanScan(m *pgtype.Map, oid uint32, format int16, target any) pgtype.ScanPlan {
	plan := c.Float8Codec.PlanScan(m, oid, format, target)
	if _, ok := target.(*float64); ok {
		return scanNumber{plan}
	}
	return plan
}

type scanNumber struct{ any pgtype.ScanPlan }

// Scan implements pgtype.ScanPlan. It reads NaN and infinity as 0, which means "no limit" in the stored rate limits.
func (s scanNumber) Scan(src []byte, target any) error {
	if err := s.any.Scan(src, target); err != nil {
		return err
	}
	if n := target.(*float64); math.IsNaN(*n) || math.IsInf(*n, 0) {
		*n = 0
	}
	return nil
}
