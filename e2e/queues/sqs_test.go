//go:build system

package queues_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/sqstest"
)

// TestSQSSettings sends nothing: the instance has only the role admin, and no handler has an address of AWS.
func TestSQSSettings(t *testing.T) {
	t.Parallel()
	const endpoint, right = "http://127.0.0.1:1", "sqs://eu-west-1/123456789012/orders"
	w := rig.NewWorld(t)
	i := w.Start(t, rig.OnlyAdmin, func(c *gateway.Config) { c.Settings.SQSRoleEndpoints = []string{endpoint} })
	standard := sqstest.URL(endpoint, "orders")
	fifo := sqstest.URL(endpoint, "orders.fifo")
	file := filepath.Join(t.TempDir(), "inboxd.yaml")
	if err := os.WriteFile(file, []byte("sources: [{name: d, provider: queue, queue: '"+fifo+"'}]"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		command string
		status  int
		says    string
	}{
		{"sources create a --provider queue --queue arn:aws:sqs:eu-west-1:123456789012:orders", 2, right},
		{"sources create a --provider queue --queue https://sqs.eu-west-1.amazonaws.com/123456789012/orders", 2, right},
		{"sources create a --provider queue --queue " + right, 2, "auth=role"},
		{"sources create a --provider queue --queue " + fifo + "0&auth=role", 2, "--sqs-role-endpoints"},
		{"sources create a --provider queue --queue " + fifo + "&auth=role", 0, ""},
		{"sources create b --provider queue --queue " + fifo, 2, "is read by the source a"},
		{"sources create b --provider queue --no-enabled --queue " + fifo, 0, ""},
		{"sources change b --enabled", 2, "is read by the source a"},
		{"apply -f " + file, 2, "is read by the source a"},
		{"handlers create bus --source * --to arn:aws:sqs:eu-west-1:123456789012:orders", 2, right},
		{"handlers create bus --source * --ordering none --to " + fifo, 0, "in any order"},
		{"handlers change bus --ordering key --to " + standard, 0, "a standard queue"},
		{"sources create c --provider queue --queue " + standard, 0, "the source c reads a standard queue"},
		{"handlers change bus --to " + fifo, 0, "the source c reads a standard queue"},
		{"handlers change bus --ordering none", 0, "writes to the queue of its own source a"},
		{"export", 0, fifo + "&auth=role"},
	} {
		i.Expect(t, step.status, step.command, step.says)
	}
}

// TestSQSFaultsAreNamed: the ping and the findings say what is wrong, and the message arrives after the fix.
func TestSQSFaultsAreNamed(t *testing.T) {
	t.Parallel()
	s := sqstest.ElasticMQ(t)
	keys := map[string]any{"basic": map[string]string{"username": sqstest.KeyID, "password": sqstest.Secret}}
	for code, says := range map[string]string{
		"AWS.SimpleQueueService.NonExistentQueue": "doesn't exist", "AccessDenied": "lack the right sqs:",
		"RequestThrottled": "is throttling", "InvalidAddress": "account number",
	} {
		t.Run(code, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			i := w.Start(t)
			in := s.NewQueue(t, "in")
			out := s.NewQueue(t, "out")
			reading := s.Front(t)
			writing := s.Front(t)
			reading.Refuse("", http.StatusBadRequest, code)
			writing.Refuse("", http.StatusBadRequest, code)
			i.Call(t, http.MethodPost, "/sources", map[string]any{
				"name": "erp", "provider": "queue", "queue": sqstest.URL(reading.Endpoint, in), "credentials": keys,
			}, nil)
			rig.RegisterHandler(t, i, "bus", sqstest.URL(writing.Endpoint, out),
				map[string]any{"credentials": keys, "max_retry_count": 100})
			if said := i.Command(t, 1, "handlers", "ping", "bus"); !strings.Contains(said, says) {
				t.Errorf("the ping says %q, want %q", said, says)
			}
			awaitFinding := func(name string) {
				rig.Eventually(t, "a finding names the fault of "+name, func() bool {
					return slices.ContainsFunc(i.Findings(t), func(f client.Finding) bool {
						return strings.Contains(f.Problem+f.Effect, says) && strings.Contains(f.Problem+f.Effect, name)
					})
				})
			}
			awaitFinding(in)
			reading.Set(nil)
			s.Put(t, in, sqstest.Message{Body: "{}"})
			awaitFinding(out)
			writing.Set(nil)
			rig.Eventually(t, "the message arrives", func() bool { return len(s.Drain(t, out)) > 0 })
		})
	}
}

