package ingest

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

const (
	typeInHeader = `{"message_type": "{header:Type}", "ordering_key": "{header:Id}"}`
	typeRenamed  = `{"message_type": "new.{header:Type}"}`
)

func TestSameBodyWithAnotherType(t *testing.T) {
	t.Parallel()
	const (
		all    = "a:1 b:1 a:2 b:2 c:2"
		byHash = `{"message_type": "{header:Type}", "message_id": "{sha256:body}", `
		byID   = `{"message_type": "{header:Type}", "message_id": "{header:Id}"`
	)
	for _, tt := range []struct {
		name, provider, settings, stored string
		quarantined                      int64
	}{
		{"a token", "veeqo", "{}", all, 0},
		{"no signature", "none", typeInHeader, all, 0},
		{"signed", "hmac", byHash + `"signature": {"in": "header:Of-Both"}, "signed": "{header:Type}.{body}"}`, all, 0},
		{"not signed", "hmac", byHash + `"signature": {"in": "header:Of-Body"}}`, "a:1 a:2", 3},
		{"a fallback id", "bitbucket", "{}", "a:1 a:2", 3},
		{"the provider's id", "none", byID + "}", "a:1", 4},
		{"own_message", "none", byID + `, "duplicate": {"own_message": true}}`, all, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			w := newWithDatabase(t, tt.provider, tt.settings)
			w.post(t, http.StatusOK, all+" "+all)
			w.verify(t, "")
			w.want(t, tt.stored, tt.quarantined)
			w.verify(t, inbox.DifferentBody)
			w.post(t, http.StatusOK, all)
			w.want(t, all, 0)
			w.CheckClean(t)
		})
	}
}

func TestRetryAfterTheTypeWasRenamed(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "none", "{}")
	w.post(t, http.StatusOK, `a:{"t":1}`)
	w.set(t, "settings", `{"message_type": "{json:t}"}`)
	w.post(t, http.StatusOK, `a:{"t":1}`)
	w.set(t, "settings", typeInHeader)
	w.post(t, http.StatusOK, `a:{"t":1} b:{"t":1}`)
	w.set(t, "settings", typeRenamed)
	w.post(t, http.StatusOK, `a:{"t":1} b:{"t":1} c:{"t":1}`)
	w.set(t, "settings", typeInHeader)
	w.post(t, http.StatusOK, `a:{"t":1} b:{"t":1} c:{"t":1}`)
	w.want(t, `:{"t":1} b:{"t":1} new.c:{"t":1}`, 0)
}

func TestAnotherTypeThanAnOldMessage(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		history, stored string
		quarantined     int64
	}{
		{"released", "a:1 b:1", 0},
		{"erased", "b:1", 0},
		{"expired", "b:1", 0},
		{"released erased", "", 1},
		{"released expired", "", 2},
		{"erased renamed", "", 2},
	} {
		t.Run(tt.history, func(t *testing.T) {
			t.Parallel()
			w := newWithDatabase(t, "none", typeInHeader)
			w.post(t, http.StatusOK, "a:1")
			for step := range strings.FieldsSeq(tt.history) {
				switch step {
				case "released":
					w.Exec(t, `UPDATE inbox_key SET type_hash = NULL`)
				case "expired":
					w.Exec(t, `DELETE FROM delivery; DELETE FROM inbox_message`)
				case "renamed":
					w.set(t, "settings", typeRenamed)
				case "erased":
					id := w.Value(t, `SELECT id FROM inbox_key`)
					if _, err := w.EraseMessage(t.Context(), storetest.Operator, id, true, nil); err != nil {
						t.Fatal(err)
					}
				}
			}
			w.post(t, http.StatusOK, "a:1 b:1 a:1 b:1")
			w.want(t, tt.stored, tt.quarantined)
		})
	}
}

func TestAnotherTypeKeepsItsPlace(t *testing.T) {
	t.Parallel()
	const sent = "b:1 a:2 b:2 a:2 b:2 b:3"
	for name, send := range map[string]func(*testing.T, *withDatabase) error{
		"queue": func(t *testing.T, w *withDatabase) error {
			var batch []inbox.QueueMessage
			for text := range strings.FieldsSeq(sent) {
				header, body := event(text)
				batch = append(batch, inbox.QueueMessage{Header: header, Body: body})
			}
			return w.server.Take(t.Context(), w.source, batch)
		},
		"spool": func(t *testing.T, w *withDatabase) error {
			return w.server.takeSpooled(t.Context(), w.spooled(t, sent))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWithDatabase(t, "none", typeInHeader)
			w.Exec(t, `UPDATE handler SET ordering = 'key'`)
			w.post(t, http.StatusOK, "a:1")
			for range 2 {
				if err := send(t, w); err != nil {
					t.Fatal(err)
				}
			}
			w.post(t, http.StatusOK, sent)
			w.want(t, "a:1 b:1 a:2 b:2 b:3", 0)
			w.CheckClean(t)
		})
	}
}

// spooled returns requests as the first release with a spool wrote them.
func (w *withDatabase) spooled(t *testing.T, events string) (requests []*spool.Request) {
	t.Helper()
	in := w.server.ingresses(w.server.cfg.Snapshots.Current())["x"]
	for text := range strings.FieldsSeq(events) {
		header, body := event(text)
		items, err := in.verifier.Verify(&providers.Request{Header: header, Body: body})
		if err != nil {
			t.Fatal(err)
		}
		items[0].TypeRule = nil
		requests = append(requests, &spool.Request{
			SourceID: w.source.ID, Source: "x", ArrivedAt: time.Now(), Whole: true, Body: body,
			Messages: newSubmission(w.source, header, items).messages,
		})
	}
	return requests
}

func TestTypeRenamedWhileSpooled(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "none", typeInHeader)
	requests := w.spooled(t, "a:1 b:1 a:2")
	w.set(t, "settings", typeRenamed)
	w.post(t, http.StatusOK, "a:1")
	if err := w.server.takeSpooled(t.Context(), requests); err != nil {
		t.Fatal(err)
	}
	w.post(t, http.StatusOK, "a:1 b:1 a:2")
	w.want(t, "new.a:1 a:2 b:1", 0)
}

func TestItemWithAnotherType(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "none", `{"items": "json:$", `+typeInHeader[1:])
	w.Exec(t, `UPDATE handler SET ordering = 'key'`)
	w.post(t, http.StatusOK, "a:[1,2] b:[2,3] b:[3,2] a:[2]")
	w.want(t, "a:1 a:2 b:2 b:3", 0)
}

func TestOutboxEventWithAnotherType(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "none", "{}")
	for kind := range strings.FieldsSeq("a b a b") {
		events := []inbox.Message{{MessageID: "7", MessageType: kind, Body: []byte("1")}}
		if _, err := w.server.Accept(t.Context(), w.source, events); err != nil {
			t.Fatal(err)
		}
	}
	w.want(t, "a:1", 1)
}

func TestLargeRequestWithAnotherType(t *testing.T) {
	var large largeSubmissions
	for _, kind := range []string{"a", "b"} {
		s := newSubmission(&inbox.Source{}, http.Header{}, []providers.Item{{MessageID: "1", MessageType: kind}})
		if _, again := large.join(s); again {
			t.Errorf("the request of type %s is taken for a retry", kind)
		}
	}
}
