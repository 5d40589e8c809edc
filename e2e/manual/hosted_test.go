//go:build system

package manual_test

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

const (
	hostedGuide = "docs/guides/hosted-platform.md"

	providerAddress = "198.51.100.7"
	strangerAddress = "203.0.113.9"
)

var fitForProduction = map[string]string{"fsync": "on", "full_page_writes": "on", "autovacuum": "on"}

// TestHostedPlatforms follows the guide once for each platform, and starts inboxd from the platform's file. The
// installation then gets an allowlist, an outage of the database with a restart, and a stop.
func TestHostedPlatforms(t *testing.T) {
	t.Parallel()
	server := rig.NewPasswordServer(t, fitForProduction)
	for _, p := range platforms {
		t.Run(p.section, func(t *testing.T) {
			t.Parallel()
			// A small plan has 20 connections.
			server.Superuser.Exec(t, `CREATE ROLE `+p.section+` LOGIN PASSWORD 'hosted' CONNECTION LIMIT 20`)
			server.Superuser.Exec(t, `CREATE DATABASE `+p.section+` OWNER `+p.section)
			h := &hosting{platform: p, reader: newReader(t)}
			h.followGuide(t, server.URL(t, p.section, "hosted", p.section))
			h.world = rig.WorldAt(t, server.Cluster.URL(p.section))
			h.checkAllowlist(t)
			h.restartDuringOutage(t)
			h.stopDuringDelivery(t)
		})
	}
}

// hosting is an installation on a platform.
type hosting struct {
	platform
	*reader
	storage  string     // the URL of the proxy through which machines reach the bucket
	machines []*machine // the first one gets the webhooks
}

// followGuide types the sections that all platforms share, and that of this platform.
func (h *hosting) followGuide(t *testing.T, databaseURL string) {
	a := account{clone: t.TempDir(), calls: t.TempDir(), databaseURL: databaseURL}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	h.run(t, fmt.Sprintf("cd %s; ln -s %[2]s/deploy %[2]s/Dockerfile .; CALLS=%s\n%s",
		shell.Quote(a.clone), shell.Quote(root), shell.Quote(a.calls), standIns))
	h.useDatabase(databaseURL)
	h.replace("="+exampleDatabase, "="+databaseURL) // in a file, without quotes
	h.replace(guideValue(t, "Amazon S3"), h.createBucket(t))
	h.replace("https://inboxd.example.com", "http://"+h.admin)
	for _, other := range []string{"https://monitor.example.com", "https://hooks.slack.com", "http://app.example"} {
		h.replace(other, h.appURL)
	}
	for _, b := range blocksOf(readPage(t, hostedGuide)) {
		ofOther := func(p platform) bool { return p.section == b.section && p.section != h.section }
		if slices.ContainsFunc(platforms, ofOther) {
			continue
		}
		if b.section == "connect-your-app" {
			a.variables = readVariables(t, filepath.Join(h.home, "inboxd.env"))
			h.deploy(t, h.read(t, a))
		}
		h.follow(t, hostedGuide, b)
	}
	if leaks, found := h.try(t, "grep -rlF "+shell.Quote(a.variables["INBOXD_SECRET_KEYS"])+" ."); found {
		t.Errorf("the commands leave the key in the clone: %s", leaks)
	}
}

// createBucket returns the guide's URL for the platform's bucket, with an endpoint that only h.storage knows. The
// bucket accepts one style of addressing.
func (h *hosting) createBucket(t *testing.T) string {
	store := s3mem.New()
	if err := store.CreateBucket("inboxd-spool"); err != nil {
		t.Fatal(err)
	}
	s3 := gofakes3.New(store, gofakes3.WithHostBucket(h.byHost)).Server()
	host := "storage.example"
	if h.byHost {
		host = "inboxd-spool." + host
	}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Host != host {
			t.Errorf("a machine has called %s, and the bucket is at %s", r.Host, host)
			w.WriteHeader(http.StatusForbidden)
			return
		}
		s3.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	h.storage = proxy.URL
	spool, err := url.Parse(guideValue(t, h.bucket))
	if err != nil {
		t.Fatal(err)
	}
	query := spool.Query()
	if !query.Has("endpoint") && h.bucket != "Amazon S3" {
		t.Errorf("%s leads to Amazon", spool)
	}
	query.Set("endpoint", "http://storage.example")
	spool.RawQuery = query.Encode()
	return spool.String()
}

