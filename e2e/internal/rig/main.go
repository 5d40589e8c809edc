// Package rig is the harness of the system tests. They run whole instances of inboxd, in the test's process or as
// processes, on real databases and brokers, and use them as providers, handlers and operators do.
//
// Most tests begin with [NewWorld], [World.Start], [RegisterShop] and [RegisterHandler]. A helper that only one package
// needs stays in that package.
package rig

import (
	"net"
	"net/http"
	"net/url"
	"os"
	"runtime/debug"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/background"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/testing/waiting"
	"github.com/inboxd/inboxd/program"
)

// AsInboxd makes the test binary act as inboxd. So a test can start and kill it as a process, with the race detector.
const AsInboxd = "INBOXD_TEST_AS_INBOXD"

// AllTasks makes such a process run all background tasks by their intervals, also those that [background.New] holds.
const AllTasks = "INBOXD_TEST_ALL_TASKS"

// ThroughProxy names a proxy for all requests that such a process sends as a client, including those to loopback.
const ThroughProxy = "INBOXD_TEST_PROXY"

// Main is the TestMain of a package of system tests.
func Main(m *testing.M) { run(m, 6) }

// MainOfSlowTests is like Main, for tests that mostly wait for leases and timeouts. It runs more of them at a time.
// Other tests would only slow each other down, while the polls of their instances go on.
func MainOfSlowTests(m *testing.M) { run(m, 12) }

func run(m *testing.M, parallel int) {
	net.DefaultResolver = withoutNameServer()
	if system := os.Getenv(asBroker); system != "" {
		serveBroker(system, os.Args[1], os.Args[2])
	}
	if os.Getenv(AsInboxd) != "" {
		if proxy, err := url.Parse(os.Getenv(ThroughProxy)); err == nil && proxy.Host != "" {
			http.DefaultTransport.(*http.Transport).Proxy = http.ProxyURL(proxy)
		}
		if os.Getenv(AllTasks) == "" {
			periodic.DefaultControl = &background.New().Control
		}
		program.Main(nil)
	}
	// With the race detector, a process sleeps for a second before it exits. That would dominate scripts of commands.
	_ = os.Setenv("GORACE", "atexit_sleep_ms=0 "+os.Getenv("GORACE"))
	_ = os.Setenv("INBOXD_COMPLETION_TIMEOUT", Patience.String()) // the default is too short for a busy machine
	// with the race detector, the collector would take a tenth of the time
	debug.SetGCPercent(400)
	waiting.Parallel(parallel)
	// Commands must not use the profiles of the user who runs the tests.
	config, err := os.MkdirTemp("", "inboxd-config-")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(config)
	_ = os.Setenv("INBOXD_CONFIG_DIR", config)
	_ = os.Unsetenv("INBOXD_PROFILE")
	// Instances must not send spans to that user's collector either.
	for _, name := range []string{"TRACES_EXPORTER", "EXPORTER_OTLP_ENDPOINT", "EXPORTER_OTLP_TRACES_ENDPOINT"} {
		_ = os.Unsetenv("OTEL_" + name)
	}
	_ = os.Setenv("AWS_EC2_METADATA_DISABLED", "true") // nor ask a cloud for the machine's role
	m.Run()
}
