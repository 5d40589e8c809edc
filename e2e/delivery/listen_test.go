//go:build system

package delivery_test

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/installed"
	"github.com/inboxd/inboxd/program"
	"github.com/inboxd/inboxd/receiver"
)

// localService is a developer's service, which can be stopped and started on the same address.
type localService struct {
	address string
	status  atomic.Int32 // the status of responses; 0 means 200
	stop    func()

	mu       sync.Mutex
	requests []localRequest
}

type localRequest struct {
	header http.Header
	body   string
}

func newLocalService(t *testing.T) *localService {
	t.Helper()
	s := &localService{address: rig.FreeAddresses(t, 1)[0]}
	s.start(t)
	return s
}

func (s *localService) start(t *testing.T) {
	t.Helper()
	listener, err := net.Listen("tcp", s.address)
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		status := max(int(s.status.Load()), http.StatusOK)
		s.mu.Lock()
		s.requests = append(s.requests, localRequest{r.Header, string(body)})
		s.mu.Unlock()
		w.WriteHeader(status)
		fmt.Fprint(w, "the local answer \x1b]0;title\a")
	})}
	go func() { _ = server.Serve(listener) }()
	s.stop = func() { _ = server.Shutdown(context.Background()) }
	t.Cleanup(s.stop)
}

// await waits for a number of requests, and returns all requests so far.
func (s *localService) await(t *testing.T, count int) (requests []localRequest) {
	t.Helper()
	rig.Eventually(t, fmt.Sprintf("the local service has %d requests", count), func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		requests = slices.Clone(s.requests)
		return len(requests) >= count
	})
	return requests
}

// awaitIDs checks that the service receives exactly the messages with these provider's ids, in this order.
func (s *localService) awaitIDs(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for _, r := range s.await(t, len(want)) {
		got = append(got, r.header.Get("Inbox-Message-Id"))
	}
	if !slices.Equal(got, want) {
		t.Fatalf("the local service received %q, want %q", got, want)
	}
}

func postEvent(t *testing.T, i *rig.Instance, id string) {
	t.Helper()
	status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id, []byte(`{"order":"`+id+`"}`))
	if status != http.StatusOK {
		t.Fatalf("post %s = %d, %v", id, status, err)
	}
}

// listening is `inboxd listen` without a terminal.
type listening struct {
	output rig.LockedBuffer
	cancel func()
	wait   func() int // returns the exit status
}

func startListen(t *testing.T, i *rig.Instance, token string, args ...string) *listening {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	l := &listening{cancel: cancel}
	status := make(chan int, 1)
	args = append([]string{"listen", "--api", i.Admin, "--token", token}, args...)
	go func() { status <- program.Run(ctx, args, &l.output, &l.output, nil) }()
	l.wait = sync.OnceValue(func() int { return <-status })
	t.Cleanup(func() { l.wait() })
	l.await(t, "Connected to")
	return l
}

func (l *listening) await(t *testing.T, text string) {
	t.Helper()
	rig.Eventually(t, "listen prints "+text, func() bool { return strings.Contains(l.output.String(), text) })
}

var signingSecret = regexp.MustCompile(`whsec_[\w+/=]+`)

// TestListenBesideProduction runs two listeners and a handler on one source.
func TestListenBesideProduction(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Expect(t, 0, "sources create other --provider stripe --mock")
	postEvent(t, i, "earlier")
	production := newLocalService(t)
	ann := newLocalService(t)
	bob := newLocalService(t)
	rig.RegisterHandler(t, i, "books", "http://"+production.address, map[string]any{"sources": []string{"shop"}})
	bobToken := rig.CreateToken(t, i,
		map[string]any{"name": "bob", "role": "operate", "sources": []string{"shop"}, "handlers": []string{"*"}})
	annListens := startListen(t, i, i.Token, ann.address, "--source", "shop", "--type", "pa*")
	bobListens := startListen(t, i, bobToken, "--to", "http://"+bob.address+"/hooks?key=k", "--since", "1h", "--json")

	i.Expect(t, 0, "sources test other")
	postEvent(t, i, "first")
	ann.awaitIDs(t, "first")
	bob.awaitIDs(t, "earlier", "first")
	annListens.await(t, "  shop  paid  200  ")
	bobListens.await(t, `"source":"shop","message_type":"paid","attempt":1,"ok":true,"status":200`)

	got := ann.await(t, 1)[0]
	want := production.await(t, 1)[0]
	secret := signingSecret.FindString(annListens.output.String())
	if err := receiver.Verify(got.header, []byte(got.body), secret); err != nil {
		t.Errorf("Verify with the printed secret = %v", err)
	}
	for _, name := range []string{"Webhook-Signature", "Webhook-Timestamp", "Traceparent", "Inbox-Fence"} {
		if got.header.Get(name) != "" {
			got.header[name] = want.header[name]
		}
	}
	if got.body != want.body || !maps.EqualFunc(got.header, want.header, slices.Equal) {
		t.Errorf("the listener's request is\n%v, want that of production:\n%v", got, want)
	}
	if header := bob.await(t, 1)[0].header; header.Get("X-Signature") != "" || header.Get("X-Id") == "" {
		t.Errorf("the role operate received %v, want all headers except the provider's signature", header)
	}
	if unrouted := w.Count(t, `SELECT count(*) FROM delivery_status WHERE status = 'UNROUTED'`); unrouted != 2 {
		t.Errorf("%d messages are unrouted, want the 2 that no handler received", unrouted)
	}
	i.Expect(t, 0, "listeners", "pa* from shop", "http://"+bob.address+"/hooks  ", "connected")

	// A laptop sleeps until its listener has expired.
	w.Exec(t, `DELETE FROM listener`)
	ann.status.Store(http.StatusBadGateway)
	postEvent(t, i, "second")
	annListens.await(t, "will retry")
	ann.status.Store(http.StatusOK)
	bob.awaitIDs(t, "earlier", "first", "second")
	rig.Eventually(t, "the event is delivered after the 502", func() bool {
		return strings.Count(annListens.output.String(), "  200  ") == 2
	})

	rig.Eventually(t, "both listeners exist again", func() bool {
		return w.Count(t, `SELECT count(*) FROM listener`) >= 2
	})
	i.Call(t, http.MethodDelete, "/tokens/bob", nil, nil)
	annListens.cancel()
	if ann, bob := annListens.wait(), bobListens.wait(); ann != 0 || bob != rig.ExitRefused {
		t.Errorf("listen exited with %d after an interrupt and with %d after a revocation", ann, bob)
	}
	i.Expect(t, 0, "audit --action listener.create", "bob")
	w.CheckClean(t)
}

