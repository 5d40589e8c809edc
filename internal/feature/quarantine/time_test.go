package quarantine_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/quarantine"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// busyPool lets a query wait an hour for its connection. It needs a fake clock.
type busyPool struct {
	pg.Pool
	conn *pgx.Conn
}

func (p busyPool) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	time.Sleep(time.Hour)
	return p.conn.Query(ctx, sql, args...)
}

// With a later time, a refusal would seem newer than the requests that were accepted while it waited.
func TestWaitForAConnectionCountsAsAge(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	synctest.Test(t, func(t *testing.T) {
		conn, err := pgx.Connect(t.Context(), f.Pool.Config().ConnString())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(t.Context())

		db := quarantine.NewDB(busyPool{conn: conn}, storetest.NewKeys(t), nil, nil)
		refused := inbox.Quarantined{SourceID: f.SourceID, RefusedFor: "signature_mismatch", Waited: 2 * time.Hour}
		if err := db.Quarantine(t.Context(), []inbox.Quarantined{refused}); err != nil {
			t.Fatal(err)
		}
	})

	if hours := f.Value(t, `SELECT extract(hour FROM now() - received_at)::bigint FROM quarantine`); hours != 3 {
		t.Errorf("the request is %d hours old, want 3", hours)
	}
}
