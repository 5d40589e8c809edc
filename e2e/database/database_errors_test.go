//go:build system

package database_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestRejectedStatements: while the database rejects statements, senders are told to retry, an outbox keeps its
// events, and operators are told the cause.
func TestRejectedStatements(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	rig.RegisterShop(t, i)
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	w.Exec(t, `
CREATE SEQUENCE failures;
CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 's3cret %', nextval('failures'); END $$;
CREATE TRIGGER fail BEFORE INSERT ON inbox_key EXECUTE FUNCTION fail();
CREATE TRIGGER fail BEFORE DELETE OR UPDATE ON source EXECUTE FUNCTION fail()`)

	rig.PostOne(t, i, "m1", http.StatusServiceUnavailable)
	_, said := i.Say(t, 1, "sources", "change", "shop", "--message-days", "3")
	if !strings.Contains(said, "SQLSTATE P0001") || strings.Contains(strings.ToLower(said), "unavailable") ||
		strings.Contains(said, "s3cret") {
		t.Errorf("a rejected statement is reported as %q", said)
	}
	before := w.Count(t, `SELECT last_value FROM failures`)
	if _, err := shop.Change(t.Context(), 1, func() {}, true); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "the relay retries", func() bool { return w.Count(t, `SELECT last_value FROM failures`) > before+2 })

	w.Exec(t, `DROP FUNCTION fail CASCADE`)
	rig.PostOne(t, i, "m1", http.StatusOK)
	rig.Eventually(t, "the event is stored", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'order.changed'`) == 1
	})
}
