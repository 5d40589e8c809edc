package tasks_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/relay/tasks"
)

// leads opens an outbox and takes its lead. It checks that this works if want is "", and else that the error has want.
func leads(t *testing.T, text, want string) {
	t.Helper()
	source := &inbox.Source{Provider: inbox.ProviderOutbox, Secrets: []inbox.Secret{inbox.Secret(text)}}
	store, err := tasks.Open(t.Context(), source)
	if err != nil {
		t.Errorf("%s: %v", text, err)
		return
	}
	defer store.Close()
	_, err = store.Lead(t.Context(), "one", time.Minute)
	if (want == "" && err != nil) || (want != "" && (!errors.Is(err, inbox.ErrUnavailable) ||
		!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret"))) {
		t.Errorf("%s: %v, want %q", text, err, want)
	}
}

func TestPastedPostgreSQLURLs(t *testing.T) {
	t.Parallel()
	s := newService(t)
	for text, want := range map[string]string{
		s.url + "&schema=" + s.schema + "&pgbouncer=true&connection_limit=1": "",
		s.url + "&schema=public":       "the outbox tables are missing or outdated",
		s.url + "&dbname=s3cret":       "does not exist: check the name",
		s.url + "&host=" + t.TempDir(): "no connection: ",
	} {
		leads(t, text, want)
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
