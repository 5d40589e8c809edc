//go:build system

package manual_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// startScenes belong to the README, the tutorial, the guides for an app and a carrier, and the checklist.
var startScenes = scenes{
	"README": func(t *testing.T, r *reader) { r.useDatabase(r.databases.empty(t)) },
	// Typed again on another day, the first lines lead to the same installation: its secrets can be opened.
	"README#end": func(t *testing.T, r *reader) {
		replayAsInReadme(t, r)
		r.run(t, "kill $!\nwait\n"+blocksOf(readPage(t, "README.md"))[0].commands)
		r.awaitServer(t)
		r.run(t, "inboxd send stripe --yes")
	},

	"tutorial": func(t *testing.T, r *reader) {
		_, port, _ := net.SplitHostPort(r.ownServer(t))
		r.replace("127.0.0.1:9000", "127.0.0.1:"+port)
		r.replace(`"127.0.0.1", 9000`, `"127.0.0.1", `+port)
		r.run(t, "unset TMPDIR INBOXD_EGRESS_PROXY")
	},
	"tutorial#start-an-app": func(t *testing.T, r *reader) { r.run(t, "dev=$!") },
	"tutorial#end":          func(t *testing.T, r *reader) { r.run(t, "kill $! $dev\nwait $dev") },
	"tutorial#receive-an-event": func(t *testing.T, r *reader) {
		r.await(t, "curl --silent http://127.0.0.1:9000", "Unsupported method")
		r.await(t, "inboxd quarantine list", "signature_mismatch") // the forged event takes a message number
	},

	"guides/connect-an-app#if-the-app-gives-the-provider-its-url": placeShopProxy,
	"guides/connect-an-app#correct-a-url":                         payThroughShopProxy,

	"guides/track-parcels": func(_ *testing.T, r *reader) {
		r.serve(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"return_code":"0000"}`) })
	},

	"guides/production": productionMachine,
	"guides/production#5-ask-the-doctor": func(t *testing.T, r *reader) { // the test's home is a temporary folder
		r.run(t, "inboxd doctor --accept spool_temporary")
	},
	"guides/production#7-restart-without-refusing-a-request": restartUnderLoad,
}

// replayAsInReadme lets one of the two handlers that the README has registered with curl fail, and repeats the README's
// last command.
func replayAsInReadme(t *testing.T, r *reader) {
	var app, ledger atomic.Int32
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		if req.URL.Path != "/ledger" {
			app.Add(1)
		} else if ledger.Add(1) == 1 {
			w.Header().Set("Retry-After", "3600") // so only the replay sends it again
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	r.run(t, "inboxd handlers create payments --source payments --to http://127.0.0.1:9000/events")
	r.run(t, "inboxd send payments --yes")
	r.await(t, "inboxd deliveries list --handler payments", "DONE")
	r.await(t, "inboxd deliveries list --handler ledger", "FAILED")
	blocks := blocksOf(readPage(t, "README.md"))
	commands := blocks[len(blocks)-1].commands
	r.run(t, commands[strings.LastIndex(commands, "curl "):])
	r.await(t, "inboxd messages list --source payments", "DONE")
	if app.Load() != 1 || ledger.Load() != 2 {
		t.Errorf("the app got %d requests and ledger %d, want 1 and 2", app.Load(), ledger.Load())
	}
}

func needHAProxy(t *testing.T) {
	installed.Program(t, "haproxy")
	if runtime.GOOS != "linux" {
		installed.Missing(t, "this test needs Linux, because Go ignores SSL_CERT_FILE on macOS")
	}
}

// rehearseTLS gives HAProxy a free port, and a certificate that the reader trusts.
func rehearseTLS(t *testing.T, r *reader) {
	blocks := blocksOf(readPage(t, "docs/guides/production.md"))
	r.run(t, blocks[len(blocks)-1].commands) // the certificate of the rehearsal

	front := r.ownServer(t)
	r.replace("https://hooks.example.com", "https://"+front)
	r.replace("bind :443", "bind "+front)
	r.replace("/etc/ssl/private/hooks.pem", `"$HOME/hooks.pem"`)
}

// productionMachine has a database that is fit for production, and a certificate for the public URL.
func productionMachine(t *testing.T, r *reader) {
	needHAProxy(t)
	r.useDatabase(newDatabaseServer(t, fitForProduction).empty(t))
	rehearseTLS(t, r)
	r.replace("main 127.0.0.1:8080", "main "+r.public)
	r.replace("https://chat.example.com", r.appURL)
	r.replace("https://monitor.example.com", r.appURL)
	r.replace("/mnt/vault/", t.TempDir())
}

// restartUnderLoad restarts the instance while eight providers send through the page's proxy. None repeats a request,
// and all must get 200.
func restartUnderLoad(t *testing.T, r *reader) {
	r.run(t, "inboxd sources create load --provider none --no-path-token")
	url := r.actual("https://hooks.example.com/in/load")
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(rig.ReadFile(t, filepath.Join(r.home, "hooks.crt")))
	provider := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: trusted}}}
	defer provider.CloseIdleConnections()

	var accepted atomic.Int64
	var stopped atomic.Bool
	var senders sync.WaitGroup
	stop := func() { stopped.Store(true); senders.Wait() }
	defer stop()
	for sender := range 8 {
		senders.Go(func() {
			for n := 0; !stopped.Load(); n++ {
				answer, err := provider.Post(url, "application/json", strings.NewReader(fmt.Sprintf("[%d,%d]", sender, n)))
				if err != nil {
					t.Error(err)
					return
				}
				_ = answer.Body.Close()
				if answer.StatusCode != http.StatusOK {
					t.Errorf("a request got %s during the restart", answer.Status)
					return
				}
				accepted.Add(1)
			}
		})
	}
	awaitMore := func() {
		want := accepted.Load() + 20
		rig.Eventually(t, "more requests are accepted", func() bool { return accepted.Load() >= want || t.Failed() })
	}
	awaitMore()
	r.run(t, "kill $! && wait $!\ninboxd serve --env-file ~/.local/state/inboxd/env &")
	r.awaitServer(t)
	awaitMore()
	stop()
	w := rig.WorldAt(t, r.databaseURL)
	rig.Eventually(t, "all accepted requests are stored", func() bool {
		return int(accepted.Load()) == w.Count(t,
			`SELECT count(*) FROM inbox_message WHERE source_id = (SELECT id FROM source WHERE name = 'load')`)
	})
}
