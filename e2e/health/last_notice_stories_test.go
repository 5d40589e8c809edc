//go:build system

package health_test

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/providers"
)

// story is a fault, and what an operator does about it. Its incident closes in the end.
type story struct {
	name    string
	install func(*testing.T) *watchedInbox // nil if it shares an installation
	play    func(*shop)

	loses          bool     // the app ends with a missing or stale subscription
	says           []string // the last message does
	commandsRepair bool     // the commands of the last message are enough, and the provider needn't send anything
}

var stories = []story{
	{name: "recovered", play: appRecovers},
	{name: "scanned", play: secretIsCorrectedAfterAScan},
	{name: "overtaken", play: oldEventIsAcceptedLate, loses: true, commandsRepair: true, says: []string{"--dry-run"}},
	{name: "overtaken-in-outage", play: orderBreaksAfterAnOutage, loses: true, commandsRepair: true},
	{name: "paused", play: failingHandlerIsPaused, loses: true, commandsRepair: true},
	{name: "disabled", play: sourceIsEnabledAgain, loses: true, commandsRepair: true},
	{name: "other-secret", play: providerCorrectsItsSecret, loses: true, says: []string{"20 requests", "resend them"}},
	{name: "oversized", play: eventIsTooLarge, loses: true, says: []string{"body is larger", "--body-limit"}},
	{
		name: "unspooled", install: withOwnRole, play: databaseIsDown, loses: true,
		says: []string{"source unspooled", "accept writes. If the provider sent them and hasn't retried"},
	},

	// In these stories, the trace of the missing events ends before the incident does.
	{
		name: "burst", install: withSmallQuarantine, play: wrongSecretMeetsABurst, loses: true,
		says: []string{"no copy of 15 requests", "resend them"},
	},
	{name: "expired", play: refusedRequestsExpire, loses: true, says: []string{"no copy of 2 requests"}},
	{name: "recreated", play: sourceIsDeleted, loses: true, says: []string{"no copy of 2 requests"}},
	{name: "filtered", play: filteringHandlerIsDeleted, loses: true, says: []string{"its expression failed"}},
	{
		name: "restarted", install: withOwnRole, play: instanceRestartsInAnOutage, loses: true,
		says: []string{"unavailable from", "resend them"},
	},
	{name: "renamed", play: handlerIsReplaced, loses: true, commandsRepair: true, says: []string{"2 deliveries"}},
	{name: "reborn", play: handlerIsCreatedAgain, loses: true, commandsRepair: true, says: []string{"2 deliveries"}},
}

const otherSecret = "whsec_C3nV8kQ2wXr7TjB5mLd9ZsF4hPy6GaE1"

// fail takes the app down until the chat reports that.
func (s *shop) fail() {
	s.down.Store(true)
	s.send("sub_b", "active", http.StatusOK)
	s.send("sub_c", "active", http.StatusOK)
	s.awaitAlert()
}

func appRecovers(s *shop) {
	s.fail()
	s.down.Store(false)
}

// secretIsCorrectedAfterAScan leaves nothing in the quarantine but a scanner's request from before the incident.
func secretIsCorrectedAfterAScan(s *shop) {
	scan := &providers.Request{Method: http.MethodPost, Path: "/in/" + s.name, Header: http.Header{}}
	if status := s.in.PostSigned(s.T, scan); status != http.StatusUnauthorized {
		s.Fatalf("the scanner got %d", status)
	}
	const ofSource = `source_id = (SELECT id FROM source WHERE name = $1)`
	rig.Eventually(s, "the scanner's request is quarantined", func() bool {
		return s.in.w.Count(s, `SELECT count(*) FROM quarantine WHERE `+ofSource, s.name) == 1
	})
	s.in.w.Exec(s, `UPDATE quarantine SET received_at = received_at - interval '1 hour' WHERE `+ofSource, s.name)

	s.sendSigned(otherSecret, "sub_a", "active", http.StatusUnauthorized)
	s.sendSigned(otherSecret, "sub_b", "active", http.StatusUnauthorized)
	s.awaitAlert()
	s.run("sources secrets add NAME --secret-file " + rig.TempFile(s.T, otherSecret))
	rig.Eventually(s, "the refused requests reach the app", func() bool {
		rig.Run(s.T, "quarantine", "verify", "--source", s.name, "--url", s.in.Admin, "--token", s.in.Token)
		return s.lacking() == nil
	})
	s.sendUntilStored("sub_c", "active")
}

