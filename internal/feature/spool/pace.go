package spool

import (
	"context"
	"time"
)

// This file measures how fast the store is, and keeps it from being overloaded.

const (
	// A call that takes longer than slowestCall shows that the store is overloaded or has a fault.
	slowestCall = time.Second
	callMemory  = 5 * time.Second
)

// callTime returns how long the slowest recent call of the store took.
func (s *Spool) callTime() time.Duration { return time.Duration(s.slowCall.Load()) }

// pace is callTime, or 0 if the store is in trouble. Requests then keep most of their time for the write.
func (s *Spool) pace() time.Duration {
	if call := s.callTime(); call <= slowestCall {
		return call
	}
	return 0
}

func (s *Spool) timeCall(began time.Time) {
	if took := time.Since(began); took >= s.callTime() || s.since(&s.slowCallAt) > callMemory {
		s.slowCall.Store(int64(max(took, min(s.callTime(), slowestCall)/2))) // one fast call says little
		s.slowCallAt.Store(s.now())
	}
}

// beginCall waits until a read or a deletion may begin. An overloaded store gets fewer at a time, so that writes don't
// miss their deadlines behind them.
func (s *Spool) beginCall(ctx context.Context) (end func()) {
	weight := int64(1)
	if s.callTime() > slowestCall {
		weight = 4
	}
	if s.calls.Acquire(ctx, weight) != nil {
		return func() {} // the call fails at once
	}

	began := time.Now()
	return func() {
		s.timeCall(began)
		s.calls.Release(weight)
	}
}