// TestSQSRefusalByKMS: SQS needs the key only for a poll that finds a message, so the later polls succeed.
func TestSQSRefusalByKMS(t *testing.T) {
	t.Parallel()
	s := sqstest.ElasticMQ(t)
	w := rig.NewWorld(t)
	i := w.Start(t)
	front := s.Front(t)
	name := s.NewQueue(t, "in")
	var refuses atomic.Bool
	front.Set(func(w http.ResponseWriter, c sqstest.Call) bool {
		if c.Action != "ReceiveMessage" || !refuses.Swap(false) {
			return false
		}
		sqstest.Refuse(w, http.StatusBadRequest, "KMS.AccessDeniedException")
		return true
	})
	refuses.Store(true)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "erp", "provider": "queue", "queue": sqstest.URL(front.Endpoint, name),
		"credentials": map[string]any{"basic": map[string]string{"username": sqstest.KeyID, "password": sqstest.Secret}},
	}, nil)
	isReported := func() bool {
		return slices.ContainsFunc(i.Findings(t), func(f client.Finding) bool {
			return f.Kind == "queue_away" && strings.Contains(f.Problem+f.Effect, "kms:Decrypt")
		})
	}
	rig.Eventually(t, "a poll has come back empty", func() bool { return len(front.Calls("Receive")) > 2 })
	if w.Count(t, `SELECT count(*) FROM queue_state WHERE problem = ''`) > 0 {
		t.Fatal("an empty poll has ended the report")
	}
	rig.Eventually(t, "the source has the finding", isReported)

	other := w.Start(t)
	awaitUp := func(value string) {
		line := `inboxd_queue_up{source="erp"} ` + value
		rig.Eventually(t, "both instances have "+line, func() bool {
			return strings.Contains(rig.Scrape(t, i), line) && strings.Contains(rig.Scrape(t, other), line)
		})
	}
	awaitUp("0")
	s.Put(t, name, sqstest.Message{Body: "{}"})
	awaitUp("1")
	rig.Eventually(t, "the stored message ends the finding", func() bool { return !isReported() })

	refuses.Store(true)
	rig.Eventually(t, "the source has the finding again", isReported)
	if effect := i.Finding(t, "queue_away").Effect; !strings.Contains(effect, "back from the dead-letter queue") {
		t.Errorf("the finding doesn't say where the messages may be: %s", effect)
	}
	i.Expect(t, 0, "sources change erp --enabled")
	rig.Eventually(t, "the change ends the finding", func() bool { return !isReported() })
}

// TestSQSEnvelopes takes the settings from the manual. The event is sent three times, so SQS gives it three ids. From
// EventBridge, the last one is a replay in a new envelope.
func TestSQSEnvelopes(t *testing.T) {
	t.Parallel()
	s := sqstest.ElasticMQ(t)
	w := rig.NewWorld(t)
	page := string(rig.ReadFile(t, "../../docs/sqs.md"))
	i := w.Start(t)
	for sender, body := range map[string]string{
		"SNS": `{"MessageId": "e1", "Message": "{}", "MessageAttributes": {"type": {"Type": "String", "Value": "paid"}}}`,

		"EventBridge":                `{"id": "e1", "detail-type": "paid", "detail": {"order": 9007199254740993}}`,
		"Stripe through EventBridge": `{"id": "1", "detail": {"id": "e1", "type": "paid", "pending_webhooks": 1}}`,
		"Shopify through EventBridge": `{"id": "1",
			"detail": {"metadata": {"X-Shopify-Webhook-Id": "e1", "X-Shopify-Topic": "paid"}}}`,
	} {
		_, row, _ := strings.Cut(page, "\n| "+sender+" | `")
		settings, _, _ := strings.Cut(row, "`")
		name := s.NewQueue(t, "events.fifo")
		event := sqstest.Message{Body: body, Group: "all"}
		replay := event
		if strings.Contains(sender, "EventBridge") {
			replay.Body = `{"time": "2026-01-01T12:00:00Z", "replay-name": "again", ` +
				strings.NewReplacer(`"id": "1"`, `"id": "2"`, `webhooks": 1`, `webhooks": 0`).Replace(body[1:])
		}
		s.Put(t, name, event, event, replay, sqstest.Message{Body: strings.Replace(body, "e1", "e2", 1), Group: "all"})
		source := strings.TrimSuffix(name, ".fifo")
		i.Command(t, 0, "sources", "create", source, "--provider", "queue", "--queue", sqstest.URL(s.Endpoint, name),
			"--settings", settings)
		const stored = `SELECT count(*) FROM inbox_message WHERE source_id = (SELECT id FROM source WHERE name = $1) AND `
		rig.Eventually(t, sender+": the last is stored", func() bool {
			return w.Count(t, stored+`message_id = 'e2'`, source) > 0
		})
		if n := w.Count(t, stored+`message_type = 'paid' AND body = $2`, source, []byte(body)); n != 1 {
			t.Errorf("%s: the event is stored %d times with its type and its envelope, want once", sender, n)
		}
		s.Put(t, name, sqstest.Message{Body: strings.Replace(body, "e1", "e3", 1), Group: "all"})
		rig.Eventually(t, sender+": the batch before is finished", func() bool {
			return w.Count(t, stored+`message_id = 'e3'`, source) > 0
		})
		const quarantined = `SELECT count(*) FROM quarantine WHERE source_id = (SELECT id FROM source WHERE name = $1)`
		if n, all := w.Count(t, quarantined, source), w.Count(t, stored+`true`, source); n > 0 || all != 3 {
			t.Errorf("%s: %d messages are quarantined and %d stored, want 0 and 3", sender, n, all)
		}
	}
}
