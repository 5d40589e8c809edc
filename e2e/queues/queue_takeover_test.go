//go:build system

package queues_test

import (
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestQueueTakeover: two instances store a queue's messages in order, also when the one that reads stops, is killed or
// freezes. With -v it logs how long the next messages took.
func TestQueueTakeover(t *testing.T) {
	t.Parallel()
	for name, start := range brokers() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			takeovers(t, start(t))
		})
	}
}

func takeovers(t *testing.T, b *rig.Broker) {
	const round = 1000 // messages, more than a reader fetches ahead
	w := rig.NewWorld(t)
	start := func() *rig.Process {
		addresses := rig.FreeAddresses(t, 2)
		return w.StartProcess(t, addresses[0], addresses[1])
	}
	reading := start()
	create := []string{
		"sources", "create", "erp", "--provider", "queue", "--queue", b.Address + "/?" + b.FromIn,
		"--settings", `{"message_id": ["{header:Shop-Id}"]}`,
	}
	if b.Credentials != nil {
		password := b.Credentials.Basic.Password.Reveal()
		create = append(create, "--credentials-file", rig.CredentialsFile(t, rig.RabbitCredentials(password)))
	}
	reading.Command(t, 0, create...)

	f := &flood{writer: b.Writer(t, b.ToIn), unreadable: -1, tooLarge: -1, unrouted: -1}
	sent := 0
	send := func() {
		f.send(t.Context(), sent, sent+round)
		sent += round
	}
	stored := func(n int) {
		rig.Eventually(t, strconv.Itoa(n)+" messages are stored", func() bool {
			return w.Count(t, `SELECT count(*) FROM inbox_message`) >= n
		})
	}
	send()
	stored(sent)
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL, syscall.SIGSTOP} {
		next := start()
		rig.Eventually(t, "the next instance knows the source", func() bool {
			return strings.Contains(rig.Scrape(t, &next.Instance), `inboxd_queue_up{source="erp"} 1`)
		})
		send()
		stored(sent)
		reading.Signal(signal)
		if signal != syscall.SIGSTOP {
			<-reading.Exited
		}
		began := time.Now()
		send()
		stored(sent)
		t.Logf("%s, %v: %.1f s", t.Name(), signal, time.Since(began).Seconds())
		reading.Signal(syscall.SIGCONT)
		reading = next
	}
	send() // in addition to the frozen instance
	stored(sent)

	overtaken := w.Count(t, `
SELECT count(*) FROM (
    SELECT message_id::int < lag(message_id::int) OVER (PARTITION BY message_id::int % $1 ORDER BY id) AS overtaken
    FROM inbox_message
) AS m WHERE overtaken`, stormKeys)
	if overtaken > 0 {
		t.Errorf("%d of %d messages were stored out of order", overtaken, sent)
	}
}
