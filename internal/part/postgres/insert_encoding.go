package postgres

import (
	"encoding/binary"
	"time"

	"github.com/jackc/pgx/v5/pgtype"
)

// encoder writes a statement's parameters in PostgreSQL's binary format into one reusable buffer. It is used only on
// the ingest path, where pgx's own encoding took a sixth of the gateway's CPU, mostly for growing buffers.
//
// To write an array, call array, then one method per element, then end. To write a scalar, call its method, then end.
type encoder struct {
	buf  []byte
	ends []int // where each parameter ends in buf
}

// elementOIDs has the element type of each kind of array.
var elementOIDs = map[string]uint32{
	"bigint[]": pgtype.Int8OID, "integer[]": pgtype.Int4OID, "boolean[]": pgtype.BoolOID, "text[]": pgtype.TextOID,
	"bytea[]": pgtype.ByteaOID, "timestamptz[]": pgtype.TimestamptzOID, "interval[]": pgtype.IntervalOID,
}

// values returns the parameters. They are part of the buffer.
func (e *encoder) values() [][]byte {
	values := make([][]byte, len(e.ends))
	start := 0
	for i, end := range e.ends {
		values[i] = e.buf[start:end:end]
		start = end
	}
	return values
}

// end finishes the current parameter.
func (e *encoder) end() { e.ends = append(e.ends, len(e.buf)) }

// array begins a one-dimensional array of n elements (array_recv in PostgreSQL's arrayfuncs.c).
func (e *encoder) array(elementOID uint32, n int) {
	if n == 0 {
		e.int4(0) // an empty array has no dimension
		e.int4(0)
		e.int4(int32(elementOID))
		return
	}
	e.int4(1) // dimensions
	e.int4(1) // there may be NULLs
	e.int4(int32(elementOID))
	e.int4(int32(n))
	e.int4(1) // lower bound
}

func (e *encoder) int4(v int32) { e.buf = binary.BigEndian.AppendUint32(e.buf, uint32(v)) }
func (e *encoder) int8(v int64) { e.buf = binary.BigEndian.AppendUint64(e.buf, uint64(v)) }

func (e *encoder) element4(v int32) {
	e.int4(4)
	e.int4(v)
}

func (e *encoder) element8(v int64) {
	e.int4(8)
	e.int8(v)
}

func (e *encoder) bool(v bool) {
	e.int4(1)
	e.flag(v)
}

// flag writes a boolean that is no element of an array.
func (e *encoder) flag(v bool) {
	if v {
		e.buf = append(e.buf, 1)
	} else {
		e.buf = append(e.buf, 0)
	}
}

func (e *encoder) text(v string) {
	e.int4(int32(len(v)))
	e.buf = append(e.buf, v...)
}

func (e *encoder) bytes(v []byte) {
	e.int4(int32(len(v)))
	e.buf = append(e.buf, v...)
}

func (e *encoder) null() { e.int4(-1) }

func (e *encoder) textOrNull(v string) {
	if v == "" {
		e.null()
		return
	}
	e.text(v)
}

// epoch is the origin of PostgreSQL's timestamps, which count microseconds.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// time encodes a timestamptz; the zero time is NULL.
func (e *encoder) time(v time.Time) {
	if v.IsZero() {
		e.null()
		return
	}
	e.element8(v.UnixMicro() - epoch.UnixMicro())
}

// interval encodes microseconds, days and months (interval_recv in PostgreSQL's timestamp.c); 0 is NULL.
func (e *encoder) interval(v time.Duration) {
	if v == 0 {
		e.null()
		return
	}
	e.int4(16)
	e.int8(v.Microseconds())
	e.int8(0)
}
