package storetest

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Subscribe registers a handler of inboxd's own messages.
func (f *Fixture) Subscribe(t *testing.T, types ...string) *inbox.Handler {
	t.Helper()
	h := &inbox.Handler{
		Name: "pager", URL: "http://127.0.0.1:1", Sources: []string{inbox.OwnSource}, MessageTypes: types,
		Secrets:     []inbox.Secret{"whsec_c2VjcmV0"},
		Concurrency: 1, Timeout: time.Second, Backoff: inbox.Backoff{Base: time.Second, Cap: time.Second},
	}
	if err := f.CreateHandler(t.Context(), Operator, h); err != nil {
		t.Fatal(err)
	}
	if err := f.Snapshots().Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	f.ReadVersion(t)
	return h
}

// Notices returns the notices that inboxd has emitted, oldest first.
func (f *Fixture) Notices(t *testing.T) []inbox.Notice {
	t.Helper()
	rows, _ := f.Pool.Query(t.Context(),
		`SELECT body FROM inbox_message AS m JOIN source AS s ON s.id = m.source_id `+
			`WHERE s.name = 'inboxd' ORDER BY m.id`)
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (n inbox.Notice, err error) {
		var body []byte
		if err = row.Scan(&body); err == nil {
			err = json.Unmarshal(body, &n)
		}
		return n, err
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}
