package ingest

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/go-chi/chi/v5"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// saidStore returns the same result for every message.
type saidStore struct{ inbox.Stored }

func (s saidStore) Insert(_ context.Context, _ int64, batch []inbox.Message) ([]inbox.Stored, error) {
	stored := make([]inbox.Stored, len(batch))
	for i := range stored {
		stored[i] = s.Stored
	}
	return stored, nil
}

// keeper is a quarantine that also keeps other bodies.
type keeper struct {
	fakeQuarantine
	fail error
	kept []inbox.Quarantined
}

func (k *keeper) QuarantineDifferent(_ context.Context, batch ...inbox.Quarantined) error {
	k.kept = append(k.kept, batch...)
	return k.fail
}

func (k *keeper) CountDifferentBodies(context.Context, []inbox.DifferentBodies) error { return k.fail }

// A 2xx promises that nothing is lost. For a duplicate, that is true if its body equals the original's or is stored.
func TestDuplicateIsAnsweredWhenItsBodyIsKept(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	source := &inbox.Source{ID: 1, Name: "shop", Provider: "none", Enabled: true}
	for _, test := range []struct {
		name         string
		stored       inbox.Stored
		fail         error
		status, kept int
	}{
		{"new", inbox.Stored{ID: 7}, nil, http.StatusOK, 0},
		{"the same body", inbox.Stored{ID: 7, Duplicate: true}, nil, http.StatusOK, 0},
		{"nobody could compare them", inbox.Stored{Duplicate: true}, nil, http.StatusServiceUnavailable, 0},
		{"another body", inbox.Stored{ID: 7, Duplicate: true, DifferentBody: true}, nil, http.StatusOK, 1},
		{
			"another body without a database",
			inbox.Stored{ID: 7, Duplicate: true, DifferentBody: true},
			inbox.ErrUnavailable, http.StatusServiceUnavailable, 1,
		},
		{
			"another body that PostgreSQL refuses",
			inbox.Stored{ID: 7, Duplicate: true, DifferentBody: true},
			inbox.ErrRefused, http.StatusServiceUnavailable, 1,
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			quarantine := &keeper{fail: test.fail}
			quarantine.trimmed = make(map[int64]int)
			server := New(Config{
				Store: saidStore{test.stored}, Configure: catalog.Configure, Registerer: prometheus.NewRegistry(),
				Snapshots:  &fakeSnapshots{current: &inbox.Snapshot{Version: 1, Sources: []*inbox.Source{source}}},
				Quarantine: quarantine, QuarantineLimits: inbox.QuarantineLimits{Count: 10, Bytes: 1 << 20},
			})
			ctx, cancel := context.WithCancel(t.Context())
			ended := make(chan error, 1)
			go func() { ended <- server.Run(ctx) }()
			router := chi.NewRouter()
			w := httptest.NewRecorder()
			mount(router, server)
			router.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/in/shop", strings.NewReader("{}")))
			cancel()
			if err := <-ended; err != nil {
				t.Errorf("Run = %v", err)
			}
			if w.Code != test.status || len(quarantine.kept) != test.kept {
				t.Errorf("answered %d, %d kept; want %d, %d", w.Code, len(quarantine.kept), test.status, test.kept)
			}
		})
	}
}

// changedStore reports a different body for every message whose id starts with "changed".
type changedStore struct{}

func (changedStore) Insert(_ context.Context, _ int64, batch []inbox.Message) ([]inbox.Stored, error) {
	stored := make([]inbox.Stored, len(batch))
	for i, m := range batch {
		changed := strings.HasPrefix(m.MessageID, "changed")
		stored[i] = inbox.Stored{ID: int64(i + 1), Duplicate: changed, DifferentBody: changed}
	}
	return stored, nil
}

// Of a batch, each event or queue message with a different body is quarantined separately. The quarantine's limits
// apply to neither.
func TestDifferentBodiesInABatch(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	source := &inbox.Source{
		ID: 1, Name: "erp", Provider: inbox.ProviderQueue, Queue: "amqp://host/?queue=erp", Enabled: true,
	}
	ids := []string{"new-1", "changed-2", "changed-3", "new-4", "changed-5"}
	accept := func(ctx context.Context, s *Server) error {
		var events []inbox.Message
		for _, id := range ids {
			events = append(events, inbox.Message{MessageID: id, Body: []byte(id)})
		}
		_, err := s.Accept(ctx, source, events)
		return err
	}
	take := func(ctx context.Context, s *Server) error {
		var batch []inbox.QueueMessage
		for _, id := range ids {
			batch = append(batch, inbox.QueueMessage{Header: http.Header{inbox.HeaderQueueID: {id}}, Body: []byte(id)})
		}
		return s.Take(ctx, source, batch)
	}
	changed := []string{"changed-2: 1 difference", "changed-3: 1 difference", "changed-5: 1 difference"}
	for _, test := range []struct {
		name   string
		submit func(context.Context, *Server) error
		limits inbox.QuarantineLimits
		want   []string
	}{
		{"events", accept, inbox.QuarantineLimits{Count: 10, Bytes: 1 << 20}, changed},
		{"events beyond the limits", accept, inbox.QuarantineLimits{}, changed},
		{"queue messages beyond the limits", take, inbox.QuarantineLimits{}, changed},
	} {
		t.Run(test.name, func(t *testing.T) {
			quarantine := &keeper{}
			quarantine.trimmed = make(map[int64]int)
			server := New(Config{
				Store: changedStore{}, Configure: catalog.Configure, Registerer: prometheus.NewRegistry(),
				Snapshots:  &fakeSnapshots{current: &inbox.Snapshot{Version: 1, Sources: []*inbox.Source{source}}},
				Quarantine: quarantine, QuarantineLimits: test.limits,
			})
			ctx, cancel := context.WithCancel(t.Context())
			ended := make(chan error, 1)
			go func() { ended <- server.Run(ctx) }()
			if err := test.submit(ctx, server); err != nil {
				t.Error(err)
			}
			cancel()
			if err := <-ended; err != nil {
				t.Errorf("Run = %v", err)
			}
			var got []string
			for _, q := range quarantine.kept {
				got = append(got, fmt.Sprintf("%s: %d difference", q.Body, len(q.Differences)))
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("quarantined %q, want %q", got, test.want)
			}
		})
	}
}
