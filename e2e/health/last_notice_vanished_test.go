//go:build system

package health_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// This file has the stories of TestLastNotice in which a finding ends without a repair.

func withSmallQuarantine(t *testing.T) *watchedInbox {
	return newWatchedInbox(t, rig.NewWorld(t), func(c *gateway.Config) { c.Settings.QuarantineCount = 5 })
}

// refuse sends events with a wrong secret, and waits until the chat reports that.
func (s *shop) refuse(events int) {
	for n := range events {
		s.sendSigned(otherSecret, fmt.Sprint("sub_", n), "active", http.StatusUnauthorized)
	}
	s.awaitAlert()
}

func (s *shop) countQuarantined() int {
	return s.in.w.Count(s, `SELECT count(*) FROM quarantine AS q JOIN source AS s ON s.id = q.source_id WHERE name = $1`,
		s.name)
}

func wrongSecretMeetsABurst(s *shop) {
	s.refuse(20)
	rig.Eventually(s, "the quarantine is trimmed", func() bool { return s.countQuarantined() == 5 })
	s.run("sources secrets add NAME --secret-file " + rig.TempFile(s.T, otherSecret))
	rig.Eventually(s, "the kept requests are verified", func() bool {
		rig.Run(s.T, "quarantine", "verify", "--source", s.name, "--url", s.in.Admin, "--token", s.in.Token)
		return s.countQuarantined() == 0
	})
	s.sendUntilStored("sub_a", "active")
}

func refusedRequestsExpire(s *shop) {
	s.refuse(2)
	s.run("sources secrets add NAME --secret-file " + rig.TempFile(s.T, otherSecret))
	s.sendUntilStored("sub_a", "active")
	s.in.w.Exec(s, `DELETE FROM quarantine WHERE source_id = (SELECT id FROM source WHERE name = $1)`, s.name)
}

func sourceIsDeleted(s *shop) {
	s.refuse(2)
	s.run("handlers delete NAME")
	s.run("sources delete NAME")
}

func filteringHandlerIsDeleted(s *shop) {
	s.run("handlers change NAME --expression body.no_such_field")
	s.send("sub_a", "active", http.StatusOK)
	s.awaitAlert()
	s.run("sources change NAME --ignore-unrouted *")
	s.run("handlers delete NAME")
}

// instanceRestartsInAnOutage loses the count of the refused request, which was only in memory.
func instanceRestartsInAnOutage(s *shop) {
	s.loseDatabase()
	if err := s.in.Stop(); err != nil {
		s.Fatal(err)
	}

	addresses := rig.FreeAddresses(s.T, 2)
	successor := &rig.Instance{Admin: "http://" + addresses[1]}
	listen := func(c *gateway.Config) {
		c.Settings.Listen = addresses[0]
		c.Settings.AdminListen = addresses[1]
	}
	started := make(chan *rig.Instance, 1)
	go func() {
		defer close(started)
		started <- s.in.w.Start(s.T, append(s.in.settings, listen)...)
	}()

	// An instance reports a failure only after 15 s. A busy machine can only make that time longer.
	rig.Eventually(s, "the successor runs", func() bool { return successor.Probe("/healthz") != 0 })
	since := time.Now()
	rig.Eventually(s, "the successor has seen the outage", func() bool { return time.Since(since) > 30*time.Second })
	s.in.w.Exec(s, `ALTER ROLE `+s.in.role+` CONNECTION LIMIT -1`)
	if s.in.Instance = <-started; s.in.Instance == nil {
		s.FailNow()
	}
}

// failAfterAHistory lets the app accept an event first, which the repair must not send again.
func (s *shop) failAfterAHistory() {
	s.sendUntilStored("sub_a", "active")
	s.fail()
	s.Cleanup(func() {
		if got := s.requestsFor("sub_a"); got != 1 {
			s.Errorf("the app has got the earlier event %d times, want once", got)
		}
	})
}

func handlerIsCreatedAgain(s *shop) {
	s.failAfterAHistory()
	s.run("handlers delete NAME --discard-unfinished")
	s.down.Store(false)
	s.run("handlers create NAME --source NAME --to " + s.app)
}

func handlerIsReplaced(s *shop) {
	s.failAfterAHistory()

	// The story's placeholder NEW stands for this handler.
	s.in.Command(s.T, 0, "connect", "stripe", "--source", s.name, "--name", s.newHandler(), "--to", s.app+"/new")
	s.run("handlers delete NAME --discard-unfinished")
	s.down.Store(false)
}

func (s *shop) newHandler() string { return "new-" + s.name }

// filledIn replaces the placeholder in a command of a notice.
func (s *shop) filledIn(command string) string {
	return strings.Replace(command, " NEW", " "+s.newHandler(), 1)
}
