package rig

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/alecthomas/kong"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/e2e/internal/background"
	"github.com/inboxd/inboxd/internal/feature/lanerepair"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/program"
	"github.com/inboxd/inboxd/providers"
)

// SecretKeys seals the tests' secrets.
const SecretKeys = "test:dGhlIHRlc3RzJyBrZXkgcHJvdGVjdHMgbm90aGluZy4="

// World is a database with instances of inboxd on it.
type World struct {
	URL   string
	Token string
	Pool  *pgxpool.Pool // for the test's own queries

	Program  string   // the binary that StartProcess runs; by default this build
	Env      []string // further variables for StartProcess
	Stranded bool     // the test has planted stranded deliveries, so their repair is no failure
}

// NewWorld returns a world on a new database.
func NewWorld(t *testing.T) *World {
	t.Helper()
	return WorldAt(t, pgtest.New(t).URL)
}

// WorldAt returns a world on a migrated database, with a new admin token.
func WorldAt(t testing.TB, url string) *World {
	t.Helper()
	db, err := postgres.Open(t.Context(), url, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	token, err := db.CreateToken(t.Context(), inbox.Actor{Name: "test"},
		&inbox.OperatorToken{Name: "test", Role: inbox.RoleAdmin, Scope: inbox.Everything()})
	if err != nil {
		t.Fatal(err)
	}
	pool, err := pgxpool.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return &World{URL: url, Token: token, Pool: pool}
}

// Exec runs a statement, and repeats it if it loses a deadlock.
func (w *World) Exec(t testing.TB, sql string, args ...any) {
	t.Helper()
	storetest.Exec(t, w.Pool, sql, args...)
}

// Count runs a query that returns one number.
func (w *World) Count(t testing.TB, sql string, args ...any) int {
	t.Helper()
	var n int
	if err := w.Pool.QueryRow(t.Context(), sql, args...).Scan(&n); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return n
}

// CheckClean runs `inboxd check`.
func (w *World) CheckClean(t *testing.T) {
	t.Helper()
	var out bytes.Buffer
	if status := program.Run(t.Context(), []string{"check", "--database-url", w.URL}, &out, &out, nil); status != 0 {
		t.Errorf("inboxd check ended with %d:\n%s", status, out.String())
	}
}

// WantNoRepair fails the test if an instance's log has a repair, which would hide the fault that made it necessary.
func WantNoRepair(t testing.TB, log string) {
	t.Helper()
	for line := range strings.Lines(log) {
		if strings.Contains(line, lanerepair.Repaired) {
			t.Errorf("an instance has logged: %s", line)
		}
	}
}

// Instance is an inboxd that runs in the test's process or in one of its own.
type Instance struct {
	Public, Admin string
	Token         string
	Stop          func() error // stops it in order and waits

	tasks *background.Tasks // nil in a process of its own
}

// DefaultConfig returns the configuration of a gateway with the default settings.
func DefaultConfig(databaseURL string) gateway.Config {
	cfg := gateway.Config{DatabaseURL: databaseURL, Version: BuildVersion()}
	if _, err := kong.Must(&cfg.Settings).Parse(nil); err != nil {
		panic(err)
	}
	return cfg
}

// Start runs an instance in this process.
func (w *World) Start(t *testing.T, change ...func(*gateway.Config)) *Instance {
	t.Helper()
	cfg := DefaultConfig(w.URL)
	cfg.Log = zerolog.New(zerolog.NewTestWriter(t)).Level(zerolog.ErrorLevel)
	settings := &cfg.Settings
	settings.Listen = "127.0.0.1:0"
	settings.AdminListen = "127.0.0.1:0"
	settings.DrainDelay = 0
	settings.SecretKeys = SecretKeys
	settings.CommitTimeout = time.Minute // a test that posts a message once wants it taken, however busy the machine is
	for _, f := range change {
		f(&cfg)
	}
	cfg.Log = cfg.Log.Hook(zerolog.HookFunc(func(_ *zerolog.Event, _ zerolog.Level, message string) {
		if !w.Stranded {
			WantNoRepair(t, message)
		}
	}))
	tasks := background.New()
	ctx, cancel := context.WithCancel(tasks.Attach(context.Background()))
	g, err := gateway.New(ctx, cfg)
	if err != nil {
		cancel()
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- g.Run(ctx) }()
	i := &Instance{Public: g.PublicURL(), Admin: g.AdminURL(), Token: w.Token, tasks: tasks}
	i.Stop = sync.OnceValue(func() error { cancel(); return <-ended })
	t.Cleanup(func() {
		if err := i.Stop(); err != nil {
			t.Errorf("the instance ended with %v", err)
		}
	})
	Eventually(t, "the instance is ready", func() bool { return i.Probe("/readyz") == http.StatusOK })
	return i
}

// Probe returns the response's status, or 0 if there is no response within 5 s.
func (i *Instance) Probe(path string) int {
	client := &http.Client{Timeout: 5 * time.Second}
	response, err := client.Get(i.Admin + path)
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, response.Body)
	return response.StatusCode
}

// PostSigned sends a request that a verifier has signed, and returns the status of the response.
func (i *Instance) PostSigned(t *testing.T, signed *providers.Request) int {
	t.Helper()
	url := strings.TrimSuffix(i.Public+signed.Path+"?"+signed.RawQuery, "?")
	request, err := http.NewRequestWithContext(t.Context(), signed.Method, url, bytes.NewReader(signed.Body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header = signed.Header.Clone()
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	return response.StatusCode
}

// Call calls the operators' API and fails the test on a problem.
func (i *Instance) Call(t *testing.T, method, path string, in, out any) {
	t.Helper()
	if _, err := (Operators{URL: i.Admin, Token: i.Token}).Call(t.Context(), method, path, in, out); err != nil {
		t.Fatal(err)
	}
}

// Metric reads one value from /metrics; a series that isn't there is 0.
func (i *Instance) Metric(t *testing.T, series string) float64 {
	t.Helper()
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, i.Admin+"/metrics", nil)
	request.Header.Set("Accept-Encoding", "identity") // tests ask again and again, and gzip would be most of the work
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() {
		if value, ok := strings.CutPrefix(lines.Text(), series+" "); ok {
			number, err := strconv.ParseFloat(value, 64)
			if err != nil {
				t.Fatal(err)
			}
			return number
		}
	}
	if err := lines.Err(); err != nil && !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	return 0
}

// Get returns the status and the body of a GET request's response.
func Get(t *testing.T, url string) (int, string) {
	t.Helper()
	response, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

// Scrape returns the instance's metrics as text.
func Scrape(t *testing.T, i *Instance) string {
	t.Helper()
	response, err := http.Get(i.Admin + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// OnlyAdmin configures an instance that serves only the operators' API.
func OnlyAdmin(cfg *gateway.Config) { cfg.Settings.Roles = []string{"admin"} }
