//go:build linux

package main

import (
	"bytes"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/checker"
)

// Some first attempts fail, and some attempts are slow. Otherwise order would rarely be at risk, and a fault would
// rarely meet an attempt in flight.
const (
	refuseEvery = 101
	delayEvery  = 11
	delay       = 100 * time.Millisecond
)

// handlers serves both handlers, and records every attempt.
type handlers struct {
	clock    func() time.Duration
	senders  *senders
	hanging  atomic.Bool // set to respond to no request
	refusing atomic.Bool // set to respond with 503

	mu       sync.Mutex // guards attempts
	attempts []checker.Attempt
}

var bodyBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func (h *handlers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body := bodyBuffers.Get().(*bytes.Buffer)
	defer bodyBuffers.Put(body)
	body.Reset()
	if _, err := body.ReadFrom(r.Body); err != nil {
		w.WriteHeader(http.StatusBadRequest) // the instance was killed in the middle of the request
		return
	}
	a := checker.Attempt{Message: -1, Handler: unordered, ID: r.Header.Get("Webhook-Id")}
	if r.URL.Path == "/"+ordered {
		a.Handler = ordered
	}
	a.Fence, _ = strconv.ParseInt(r.Header.Get("Inbox-Fence"), 10, 64)
	if number, err := strconv.Atoi(strings.TrimPrefix(r.Header.Get("Inbox-Message-Id"), "evt_")); err == nil {
		m, sent := h.senders.message(number)
		a.Message = number
		a.Intact = sent && bytes.Equal(body.Bytes(), appendBody(body.AvailableBuffer(), number, m))
	}
	if a.Message%delayEvery == 0 {
		time.Sleep(delay) // before the attempt is recorded, so that a message that doesn't wait for it is recorded first
	}
	hanging := h.hanging.Load()
	a.Accepted = !hanging && !h.refusing.Load() && (a.Message%refuseEvery != 0 || r.Header.Get("Inbox-Attempt") != "1")
	h.mu.Lock()
	a.At = h.clock()
	h.attempts = append(h.attempts, a)
	h.mu.Unlock()
	if hanging {
		<-r.Context().Done()
	}
	if !a.Accepted {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

func (h *handlers) recorded() []checker.Attempt {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.attempts
}
