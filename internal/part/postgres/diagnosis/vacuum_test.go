package diagnosis_test

import (
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/testing/pgstats"
)

func TestATableThatHasFilledNeedsAVacuum(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Exec(t, `ALTER TABLE lane SET (autovacuum_enabled = false)`)
	f.Exec(t, `VACUUM lane`)
	url := f.Pool.Config().ConnString()
	writer, err := pgx.Connect(t.Context(), url+"&application_name=writer")
	if err != nil {
		t.Fatal(err)
	}
	_, err = writer.Exec(t.Context(), `
INSERT INTO lane (handler_id, source_id, ordering_key, head, next)
SELECT $1, $2, n, n, n + 1 FROM generate_series(1, 2000) AS n`, f.HandlerID, f.SourceID)
	_ = writer.Close(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	pgstats.Await(t, url, "writer")
	for _, want := range [][]string{{"lane"}, {}} {
		if horizon, err := f.Horizon(t.Context()); err != nil || !slices.Equal(horizon.Dirty, want) {
			t.Fatalf("Horizon = %+v, %v, want the tables %q", horizon, err, want)
		}
		if err := f.Vacuum(t.Context(), "lane"); err != nil {
			t.Fatal(err)
		}
	}
}
