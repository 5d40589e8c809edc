package delivery_test

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestOperatorTransitions tests each operator transition in the state table, with its guards.
func TestOperatorTransitions(t *testing.T) {
	for _, test := range []struct {
		name    string
		do      func(t *testing.T, f *fixture, c inbox.Claim) error
		wantErr error
		want    storetest.Row
		ledger  []string // of c.ClaimSeq 1
	}{
		{"retry: of what is parked", func(t *testing.T, f *fixture, c inbox.Claim) error {
			d, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq)
			if d.Status != inbox.Pending || d.LastError == "" {
				t.Errorf("Retry = %+v, want PENDING with the last error", d)
			}
			return err
		}, nil, storetest.Row{Status: "PENDING", Due: "now", Attempts: 3, Class: "status"}, nil},
		{"retry: gives all retries again", func(t *testing.T, f *fixture, c inbox.Claim) error {
			if _, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq); err != nil {
				return err
			}
			f.MustRecord(t, storetest.Failed(f.MustClaim(t, 1)[0]))
			return nil
		}, nil, storetest.Row{Status: "FAILED", RetryCount: 1, Due: "1m0s", Attempts: 4, Class: "status"}, nil},
		{
			"retry: by an old claim_seq", func(t *testing.T, f *fixture, c inbox.Claim) error {
				_, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq-1)
				return err
			}, inbox.ErrConflict,
			storetest.Row{Status: "MANUAL_REQUIRED", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			nil,
		},
		{"retry: of what is retried", func(t *testing.T, f *fixture, c inbox.Claim) error {
			if _, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq); err != nil {
				return err
			}
			_, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq)
			return err
		}, inbox.ErrConflict, storetest.Row{Status: "PENDING", Due: "now", Attempts: 3, Class: "status"}, nil},
		{"retry: of what is FAILED", func(t *testing.T, f *fixture, c inbox.Claim) error {
			if _, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq); err != nil {
				return err
			}
			again := f.MustClaim(t, 1)[0]
			f.MustRecord(t, storetest.Failed(again))
			_, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, again.ClaimSeq)
			return err
		}, nil, storetest.Row{Status: "PENDING", Due: "now", Attempts: 4, Class: "status"}, nil},
		{
			"discard: of what is FAILED", func(t *testing.T, f *fixture, c inbox.Claim) error {
				if _, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq); err != nil {
					return err
				}
				again := f.MustClaim(t, 1)[0]
				f.MustRecord(t, storetest.Failed(again))
				_, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, again.ClaimSeq, inbox.Discarded)
				return err
			}, inbox.ErrConflict,
			storetest.Row{Status: "FAILED", RetryCount: 1, Due: "1m0s", Attempts: 4, Class: "status"},
			nil,
		},
		{
			"retry: at a deleted handler", func(t *testing.T, f *fixture, c inbox.Claim) error {
				if err := f.DeleteHandler(t.Context(), storetest.Operator, "books", true); err != nil {
					return err
				}
				_, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq)
				return err
			}, inbox.ErrConflict,
			storetest.Row{Status: "MANUAL_REQUIRED", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			nil,
		},
		{
			"discard: of what is parked", func(t *testing.T, f *fixture, c inbox.Claim) error {
				d, err := f.Finish(t.Context(), inbox.Actor{Name: "test", Reason: "a test order"}, c.DeliveryID,
					c.ClaimSeq, inbox.Discarded)
				if d.Status != inbox.Discarded || d.ClaimSeq != c.ClaimSeq {
					t.Errorf("Finish = %+v, want DISCARDED with its claim_seq", d)
				}
				return err
			}, nil,
			storetest.Row{Status: "DISCARDED", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			[]string{"DISCARDED 0 1 3 a test order"},
		},
		{
			"discard: done", func(t *testing.T, f *fixture, c inbox.Claim) error {
				_, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq, inbox.Done)
				return err
			}, nil,
			storetest.Row{Status: "DONE", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			[]string{"DONE 0 1 3 answered 500"},
		},
		{
			"discard: done by another claim_seq", func(t *testing.T, f *fixture, c inbox.Claim) error {
				_, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq+1, inbox.Done)
				return err
			}, inbox.ErrConflict,
			storetest.Row{Status: "MANUAL_REQUIRED", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			nil,
		},
		{"discard: of what is under way again", func(t *testing.T, f *fixture, c inbox.Claim) error {
			if _, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq); err != nil {
				return err
			}
			again := f.MustClaim(t, 1)[0]
			_, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, again.ClaimSeq, inbox.Discarded)
			return err
		}, inbox.ErrConflict, storetest.Row{Status: "PROCESSING", Due: "now", Attempts: 3, Class: "status"}, nil},
		{
			"replay: of DISCARDED", func(t *testing.T, f *fixture, c inbox.Claim) error {
				if _, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq,
					inbox.Discarded); err != nil {
					return err
				}
				f.Exec(t, `UPDATE handler SET max_retry_count = 7`)
				replayed, err := f.Replay(t.Context(), storetest.Operator, c.Message, nil)
				if len(replayed) != 1 || replayed[0].DeliveryID != c.DeliveryID || replayed[0].ClaimSeq != c.ClaimSeq ||
					replayed[0].MaxRetryCount != 7 {
					t.Errorf("Replay = %+v, want the delivery with its claim_seq and the handler's retries of now",
						replayed)
				}
				return err
			}, nil,
			storetest.Row{Status: "PENDING", Due: "now", ReplayNo: 1, Attempts: 3, Class: "status"},
			[]string{"DISCARDED 0 1 3 answered 500"},
		},
		{
			"replay: of DONE, twice", func(t *testing.T, f *fixture, c inbox.Claim) error {
				if _, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq,
					inbox.Done); err != nil {
					return err
				}
				for range 2 {
					if _, err := f.Replay(t.Context(), storetest.Operator, c.Message,
						[]int64{f.HandlerID}); err != nil {
						return err
					}
					again := f.MustClaim(t, 1)[0]
					if again.ClaimSeq <= c.ClaimSeq {
						t.Errorf("claim_seq went from %d to %d", c.ClaimSeq, again.ClaimSeq)
					}
					f.MustRecord(t, storetest.Done(again))
				}
				return nil
			}, nil,
			storetest.Row{Status: "DONE", Due: "never", ReplayNo: 2, Attempts: 3, Class: "status"},
			[]string{"DONE 0 1 3 answered 500", "DONE 1 2 1 ", "DONE 2 3 1 "},
		},
		{
			"replay: only planned", func(t *testing.T, f *fixture, c inbox.Claim) error {
				if _, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq,
					inbox.Done); err != nil {
					return err
				}
				acts := f.Value(t, `SELECT count(*) FROM audit`)
				planned, err := f.PlanReplay(t.Context(), storetest.Operator, c.Message, nil)
				if len(planned) != 1 || planned[0].DeliveryID != c.DeliveryID || planned[0].Status != inbox.Pending ||
					planned[0].ReplayNo != 1 {
					t.Errorf("PlanReplay = %+v, want the delivery as it would be", planned)
				}
				if n := f.Value(t, `SELECT count(*) FROM audit`); n != acts {
					t.Errorf("the audit has %d entries, and %d before", n, acts)
				}
				return err
			}, nil,
			storetest.Row{Status: "DONE", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			[]string{"DONE 0 1 3 answered 500"},
		},
		{
			"replay: beside a live row", func(t *testing.T, f *fixture, c inbox.Claim) error {
				_, err := f.Replay(t.Context(), storetest.Operator, c.Message, []int64{f.HandlerID})
				return err
			}, inbox.ErrConflict,
			storetest.Row{Status: "MANUAL_REQUIRED", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			nil,
		},
		{
			"replay missed: to a handler that never had it", func(t *testing.T, f *fixture, c inbox.Claim) error {
				made, err := f.Replay(t.Context(), storetest.Operator, c.Message, []int64{f.AddHandler(t, "other")})
				if len(made) != 1 || made[0].Status != inbox.Pending {
					t.Errorf("Replay = %+v, want one PENDING delivery", made)
				}
				return err
			}, nil,
			storetest.Row{Status: "MANUAL_REQUIRED", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			nil,
		},
		{
			"replay: nothing to replay", func(t *testing.T, f *fixture, c inbox.Claim) error {
				_, err := f.Replay(t.Context(), storetest.Operator, c.Message, nil)
				return err
			}, inbox.ErrConflict,
			storetest.Row{Status: "MANUAL_REQUIRED", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			nil,
		},
		{
			"replay: to a deleted handler", func(t *testing.T, f *fixture, c inbox.Claim) error {
				if _, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq,
					inbox.Done); err != nil {
					return err
				}
				if err := f.DeleteHandler(t.Context(), storetest.Operator, "books", true); err != nil {
					return err
				}
				_, err := f.Replay(t.Context(), storetest.Operator, c.Message, nil)
				return err
			}, inbox.ErrConflict,
			storetest.Row{Status: "DONE", RetryCount: 2, Due: "never", Attempts: 3, Class: "status"},
			[]string{"DONE 0 1 3 answered 500"},
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.MustInsert(t, f.NewMessage("one"))
			c := f.MustClaim(t, 1)[0]
			f.SetRetries(t, c, 2)
			f.MustRecord(t, storetest.Failed(c)) // no retry is left: parked
			if err := test.do(t, f, c); !errors.Is(err, test.wantErr) {
				t.Errorf("err = %v, want %v", err, test.wantErr)
			}
			got := f.ReadRow(t, c.DeliveryID)
			if got != test.want {
				t.Errorf("the delivery is %+v, want %+v", got, test.want)
			}
			if got := f.Ledger(t, c.DeliveryID); !slices.Equal(got, test.ledger) {
				t.Errorf("outcomes = %q, want %q", got, test.ledger)
			}
			f.CheckClean(t)
		})
	}
}

