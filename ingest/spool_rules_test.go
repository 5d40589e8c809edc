package ingest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

// TestWhichRequestsAreOrdered: such a request waits behind the spool. One message for one such handler is enough.
func TestWhichRequestsAreOrdered(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		route inbox.Route
		want  bool
	}{
		"no order":       {inbox.Route{}, false},
		"--ordering key": {inbox.Route{InOrder: true}, true},
		"--latest-only":  {inbox.Route{LatestOnly: true}, true},
	} {
		s := submission{messages: []inbox.Message{{Routes: []inbox.Route{{}}}, {Routes: []inbox.Route{{}, test.route}}}}
		if got := s.isOrdered(); got != test.want {
			t.Errorf("%s: isOrdered = %t, want %t", name, got, test.want)
		}
	}
}

// TestWhichSpooledRequestsAreHeld: a request has passed a signature, a path token and a password. Its source changes
// while it is in the spool.
func TestWhichSpooledRequestsAreHeld(t *testing.T) {
	t.Parallel()
	const token = "a-token-of-20-letters"
	arrived := storetest.Hour(1)
	now := storetest.Hour(3)
	replaceSecret := func(s *inbox.Source) { s.Secrets[0] = "another secret" }

	for name, test := range map[string]struct {
		notAfter time.Time // the planned end of the secret
		change   func(*inbox.Source)
		want     spool.Reason
	}{
		"no change":              {change: func(*inbox.Source) {}},
		"the name is reused":     {change: func(s *inbox.Source) { s.ID++ }, want: spool.SourceDeleted},
		"another secret":         {change: replaceSecret, want: spool.SecretRemoved},
		"the secret has expired": {notAfter: storetest.Hour(2), change: replaceSecret},
		"it was retired early":   {notAfter: storetest.Hour(4), change: replaceSecret, want: spool.SecretRemoved},
		"another path token": {
			change: func(s *inbox.Source) { s.AccessKeys[0].Secret += "2" }, want: spool.SecretRemoved,
		},
		"another password": {
			change: func(s *inbox.Source) { s.AccessKeys[1].Secret += "2" }, want: spool.SecretRemoved,
		},
	} {
		in := &ingress{source: &inbox.Source{
			ID: 1, Provider: "hmac", Secrets: []inbox.Secret{"a secret"},
			SecretInfo: []inbox.SecretInfo{{NotAfter: test.notAfter}},
			AccessKeys: []inbox.AccessKey{{Secret: token}, {Username: "u", Secret: "p"}},
		}}
		route := chi.NewRouteContext()
		route.URLParams.Add("token", token)
		routed := context.WithValue(t.Context(), chi.RouteCtxKey, route)
		r := httptest.NewRequestWithContext(routed, http.MethodPost, "/", nil)
		r.SetBasicAuth("u", "p")
		passed := secretsPassed(r, &arrival{in: in, items: []providers.Item{{Secret: 0}}})
		request := &spool.Request{SourceID: 1, ArrivedAt: arrived, Secrets: passed}

		test.change(in.source)
		if got := whyHeld(request, in, now); got != test.want {
			t.Errorf("%s: whyHeld = %q, want %q", name, got, test.want)
		}

		request.Accepted = true
		if got := whyHeld(request, in, now); got != "" {
			t.Errorf("%s: whyHeld = %q after an operator has accepted the request", name, got)
		}
	}
}

// TestASpooledMessageOutlivesItsDay: it keeps its time of arrival, unless that day may already be archived.
func TestASpooledMessageOutlivesItsDay(t *testing.T) {
	t.Parallel()
	arrived := storetest.Hour(0)
	now := storetest.Hour(48)
	for days, want := range map[int]time.Time{0: arrived, 1: now, 2: now, 3: arrived} {
		in := &ingress{source: &inbox.Source{Retention: inbox.Retention{MessageDays: days}}}
		s := spooledSubmission(&spool.Request{ArrivedAt: arrived, Messages: []inbox.Message{{}}}, in, now)
		if got := s.messages[0].ReceivedAt; !got.Equal(want) {
			t.Errorf("with a retention of %d days the message is from %s, want %s", days, got, want)
		}
	}
}
