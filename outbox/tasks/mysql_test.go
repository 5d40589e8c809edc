package tasks_test

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/testing/mysqltest"
	"github.com/inboxd/inboxd/outbox"
	"github.com/inboxd/inboxd/outbox/tasks"
)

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
				if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
					t.Errorf("with %s: %v, want %q", parameter, err, want)
				}
			}
		})
	}
}

// TestDatabaseURLs: an invalid URL is reported when the source is created, and the error omits the password.
func TestDatabaseURLs(t *testing.T) {
	t.Parallel()
	for text, ok := range map[string]bool{
		"mysql://orders:s3cret@db.internal:3306/orders":          true,
		"ORDERS_DATABASE_URL='mysql://orders:s3cret@db/orders' ": true,
		"mariadb://orders:s3cret@db/orders?tls=true":             true,
		"mysql://orders:s3cret@db/orders?tls=tru":                false,
		"mysql://orders:s3cret@db/orders?timeout=soon":           false,
		"mysql://orders:s3cret@db/orders?charset=latin1":         true,
		"mysql://orders:s3cret@db":                               false,
		"mysql:///orders":                                        false,
		"mysql://orders:s3cret@db:port/orders":                   false,
		"orders:s3cret@tcp(db.internal:3306)/orders":             true,
		"jdbc:mysql://db.internal:3306/orders":                   false,
	} {
		source := &inbox.Source{Provider: inbox.ProviderOutbox, Secrets: []inbox.Secret{inbox.Secret(text)}}
		store, err := tasks.Open(t.Context(), source)
		if err == nil {
			store.Close()
		}
		if (err == nil) != ok {
			t.Errorf("%s: %v", text, err)
		}
		if err != nil && (strings.Contains(err.Error(), "s3cret") || !strings.Contains(err.Error(), "mysql://")) {
			t.Errorf("%s: the error is %v, want it to say what is right, and no password", text, err)
		}
	}
}
