//go:build system

package tasks_test

import (
	"context"
	"encoding/pem"
	"errors"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/relay/tasks"
	"github.com/inboxd/inboxd/internal/testing/mysqltest"
	"github.com/inboxd/inboxd/outbox"
)

func init() {
	for _, server := range mysqltest.Servers {
		databases[server.Name] = func(t *testing.T) *service { return newMySQL(t, server) }
	}
}

func newMySQL(t *testing.T, server mysqltest.Server) *service {
	t.Helper()
	db := server.New(t)
	if err := outbox.MigrateMySQL(t.Context(), db.DB); err != nil {
		t.Fatal(err)
	}
	db.SetMaxOpenConns(4)
	return &service{
		db: db.DB, url: db.URL, schema: db.Name, inMySQL: true,
		another: func(t *testing.T) *service { return newMySQL(t, server) },
	}
}

// TestMySQLErrorsNameTheRemedy: the error explains how to fix the outbox. The same store works again after the fix.
// It makes the whole server read-only, so it doesn't run in parallel with other tests.
func TestMySQLErrorsNameTheRemedy(t *testing.T) {
	for _, server := range mysqltest.Servers {
		t.Run(server.Name, func(t *testing.T) {
			t.Parallel()
			s := newMySQL(t, server)
			user := s.schema
			s.run(t, `CREATE USER `+user+` IDENTIFIED BY 'one'`)
			t.Cleanup(func() { _, _ = s.db.ExecContext(context.Background(), `DROP USER `+user) })
			at, err := url.Parse(s.url)
			if err != nil {
				t.Fatal(err)
			}
			at.User = url.UserPassword(user, "one")
			s.url = at.String()
			r := s.relay(t, "one")
			for _, test := range []struct{ before, want, cure string }{
				{`DO 0`, "the user needs SELECT", `GRANT SELECT, UPDATE, DELETE ON shop.* TO ` + user},
				{`SET GLOBAL read_only = ON`, "the server is read-only", `SET GLOBAL read_only = OFF`},
				{
					`RENAME TABLE shop.outbox_relay TO shop.away`, "schema.mysql.sql",
					`RENAME TABLE shop.away TO shop.outbox_relay`,
				},
			} {
				s.run(t, test.before)
				_, err := r.Lead(t.Context(), "one", time.Minute)
				s.run(t, test.cure)
				if !errors.Is(err, inbox.ErrUnavailable) || !strings.Contains(err.Error(), test.want) {
					t.Errorf("after %s: %v, want it to say %q", test.before, err, test.want)
				}
				r.lead(t)
			}
			at.User = url.UserPassword(user, "two")
			s.url = at.String()
			if _, err := s.relay(t, "two").Lead(t.Context(), "two", time.Minute); err == nil ||
				!strings.Contains(err.Error(), "refuses the user or password") {
				t.Errorf("with a wrong password: %v", err)
			}
		})
	}
}

// TestMySQLOverTLS: the server's certificate is verified against the system's CAs or the CAs that the URL names.
func TestMySQLOverTLS(t *testing.T) {
	t.Parallel()
	for _, server := range mysqltest.Servers {
		t.Run(server.Name, func(t *testing.T) {
			t.Parallel()
			db := server.New(t)
			if err := outbox.MigrateMySQL(t.Context(), db.DB); err != nil {
				t.Fatal(err)
			}
			for parameter, want := range map[string]string{
				"tls=true": "the server's certificate is not trusted", "ssl-ca=" + db.CA: "",
			} {
				s := &service{url: db.URL + "&" + parameter}
				_, err := s.relay(t, "one").Lead(t.Context(), "one", time.Minute)
				if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
					t.Errorf("with %s: %v, want %q", parameter, err, want)
				}
			}
		})
	}
}

func TestPastedMySQLURLs(t *testing.T) {
	t.Setenv("PGHOST", t.TempDir()) // a string that is mistaken for PostgreSQL's must reach no server
	for _, server := range mysqltest.Servers {
		t.Run(server.Name, func(t *testing.T) {
			t.Parallel()
			db := server.New(t)
			if err := outbox.MigrateMySQL(t.Context(), db.DB); err != nil {
				t.Fatal(err)
			}
			const password = "s3cret#?%@/"
			user := db.Name
			for _, statement := range []string{
				`CREATE USER ` + user + ` IDENTIFIED BY '` + password + `' REQUIRE SSL`,
				`GRANT ALL ON ` + db.Name + `.* TO ` + user,
			} {
				if _, err := db.ExecContext(t.Context(), statement); err != nil {
					t.Fatal(err)
				}
			}
			t.Cleanup(func() { _, _ = db.ExecContext(context.Background(), `DROP USER `+user) })
			at, err := url.Parse(db.URL)
			if err != nil {
				t.Fatal(err)
			}
			socket := at.Query().Get("socket")
			login := user + ":" + password + "@"
			rest := "db" + at.Path + "?" + at.RawQuery
			for text, want := range map[string]string{
				"mysql://" + login + rest + "&ssl-mode=REQUIRED":                               "",
				"mysql+pymysql://" + login + rest + "&ssl-mode=VERIFY_CA&ssl-ca=" + db.CA:      "",
				login + "unix(" + socket + ")" + at.Path + "?charset=utf8mb4&tls=skip-verify":  "",
				"jdbc:mysql://" + rest + "&useSSL=true&user=" + user + "&password=" + password: "",

				"mysql://" + login + rest:        "ssl-mode=REQUIRED",
				db.URL + "&dbname=s3cret":        "does not exist: check the name, or create the database (error 1049)",
				db.URL + "&time_zone=%2Bs3cret:": "does not accept a parameter of the URL",
				db.URL + "&no_such=s3cret":       "does not accept a parameter of the URL",
				db.URL + "s3cret":                "the server's Unix socket does not exist",
			} {
				leads(t, text, want)
			}
		})
	}
}