func TestReplayUnrouted(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	none := f.NewMessage("one")
	none.Routes = nil
	id := f.MustInsert(t, none)[0].ID
	f.Exec(t, `UPDATE handler SET message_types = '{refunded}'`)
	if _, err := f.Replay(t.Context(), storetest.Operator, id, nil); !errors.Is(err, inbox.ErrConflict) {
		t.Errorf("Replay with no subscriber = %v, want ErrConflict", err)
	}
	if _, err := f.Replay(t.Context(), storetest.Operator, id+1, nil); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("Replay of no message = %v, want ErrNotFound", err)
	}
	subscriber := f.AddHandler(t, "subscriber")
	replayed, err := f.Replay(t.Context(), storetest.Operator, id, nil)
	if err != nil || len(replayed) != 1 || replayed[0].DeliveryID != (inbox.DeliveryID{
		Message: id, Handler: subscriber,
	}) {
		t.Fatalf("Replay = %+v, %v, want one delivery to %d", replayed, err, subscriber)
	}
	want := storetest.Row{Status: "PENDING", Due: "now", ReplayNo: 1}
	if got := f.ReadRow(t, replayed[0].DeliveryID); got != want {
		t.Errorf("the delivery is %+v, want %+v", got, want)
	}
	// The message reached no handler when it arrived, so other handlers can still be named.
	if replayed, err = f.Replay(t.Context(), storetest.Operator, id, []int64{f.HandlerID}); err != nil ||
		len(replayed) != 1 {
		t.Errorf("Replay to a named handler = %+v, %v", replayed, err)
	}
	m, err := f.Message(t.Context(), id)
	if err != nil || m.Status != inbox.Pending || len(m.Deliveries) != 2 {
		t.Errorf("the message is %+v, %v, want PENDING with two deliveries", m, err)
	}
	f.CheckClean(t)
}

