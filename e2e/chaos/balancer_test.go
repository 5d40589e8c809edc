//go:build system && linux

package main

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/e2e/chaos/internal/checker"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// TestBalancerLogsSimultaneousFailures: an instance ends many requests at once, as it does when it is killed. HAProxy
// loses lines then if it has several threads, which is its default on several processors.
func TestBalancerLogsSimultaneousFailures(t *testing.T) {
	t.Parallel()
	const kills, inFlight = 4, 64
	var arrived, killed [kills]chan struct{}
	for i := range kills {
		arrived[i], killed[i] = make(chan struct{}, 2*inFlight), make(chan struct{})
	}
	c := startTestBalancer(t, t.TempDir(), func(number int) {
		arrived[number/inFlight] <- struct{}{}
		<-killed[number/inFlight]
	})
	for i := range kills {
		var requests sync.WaitGroup
		for j := range inFlight {
			requests.Go(func() {
				postThroughBalancer(t, c, i*inFlight+j)
				arrived[i] <- struct{}{} // a request that fails early must not block the others
			})
		}
		for range inFlight {
			<-arrived[i]
		}
		close(killed[i])
		requests.Wait()
	}

	messages := make([]checker.Message, kills*inFlight)
	if err := c.attributeFailures(t.Context(), messages); err != nil {
		t.Fatal(err)
	}
	for number, m := range messages {
		if m.Instance == "" || m.Answered {
			t.Errorf("message %d has instance %q and answered = %t, want an instance that didn't answer",
				number, m.Instance, m.Answered)
		}
	}
	// Threads collide only while they run at the same moment, which is rare on a busy machine.
	if info, err := c.balancerInfo(); err != nil || info["Nbthread"] != "1" {
		t.Errorf("HAProxy has %q threads (%v), want 1: with more, it drops log lines", info["Nbthread"], err)
	}
}

// TestDroppedLogLineFailsTheRun makes HAProxy log to a full pipe, where it drops every line.
func TestDroppedLogLineFailsTheRun(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	log := filepath.Join(dir, "haproxy1.log")
	if err := syscall.Mkfifo(log, 0o600); err != nil {
		t.Fatal(err)
	}
	pipe, err := syscall.Open(log, syscall.O_RDWR|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(pipe)
	c := startTestBalancer(t, dir, func(int) {})
	for err == nil {
		_, err = syscall.Write(pipe, []byte("padding\n"))
	}
	if !errors.Is(err, syscall.EAGAIN) {
		t.Fatal(err)
	}
	// HAProxy keeps the pipe. Reading it by its name would never end.
	if err := errors.Join(os.Remove(log), os.WriteFile(log, nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	postThroughBalancer(t, c, 0)
	err = c.attributeFailures(t.Context(), make([]checker.Message, 1))
	if want := "HAProxy dropped 1 of its log lines"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("attributeFailures = %v, want an error with %q", err, want)
	}
}

// startTestBalancer starts HAProxy as a run with --spool does. Its one instance calls hold with the number of each
// message, and then closes the connection without a response.
func startTestBalancer(t *testing.T, dir string, hold func(number int)) *cluster {
	t.Helper()
	installed.Program(t, "haproxy")
	instance := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if number, err := strconv.Atoi(r.Header.Get("Chaos-Message")); err == nil { // health checks have no number
			hold(number)
			panic(http.ErrAbortHandler)
		}
	}))
	t.Cleanup(instance.Close)
	c := &cluster{
		options: &options{Spool: true}, dir: dir, network: &network{loopback: true},
		exited:    func(err error) { t.Error(err) },
		instances: []*node{{Name: "inboxd1", Address: netip.MustParseAddrPort(instance.Listener.Addr().String())}},
	}
	if err := c.startBalancer(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.balancer.stop)
	if err := await(t.Context(), "HAProxy has started", func() error {
		_, err := c.balancerInfo()
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return c
}

// postThroughBalancer sends a message on a connection of its own, as the senders do with --spool.
func postThroughBalancer(t *testing.T, c *cluster, number int) {
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	if a := post(t.Context(), client, "http://"+c.balancer.Address.String(), "", number, nil); a.status < 500 {
		t.Errorf("message %d got status %d, want an error from HAProxy", number, a.status)
	}
}
