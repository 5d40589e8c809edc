package postgres_test

import (
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/internal/testing/traffictest"
)

// TestSettingsReturnNoColumns: the statements that only change settings run many times a second in an idle instance.
// Each limit is exceeded if one of them returns a single column.
func TestSettingsReturnNoColumns(t *testing.T) {
	t.Parallel()
	statement := func(t *testing.T, f *fixture) error {
		_, err := f.DB.Pool().Exec(t.Context(), `SELECT`)
		return err
	}
	transaction := func(t *testing.T, f *fixture) error {
		return pgx.BeginFunc(t.Context(), f.DB.Pool(), func(pgx.Tx) error { return nil })
	}
	keptPlans := func(t *testing.T, f *fixture) error {
		return pg.KeepPlans(t.Context(), f.DB.Pool(), func(*pgx.Batch) {})
	}
	claim := func(t *testing.T, f *fixture) error {
		wants := []inbox.Want{{HandlerID: f.HandlerID, Free: 1, Lease: time.Minute}}
		_, _, err := f.Claim(t.Context(), storetest.Owner, inbox.Token{1}, wants)
		return err
	}
	for name, test := range map[string]struct {
		poolMode string
		call     func(*testing.T, *fixture) error
		maxBytes int64
	}{
		"a statement behind a pooler":   {"transaction", statement, 105},
		"a transaction behind a pooler": {"transaction", transaction, 65},
		"kept plans behind a pooler":    {"transaction", keptPlans, 100},
		"an empty claim":                {"session", claim, 155},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			meter := traffictest.New(t, pgtest.New(t).URL)
			f := fixtureAt(t, meter.URL)
			f.reopen(t, meter.URL+"&pool_mode="+test.poolMode)

			if got := meter.Read(t, func() error { return test.call(t, f) }); got > test.maxBytes {
				t.Errorf("read %d bytes, want at most %d", got, test.maxBytes)
			}
		})
	}
}
