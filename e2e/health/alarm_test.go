//go:build system

package health_test

import (
	"crypto/rand"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/alerttest"
)

// fillDisk lets every write of $role fail while the table is_full exists.
const fillDisk = `
CREATE FUNCTION disk_full() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    IF session_user = '$role' AND EXISTS (SELECT FROM pg_class WHERE relname = 'is_full') THEN RAISE disk_full; END IF;
    RETURN NULL;
END $$;
DO $$ DECLARE name text; BEGIN
    FOREACH name IN ARRAY ARRAY ['instance', 'leader', 'incident', 'inbox_key'] LOOP
        EXECUTE format('CREATE TRIGGER disk_full BEFORE INSERT OR UPDATE ON %I EXECUTE FUNCTION disk_full()', name);
    END LOOP;
END $$`

var storedOpening = regexp.MustCompile(`\{"id":"incident\.opened/\d+/.*?"severity":"\w+"`)

// TestAlarm: handlers hear of a failing database before its repair, from both instances. Each case takes a minute.
func TestAlarm(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ fail, repair, cause string }{
		"down": {`ALTER ROLE $role CONNECTION LIMIT 0`, `ALTER ROLE $role CONNECTION LIMIT -1`, "connections"},
		"read-only": {
			`ALTER ROLE $role SET default_transaction_read_only = on`, `ALTER ROLE $role RESET ALL`, "read-only",
		},
		"full": {`CREATE TABLE is_full ()`, `DROP TABLE is_full`, "disk"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			role := "alarm_" + strings.ToLower(rand.Text())
			exec := func(sql string) { w.Exec(t, strings.ReplaceAll(sql, "$role", role)) }
			exec(`CREATE ROLE $role LOGIN PASSWORD 'alarm' IN ROLE ` + w.Pool.Config().ConnConfig.User + `;` + fillDisk)
			own, err := url.Parse(w.URL)
			if err != nil {
				t.Fatal(err)
			}
			own.User = url.UserPassword(role, "alarm")
			start := func() *rig.Instance {
				return w.Start(t, func(c *gateway.Config) {
					c.DatabaseURL = own.String()
					c.Settings.Connections = 2
					c.ReadyTimeout = rig.Patience // or the notice may have a timeout as its cause
				})
			}
			i := start()
			chat := alerttest.New(t, "slack")
			pager := alerttest.New(t, "pagerduty")
			var plain, former, filtered rig.LockedBuffer
			record := func(to *rig.LockedBuffer) string {
				write := func(_ http.ResponseWriter, _ *http.Request, body []byte) { _, _ = to.Write(body) }
				return rig.NewDownstream(t, write).URL
			}
			const create = "handlers create --source inboxd "
			i.Expect(t, 0, create+"chat --format slack --to-file "+rig.TempFile(t, chat.URL))
			i.Expect(t, 0, create+"pager --format pagerduty --to-file "+rig.TempFile(t, pager.URL))
			i.Expect(t, 0, create+"plain --incidents --to "+record(&plain))
			i.Expect(t, 0, create+`former --expression message_type.startsWith('database.') --to `+record(&former))
			i.Expect(t, 0, create+"filtered --expression body.severity=='warning' --to "+record(&filtered))
			start()
			chat.Fail(http.StatusServiceUnavailable)
			told := func(f *alerttest.Fake, text string) int {
				lacks := func(s alerttest.Shown) bool { return !strings.Contains(s.Text, text) }
				return len(slices.DeleteFunc(f.Shown(), lacks))
			}

			exec(c.fail)
			w.Exec(t, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1`, role)
			const failing = "hasn't been able to write to the database"
			rig.Eventually(t, "both instances tell the handlers", func() bool {
				return told(chat, failing) == 2 && told(pager, failing) == 2 &&
					strings.Count(plain.String(), failing) == 2
			})
			rig.WantTexts(t, "the notice", plain.String(), `"incident":"database"`, c.cause)
			if pager.OpenIncidents() != 1 {
				t.Errorf("PagerDuty has %d alerts, want 1", pager.OpenIncidents())
			}
			if name == "full" {
				found := rig.Kinds(i.Findings(t))
				if found[0] != "database_failing" || slices.Contains(found, "no_leader") {
					t.Errorf("doctor finds %v", found)
				}
			}

			exec(c.repair)
			w.Exec(t, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1`, role)
			rig.Eventually(t, "the alert is resolved", func() bool {
				return told(chat, "can write to the database again") == 2 && slices.ContainsFunc(pager.Shown(),
					func(s alerttest.Shown) bool {
						return s.Action == "resolve" && strings.HasSuffix(s.Key, "database/critical")
					})
			})
			rig.Eventually(t, "a handler with an expression on replaced types hears of the repair", func() bool {
				return strings.Contains(former.String(), `"type":"incident.closed"`)
			})
			var stored []string
			rig.Eventually(t, "the stored incident follows", func() bool {
				stored = storedOpening.FindStringSubmatch(plain.String())
				return stored != nil || name == "full" // the instances could still use the database, so none opens
			})
			if stored != nil && !strings.Contains(stored[0], `"severity":"warning"`) {
				t.Errorf("after the repair, a second critical alert opens: %s", stored[0])
			}
			if strings.Contains(filtered.String(), `"database"`) {
				t.Errorf("a handler got what it didn't ask for: %s", filtered.String())
			}
		})
	}
}