// TestListenAdvisesWhereToResume: the advice is the time of the last fetched message, not that of the last response. A
// later time would skip a backlog that listen hasn't fetched yet.
func TestListenAdvisesWhereToResume(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	postEvent(t, i, "earlier")
	listens := startListen(t, i, i.Token, newLocalService(t).address, "--since", "1h")
	listens.await(t, "  shop  paid  200  ")
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	listens.await(t, "Disconnected")
	listens.cancel()
	listens.wait()
	_, since, _ := strings.Cut(listens.output.String(), "start again with --since ")
	const skipped = `SELECT count(*) FROM inbox_message WHERE received_at <> $1::text::timestamptz`
	if w.Count(t, skipped, strings.TrimSpace(since)) != 0 {
		t.Errorf("listen advises --since %s, want the time of its last message", since)
	}
}

func TestListenRefusals(t *testing.T) {
	t.Parallel()
	_, i := rig.ShopAndBooks(t)
	as := func(name, role, source string) *rig.Instance {
		token := map[string]any{"name": name, "role": role, "sources": []string{source}, "handlers": []string{"*"}}
		return &rig.Instance{Admin: i.Admin, Token: rig.CreateToken(t, i, token)}
	}
	to := " " + newLocalService(t).address
	i.Expect(t, rig.ExitUsage, "listen", "inboxd listen 3000")
	i.Expect(t, rig.ExitUsage, "listen 70000", "65535")
	i.Expect(t, rig.ExitUsage, "listen --source shoq"+to, "Did you mean shop?")
	as("reader", "read", "*").Expect(t, rig.ExitRefused, "listen"+to, "role operate")
	team := as("team", "admin", "team-*")
	team.Expect(t, rig.ExitUsage, "listen --source shop"+to, `no source has the name "shop"`)
	team.Expect(t, rig.ExitRefused, "listen --source inboxd"+to, "notices")

	i.Call(t, http.MethodPost, "/listeners", map[string]any{"name": "private", "sources": []string{"shop"}}, nil)
	if got := team.Command(t, 0, "listeners"); strings.Contains(got, "private") {
		t.Errorf("a team sees the listener of another team's source:\n%s", got)
	}
}

func TestLeaderExpiresListeners(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	w.Exec(t, `INSERT INTO listener SELECT 'killed', id, '{*}', '{*}', '', now(), now() - interval '1 hour' FROM token`)
	w.Start(t)
	rig.Eventually(t, "the listener expires", func() bool {
		return w.Count(t, `SELECT count(*) FROM audit WHERE action = 'listener.expire'`) == 1
	})
}

// cuttingProxy is a TCP proxy that can cut its connections, or silently drop what the server sends.
type cuttingProxy struct {
	url    string
	silent atomic.Bool

	mu    sync.Mutex
	conns []net.Conn
}

func newCuttingProxy(t *testing.T, server string) *cuttingProxy {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &cuttingProxy{url: "http://" + listener.Addr().String()}
	t.Cleanup(func() { _ = listener.Close(); p.cut() })
	go func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			p.mu.Lock()
			p.conns = append(p.conns, in)
			p.mu.Unlock()
			go p.forward(in, server)
		}
	}()
	return p
}

func (p *cuttingProxy) forward(in net.Conn, server string) {
	defer in.Close()
	out, err := net.Dial("tcp", server)
	if err != nil {
		return
	}
	go func() { _, _ = io.Copy(out, in); _ = out.Close() }()
	for buffer := make([]byte, 32<<10); err == nil; {
		var n int
		if n, err = out.Read(buffer); !p.silent.Load() {
			_, _ = in.Write(buffer[:n])
		}
	}
}