// deploy starts all machines at once, on the empty database. The first route of each kind gets the reader's address.
func (h *hosting) deploy(t *testing.T, specs []machineSpec) {
	defaults := rig.DefaultConfig("").Settings
	unused := map[bool]string{false: h.public, true: h.admin}
	for _, spec := range specs {
		if stop := defaults.DrainDelay + defaults.Drain; spec.grace <= stop {
			t.Errorf("the platform kills inboxd after %s, but a stop can take %s", spec.grace, stop)
		}
		m := &machine{machineSpec: spec, addresses: map[string]string{}}
		for _, route := range spec.routes {
			m.addresses[route.port] = unused[route.admin]
			if unused[route.admin] == "" {
				m.addresses[route.port] = rig.FreeAddresses(t, 1)[0]
			}
			delete(unused, route.admin)
		}
		m.start(t, h.storage)
		h.machines = append(h.machines, m)
	}
	h.awaitChecks(t, "after the deployment")
	h.awaitServer(t)
}

// awaitChecks waits until each of the platform's health checks passes.
func (h *hosting) awaitChecks(t *testing.T, when string) {
	t.Helper()
	for _, m := range h.machines {
		for _, route := range m.routes {
			rig.Eventually(t, route.check+" on port "+route.port+" passes "+when, func() bool {
				select {
				case <-m.exited:
					t.Fatalf("%q has ended %s", m.command, when)
				default:
				}
				return m.probe(route, route.check) == http.StatusOK
			})
		}
	}
}

// post sends an event through the platform's proxies. The status is 0 if there is no response.
func (h *hosting) post(t *testing.T, id, sender, forwardedFor string) (status int, spooled bool) {
	t.Helper()
	body := []byte(`{"id": "` + id + `", "type": "a"}`)
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+h.public+"/in/stripe",
		bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header = h.forward(sender, forwardedFor)
	r.Header.Set("Stripe-Signature", rig.StripeSignature(firstShopSecret, time.Now(), body))
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, false
	}
	defer response.Body.Close()
	return response.StatusCode, response.Header.Get("Inbox-Spooled") != ""
}

// send repeats an event until it is accepted, as a provider does.
func (h *hosting) send(t *testing.T, id string) (spooled bool) {
	t.Helper()
	rig.Eventually(t, id+" is accepted", func() bool {
		var status int
		status, spooled = h.post(t, id, providerAddress, "")
		if status == http.StatusForbidden {
			t.Fatalf("inboxd doesn't find the provider's address in %v", h.forward(providerAddress, ""))
		}
		return status == http.StatusOK
	})
	return spooled
}

// checkAllowlist: inboxd sees the provider's address behind the proxies, and another sender can't claim it.
func (h *hosting) checkAllowlist(t *testing.T) {
	if !h.hidesSender {
		h.run(t, "inboxd sources change stripe --from "+providerAddress)
		rig.Eventually(t, "another sender is refused", func() bool {
			status, _ := h.post(t, "evt_before", strangerAddress, providerAddress)
			return status == http.StatusForbidden
		})
	}
	h.send(t, "evt_before")
}

// restartDuringOutage kills all machines while the database is down. Their health checks pass, so no platform restarts
// them again or withholds requests. Nothing that they have accepted is lost.
func (h *hosting) restartDuringOutage(t *testing.T) {
	// A killed machine's claim would last until its lease ends.
	rig.Eventually(t, "the first event is delivered", func() bool { return h.delivered(t) == 1 })
	rig.Eventually(t, "the spool has a copy of the source", func() bool {
		out := h.run(t, "HTTP_PROXY="+h.storage+" inboxd spool status --env-file ~/inboxd.env --json")
		status := rig.Read[struct {
			CopiedAt time.Time `json:"sources_copied_at"`
		}](t, []byte(out))
		const earlier = `SELECT count(*) FROM handler WHERE name = 'alerts' AND created_at < $1`
		return h.world.Count(t, earlier, status.CopiedAt) > 0
	})
	h.world.Exec(t, `ALTER ROLE `+h.section+` CONNECTION LIMIT 0`)
	h.world.Exec(t, `SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = $1`, h.section)
	first := h.send(t, "evt_during")
	h.awaitChecks(t, "while the database is down")
	for _, m := range h.machines {
		m.kill()
		m.start(t, h.storage)
	}
	h.awaitChecks(t, "after a restart while the database is down")
	if second := h.send(t, "evt_restarted"); !first || !second {
		t.Errorf("spooled before and after the restart: %t and %t", first, second)
	}
	h.world.Exec(t, `ALTER ROLE `+h.section+` CONNECTION LIMIT 20`)
	rig.Eventually(t, "the spooled events are delivered", func() bool { return h.delivered(t) == 3 })
}

