package ingest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// This file has the provider of the tests under faults.

const eventSheet = `name: events
about: A test.
variants:
  open: {signature: {scheme: none}}
  token: {signature: {scheme: token, in: "header:X-Token"}}
message_id: "{json:id}"
message_type: "{json:type}"
ordering_key: "{json:key}"
duplicate: {own_message: [{value: "{json:type}", equals: changed}]}
`

const eventToken = "the token that is removed"

func eventCatalog(t *testing.T) *providers.Catalog {
	t.Helper()
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "events.yaml"), []byte(eventSheet), 0o600); err != nil {
		t.Fatal(err)
	}
	catalog, err := providers.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	return catalog
}

func eventSource(id int64, name string) *inbox.Source {
	return &inbox.Source{ID: id, Name: name, Provider: "events", Variant: "open", Enabled: true}
}

// sentEvent is the body of a request or of a queue message. No two events of a scenario are equal.
type sentEvent struct {
	Source string `json:"-"` // "" means shop
	ID     string `json:"id,omitempty"`
	Type   string `json:"type,omitempty"`
	Key    string `json:"key,omitempty"`
	Text   string `json:"text,omitempty"`
}

func (e sentEvent) body() []byte {
	body, _ := json.Marshal(e)
	return body
}

// post sends the event as a webhook, and returns the answer's status.
func (e sentEvent) post(to http.Handler) int {
	r := httptest.NewRequest(http.MethodPost, "/in/"+cmp.Or(e.Source, "shop"), bytes.NewReader(e.body()))
	r.Header.Set("X-Token", eventToken)
	w := httptest.NewRecorder()
	to.ServeHTTP(w, r)
	return w.Code
}