// overtake lets a newer event pass one that the app rejects.
func (s *shop) overtake() {
	s.rejects.Store("trialing")
	s.send("sub_a", "trialing", http.StatusOK)
	s.sendUntilStored("sub_a", "canceled")
}

func oldEventIsAcceptedLate(s *shop) {
	s.overtake()
	s.rejects.Store("")
}

func orderBreaksAfterAnOutage(s *shop) {
	s.overtake()
	s.fail()
	s.rejects.Store("")
	s.down.Store(false)
	// On a busy machine, the leader's own search could come after the incident has closed.
	rig.Eventually(s, "the broken order is found", func() bool {
		err := s.in.RunTask(s.T, "order_breaks")
		return err == nil && strings.Contains(s.in.Command(s.T, 0, "handlers", "get", s.name), "after newer ones")
	})

	s.awaitMessage("incident closed")
	announces := func(message string) bool {
		return strings.Contains(message, "after newer ones") && !strings.Contains(message, "incident closed")
	}
	if messages := s.messages(); !slices.ContainsFunc(messages, announces) {
		s.Errorf("the broken order wasn't announced while the incident was open: %q", messages)
	}
}

func failingHandlerIsPaused(s *shop) {
	s.fail()
	s.run("handlers pause NAME")
	s.awaitMessage("incident closed")
	s.down.Store(false)
}

func sourceIsEnabledAgain(s *shop) {
	s.run("sources change NAME --no-enabled")
	for n := range 5 {
		s.send(fmt.Sprint("sub_", n), "active", http.StatusNotFound)
	}
	s.awaitAlert()
	s.run("sources change NAME --enabled")
	s.sendUntilStored("sub_a", "active")
}

func providerCorrectsItsSecret(s *shop) {
	for n := range 20 {
		s.sendSigned(otherSecret, fmt.Sprint("sub_", n), "active", http.StatusUnauthorized)
	}
	s.awaitAlert()
	s.sendUntilStored("sub_a", "active")
}

func eventIsTooLarge(s *shop) {
	s.run("sources change NAME --body-limit 1024")
	s.send("sub_a", strings.Repeat("long ", 400), http.StatusRequestEntityTooLarge)
	s.awaitAlert()
	s.sendUntilStored("sub_b", "active")
}

// withOwnRole returns an installation whose access to the database can be taken away.
func withOwnRole(t *testing.T) *watchedInbox {
	w := rig.NewWorld(t)
	role := "unspooled_" + strings.ToLower(rand.Text())
	w.Exec(t, `CREATE ROLE `+role+` LOGIN PASSWORD 'unspooled' IN ROLE `+w.Pool.Config().ConnConfig.User)
	own, err := url.Parse(w.URL)
	if err != nil {
		t.Fatal(err)
	}
	own.User = url.UserPassword(role, "unspooled")

	in := newWatchedInbox(t, w, func(c *gateway.Config) {
		c.DatabaseURL = own.String()
		c.Settings.CommitTimeout = rig.DefaultConfig("").Settings.CommitTimeout
	})
	in.role = role
	return in
}

// databaseIsDown loses a single event, which is too few to make its source fail.
func databaseIsDown(s *shop) {
	s.loseDatabase()
	s.in.w.Exec(s, `ALTER ROLE `+s.in.role+` CONNECTION LIMIT -1`)
}

// loseDatabase sends an event during an outage of the database, which goes on after the chat has had the alarm.
func (s *shop) loseDatabase() {
	s.in.w.Exec(s, `ALTER ROLE `+s.in.role+` CONNECTION LIMIT 0`)
	rig.Eventually(s, "the instance has lost its connections", func() bool {
		return s.in.w.Count(s, `SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = $1`,
			s.in.role) == 0
	})
	s.send("sub_a", "active", http.StatusServiceUnavailable)
	rig.Eventually(s, "the chat has the alarm", func() bool { return len(s.in.chat.Shown()) > 0 })
}
