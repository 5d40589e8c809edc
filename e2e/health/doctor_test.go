//go:build system

package health_test

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/program"
)

// TestDoctorOfAHealthyInstallation has a server of its own, since that of the tests does without fsync.
func TestDoctorOfAHealthyInstallation(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, map[string]string{"fsync": "on", "full_page_writes": "on", "autovacuum": "on"})
	w := rig.WorldAt(t, cluster.URL(""))
	i := w.Start(t, rig.Healthy)
	rig.RegisterShop(t, i)
	books := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "books", books.URL, nil)
	if status, _, err := rig.PostShop(t.Context(), books.Client(), i.Public, "m1", []byte("{}")); status != 200 {
		t.Fatal(status, err)
	}
	rig.Eventually(t, "an instance leads, and the message is delivered", func() bool {
		return w.Count(t, `SELECT count(*) FROM leader, outcome WHERE expires_at > now()`) == 1
	})
	out, _ := i.Say(t, 0, "doctor")
	if !strings.HasPrefix(out, "Nothing needs attention") {
		t.Errorf("it says\n%s", out)
	}
	if err := cluster.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	found := rig.Findings(t, "--api", i.Admin, "--token", i.Token, "--database-url", w.URL)
	if got := rig.Kinds(found); !slices.Equal(got, []string{"api_failing", "database_away"}) {
		t.Errorf("without PostgreSQL it finds %+v", found)
	}
}

// setInDatabase gives the database a setting, for sessions to come.
func setInDatabase(t *testing.T, w *rig.World, setting string) {
	t.Helper()
	w.Exec(t, `DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET `+setting+`', current_database()); END $$`)
}

// runFix runs a finding's commands in a shell. input is their standard input, such as a secret.
func runFix(t *testing.T, w *rig.World, i *rig.Instance, f client.Finding, input string) {
	t.Helper()
	if len(f.Commands) == 0 {
		t.Fatalf("no command fixes %+v", f)
	}
	shell := exec.CommandContext(t.Context(), "sh", "-ec", strings.Join(f.Commands, "\n"))
	shell.Stdin = strings.NewReader(input)
	server := w.Pool.Config().ConnConfig // for a superuser's psql
	shell.Env = rig.InboxdInPath(t, "INBOXD_DATABASE_URL="+w.URL, "INBOXD_SECRET_KEYS="+rig.SecretKeys,
		"PGHOST="+server.Host, fmt.Sprint("PGPORT=", server.Port), "PGPASSWORD="+server.Password)
	if i != nil {
		shell.Env = append(shell.Env, "INBOXD_API="+i.Admin, "INBOXD_TOKEN="+i.Token)
	}
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", shell.Args[2], err, out)
	}
}