// TestMySQLCertificatesAreReadAgain: an open store uses a certificate file's new content for its next connection.
func TestMySQLCertificatesAreReadAgain(t *testing.T) {
	t.Parallel()
	db := mysqltest.Servers[0].New(t)
	stranger := httptest.NewTLSServer(nil)
	stranger.Close()
	file := filepath.Join(t.TempDir(), "ca.pem")
	wrong := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: stranger.Certificate().Raw})
	right, err := os.ReadFile(db.CA)
	if err = errors.Join(err, outbox.MigrateMySQL(t.Context(), db.DB), os.WriteFile(file, wrong, 0o600)); err != nil {
		t.Fatal(err)
	}
	secret := inbox.Secret(db.URL + "&ssl-mode=VERIFY_CA&ssl-ca=" + file)
	store, err := tasks.Open(t.Context(), &inbox.Source{Provider: inbox.ProviderOutbox, Secrets: []inbox.Secret{secret}})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	if _, err := store.Lead(t.Context(), "one", time.Minute); err == nil || !strings.Contains(err.Error(), "trusted") {
		t.Fatalf("Lead with the wrong CA = %v", err)
	}
	if err := os.WriteFile(file, right, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := store.Lead(t.Context(), "one", time.Minute); err != nil {
		t.Errorf("Lead with the new CA = %v", err)
	}
}

// TestMySQLSessionDefaults: the relay works with any session defaults. init_connect simulates the server's defaults.
// It runs only for users without administrative rights, so the other tests aren't affected.
func TestMySQLSessionDefaults(t *testing.T) {
	for _, server := range mysqltest.Servers {
		t.Run(server.Name, func(t *testing.T) {
			s := newMySQL(t, server)
			user := s.schema
			s.run(t, `CREATE USER `+user)
			s.run(t, `GRANT SELECT, UPDATE, DELETE ON shop.* TO `+user)
			t.Cleanup(func() {
				_, _ = s.db.ExecContext(context.Background(), `SET GLOBAL init_connect = ''`)
				_, _ = s.db.ExecContext(context.Background(), `DROP USER `+user)
			})
			at, err := url.Parse(s.url)
			if err != nil {
				t.Fatal(err)
			}
			at.User = url.User(user)
			for _, test := range []struct{ set, parameters string }{
				{set: "autocommit = 0"},
				{set: "completion_type = CHAIN"},
				{set: "completion_type = 2"}, // RELEASE
				{set: "sql_select_limit = 1"},
				{set: "sql_safe_updates = 1"},
				{set: "max_join_size = 1"},
				{set: "NAMES latin1"},
				{set: "character_set_results = utf16"},
				{set: "time_zone = '+09:00'"},
				{set: "sql_mode = 'ANSI,TRADITIONAL,NO_BACKSLASH_ESCAPES'"},
				{set: "SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE"},
				{set: "@nothing = 1", parameters: "&autocommit=0&sql_select_limit=1"}, // the service's own URL
			} {
				t.Run(test.set+test.parameters, func(t *testing.T) {
					s.run(t, `DELETE FROM shop.outbox_task`)
					s.run(t, `SET GLOBAL init_connect = "SET `+test.set+`"`)
					s.url = at.String() + test.parameters
					s.useEveryStatement(t, s.relay(t, "one"))
				})
			}
		})
	}
}

// TestMySQLReplica: an administrator's writes succeed on a read-only server. The test changes the server, so it runs
// before the parallel ones.
func TestMySQLReplica(t *testing.T) {
	for _, server := range mysqltest.Servers {
		t.Run(server.Name, func(t *testing.T) {
			t.Parallel()
			s := newMySQL(t, server)
			s.run(t, `SET GLOBAL read_only = ON`)
			defer s.run(t, `SET GLOBAL read_only = OFF`)
			s.relay(t, "one").wantFault(t, "read-only")
		})
	}
}