// TestAlarmEndsAfterARestart: the instance that has raised the alarm is gone when the database returns.
func TestAlarmEndsAfterARestart(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	chat := alerttest.New(t, "slack")
	pager := alerttest.New(t, "pagerduty")
	role := "alarm_" + strings.ToLower(rand.Text())
	w.Exec(t, `CREATE ROLE `+role+` LOGIN PASSWORD 'alarm' IN ROLE `+w.Pool.Config().ConnConfig.User)
	own, err := url.Parse(w.URL)
	if err != nil {
		t.Fatal(err)
	}
	own.User = url.UserPassword(role, "alarm")
	i := w.Start(t, func(c *gateway.Config) { c.DatabaseURL = own.String() })
	const create = "handlers create --source inboxd "
	i.Expect(t, 0, create+"chat --format slack --to-file "+rig.TempFile(t, chat.URL))
	i.Expect(t, 0, create+"pager --format pagerduty --to-file "+rig.TempFile(t, pager.URL))
	w.Exec(t, `ALTER ROLE `+role+` CONNECTION LIMIT 0`)
	w.Exec(t, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1`, role)
	rig.Eventually(t, "the alert opens", func() bool { return pager.OpenIncidents() == 1 })
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}

	w.Start(t)
	rig.Eventually(t, "the alert is resolved", func() bool {
		return slices.ContainsFunc(pager.Shown(), func(s alerttest.Shown) bool {
			return s.Action == "resolve" && strings.HasSuffix(s.Key, "database/critical")
		})
	})
	isRepair := func(s alerttest.Shown) bool { return strings.Contains(s.Text, "can write to the database again") }
	if slices.ContainsFunc(chat.Shown(), isRepair) {
		t.Error("the chat hears of a repair, although the new instance can't tell an outage from a crash")
	}
}

// TestStoppedHeartbeatIsExplained also shows that an alert has the host of the handler that it is about.
func TestStoppedHeartbeatIsExplained(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	chat := alerttest.New(t, "slack")
	app := rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) {
		w.WriteHeader(http.StatusTeapot)
	})
	i := w.Start(t, func(c *gateway.Config) { c.Settings.HeartbeatURL = rig.NewDownstream(t, nil).URL })
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", app.URL, map[string]any{"permanent_statuses": []int{http.StatusTeapot}})
	i.Expect(t, 0, "handlers create chat --source inboxd --type delivery.* --format slack --to-file "+
		rig.TempFile(t, chat.URL))
	chat.Fail(http.StatusNotFound)
	i.Post(t, "order 1")
	rig.Eventually(t, "the notice is parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 2
	})
	const age = `UPDATE delivery SET received_at = received_at + $1::interval WHERE last_response_status = 404`
	w.Exec(t, age, "-2 minutes")
	i.FindingWith(t, "heartbeat_stopped", "failed at the handler chat")
	w.Exec(t, age, "2 minutes")

	i.Expect(t, 0, "deliveries retry --handler chat")
	rig.Eventually(t, "the chat gets the notice", func() bool { return len(chat.Shown()) > 0 })
	_, port, _ := net.SplitHostPort(app.Listener.Addr().String())
	rig.WantTexts(t, "the alert", chat.Shown()[0].Text, "Deliveries to books (127.", ":"+port+") are parked")
}
