package main

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestRun runs a small benchmark beside inboxd's own database.
func TestRun(t *testing.T) {
	t.Parallel()
	db := pgtest.New(t)
	var out bytes.Buffer
	if err := (bench{databaseURL: db.URL, jobs: 6000, concurrency: 100}).run(t.Context(), &out); err != nil {
		t.Fatalf("run = %v", err)
	}
	var got struct {
		Runs []struct {
			Name, Unit string
			Value      float64
		}
	}
	if err := json.Unmarshal(out.Bytes(), &got); err != nil {
		t.Fatalf("%q: %v", &out, err)
	}
	if len(got.Runs) != 1 || got.Runs[0].Name != "river no-op" || got.Runs[0].Unit != "jobs/s" || got.Runs[0].Value <= 0 {
		t.Errorf("the result is %s, want the rate of the run", &out)
	}

	conn, err := pgx.Connect(t.Context(), db.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	var left int
	if err := conn.QueryRow(t.Context(), `
SELECT (SELECT count(*) FROM pg_class WHERE relname LIKE 'river%') +
       (SELECT count(*) FROM pg_database WHERE starts_with(datname, $1))`, databasePrefix).Scan(&left); err != nil {
		t.Fatal(err)
	}
	if left != 0 {
		t.Errorf("%d of River's databases, tables and indexes are left", left)
	}
}
