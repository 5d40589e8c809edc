//go:build system

package commands_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// failingLists requests every list of the API, and returns the requests that didn't get a 200.
func failingLists(t *testing.T, i *rig.Instance, paths []string) (failed []string) {
	t.Helper()
	for _, path := range paths {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, i.Admin+"/api/v1"+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+i.Token)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(path, "/tail") {
			// The stream never ends. It sends an id once it has sent all existing events.
			for lines := bufio.NewScanner(response.Body); lines.Scan() && !strings.HasPrefix(lines.Text(), "data: "); {
			}
		} else {
			_, _ = io.Copy(io.Discard, response.Body)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusOK {
			failed = append(failed, fmt.Sprintf("%d %s", response.StatusCode, path))
		}
	}
	return failed
}

// The tables contain unusual rows, written by an earlier build or by hand. Lists show them as well as possible, and
// they hide no other rows.
func TestUnusualRowsBreakNoList(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", rig.NewDownstream(t, nil).URL, nil)
	rig.RegisterHandler(t, i, "broken", rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) {
		w.WriteHeader(http.StatusBadRequest)
	}).URL, map[string]any{"permanent_statuses": []int{http.StatusBadRequest}})
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	message := i.MustPost(t, "m1", `{"n": 1}`)
	i.MustPost(t, "m1", `{"n": 2}`)
	kept := i.Quarantined(t, 1)[0].ID
	rig.Eventually(t, "one delivery is done, and one parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome`) == 1 &&
			w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1
	})
	var job client.Job
	i.Call(t, http.MethodPost, "/jobs", map[string]any{
		"action": "replay", "filter": map[string]any{"status": "DONE", "message_type": "none"},
	}, &job)
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	_, err := shop.Exec(t.Context(), `INSERT INTO outbox_task (body, status) VALUES ('', 'MANUAL_REQUIRED')`)
	if err != nil {
		t.Fatal(err)
	}
	i = w.Start(t, func(cfg *gateway.Config) { cfg.Settings.Roles = []string{"admin"} })

	paths := []string{
		"/unregistered", "/sources", "/sources/shop", "/sources/shop/secrets", "/sources/orders/tasks",
		"/handlers", "/handlers/books", "/handlers/books/blocked", "/handlers/books/secrets",
		"/messages", "/messages?source=shop", "/messages?status=MANUAL_REQUIRED", "/messages?message_id=m1",
		"/messages/" + message, "/messages/" + message + "/timeline", "/lookup?key=m1",
		"/tail?since=2020-01-01T00:00:00Z",
		"/deliveries", "/deliveries?status=MANUAL_REQUIRED", "/deliveries?status=DONE", "/deliveries/" + message + ".1",
		"/jobs", "/jobs/" + job.ID, "/quarantine", "/quarantine/" + kept, "/attempts", "/outcomes",
		"/stats", "/system", "/findings", "/tokens", "/audit",
	}
	if failed := failingLists(t, i, paths); failed != nil {
		t.Fatalf("without odd rows: %q", failed)
	}
	columns := map[string][]string{
		"inbox_message": {"event_time"},
		"delivery":      {"received_at", "next_retry_time", "claimed_at", "lease_until"},
		"outcome":       {"received_at", "claimed_at"},
		"inbox_key":     {"received_at", "other_at"},
		"source":        {"created_at", "updated_at"},
		"handler":       {"created_at", "updated_at"},
		"token":         {"created_at"},
		"job":           {"created_at", "updated_at", "finished_at", "next_at"},
		"quarantine":    {"received_at"},
		"outbox_state":  {"counted_at", "oldest_due", "oldest_parked"},

		"source_traffic": {"accepted_at"}, "unregistered_path": {"first_at", "last_at"},
	}
	for _, at := range []string{"infinity", "-infinity", "9999-12-31T23:59:59-05:00", "4713-01-01 BC"} {
		for table, names := range columns {
			for _, name := range names {
				_, err := w.Pool.Exec(t.Context(), fmt.Sprintf(`UPDATE %s SET %s = '%s'`, table, name, at))
				if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok && pgErr.Code == "23514" {
					continue // a constraint keeps it out
				}
				if err != nil {
					t.Fatal(err)
				}
			}
		}
		if failed := failingLists(t, i, paths); failed != nil {
			t.Errorf("with times that are %s: %q", at, failed)
		}
		var list client.MessageList
		i.Call(t, http.MethodGet, "/messages", nil, &list)
		before := strings.HasPrefix(at, "-") || strings.HasSuffix(at, "BC") // any time that can be shown, so it is none
		if shown := list.Items[0].EventTime; before != (shown == nil) {
			t.Errorf("the event time %s is shown as %v", at, shown)
		}
		if out := i.Command(t, 0, "messages", "list"); !strings.Contains(out, "m1") {
			t.Errorf("with times that are %s the command prints\n%s", at, out)
		}
	}
	for _, number := range []string{"NaN", "Infinity"} {
		w.Exec(t, `UPDATE source SET rate_limit = $1::text::float8`, number)
		w.Exec(t, `UPDATE handler SET rate_limit = $1::text::float8`, number)
		if failed := failingLists(t, i, paths); failed != nil {
			t.Errorf("with limits that are %s: %q", number, failed)
		}
	}
}
