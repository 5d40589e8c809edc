//go:build system

package queues_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestOutboxRowLevelSecurity: operators see why events wait. The rows that a policy allows are still relayed.
func TestOutboxRowLevelSecurity(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	run := func(statement string) {
		t.Helper()
		storetest.Exec(t, shop.Pool, statement)
	}
	role := shop.Config().ConnConfig.Database + "_relay"
	run(`CREATE ROLE ` + role + `; GRANT ` + role + ` TO current_user;
GRANT SELECT, UPDATE, DELETE ON outbox_task, outbox_relay TO ` + role + `;
ALTER TABLE outbox_task ENABLE ROW LEVEL SECURITY;
ALTER TABLE outbox_relay ENABLE ROW LEVEL SECURITY;
CREATE POLICY few ON outbox_task USING (message_type = 'allowed');
INSERT INTO outbox_task (message_type, body) VALUES ('allowed', '{}'), ('hidden', '{}')`)
	t.Cleanup(func() { _, _ = shop.Exec(context.Background(), `DROP OWNED BY `+role+`; DROP ROLE `+role) })
	i := w.Start(t)
	rig.RegisterOutbox(t, i, "orders", shop.URL+"&role="+role)
	reported := func(want bool) bool {
		var stats struct{ Outboxes []struct{ Problem string } }
		i.Call(t, http.MethodGet, "/stats", nil, &stats)
		_, ready := rig.Get(t, i.Admin+"/readyz")
		const cause = "row-level security"
		return len(stats.Outboxes) == 1 && strings.Contains(stats.Outboxes[0].Problem, cause) == want &&
			strings.Contains(ready, cause) == want && (i.Metric(t, `inboxd_outbox_up{source="orders"}`) == 0) == want
	}
	rig.Eventually(t, "the cause is reported", func() bool { return reported(true) })
	rig.Eventually(t, "the allowed event is relayed", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'allowed'`) == 1
	})
	run(`CREATE POLICY relay ON outbox_task TO ` + role + ` USING (true);
CREATE POLICY relay ON outbox_relay TO ` + role + ` USING (true)`)
	rig.Eventually(t, "the report is gone", func() bool { return reported(false) })
	shop.Relayed(t)
}

// TestOutboxBehindPooler: the relay works through PgBouncer in transaction mode, and leaves no setting to the service.
func TestOutboxBehindPooler(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	pooled := rig.StartPooler(t, shop.URL)
	i := w.Start(t)
	rig.RegisterOutbox(t, i, "orders", pooled)
	for order := range 5 {
		if _, err := shop.Change(t.Context(), order+1, func() {}, true); err != nil {
			t.Fatal(err)
		}
	}
	shop.Relayed(t)
	rig.Eventually(t, "the relay has no problem", func() bool {
		return i.Metric(t, `inboxd_outbox_up{source="orders"}`) == 1
	})
	var left string
	err := rig.OpenShop(t, pooled+"&default_query_exec_mode=simple_protocol").QueryRow(t.Context(),
		`SELECT coalesce(string_agg(name, ', '), '') FROM pg_settings
		 WHERE setting <> reset_val AND (name LIKE '%timeout' OR name LIKE 'enable%')`).Scan(&left)
	if err != nil || left != "" {
		t.Errorf("the service's session has the relay's %s, %v", left, err)
	}
}