func (p *cuttingProxy) cut() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, conn := range p.conns {
		_ = conn.Close()
	}
	p.conns = nil
}

// tmux is a private tmux server with one window.
type tmux struct {
	rig.Developer
	socket string
}

func startTmux(t *testing.T, d rig.Developer, command string) tmux {
	t.Helper()
	installed.Program(t, "tmux")
	dir, err := os.MkdirTemp("", "tmux") //nolint:usetesting // a socket's path must be short
	if err != nil {
		t.Fatal(err)
	}
	term := tmux{d.With("SHELL=/bin/sh", "LC_ALL=C.UTF-8"), filepath.Join(dir, "socket")}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the terminal shows:\n%s", term.run("capture-pane", "-p"))
		}
		term.run("kill-server")
		_ = os.RemoveAll(dir)
	})
	if failure := term.run("-f", os.DevNull, "new-session", "-d", "-x", "120", "-y", "50", command); failure != "" {
		t.Fatal(failure)
	}
	return term
}

// run returns the output of a tmux command, and its error.
func (term tmux) run(args ...string) string {
	cmd := exec.Command("tmux", append([]string{"-u", "-S", term.socket}, args...)...)
	cmd.Dir = term.Dir
	cmd.Env = term.Env
	output, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Sprintf("%s%v", output, err)
	}
	return string(output)
}

// await waits until the screen matches a regular expression, and returns the screen.
func (term tmux) await(t *testing.T, pattern string) (screen string) {
	t.Helper()
	wanted := regexp.MustCompile(pattern)
	rig.Eventually(t, "the terminal shows "+pattern, func() bool {
		screen = term.run("capture-pane", "-p")
		return wanted.MatchString(screen)
	})
	return screen
}

func TestListenInTerminal(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	admin := rig.FreeAddresses(t, 1)[0]
	local := newLocalService(t)
	onAdmin := func(c *gateway.Config) { c.Settings.AdminListen = admin }
	i := w.Start(t, onAdmin)
	proxy := newCuttingProxy(t, admin)
	rig.RegisterShop(t, i)
	d := rig.NewDeveloper(t).With("BROWSER=./browser")
	d.Expect(t, 0, `printf '#!/bin/sh\necho "$1" >opened\n' >browser && chmod +x browser`)
	term := startTmux(t, d, "inboxd login "+proxy.url+" && inboxd listen "+local.address+"; echo exit $?; cat")
	term.await(t, "Token for")
	term.run("send-keys", i.Token, "Enter")
	secret := signingSecret.FindString(term.await(t, `(?s)whsec_.*Connected to`))
	d.Expect(t, 0, "inboxd listen --print-secret", secret+"\n")

	local.status.Store(http.StatusInternalServerError)
	postEvent(t, i, "first")
	term.await(t, `> \S.*\d\d:\d\d  shop  paid  500 +[\d.]+.?s  msg_1`)
	term.run("send-keys", "d")
	term.await(t, `(?s)500 Internal Server Error.*the local answer \\x1b.*Webhook-Id: msg_1.*"order": "first"`)
	term.run("send-keys", "q", "o")
	rig.Eventually(t, "the browser opens the message", func() bool {
		link, _ := os.ReadFile(filepath.Join(d.Dir, "opened"))
		return string(link) == proxy.url+"/console/messages/1\n"
	})
	local.status.Store(http.StatusOK)
	term.run("send-keys", "r")
	term.await(t, `> .* 200 .*msg_1  resent`)
	if replay := local.await(t, 2)[1].header.Get("Inbox-Replay"); replay != "1" {
		t.Errorf("the resent event has inbox-replay %q, want 1", replay)
	}

	// The response with the event is lost, and nothing signals that the connection is dead.
	proxy.silent.Store(true)
	postEvent(t, i, "lost")
	term.await(t, "Disconnected")
	proxy.silent.Store(false)
	proxy.cut()
	term.await(t, `(?s)200 [^\n]*msg_2.*Connected to`)
	postEvent(t, i, "cut")
	proxy.cut()
	term.await(t, `200 .*msg_3`)

	local.stop()
	postEvent(t, i, "while the service restarts")
	term.await(t, `msg_4  will retry.*refused`)
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	term.await(t, "Disconnected")
	postEvent(t, w.Start(t), "while the gateway restarts")
	w.Start(t, onAdmin)
	term.await(t, "Connected to")
	local.start(t)
	local.awaitIDs(t, "first", "first", "lost", "cut", "while the service restarts", "while the gateway restarts")

	term.await(t, `200 .*msg_\d+\s+Connected to`)
	term.run("send-keys", "q")
	if screen := term.await(t, "exit 0"); strings.Contains(screen, "resend") {
		t.Errorf("the screen wasn't restored:\n%s", screen)
	}
	rig.Eventually(t, "the listener is deleted", func() bool { return w.Count(t, `SELECT count(*) FROM listener`) == 0 })
}
