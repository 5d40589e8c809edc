package ingest

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/netip"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/providers"
)

// Test sends a sample event to a source as if the provider had sent it. The request is signed with the source's first
// secret, has the path token and the password, and comes from an allowed address. Secrets that a request contains in
// plain text are replaced by random values; see withFakeSecrets. An empty messageType selects the sheet's default
// type.
//
// The request is passed directly to ServeHTTP, without a network connection. If no sample can be created, Test returns
// an inbox.ConflictError with the reason.
func (s *Server) Test(ctx context.Context, source, messageType string) (inbox.Tested, error) {
	return s.Send(ctx, source, inbox.TestEvent{MessageType: messageType})
}

// Send is like Test, but the event can have its own body or a wrong signature.
func (s *Server) Send(ctx context.Context, source string, event inbox.TestEvent) (inbox.Tested, error) {
	// The source may have just been changed through another instance.
	if err := s.cfg.Snapshots.Refresh(ctx); err != nil {
		return inbox.Tested{}, err
	}
	in, sample, err := s.draft(source, event)
	if err != nil {
		return inbox.Tested{}, err
	}

	request, err := sampleRequest(ctx, in.source, sample)
	if err != nil {
		return inbox.Tested{}, err
	}
	route := chi.NewRouteContext()
	route.URLParams.Add("source", source)
	route.URLParams.Add("token", pathTokenOf(in.source))

	answer := &testAnswer{standIn: in, header: http.Header{}}
	s.ServeHTTP(answer, request.WithContext(context.WithValue(ctx, chi.RouteCtxKey, route)))
	tested := answer.tested()

	if in.verifier != nil && tested.RefusedFor != tooManyItems {
		items, _ := in.verifier.Verify(sample) // Sign has already verified the sample
		for _, item := range items {
			tested.Remarks = append(tested.Remarks, item.Remarks...)
		}
	}
	return tested, nil
}

// CanTest reports whether Send can create a sample event that a source verifies.
func (s *Server) CanTest(source string) bool {
	in, _, err := s.draft(source, inbox.TestEvent{})
	return err == nil && in.verifier != nil
}

// draft creates and signs a test event. It also returns the copy of the source's ingress that accepts the event.
func (s *Server) draft(source string, event inbox.TestEvent) (*ingress, *providers.Request, error) {
	in := s.ingresses(s.cfg.Snapshots.Current())[source]
	if in == nil {
		return nil, nil, fmt.Errorf("source %q: %w", source, inbox.ErrNotFound)
	}
	if !in.source.Enabled {
		return nil, nil, &inbox.ConflictError{Detail: "The source is disabled: its requests are answered 404."}
	}

	in, err := in.withFakeSecrets()
	if err != nil {
		return nil, nil, fmt.Errorf("create a test event: %w", err)
	}

	path := inbox.SourcePath(source)
	if token := pathTokenOf(in.source); token != "" {
		path += "/" + token
	}
	if in.verifier == nil { // ServeHTTP refuses the request as misconfigured
		return in, &providers.Request{Method: http.MethodPost, Path: path, Header: http.Header{}}, nil
	}

	sample, err := in.verifier.Sign(providers.Draft{
		Path: path, URL: in.source.URL(s.cfg.PublicURL, path, ""), MessageType: event.MessageType,
		Body: event.Body, Forge: event.Forge, Now: s.cfg.Clock(),
	})
	if err != nil {
		return nil, nil, &inbox.ConflictError{Detail: "The test event can't be made: " + err.Error() + "."}
	}
	return in, sample, nil
}

func pathTokenOf(source *inbox.Source) string { return saved.Unquoted(source.PathToken().Reveal()) }

// sampleRequest converts a sample into an HTTP request that passes the source's access checks.
func sampleRequest(ctx context.Context, source *inbox.Source, sample *providers.Request) (*http.Request, error) {
	target := sample.Path
	if sample.RawQuery != "" {
		target += "?" + sample.RawQuery
	}
	r, err := http.NewRequestWithContext(ctx, sample.Method, target, bytes.NewReader(sample.Body))
	if err != nil {
		return nil, fmt.Errorf("create a test event: %w", err)
	}

	r.Header = sample.Header
	r.Header.Set("User-Agent", inbox.TestUserAgent)
	if username, password := source.BasicAuth(); username != "" {
		shown := base64.StdEncoding.EncodeToString([]byte(username + ":" + password.Reveal()))
		r.Header.Set("Authorization", "Basic "+shown)
	}

	from := netip.IPv6Loopback()
	if len(source.Networks) > 0 {
		from = source.Networks[0].Addr()
	}
	r.RemoteAddr = netip.AddrPortFrom(from, 0).String()
	return r, nil
}

// testAnswer is the http.ResponseWriter that records the answer to a test event.
type testAnswer struct {
	standIn    *ingress // used instead of the source's real ingress
	header     http.Header
	status     int
	body       []byte
	refusedFor string
}

// maxTestAnswer is the number of bytes of the answer's body that are recorded.
const maxTestAnswer = 1 << 10

func (a *testAnswer) Header() http.Header { return a.header }

func (a *testAnswer) WriteHeader(status int) { a.status = status }

func (a *testAnswer) Write(text []byte) (int, error) {
	a.body = append(a.body, text[:min(len(text), maxTestAnswer-len(a.body))]...)
	return len(text), nil
}

func (a *testAnswer) tested() inbox.Tested {
	return inbox.Tested{
		Status: a.status, Body: a.body, RefusedFor: a.refusedFor, Duplicate: a.header.Get("Inbox-Duplicate") != "",
		Messages: strings.FieldsFunc(a.header.Get("Inbox-Message"), func(c rune) bool { return c == ',' }),
	}
}
