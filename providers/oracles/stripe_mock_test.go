package oracles

import (
	"bytes"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"
	"time"

	"github.com/stripe/stripe-mock/embedded"
	"github.com/stripe/stripe-mock/server"
	"github.com/stripe/stripe-mock/spec"

	"github.com/inboxd/inboxd/providers"
)

// stripeMock answers in memory with stripe-mock, which checks each request against Stripe's OpenAPI document.
type stripeMock struct {
	stub     *server.StubServer
	requests []*http.Request
}

func newStripeMock(t *testing.T) *stripeMock {
	api, err := server.LoadSpec(embedded.OpenAPISpec, "")
	if err != nil {
		t.Fatal(err)
	}
	// Compiling the validators of all paths would take most of the test's time.
	maps.DeleteFunc(api.Paths, func(path spec.Path, _ map[spec.HTTPVerb]*spec.Operation) bool {
		return path != "/v1/events"
	})
	fixtures, err := server.LoadFixtures(embedded.OpenAPIFixtures, "")
	if err != nil {
		t.Fatal(err)
	}
	stub, err := server.NewStubServer(fixtures, api, false, false)
	if err != nil {
		t.Fatal(err)
	}
	return &stripeMock{stub: stub}
}

func (m *stripeMock) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	m.stub.HandleRequest(w, r)
	// stripe-mock always answers with the same last page. To get a request with a cursor too, the first answer says
	// that more follows, and its event gets another id.
	m.requests = append(m.requests, r)
	if len(m.requests) == 1 {
		body := regexp.MustCompile(`"has_more":\s*false`).ReplaceAll(w.Body.Bytes(), []byte(`"has_more":true`))
		w.Body = bytes.NewBuffer(bytes.Replace(body, []byte(`"evt_`), []byte(`"evt_first`), 1))
	}
	return w.Result(), nil
}

func TestStripeMockAcceptsTheList(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	source, err := catalog.Mock("stripe", "")
	if err != nil {
		t.Fatal(err)
	}
	mock := newStripeMock(t)
	list, err := catalog.EventList(source, providers.EventAccess{Key: "rk_test_123", Transport: mock})
	if err != nil {
		t.Fatal(err)
	}
	var events []providers.Event
	for event, err := range list.List(t.Context(), time.Now().Add(-time.Hour), time.Now()) {
		if err != nil {
			t.Fatal(err)
		}
		events = append(events, event)
		if event.Item.MessageType == "" || event.Item.OrderingKey == "" {
			t.Errorf("event = %+v, want a type and an ordering key", event.Item)
		}
	}
	if len(events) != 2 || len(mock.requests) != 2 || mock.requests[1].URL.Query().Get("starting_after") != events[0].ID {
		t.Fatalf("%d events in %d requests, want 2 pages with a cursor", len(events), len(mock.requests))
	}

	// stripe-mock ignores unknown keys inside created. It knows a parameter if it refuses a wrong value for it.
	for name := range mock.requests[0].URL.Query() {
		r := mock.requests[0].Clone(t.Context())
		query := r.URL.Query()
		query.Set(name, "no-number")
		r.URL.RawQuery = query.Encode()
		w := httptest.NewRecorder()
		mock.stub.HandleRequest(w, r)
		if w.Code != http.StatusBadRequest {
			t.Errorf("the status with a wrong %s = %d, want 400", name, w.Code)
		}
	}
}
