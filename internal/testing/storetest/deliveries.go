package storetest

import (
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// NewToken returns a random claim token.
func NewToken() inbox.Token {
	var token inbox.Token
	_, _ = rand.Read(token[:])
	return token
}

// MustClaim claims up to free ready deliveries of the fixture's handler.
func (f *Fixture) MustClaim(t *testing.T, free int) []inbox.Claim {
	t.Helper()
	claims, _, err := f.Claim(t.Context(), Owner, NewToken(), []inbox.Want{
		{HandlerID: f.HandlerID, Free: free, Lease: Lease},
	})
	if err != nil {
		t.Fatalf("Claim = %v", err)
	}
	return claims
}

// MustRecord records the results of attempts.
func (f *Fixture) MustRecord(t *testing.T, results ...inbox.Result) []inbox.Recorded {
	t.Helper()
	recorded, err := f.Record(t.Context(), Owner, results)
	if err != nil {
		t.Fatalf("Record = %v", err)
	}
	return recorded
}

// Expire ends the lease of a claim.
func (f *Fixture) Expire(t *testing.T, c inbox.Claim) {
	t.Helper()
	f.Exec(t, `UPDATE delivery SET lease_until = now() - interval '1 s' WHERE id = $1 AND handler_id = $2`, c.Message,
		c.Handler)
}

// MustReclaim reclaims the deliveries whose lease has expired. Their retries are due in a minute.
func (f *Fixture) MustReclaim(t *testing.T) []inbox.Recorded {
	t.Helper()
	reclaimed, err := f.Reclaim(t.Context(), Owner, 100, func(int64, int) time.Duration { return time.Minute })
	if err != nil {
		t.Fatalf("Reclaim = %v", err)
	}
	return reclaimed
}

// Park claims the one delivery that is ready and parks it.
func (f *Fixture) Park(t *testing.T) inbox.Claim {
	t.Helper()
	claims := f.MustClaim(t, 1)
	if len(claims) != 1 {
		t.Fatalf("claimed %d deliveries, want 1", len(claims))
	}
	f.MustRecord(t, Permanent(claims[0]))
	return claims[0]
}

// ParkMany stores the given number of messages for the handler, and parks them without attempts.
func (f *Fixture) ParkMany(t *testing.T, prefix string, n int) {
	t.Helper()
	messages := make([]inbox.Message, n)
	for i := range messages {
		messages[i] = f.NewMessage(fmt.Sprint(prefix, i))
	}
	f.MustInsert(t, messages...)
	f.ParkAll(t)
}

// ParkAll parks all PENDING deliveries, each under its own claim.
func (f *Fixture) ParkAll(t *testing.T) {
	t.Helper()
	f.Exec(t, `UPDATE delivery SET status = 'MANUAL_REQUIRED', next_retry_time = 'infinity', `+
		`claim_seq = nextval('claim_fence') WHERE status = 'PENDING'`)
}

// KeepOrder turns on ordered delivery for the fixture's handler.
func (f *Fixture) KeepOrder(t *testing.T, parked inbox.WhenParked) {
	t.Helper()
	f.Exec(t, `UPDATE handler SET ordering = 'key', when_parked = $1 WHERE id = $2`, string(parked), f.HandlerID)
	f.ReadVersion(t)
}

// FillHistory creates every possible status, across several days and two handlers.
func (f *Fixture) FillHistory(t *testing.T) (other int64) {
	t.Helper()
	other = f.AddHandler(t, "other")
	f.ReadVersion(t)
	for i := range 40 {
		m := f.NewMessage(fmt.Sprintf("m%02d", i))
		m.MessageType = []string{"paid", "refunded"}[i%2]
		if i%5 == 0 {
			m.BizKey = "order 1"
		}
		if i%4 == 0 {
			m.OrderingKey = "cart 1"
		}
		switch {
		case i%10 == 9:
			m.Routes = nil
		case i%3 == 0:
			m.Routes = append(m.Routes, inbox.Route{HandlerID: other, MaxRetryCount: 2})
		}
		f.MustInsert(t, m)
	}
	claims := f.MustClaim(t, 30)
	for i, c := range claims {
		switch i % 6 {
		case 0, 1:
			f.MustRecord(t, Done(c))
		case 2:
			f.MustRecord(t, Permanent(c))
		case 3:
			r := Failed(c)
			r.Class = inbox.ClassTimeout
			r.ResponseStatus = 0
			f.MustRecord(t, r)
		case 4:
			f.MustRecord(t, Permanent(c))
			if _, err := f.Finish(t.Context(), Operator, c.DeliveryID, c.ClaimSeq, inbox.Discarded); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, c := range claims[:12] {
		if f.ReadRow(t, c.DeliveryID).Status == "DONE" {
			if _, err := f.Replay(t.Context(), Operator, c.Message, []int64{f.HandlerID}); err != nil {
				t.Fatal(err)
			}
		}
	}
	return other
}

// SetRetries sets the number of retries that the delivery has used.
func (f *Fixture) SetRetries(t *testing.T, c inbox.Claim, n int) inbox.Claim {
	t.Helper()
	f.Exec(t, `UPDATE delivery SET retry_count = $1 WHERE id = $2 AND handler_id = $3`, n, c.Message, c.Handler)
	for i := range n {
		f.Exec(t,
			`INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, `+
				`retry_count, class)
VALUES ($1, $2, $3, now() - interval '1 minute', 0, gen_random_uuid(), 0, $4, 'status')`, c.Message, c.Handler,
			c.SourceID, i)
	}
	c.RetryCount = n
	return c
}

// ClaimOnInsert asks the insert to claim the messages' deliveries. It returns a function that lists the claims made.
func ClaimOnInsert(batch []inbox.Message) func([]inbox.Stored) []inbox.Claim {
	hold := &inbox.Hold{Owner: Owner, Token: NewToken(), Lease: Lease}
	for i := range batch {
		batch[i].Routes[0].Hold = hold
	}
	return func(stored []inbox.Stored) (claims []inbox.Claim) {
		for i, m := range batch {
			if r := m.Routes[0]; r.ClaimSeq > 0 {
				claims = append(claims, inbox.Claim{
					Message: stored[i].ID, Handler: r.HandlerID, SourceID: m.SourceID,
					Token: hold.Token, ClaimSeq: r.ClaimSeq, MaxRetryCount: r.MaxRetryCount, OrderingKey: m.OrderingKey,
				})
			}
		}
		return claims
	}
}
