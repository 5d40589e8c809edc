package forward

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const (
	invoiceEvent = `{"eventCategory":"INVOICE","eventType":"CREATE"}`
	contactEvent = `{"eventCategory":"CONTACT","eventType":"UPDATE"}`
	bothEvents   = `{"events":[` + invoiceEvent + `,` + contactEvent + `]}`
	onlyContact  = `{"events":[` + contactEvent + `]}`
)

// newMixedRequest returns a request of Xero with an invoice and a contact, for a handler with a route for each type.
func newMixedRequest(t *testing.T, types ...string) *waitingEvent {
	t.Helper()
	e := newWaitingEvent(t, "xero", "category")
	e.handler.MessageTypes = types
	e.handler.TypeInURL = true
	e.snapshot.Items = func(int64) inbox.ItemReader { return e.catalog.Items(e.source) }

	var err error
	e.request, err = e.verifier.Sign(providers.Draft{Path: "/in/shop", Now: signedAt, Body: []byte(bothEvents)})
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// route makes an attempt, and returns what the app gets. That is nil if nothing is sent.
func (e *waitingEvent) route(t *testing.T) (*providers.Request, inbox.Result) {
	t.Helper()
	got := make(chan *providers.Request, 1)
	app := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got <- &providers.Request{Method: r.Method, Path: r.URL.Path, Header: r.Header, Body: body}
	}))
	defer app.Close()

	e.handler.URL = app.URL + "/{type}"
	builder := e.builder()
	builder.Clock = e.now
	c, m := e.message()
	m.MessageType = "INVOICE"
	f := newForwarder(t, Config{AsProvider: builder, Snapshot: builder.Snapshot})
	result := f.Forward(t.Context(), e.handler, "shop", c, m)
	if len(got) == 0 {
		return nil, result
	}
	return <-got, result
}

func TestRouteGetsItsOwnItems(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		subscribed, body                 string
		asProvider, compressed, isSigned bool
	}{
		"the first":          {subscribed: "INVOICE", body: bothEvents, isSigned: true},
		"the second":         {subscribed: "CONTACT", body: onlyContact},
		"signed as provider": {subscribed: "CONTACT", body: onlyContact, asProvider: true, isSigned: true},
		"compressed":         {subscribed: "CONTACT", body: onlyContact, asProvider: true, compressed: true, isSigned: true},
	} {
		e := newMixedRequest(t, tt.subscribed)
		e.handler.AsProvider = tt.asProvider
		if tt.compressed {
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			_, _ = w.Write(e.request.Body)
			_ = w.Close()
			e.request.Body = packed.Bytes()
			e.request.Header.Set("Content-Encoding", "gzip")
		}

		got, result := e.route(t)
		if got == nil || got.Path != "/"+tt.subscribed || string(got.Body) != tt.body {
			t.Fatalf("%s: the app got %+v, and the result is %s", name, got, show(result))
		}
		_, err := e.verifier.Verify(got)
		hasSignature := got.Header["X-Xero-Signature"] != nil
		if (err == nil) != tt.isSigned || hasSignature != tt.isSigned || got.Header["Content-Encoding"] != nil {
			t.Errorf("%s: the app got the headers %v, and its verdict is %v", name, got.Header, err)
		}
	}
}

func TestItemsWithoutOneRouteAreParked(t *testing.T) {
	t.Parallel()
	deleted := newMixedRequest(t, "CONTACT")
	deleted.snapshot.Sources = nil
	for reason, e := range map[string]*waitingEvent{
		"items.split":        newMixedRequest(t, "*"),
		"none of a type":     newMixedRequest(t, "SUBSCRIPTION"), // the handler was changed after the message had arrived
		"source was deleted": deleted,
	} {
		got, result := e.route(t)
		if got != nil || result.Verdict != inbox.VerdictPermanent || !strings.Contains(result.Error, reason) {
			t.Errorf("the app got %+v, and the result is %s; want it parked with %q", got, show(result), reason)
		}
	}
}