func TestReplayDuplicate(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	none := f.NewMessage("one")
	none.Routes = nil
	id := f.MustInsert(t, none)[0].ID
	f.Exec(t, `UPDATE outcome SET result = 'DUPLICATE', dup_of = 77`)
	m, err := f.Message(t.Context(), id)
	if err != nil || m.Status != inbox.Duplicate || m.DupOf != 77 {
		t.Errorf("the message is %+v, %v, want DUPLICATE of 77", m, err)
	}
	if replayed, err := f.Replay(t.Context(), storetest.Operator, id, nil); err != nil || len(replayed) != 1 {
		t.Errorf("Replay = %+v, %v, want one delivery", replayed, err)
	}
	f.CheckClean(t)
}

// TestOperatorsAtOnce: when several operators act on one delivery concurrently, exactly one succeeds.
func TestOperatorsAtOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("one"))
	c := f.Park(t)
	race := func(what string, act func(i int) error) {
		t.Helper()
		var (
			group sync.WaitGroup
			errs  = make([]error, 8)
		)
		for i := range errs {
			group.Go(func() { errs[i] = act(i) })
		}
		group.Wait()
		won := 0
		for _, err := range errs {
			if err == nil {
				won++
			} else if !errors.Is(err, inbox.ErrConflict) {
				t.Errorf("%s = %v, want ErrConflict", what, err)
			}
		}
		if won != 1 {
			t.Errorf("%s: %d won, want 1", what, won)
		}
	}
	race("act on a parked delivery", func(i int) error {
		if i%2 == 0 {
			_, err := f.Finish(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq, inbox.Discarded)
			return err
		}
		_, err := f.Retry(t.Context(), storetest.Operator, c.DeliveryID, c.ClaimSeq)
		return err
	})
	if f.ReadRow(t, c.DeliveryID).Status == "PENDING" {
		f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	}
	race("replay", func(int) error {
		_, err := f.Replay(t.Context(), storetest.Operator, c.Message, []int64{f.HandlerID})
		return err
	})
	f.CheckClean(t)
}

// TestReplayWhileOneEnds: a replay waits for another replay, whose delivery ends during the wait. The second replay
// continues the numbering of the first.
func TestReplayWhileOneEnds(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("one"))
	c := f.MustClaim(t, 1)[0]
	f.MustRecord(t, storetest.Done(c))
	var group sync.WaitGroup
	for range 4 {
		group.Go(func() {
			for range 20 {
				if _, err := f.Replay(t.Context(), storetest.Operator, c.Message, []int64{f.HandlerID}); err != nil &&
					!errors.Is(err, inbox.ErrConflict) {
					t.Errorf("Replay = %v", err)
				}
				f.Exec(t, `
WITH ended AS (DELETE FROM delivery RETURNING *)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, replay_no, result)
SELECT id, handler_id, source_id, received_at, now(), claim_seq, replay_no, 'DONE' FROM ended`)
			}
		})
	}
	group.Wait()
	f.CheckClean(t)
}