// TestDoctorsFindings causes each problem, and runs the commands that its finding recommends.
func TestDoctorsFindings(t *testing.T) {
	t.Parallel()
	// down is a handler that responds with the status until it is fixed.
	down := func(t *testing.T, i *rig.Instance, status int, more map[string]any) (fixed func()) {
		var answer atomic.Int64
		answer.Store(int64(status))
		url, _ := rig.Answers(t, func(string) int { return int(answer.Load()) })
		more["backoff_base"], more["backoff_cap"] = "1h", "1h"
		rig.RegisterHandler(t, i, "books", url, more)
		rig.PostOne(t, i, "m1", http.StatusOK)
		return func() { answer.Store(http.StatusOK) }
	}
	orders := rig.OpenShop(t, pgtest.New(t).URL)
	for _, test := range []struct {
		kind, about string
		cause       func(t *testing.T, w *rig.World, i *rig.Instance) (cure func()) // the part of the fix that has no command
		input       string
	}{
		{kind: "secrets_plain", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			w.Exec(t, `UPDATE source SET secrets = ARRAY [$1]`, rig.ShopSecret)
			return nil
		}},
		{kind: "timeout_short", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			setInDatabase(t, w, "statement_timeout = 4999")
			return nil
		}},
		{kind: "database_read_only", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			setInDatabase(t, w, "default_transaction_read_only = on")
			return nil
		}},
		{kind: "connections_refused", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			conn, err := w.Pool.Acquire(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			allow := func(allowed bool) {
				const statement = `UPDATE pg_database SET datallowconn = $1 WHERE datname = current_database()`
				if _, err := conn.Exec(t.Context(), statement, allowed); err != nil {
					t.Error(err)
				}
			}
			allow(false)
			return func() { allow(true); conn.Release() }
		}},
		{kind: "default_partition", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			w.Exec(t, `CREATE TABLE "The rest" PARTITION OF outcome DEFAULT`)
			return nil
		}},
		{kind: "source_disabled", about: "shop", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"enabled": false}, nil)
			return nil
		}},
		{kind: "requests_while_disabled", about: "shop", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			i.Expect(t, 0, "sources change shop --no-enabled")
			rig.PostOne(t, i, "m1", http.StatusNotFound)
			i.Expect(t, 0, "sources change shop --enabled")
			return nil
		}},
		{kind: "source_refusing", about: "shop", input: rig.ShopSecret, cause: func(
			t *testing.T, w *rig.World, i *rig.Instance,
		) func() {
			i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{"another one"}}, nil)
			rig.PostOne(t, i, "m1", http.StatusUnauthorized)
			return nil
		}},
		{kind: "source_secret", about: "shop", input: rig.ShopSecret, cause: func(
			t *testing.T, w *rig.World, i *rig.Instance,
		) func() {
			w.Exec(t, `UPDATE source SET secrets = '{env:INBOXD_NO_SUCH}'`)
			return nil
		}},
		{kind: "kept_forever", about: "shop", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"message_days": 0}, nil)
			return nil
		}},
		{kind: "source_silent", about: "shop", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"silent_after": "1h"}, nil)
			w.Exec(t, `UPDATE source SET created_at = now() - interval '2 h'`)
			return func() { rig.PostOne(t, i, "m1", http.StatusOK) }
		}},
		{kind: "outbox_away", about: "orders", input: orders.URL, cause: func(
			t *testing.T, w *rig.World, i *rig.Instance,
		) func() {
			rig.RegisterOutbox(t, i, "orders", "postgres://"+rig.FreeAddresses(t, 1)[0]+"/orders")
			return nil
		}},
		{kind: "queue_away", about: "erp", input: rig.RabbitCredentials(rabbittest.Password), cause: func(
			t *testing.T, w *rig.World, i *rig.Instance,
		) func() {
			rig.ReadQueue(t, i, "away", "another one")
			return nil
		}},
		{kind: "source_secret", about: "erp", input: rig.RabbitCredentials(rabbittest.Password), cause: func(
			t *testing.T, w *rig.World, i *rig.Instance,
		) func() {
			rig.ReadQueue(t, i, "sealed", rabbittest.Password)
			w.Exec(t, `UPDATE source SET credentials = 'sealed:lost:AAAA' WHERE name = 'erp'`)
			return nil
		}},
		{kind: "handler_failing", about: "bus", input: rig.RabbitCredentials(rabbittest.Password), cause: func(
			t *testing.T, w *rig.World, i *rig.Instance,
		) func() {
			s := rabbittest.Shared(t)
			rig.OpenRabbit(t, s, "locked")
			i.Command(t, 0, "handlers", "create", "bus", "--source", "shop", "--to", "amqp://"+s.Addr+"/?routing_key=locked")
			rig.PostOne(t, i, "m1", http.StatusOK)
			return nil
		}},
		{kind: "queue_held", about: "erp", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			rig.ReadQueue(t, i, "held", rabbittest.Password)
			return func() {
				i.Command(t, 0, "sources", "change", "erp", "--settings", `{"message_id": ["order-{json:order}"]}`)
			}
		}},
		{kind: "handler_behind", about: "books", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			fixed := make(chan struct{})
			slow := rig.NewDownstream(t, func(http.ResponseWriter, *http.Request, []byte) { <-fixed })
			rig.RegisterHandler(t, i, "books", slow.URL, map[string]any{"concurrency": 1, "paused": true})
			for n := range 50 {
				rig.PostOne(t, i, fmt.Sprint("m", n), http.StatusOK)
			}
			w.Exec(t, `UPDATE delivery SET next_retry_time = now() - interval '5 min'`)
			i.Call(t, http.MethodPost, "/handlers/books/resume", nil, nil)
			return func() { close(fixed) }
		}},
		{kind: "handler_paused", about: "books", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			fix := down(t, i, http.StatusGone, map[string]any{})
			w.Exec(t, `UPDATE handler SET paused = true, pause_reason = 'it answered 410', updated_at = now()`) // by 0.4.7
			return fix
		}},
		{kind: "handler_failing", about: "books", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			return down(t, i, http.StatusBadGateway, map[string]any{})
		}},
		{kind: "retry_late", about: "books", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			fix := down(t, i, http.StatusBadGateway, map[string]any{})
			i.Finding(t, "handler_failing")
			fix()
			rig.PostOne(t, i, "m2", http.StatusOK)
			rig.PostOne(t, i, "m3", http.StatusOK)
			return nil
		}},
		{kind: "breaker_open", about: "books", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			return down(t, i, http.StatusBadGateway, map[string]any{"breaker_failures": 1, "breaker_pause": "1s"})
		}},
		{kind: "deliveries_parked", about: "books", cause: func(t *testing.T, w *rig.World, i *rig.Instance) func() {
			return down(t, i, http.StatusTeapot, map[string]any{"permanent_statuses": []int{http.StatusTeapot}})
		}},
	} {
		t.Run(test.kind, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			i := w.Start(t, rig.Healthy)
			rig.RegisterShop(t, i)
			cure := test.cause(t, w, i)
			found := i.Finding(t, test.kind)
			if about := rig.OrEmpty(found.Source) + rig.OrEmpty(found.Handler); about != test.about {
				t.Errorf("it is about %q, want %q: %+v", about, test.about, found)
			}
			if cure != nil {
				cure()
			}
			runFix(t, w, i, found, test.input)
			i.Reported(t, "it is fixed", func() bool {
				return !slices.ContainsFunc(i.Findings(t), func(f client.Finding) bool { return f.Kind == test.kind })
			})
		})
	}
}

