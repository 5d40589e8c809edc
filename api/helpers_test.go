package api_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/lookup"
	"github.com/inboxd/inboxd/internal/feature/tenants"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/part/doctor"
	"github.com/inboxd/inboxd/internal/part/expression"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/contract"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/providers"
)

// planted is part of every secret that a test registers. No response or log line may contain it.
const planted = "cGxhbnRlZCBzZWNyZXQ"

var operator = inbox.Actor{Name: "test"}

// gateway serves the API over real HTTP, with its own database.
type gateway struct {
	*postgres.DB
	pool    *pgxpool.Pool
	url     string
	handler http.Handler
	token   string
	changed int // calls of Changed
	ready   int // calls of Ready
}

type checker struct{ catalog *providers.Catalog }

func (checker) CheckHost(host string) error { return egress.New(egress.Policy{}).CheckHost(host) }

func (checker) Certificate(*inbox.Handler) *x509.Certificate { return nil }

func (checker) SecretWarnings(*inbox.Source) []*inbox.InvalidError { return nil }

func (checker) AdditionalSecretName(*inbox.Source, inbox.Secret) string { return "" }

func (c checker) SignatureHeader(s *inbox.Source) string { return c.catalog.SignatureHeader(s) }

// CheckHandler accepts any secret that starts like a signing secret.
func (checker) CheckHandler(h *inbox.Handler) error {
	for _, secret := range h.Secrets {
		if !strings.HasPrefix(secret.Reveal(), "whsec_") {
			return errors.New("a secret is no signing secret")
		}
	}
	return nil
}

func (c checker) CheckSource(s *inbox.Source) error {
	_, err := c.catalog.Configure(s)
	return err
}

