//go:build system

package faults_test

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestHostileSessionDefaults: inboxd's statements run with its own settings, whatever the database's defaults are. A
// trigger records them for a single statement, a transaction, and the statement that stores messages.
func TestHostileSessionDefaults(t *testing.T) {
	t.Parallel()
	settings := []struct{ name, hostile, want string }{
		{"default_transaction_isolation", "serializable", ""},
		{"transaction_isolation", "", "read committed"},
		{"synchronous_commit", "off", "on"},
		{"client_min_messages", "error", "warning"},
		{"statement_timeout", "4s", "5s"},
		{"lock_timeout", "1ms", "5s"},
		{"idle_in_transaction_session_timeout", "1h", "10s"},
		{"DateStyle", "SQL, DMY", "ISO, MDY"},
		{"IntervalStyle", "sql_standard", "postgres"},
		{"TimeZone", "Asia/Kolkata", "UTC"},
		{"client_encoding", "LATIN1", "UTF8"},
		{"bytea_output", "escape", "hex"},
		{"standard_conforming_strings", "off", "on"},
		{"array_nulls", "off", "on"},
		{"row_security", "on", "off"},
	}
	for _, way := range []string{"direct", "pooler"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			url := pgtest.Cluster(t, nil).URL("")
			w := rig.WorldAt(t, url)
			w.Exec(t, `
INSERT INTO source (name, provider) VALUES ('shop', 'none');
CREATE TABLE seen (name text, value text, writer text);
CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN INSERT INTO seen SELECT name, current_setting(name), TG_TABLE_NAME FROM pg_settings; RETURN NULL; END $$;
CREATE TRIGGER see AFTER UPDATE ON leader EXECUTE FUNCTION see();
CREATE TRIGGER see AFTER INSERT ON audit EXECUTE FUNCTION see();
CREATE TRIGGER see AFTER INSERT ON inbox_key EXECUTE FUNCTION see()`)
			version := int64(w.Count(t, `SELECT version FROM snapshot_version`))
			for _, s := range settings {
				if s.hostile != "" {
					w.Exec(t, `ALTER DATABASE inboxd SET `+s.name+` = '`+s.hostile+`'`)
				}
			}
			if way == "pooler" {
				url = rig.StartPooler(t, url)
			}
			if err := postgres.Migrate(t.Context(), url); err != nil {
				t.Fatal(err)
			}
			db, err := postgres.Open(t.Context(), url, 2)
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			_, errLook := db.Condition(t.Context())
			_, errLead := db.Lead(t.Context(), "test", time.Minute)
			_, errInsert := db.Insert(t.Context(), version, []inbox.Message{{SourceID: 1, MessageID: "Grüße"}})
			errDelete := db.DeleteSource(t.Context(), inbox.Actor{Name: "test"}, "shop", true)
			if err := errors.Join(errLook, errLead, errInsert, errDelete, db.Vacuum(t.Context(), "lane")); err != nil {
				t.Fatal(err)
			}
			for _, s := range settings {
				rows, _ := w.Pool.Query(t.Context(),
					`SELECT DISTINCT writer FROM seen WHERE name = $1 AND value = $2`, s.name, s.want)
				writers, err := pgx.CollectRows(rows, pgx.RowTo[string])
				if s.want != "" && (err != nil || len(writers) != 3) {
					t.Errorf("%s was %s only for the writers of %v: %v", s.name, s.want, writers, err)
				}
			}
		})
	}
}

// TestReadyAfterSilentPrimary: the first host of the URL stops answering, and keeps its connections open.
func TestReadyAfterSilentPrimary(t *testing.T) {
	t.Parallel()
	primary := pgtest.Cluster(t, nil)
	standby := pgtest.Standby(t, primary)
	db, err := postgres.Open(t.Context(), eitherHost(primary.URL(""), standby.URL(""))+"&connect_timeout=4", 1)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	ready := func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second) // as /readyz does
		defer cancel()
		return db.Ready(ctx) == nil
	}
	rig.Eventually(t, "the primary is ready", ready)
	if err := primary.Pause(); err != nil {
		t.Fatal(err)
	}
	promote(t, standby)
	rig.Eventually(t, "the promoted standby is ready", ready)

	// A connection is replaced, as after five minutes. If it began at the silent host, no single probe could succeed.
	w := rig.WorldAt(t, standby.URL(""))
	rig.Eventually(t, "one probe is enough to replace a connection", func() bool {
		rig.Eventually(t, "there is a connection", ready)
		w.Exec(t, `SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'inboxd'`)
		if ready() {
			return true
		}
		return ready() // the first one may have met the closed connection
	})
}

// TestNotReadyWithoutSynchronousStandby: no message is taken then.
func TestNotReadyWithoutSynchronousStandby(t *testing.T) {
	t.Parallel()
	w, _, standby := replicated(t)
	i := w.Start(t)
	if err := standby.Pause(); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "/readyz says no", func() bool { return i.Probe("/readyz") == http.StatusServiceUnavailable })
	if err := standby.Resume(); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "/readyz says yes", func() bool { return i.Probe("/readyz") == http.StatusOK })
}
