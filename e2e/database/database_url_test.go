//go:build system

package database_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// databaseCommands are commands that each open the database in their own way.
var databaseCommands = [][]string{
	{"migrate", "up"}, {"migrate", "status"}, {"check"}, {"tokens", "list"}, {"serve", "--migrate"},
}

// TestRefusedDatabaseURLs: no command takes a string that it doesn't understand for one of the default host.
func TestRefusedDatabaseURLs(t *testing.T) {
	t.Setenv("PGHOST", t.TempDir()) // if one did, it would find no server
	commands := append([][]string{{"dev", "--dir", t.TempDir()}, {"bench", "ingest"}}, databaseCommands...)
	for _, text := range []string{
		"u:s3cret@tcp(db)/app?charset=utf8mb4", "postgress://u:s3cret@db/app?sslmode=require",
		"jdbc:postgresql:///app?user=u&password=s3cret",
	} {
		for _, command := range commands {
			status, stdout, stderr := rig.Run(t, append(command, "--database-url", text)...)
			if said := stdout + stderr; status == 0 || !strings.Contains(said, "write it as postgres://") ||
				strings.Contains(said, "s3cret") {
				t.Errorf("%s with %s: status %d, %s", command, text, status, said)
			}
		}
	}
}

func TestPastedDatabaseURLs(t *testing.T) {
	t.Setenv("PGHOST", t.TempDir())
	at := pgtest.New(t).URL
	c, err := pgconn.ParseConfig(at)
	if err != nil {
		t.Fatal(err)
	}
	query := url.Values{"host": {c.Host}, "port": {fmt.Sprint(c.Port)}, "user": {c.User}, "password": {c.Password}}
	for _, text := range []string{
		"psql '" + at + "'\n",
		"postgres:///" + c.Database + "?schema=public&pgbouncer=true&pool_max_conns=2&" + query.Encode(),
		"spring.datasource.url=jdbc:postgresql:///" + c.Database + "?tcpKeepAlive=true&" + query.Encode(),
		fmt.Sprintf("Host=%s;Port=%d;Username=%s;Password=%s;Database=%s", c.Host, c.Port, c.User, c.Password, c.Database),
	} {
		for _, command := range [][]string{{"migrate", "up"}, {"tokens", "list"}} {
			if status, _, stderr := rig.Run(t, append(command, "--database-url", text)...); status != 0 {
				t.Errorf("%s with %s: %s", command, text, stderr)
			}
		}
	}
}

// TestDatabaseErrorsNameTheCause makes the usual mistakes with a real server.
func TestDatabaseErrorsNameTheCause(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, nil)
	w := rig.WorldAt(t, cluster.URL(""))
	at := cluster.URL("")
	w.Exec(t, `CREATE ROLE stranger LOGIN; CREATE ROLE limited LOGIN CONNECTION LIMIT 0;
		CREATE ROLE fenced LOGIN; GRANT SELECT ON ALL TABLES IN SCHEMA public TO fenced`)
	w.Exec(t, `CREATE DATABASE empty`)
	w.Exec(t, `CREATE DATABASE closed`)
	w.Exec(t, `REVOKE CONNECT ON DATABASE closed FROM PUBLIC`)
	says := func(command []string, url, want string) {
		t.Helper()
		status, stdout, stderr := rig.Run(t, append(command, "--database-url", url)...)
		if said := stdout + stderr; status == 0 || !strings.Contains(said, want) || strings.Contains(said, "s3cret") {
			t.Errorf("%s with %s: status %d, %s, want %q", command, url, status, said, want)
		}
	}
	nobody := rig.FreeAddresses(t, 1)[0]
	for url, want := range map[string]string{
		at + "&dbname=s3cret":                      "check the name, or create the database (SQLSTATE 3D000)",
		at + "&user=s3cret":                        "the role does not exist",
		at + "&user=limited":                       "too many connections",
		at + "&user=stranger&dbname=closed":        "grant it CONNECT",
		at + "&work_men=s3cret":                    "does not accept a parameter of the URL",
		at + "&work_mem=s3cret":                    "does not accept a parameter of the URL",
		at + "&target_session_attrs=standby":       "target_session_attrs",
		"postgres://u:s3cret/x@" + nobody + "/app": "connection refused: check that the server is running",
	} {
		for _, command := range append(databaseCommands, []string{"doctor", "--api", "http://" + nobody}) {
			says(command, url, want)
		}
	}
	list := []string{"tokens", "list"}
	says(list, at+"&dbname=empty", "run `inboxd migrate up`")
	says(list, at+"&user=stranger", "the role lacks a privilege")
	w.Exec(t, `ALTER TABLE token ENABLE ROW LEVEL SECURITY`) // PostgreSQL checks it before privileges
	says(list, at+"&user=fenced", "row-level security hides rows")
	says([]string{"migrate", "up"}, at+"&dbname=empty&user=stranger&search_path=none", "search path has no schema")
	pooled := rig.StartPooler(t, at)
	says(list, pooled+"&work_mem=1MB", "the pooler refuses a parameter")
	says(list, pooled+"&sslmode=require", "the URL requires TLS, which the server does not offer")
}

// TestUnreadyNamesTheCause: operators see it at their listener, and providers don't.
func TestUnreadyNamesTheCause(t *testing.T) {
	t.Parallel()
	at := pgtest.New(t).URL
	conn, err := pgx.Connect(t.Context(), at)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if _, err := conn.Exec(t.Context(), `ALTER SCHEMA public RENAME TO other`); err != nil {
		t.Fatal(err)
	}
	cfg := rig.DefaultConfig(at)
	cfg.Settings.Listen, cfg.Settings.AdminListen, cfg.Settings.DrainDelay = "127.0.0.1:0", "127.0.0.1:0", 0
	cfg.Settings.SecretKeys = rig.SecretKeys
	g, err := gateway.New(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() { _ = g.Run(t.Context()) })
	t.Cleanup(running.Wait)
	public := g.PublicURL()
	admin := g.AdminURL()
	const want = "run `inboxd migrate up`"
	rig.Eventually(t, "/readyz names the cause", func() bool {
		status, text := rig.Get(t, admin+"/readyz")
		return status == http.StatusServiceUnavailable && strings.Contains(text, want)
	})
	if _, text := rig.Get(t, public+"/readyz"); strings.Contains(text, "SQLSTATE") {
		t.Errorf("the public listener says %q", text)
	}
	if _, _, stderr := rig.Run(t, "messages", "list", "--api", admin, "--token", "x"); !strings.Contains(stderr, want) {
		t.Errorf("messages list says %q, want %q", stderr, want)
	}
}