// TestDoctorOfAHandlerThatStops: until a handler has failed more often than not, the last failure may be why it is
// behind.
func TestDoctorOfAHandlerThatStops(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, rig.Healthy)
	rig.RegisterShop(t, i)
	var got atomic.Int64
	fixed := make(chan struct{})
	defer close(fixed)
	books := rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) {
		switch got.Add(1) {
		case 1, 2:
		case 3:
			w.WriteHeader(http.StatusBadGateway)
		default:
			<-fixed
		}
	})
	rig.RegisterHandler(t, i, "books", books.URL,
		map[string]any{"concurrency": 1, "backoff_base": "2m", "backoff_cap": "2m"})
	for n := range int64(20) {
		rig.PostOne(t, i, fmt.Sprint("m", n), http.StatusOK)
		rig.Eventually(t, "the handler is asked", func() bool { return got.Load() >= min(n+1, 4) })
	}
	w.Exec(t, `UPDATE delivery SET next_retry_time = now() - interval '5 min' WHERE status = 'PENDING'`)
	if f := i.Finding(t, "handler_behind"); !strings.Contains(f.Effect, "502") {
		t.Errorf("it says %+v", f)
	}
}

// TestDoctorOfTheServer: problems that only a superuser can fix, and a replication slot that fills the disk.
func TestDoctorOfTheServer(t *testing.T) {
	t.Parallel()
	settings := map[string]string{"max_connections": "12", "max_wal_size": "32MB", "wal_level": "replica"}
	w := rig.WorldAt(t, pgtest.Cluster(t, settings).URL(""))
	w.Exec(t, `CREATE ROLE "a role" LOGIN PASSWORD 'a password'`)
	w.Exec(t, `GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO "a role"`)
	w.Exec(t, `REVOKE CREATE ON SCHEMA public FROM PUBLIC`) // the default since PostgreSQL 15
	w.Exec(t, `SELECT pg_create_physical_replication_slot('gone', true)`)
	for range 4 {
		w.Exec(t, `SELECT pg_logical_emit_message(false, '', 'x')`)
		w.Exec(t, `SELECT pg_switch_wal()`)
	}
	role, err := url.Parse(w.URL)
	if err != nil {
		t.Fatal(err)
	}
	role.User = url.UserPassword("a role", "a password")
	nobody := "http://" + rig.FreeAddresses(t, 1)[0]
	fixed := make(map[string]int)
	for _, f := range rig.Findings(t, "--api", nobody, "--database-url", role.String()) {
		switch f.Kind {
		case "rights_missing", "wal_held":
			runFix(t, w, nil, f, "")
		}
		fixed[f.Kind]++
	}
	if fixed["rights_missing"] != 2 || fixed["wal_held"] != 1 || fixed["connections_short"] != 1 {
		t.Errorf("it found %v", fixed)
	}
	for _, f := range rig.Findings(t, "--api", nobody, "--database-url", role.String()) {
		if f.Kind == "rights_missing" || f.Kind == "wal_held" {
			t.Errorf("it still finds %+v", f)
		}
	}
}