// newKeys returns a ring with one random key.
func newKeys(t *testing.T) *seal.Keyring {
	t.Helper()
	entry, err := seal.NewKey("test")
	if err != nil {
		t.Fatal(err)
	}
	keys, err := seal.Parse(entry)
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func newGateway(t *testing.T) *gateway {
	t.Helper()
	return newGatewayWithSheets(t, "")
}

// newGatewayWithSheets also loads the sheets in a folder.
func newGatewayWithSheets(t *testing.T, folder string) *gateway {
	t.Helper()
	database := pgtest.New(t).URL
	db, err := postgres.Open(t.Context(), database, 4, postgres.WithSecrets(postgres.Secrets{Keys: newKeys(t)}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(db.Close)
	pool, err := pgxpool.New(t.Context(), database)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	catalog, err := providers.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	expressions, err := expression.New(catalog.SignatureHeader)
	if err != nil {
		t.Fatal(err)
	}
	g := &gateway{DB: db, pool: pool}
	admin := &inbox.OperatorToken{Name: "test", Role: inbox.RoleAdmin, Scope: inbox.Everything()}
	if g.token, err = db.CreateToken(t.Context(), operator, admin); err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	g.handler = api.New(api.Config{
		Store: db, Checker: checker{catalog}, Changed: func(context.Context) { g.changed++ }, Ready: func() { g.ready++ },
		Listeners:  &api.ListenerConfig{Store: db, Header: func(string, *inbox.Message) http.Header { return nil }},
		AsProvider: &asprovider.Builder{Sheets: catalog, Snapshot: func() *inbox.Snapshot { return &inbox.Snapshot{} }},
		Transforms: &api.TransformConfig{
			SentBody: db.SentBody, InForm: func(_ *inbox.Handler, m *inbox.Message) *inbox.Message { return m },
		},
		Expressions:  expressions,
		Tenants:      tenants.NewDB(db.Pool()),
		Effective:    func(*inbox.Source) *api.EffectiveSourceSettings { return nil },
		CanTest:      func(string) bool { return false },
		Installation: func() string { return "" },
		Lookup:       lookup.NewDB(db.Pool()),
		Gaps:         &api.GapConfig{Store: db},
		Transact: func(ctx context.Context, work func(api.ApplyStore) error) error {
			return db.Apply(ctx, func(tx postgres.ApplyTx) error { return work(tx) })
		},
		DryRun: func(ctx context.Context, work func(api.ApplyStore) error) error {
			return db.DryRun(ctx, func(draft *postgres.Draft) error { return work(draft) })
		},
		Incidents: health.NewDB(db.Pool()).Incidents,
		Safeguards: &connect.Safeguards{
			Pool:         db.Pool(),
			Installation: func(context.Context) (connect.Installation, error) { return connect.Installation{}, nil },
		},
		Examine: func(ctx context.Context, within *inbox.Reach) []inbox.Finding {
			return doctor.Examine(ctx, db, nil, within)
		},
		HandlerHealth: func(ctx context.Context, handlers []*inbox.Handler, within *inbox.Reach) ([]inbox.Assessment, error) {
			if within == nil { // only a team's lists depend on health
				return nil, nil
			}
			vitals, err := db.Vitals(ctx, within)
			if err != nil {
				return nil, err
			}
			return (&doctor.Judge{Handlers: handlers, Vitals: vitals}).Assess(within), nil
		},
		// The system tests cover real verification.
		Recheck: func(
			ctx context.Context, _ inbox.Actor, f inbox.QuarantineFilter, after int64, limit int, _ bool,
		) (verified []inbox.Verification, err error) {
			list, err := db.ListQuarantineFrom(ctx, f, after, limit)
			for _, q := range list {
				verified = append(verified, inbox.Verification{Quarantined: q, Refused: q.RefusedFor})
			}
			return verified, err
		},
		Catalog: catalog, Logger: zerolog.New(&log), Version: "v1.2.3",
		Guesses: api.NewGuessLimit(1000, time.Hour),
	})
	server := httptest.NewServer(g.handler)
	t.Cleanup(func() {
		server.Close()
		if strings.Contains(log.String(), planted) || strings.Contains(log.String(), "whsec_") ||
			strings.Contains(log.String(), g.token) {
			t.Errorf("the log holds a secret: %s", log.String())
		}
	})
	g.url = server.URL
	return g
}

// answer is an HTTP response with its body.
type answer struct {
	status int
	header http.Header
	text   string
}

// into decodes the response's body.
func into[T any](t *testing.T, a answer) T {
	t.Helper()
	var v T
	if err := json.Unmarshal([]byte(a.text), &v); err != nil {
		t.Fatalf("decode %q: %v", a.text, err)
	}
	return v
}

// send makes a request with the token and a JSON body, unless it is "".
func (g *gateway) send(t *testing.T, method, path, body string) answer {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, g.url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+g.token)
	if body != "" {
		request.Header.Set("Content-Type", "application/json; charset=utf-8")
	}
	return do(t, request)
}

// openAPI is the parsed openapi.yaml. Every request and response in these tests is validated against it.
var openAPI = sync.OnceValue(func() *contract.Contract {
	c, err := contract.Parse(inboxd.OpenAPI)
	if err != nil {
		panic(err)
	}
	return c
})

// untilCaughtUp reads an endless stream until it has caught up, which the second id without an event signals.
func untilCaughtUp(stream io.Reader) io.Reader {
	var text strings.Builder
	lines := bufio.NewScanner(stream)
	event := false
	for ids := 0; ids < 2 && lines.Scan(); {
		fmt.Fprintln(&text, lines.Text())
		switch field, _, _ := strings.Cut(lines.Text(), ":"); {
		case field == "data":
			event = true
		case field == "id" && !event:
			ids++
		case field == "":
			event = false
		}
	}
	return strings.NewReader(text.String())
}

func do(t *testing.T, request *http.Request) answer {
	t.Helper()
	client := &http.Client{Transport: openAPI().Transport(http.DefaultTransport, func(_ contract.Exchange, err error) {
		if err != nil {
			t.Error(err)
		}
	})}
	response, err := client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body := io.Reader(response.Body)
	if response.Header.Get("Content-Type") == "text/event-stream" {
		body = untilCaughtUp(body)
	}
	text, err := io.ReadAll(body)
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(text, []byte(planted)) {
		t.Errorf("%s %s: the answer holds a secret: %s", request.Method, request.URL.Path, text)
	}
	return answer{response.StatusCode, response.Header, string(text)}
}

// must sends a request that has to succeed.
func (g *gateway) must(t *testing.T, status int, method, path, body string) answer {
	t.Helper()
	a := g.send(t, method, path, body)
	if a.status != status {
		t.Fatalf("%s %s %s = %d %s, want %d", method, path, body, a.status, a.text, status)
	}
	return a
}

// refused sends a request that has to fail, and checks the form of the problem.
func (g *gateway) refused(t *testing.T, kind api.ProblemType, method, path, body string) api.Problem {
	t.Helper()
	return problem(t, g.send(t, method, path, body), kind, method+" "+path+" "+body)
}

func problem(t *testing.T, a answer, kind api.ProblemType, what string) api.Problem {
	t.Helper()
	p := into[api.Problem](t, a)
	if p.Type != kind || p.Status != a.status || p.Title == "" || a.status < 400 ||
		a.header.Get("Content-Type") != "application/problem+json" {
		t.Errorf("%s = %d %s %s, want the problem %s", what, a.status, a.header.Get("Content-Type"), a.text, kind)
	}
	return p
}

// fields returns the names of a problem's invalid fields, in order.
func fields(p api.Problem) string {
	var names []string
	for _, e := range p.Errors {
		names = append(names, e.Field)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

const (
	stripeSource = `{"name": "shop", "provider": "stripe", "secrets": ["whsec_` + planted + `"]}`
	hookHandler  = `{"name": "books", "url": "https://books.example/hook", "sources": ["shop"]}`
)

// store puts messages of the source shop into the database, routed as ingest does, and returns their
// numbers.
func (g *gateway) store(t *testing.T, ids ...string) []int64 {
	t.Helper()
	return g.storeAt(t, "shop", ids...)
}

func (g *gateway) storeAt(t *testing.T, source string, ids ...string) []int64 {
	t.Helper()
	snapshots := g.Snapshots()
	if err := snapshots.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	snapshot := snapshots.Current()
	var (
		batch   []inbox.Message
		numbers []int64
	)
	for _, id := range ids {
		body := []byte(`{"id": "` + id + `"}` + "\x00")
		sum := sha256.Sum256(body)
		batch = append(batch, inbox.Message{
			SourceID: snapshot.Source(source).ID, MessageID: id, MessageType: "charge.paid", BizKey: "order " + id,
			ContentType: "application/json", Headers: []byte("X-Shop: a: b\r\nX-Odd: \xff\r\n"), Body: body,
			BodyHash:  [16]byte(sum[:16]),
			EventTime: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC),
		})
		snapshot.Route(snapshot.Source(source), &batch[len(batch)-1])
	}
	stored, err := g.Insert(t.Context(), snapshot.Version, batch)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range stored {
		numbers = append(numbers, s.ID)
	}
	return numbers
}

// run claims a handler's ready deliveries and records the same result for all of them.
func (g *gateway) run(t *testing.T, handler string, verdict inbox.Verdict) {
	t.Helper()
	id, err := g.HandlerNamed(t.Context(), handler)
	if err != nil {
		t.Fatal(err)
	}
	var token inbox.Token
	rand.Read(token[:]) // never fails
	claims, _, err := g.Claim(t.Context(), "worker-1", token, []inbox.Want{{HandlerID: id, Free: 100, Lease: time.Minute}})
	if err != nil {
		t.Fatal(err)
	}
	var results []inbox.Result
	for _, c := range claims {
		r := inbox.Result{Claim: c, Verdict: verdict, ResponseStatus: 200, Duration: 12 * time.Millisecond}
		if verdict != inbox.VerdictDone {
			r.ResponseStatus, r.Class, r.Error, r.ResponseBody = 500, inbox.ClassStatus, "answered 500", []byte("oops\xff")
		}
		results = append(results, r)
	}
	if _, err := g.Record(t.Context(), "worker-1", results); err != nil {
		t.Fatal(err)
	}
}
