//go:build system

package bursts_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// This file has the ways into a lane that TestCombined draws.

const (
	wayLive            = "a live request"
	wayBatch           = "a batch"
	wayTenant          = "an event with its tenant"
	wayNoTenant        = "an event without its tenant"
	waySpool           = "the spool"
	wayQuarantine      = "the quarantine"
	wayQuarantineBatch = "a batch from the quarantine"
	wayGapCheck        = "a gap check"
	wayReplay          = "a replay"
	wayRetry           = "an operator's retry"
)

// checkWays requires that deliveries have entered lanes in every way.
func (s *scenario) checkWays(t *testing.T) {
	t.Helper()
	t.Logf("ways: %v", s.ways)
	ways := []string{
		wayLive, wayBatch, wayTenant, wayNoTenant, wayQuarantine, wayQuarantineBatch, wayGapCheck, wayReplay, wayRetry,
	}
	if s.spool != "" {
		ways = append(ways, waySpool)
	}
	for _, way := range ways {
		if s.ways[way] == 0 {
			t.Errorf("nothing entered a lane through %s", way)
		}
	}
}

// countWays counts the ways that only a handler's requests prove.
func (s *scenario) countWays(saw []seen) {
	for _, request := range saw {
		if request.replay {
			s.ways[wayReplay]++
		} else if request.fetched {
			s.ways[wayGapCheck]++
		}
	}
}

// nextState returns a state whose version differs by step from the thing's newest.
func (s *scenario) nextState(e event, step int) event {
	e.version = max(s.versions[e.thing], 10) + step
	s.versions[e.thing] = max(s.versions[e.thing], e.version)
	s.drawn++
	e.name = fmt.Sprintf("#%d %s %s %d/%d v%d", s.drawn, e.source, e.kind, e.parent, e.object, e.version)
	s.list.add(e)
	return e
}

// drawBatch draws a request with new states. A state may have the time of the one before, or an earlier time.
func (s *scenario) drawBatch(source string) (b batch) {
	parent := s.IntN(3)
	object := 1 + s.IntN(2)
	step := oneOf(s, 2, 2, 2, 0, -1)
	switch source {
	case "github":
		return batch{s.nextState(issue(1+parent, object, 0), 2)}
	case "shops":
		e := order(1+parent, object, 0)
		e.kind = oneOf(s, e.kind, e.kind, "order.created")
		return batch{s.nextState(e, step)}
	case "woocommerce":
		return batch{s.nextState(purchase(parent, object, 0), step)}
	case "stripe":
		return batch{s.nextState(subscription(oneOf(s, noAccount, noAccount, 1, 2), object, 0), step)}
	}
	for range 2 + s.IntN(2) {
		b = append(b, s.nextState(payment(1+s.IntN(4), 0), step))
	}
	return b
}

// sendNew sends n new requests, each to one of the sources.
func (s *scenario) sendNew(t *testing.T, n int, sources ...string) {
	t.Helper()
	for range n {
		s.sendDrawn(t, s.drawBatch(oneOf(s, sources...)))
	}
}

func (s *scenario) sendDrawn(t *testing.T, b batch) {
	t.Helper()
	s.sendBatch(t, b)
	s.sent = append(s.sent, b...)
	s.ways[wayLive]++
	switch e := b[0]; {
	case len(b) > 1:
		s.ways[wayBatch]++
	case e.source == "stripe" && e.parent == noAccount:
		s.ways[wayNoTenant]++
	case e.source == "stripe":
		s.ways[wayTenant]++
	}
}