// TestDoctorOfTheSchema: a database that another release has migrated, and missing partitions.
func TestDoctorOfTheSchema(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	nobody := "http://" + rig.FreeAddresses(t, 1)[0]
	find := func(kind string) *client.Finding {
		t.Helper()
		found := rig.Findings(t, "--api", nobody, "--database-url", w.URL)
		if i := slices.Index(rig.Kinds(found), kind); i >= 0 {
			return &found[i]
		}
		return nil
	}
	rig.RestoreDump(t, w.URL, "../testdata/upgrade/schema21.sql")
	old := find("schema_old")
	if old == nil {
		t.Fatal("it finds no old schema")
	}
	runFix(t, w, nil, *old, "")
	if f := find("schema_old"); f != nil {
		t.Errorf("after the migration it finds %+v", f)
	}
	w.Exec(t, `DO $$ DECLARE p regclass; BEGIN
FOR p IN SELECT inhrelid FROM pg_inherits WHERE inhparent = 'outcome'::regclass
LOOP EXECUTE format('DROP TABLE %s', p); END LOOP;
CREATE TABLE outcome_20200101 PARTITION OF outcome FOR VALUES FROM ('2020-01-01Z') TO ('2020-01-02Z'); END $$`)
	if find("partitions_missing") == nil {
		t.Error("it finds no missing partition")
	}
	leader := w.Start(t)
	rig.Eventually(t, "the leader makes them", func() bool {
		return leader.RunTask(t, "partitions") == nil && find("partitions_missing") == nil
	})
	w.Exec(t, `INSERT INTO goose_db_version (version_id, is_applied) VALUES (9999, true)`)
	if find("schema_new") == nil {
		t.Error("it finds no newer schema")
	}
}

// TestDoctorWithAnotherKey: secrets that were sealed under a lost key have to be set again.
func TestDoctorWithAnotherKey(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	former := w.Start(t, rig.Healthy)
	rig.RegisterShop(t, former)
	books := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, former, "books", books.URL, nil)
	if err := former.Stop(); err != nil {
		t.Fatal(err)
	}
	key, err := seal.NewKey("another")
	if err != nil {
		t.Fatal(err)
	}
	i := w.Start(t, rig.Healthy, func(c *gateway.Config) { c.Settings.SecretKeys = key })
	runFix(t, w, i, i.Finding(t, "source_secret"), rig.ShopSecret)
	runFix(t, w, i, i.Finding(t, "handler_secret"), "")
	rig.PostOne(t, i, "m1", http.StatusOK)
	rig.Eventually(t, "the handler has the message", func() bool { return books.Distinct() == 1 })
	var found []client.Finding
	i.Reported(t, "the instance has reported that it can use the secrets", func() bool {
		found = i.Findings(t)
		return !slices.Contains(rig.Kinds(found), "instance_secrets")
	})
	if len(found) != 0 {
		t.Errorf("it still finds %+v", found)
	}
}

func TestDoctorBehindAPooler(t *testing.T) {
	t.Parallel()
	pooled := rig.StartPooler(t, rig.NewWorld(t).URL)
	found := rig.Findings(t, "--api", "http://"+rig.FreeAddresses(t, 1)[0], "--database-url", pooled)
	if !slices.Contains(rig.Kinds(found), "pooler") {
		t.Errorf("it finds %+v", found)
	}
}