// stopDuringDelivery stops all machines as the platform does. The request in flight gets its response first.
func (h *hosting) stopDuringDelivery(t *testing.T) {
	var arrived atomic.Bool
	respond := make(chan struct{})
	release := sync.OnceFunc(func() { close(respond) })
	defer release()
	h.serve(func(_ http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.URL.Path == "/webhooks" && bytes.Contains(body, []byte("evt_last")) {
			arrived.Store(true)
			<-respond
		}
	})
	h.send(t, "evt_last")
	rig.Eventually(t, "the app has the last event", arrived.Load)
	for _, m := range h.machines {
		_ = m.cmd.Process.Signal(m.signal)
	}
	for _, m := range h.machines {
		rig.Eventually(t, "the machine is stopping", func() bool {
			return m.probe(m.routes[0], "/readyz") != http.StatusOK
		})
		_ = m.cmd.Process.Signal(m.signal) // Heroku may send it more than once
	}
	release()
	for _, m := range h.machines {
		<-m.exited
		if !m.cmd.ProcessState.Success() {
			t.Errorf("%q has ended with %s", m.command, m.cmd.ProcessState)
		}
	}
	if n := h.delivered(t); n != 4 {
		t.Errorf("%d deliveries are done after the stop, want 4", n)
	}
}

// delivered returns how many events the app has accepted.
func (h *hosting) delivered(t *testing.T) int {
	t.Helper()
	return h.world.Count(t, `SELECT count(*) FROM outcome AS o JOIN handler AS h ON h.id = o.handler_id
		WHERE h.name <> 'alerts' AND o.result = 'DONE'`)
}

// machine runs a container's command as a process, on loopback.
type machine struct {
	machineSpec
	addresses map[string]string // for each port that has a route
	cmd       *exec.Cmd
	exited    chan struct{} // closed once the process is gone
}

var (
	listenAddress = regexp.MustCompile(`(0\.0\.0\.0|127\.0\.0\.1):(\d+|\$PORT)`)
	privateRange  = regexp.MustCompile(`\b10\.0\.0\.0/8`)
)

// start runs the command with an empty disk. All requests to other hosts go to the proxy.
func (m *machine) start(t *testing.T, proxy string) {
	t.Helper()
	// A route reaches only a listener on all of the container's addresses. $PORT is left for a shell, if there is one.
	onLoopback := func(text string) string {
		text = listenAddress.ReplaceAllStringFunc(text, func(address string) string {
			switch host, port, _ := strings.Cut(address, ":"); {
			case host != "0.0.0.0" || m.addresses[port] == "":
				return "127.0.0.1:0"
			case port == "$PORT":
				return "127.0.0.1:$PORT"
			default:
				return m.addresses[port]
			}
		})
		return privateRange.ReplaceAllString(text, "$0,127.0.0.1") // the test is the last proxy
	}
	disk := t.TempDir()
	log := &rig.LockedBuffer{}
	cmd := exec.Command("env")
	cmd.Dir = disk
	cmd.Stderr = log
	cmd.Env = rig.InboxdInPath(t, "HOME="+disk, "PORT=", "INBOXD_DATABASE_URL=", "http_proxy="+proxy,
		"HTTP_PROXY="+proxy, "https_proxy="+proxy, "HTTPS_PROXY="+proxy, "no_proxy=", "NO_PROXY=")
	for _, word := range m.command {
		cmd.Args = append(cmd.Args, onLoopback(word))
	}
	for name, value := range m.env {
		if strings.HasSuffix(name, "_LISTEN") || name == "INBOXD_TRUSTED_PROXIES" {
			value = onLoopback(value)
		}
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	if _, port, err := net.SplitHostPort(m.addresses["$PORT"]); err == nil {
		cmd.Env = append(cmd.Env, "PORT="+port)
	}
	if m.env["INBOXD_SPOOL"] != "" && (m.env["AWS_ACCESS_KEY_ID"] == "" || m.env["AWS_SECRET_ACCESS_KEY"] == "") {
		t.Fatal("a machine has a bucket, but no credentials") // inboxd would ask a cloud's metadata service
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan struct{})
	go func() {
		_ = cmd.Wait()
		close(exited)
	}()
	m.cmd = cmd
	m.exited = exited
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-exited
		rig.WantNoRepair(t, log.String())
		if t.Failed() {
			t.Logf("log of the machine with %+v:\n%s", m.routes, rig.LastLines(log.String(), 20))
		}
	})
}

func (m *machine) kill() {
	_ = m.cmd.Process.Kill()
	<-m.exited
}

func (m *machine) probe(r route, path string) int {
	return (&rig.Instance{Admin: "http://" + m.addresses[r.port]}).Probe(path)
}