// killDatabase kills and restarts PostgreSQL. With a spool, events arrive meanwhile.
func (s *scenario) killDatabase(t *testing.T) {
	t.Helper()
	s.endSlowAnswers(nil)
	s.duringOutage(t, func() {
		if s.spool != "" {
			s.sendNew(t, 15, plainSources...)
			s.sendNew(t, 10, connectedSources...)
			s.ways[waySpool] += s.spooledFiles(t)
		}
	})
	s.sendNew(t, 5, slices.Concat(plainSources, connectedSources)...)
	s.awaitEmptySpool(t)
	for range 10 { // each connection of the API's pool may fail once
		rig.Eventually(t, "the API works again", func() bool {
			status, _, _ := rig.Run(t, "jobs", "list", "--url", s.Admin, "--token", s.World.Token)
			return status == 0
		})
	}
}

// useWrongSecret lets a source refuse requests. Newer events may arrive before the operator verifies the refused ones,
// and may overtake them unless the handler is paused.
func (s *scenario) useWrongSecret(t *testing.T, source string) {
	t.Helper()
	s.endSlowAnswers(nil)
	s.awaitEmptySpool(t) // a spooled request waits for an operator if its secret is removed
	for _, h := range s.handlers {
		if !h.paused && h.gets(source) && s.IntN(2) == 0 {
			s.setPaused(t, h, true)
			defer s.setPaused(t, h, false)
		}
	}
	var requests []batch
	for range 2 + s.IntN(4) {
		requests = append(requests, s.drawBatch(source))
	}
	s.quarantine(t, requests...)
	refused := slices.Concat(requests...)
	s.sent = append(s.sent, refused...)

	s.endSlowAnswers(make(chan struct{})) // a newer event may be in flight during the verification
	firstNewer := len(s.sent)
	s.sendNew(t, s.IntN(4), source)
	for _, h := range s.handlers {
		for _, newer := range s.sent[firstNewer:] {
			if !h.paused {
				h.mayOvertake[newer] = refused
			}
		}
	}
	s.verify(t, source)
	s.endSlowAnswers(nil)
	s.ways[wayQuarantine]++
	if len(refused) > len(requests) {
		s.ways[wayQuarantineBatch]++
	}
	s.sendNew(t, 1+s.IntN(2), source)
	s.CheckClean(t)
	if t.Failed() { // a later replay or retry could hide a broken lane
		t.FailNow()
	}
}

// loseWebhooks lets a gap check fetch events that Stripe never sent. They join the order when they are stored.
func (s *scenario) loseWebhooks(t *testing.T) {
	t.Helper()
	s.endSlowAnswers(nil)
	draw := func() event { return s.nextState(subscription(noAccount, 1+s.IntN(2), 0), 2) }
	var lost []event
	for range 2 + s.IntN(4) {
		lost = append(lost, draw())
	}
	s.sendDrawn(t, batch{draw()}) // the check trusts a list that has one of the latest webhooks
	s.awaitEmptySpool(t)
	s.Expect(t, 0, "gaps check stripe --since 2d --store")
	s.sent = append(s.sent, lost...)
}

// retryFailed retries a delivery that has failed in a lane. The retries of operate may find none.
func (s *scenario) retryFailed(t *testing.T) {
	t.Helper()
	h := oneOf(s, s.connected...)
	s.endSlowAnswers(nil)
	s.setDown(h, true)
	s.setPaused(t, h, false)
	s.sendNew(t, 3, h.source)
	s.await(t, "an operator has retried a delivery", func() bool {
		s.ways[wayRetry] += s.retryEach(t, "status=FAILED&handler="+h.name)
		return s.ways[wayRetry] > 0
	})
	s.setDown(h, false)
}

// retryEach retries the deliveries that match a query, and returns how many it has retried. A job or the next attempt
// may be faster.
func (s *scenario) retryEach(t *testing.T, query string) (retried int) {
	t.Helper()
	var list rig.List[struct{ ID string }]
	s.Call(t, http.MethodGet, "/deliveries?"+query, nil, &list)
	for _, d := range list.Items {
		if status, _, _ := rig.Run(t, "deliveries", "retry", d.ID, "--url", s.Admin, "--token", s.World.Token); status == 0 {
			retried++
		}
	}
	return retried
}