// TestDoctorOfTheFirstHour: an instance as it is started first, to which no provider has a way.
func TestDoctorOfTheFirstHour(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(c *gateway.Config) { c.Settings.SecretKeys = "" })
	i.Finding(t, "no_sealing_key")
	i.Command(t, 0, "sources", "create", "plain", "--provider", "none", "--no-path-token")
	i.Finding(t, "listener_hidden")
	stray, err := http.Post(i.Public+"/in/plian", "application/json", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	_ = stray.Body.Close()
	if f := i.Finding(t, "path_unknown"); !strings.Contains(f.Problem, "/in/plian") || *f.Source != "plain" {
		t.Errorf("of a mistyped path it says %+v", f)
	}
	i.Command(t, 0, "sources", "change", "plain", "--public-url", "http://"+rig.FreeAddresses(t, 1)[0]+"/in/plain")
	i.Finding(t, "url_unreachable")
}

// TestDoctorsClock: to a clock that is an hour ahead, each transaction is an hour old.
func TestDoctorsClock(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	rig.ShiftClock(t, w, time.Hour)
	i := w.Start(t, rig.Healthy)
	// The finding leaves out the time that its queries took, so a slow examination reports less.
	rig.Eventually(t, "the clock is 1 h ahead", func() bool {
		return strings.Contains(i.Finding(t, "clock_off").Problem, "1 h ahead")
	})
	conn, err := pgx.Connect(t.Context(), w.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.WithoutCancel(t.Context()))
	const backup = `SET application_name = 'a backup'; BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM source`
	if _, err := conn.Exec(t.Context(), backup); err != nil {
		t.Fatal(err)
	}
	held := i.Finding(t, "snapshot_held")
	if !strings.Contains(held.Problem, "a backup") {
		t.Errorf("it says %q", held.Problem)
	}
	runFix(t, w, i, held, "")
	if err := conn.Ping(t.Context()); err == nil {
		t.Error("the session goes on")
	}
}

// TestDoctorWithoutAPI: where the API can't be asked, that is a finding, and the database is looked at directly.
func TestDoctorWithoutAPI(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	w.Exec(t, `CREATE SCHEMA empty`)
	nobody := "http://" + rig.FreeAddresses(t, 1)[0]
	stranger, requests := rig.Answers(t, func(string) int { return http.StatusOK })
	for _, test := range []struct {
		name, want string
		args       []string
	}{
		{"anything", "[api_away]", []string{"--api", nobody}},
		{"an instance", "[api_away no_leader]", []string{"--api", nobody, "--database-url", w.URL}},
		{"tables", "[api_away schema_old]", []string{"--api", nobody, "--database-url", w.URL + "&search_path=empty"}},
		{"a scheme", "[api_elsewhere]", []string{"--api", strings.TrimPrefix(stranger, "http://")}},
		{"the right scheme", "[api_elsewhere]", []string{"--api", strings.Replace(stranger, "http", "https", 1)}},
		{"the right URL", "[api_elsewhere]", []string{"--api", stranger, "--token", w.Token}},
	} {
		if got := fmt.Sprint(rig.Kinds(rig.Findings(t, test.args...))); got != test.want {
			t.Errorf("without %s it finds %s, want %s", test.name, got, test.want)
		}
	}
	if n := requests.Load(); n != 1 {
		t.Errorf("a handler got %d requests", n)
	}

	i := w.Start(t, rig.Healthy)
	rig.RegisterShop(t, i)
	rig.Eventually(t, "it leads", func() bool {
		return w.Count(t, `SELECT count(*) FROM leader WHERE expires_at > now()`) == 1
	})
	for what, args := range map[string][]string{"no token": nil, "an unknown token": {"--token", "inboxd_unknown"}} {
		var out, beside bytes.Buffer
		args = append([]string{"doctor", "--api", i.Admin, "--database-url", w.URL}, args...)
		status := program.Run(t.Context(), args, &out, &beside, nil)
		text := out.String()
		if status != rig.ExitRefused || !strings.Contains(text, "inboxd tokens create") ||
			!strings.Contains(text, "has no handler") || strings.Contains(text, "secrets can't be used") {
			t.Errorf("with %s it ends with %d:\n%s%s", what, status, text, beside.String())
		}
	}
}
