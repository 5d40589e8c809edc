//go:build system

package health_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// TestSkippedMessagesAreFindings: each finding is a note with a count. Its first action delivers the messages, and its
// second declares them intended.
func TestSkippedMessagesAreFindings(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, rig.Healthy)
	rig.RegisterShop(t, i)
	books := rig.NewDownstream(t, nil)
	shipping := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "books", books.URL, map[string]any{"expression": "body.amount > 0"})
	rig.RegisterHandler(t, i, "shipping", shipping.URL, nil)
	send := func(id string) {
		i.MustPost(t, id, `{"amount": 1}`)
		for n := range 3 {
			i.MustPost(t, fmt.Sprint(id, n), `{"total": 1}`)
			i.MustPost(t, id, fmt.Sprintf(`{"amount": 1, "total": %d}`, n+1))
		}
	}
	press := func(f client.Finding, action int) {
		i.Call(t, f.Actions[action].Method, f.Actions[action].Path, f.Actions[action].Body, nil)
	}
	send("first")
	skipped := i.FindingWith(t, "expression_failed", "failed on 3 messages")
	different := i.FindingWith(t, "different_bodies", "has had 3 messages")
	if skipped.Severity != client.SeverityNote || different.Severity != client.SeverityNote {
		t.Errorf("the findings are %+v and %+v, want notes", skipped, different)
	}
	i.Command(t, 0, "handlers", "change", "books", "--expression", "has(body.amount) || body.total > 0")
	runFix(t, w, i, client.Finding{Commands: skipped.Commands[1:]}, "")
	press(different, 0)
	rig.Eventually(t, "both handlers have all messages", func() bool {
		return books.Distinct() == 7 && shipping.Distinct() == 7
	})
	i.AwaitNoFinding(t, "expression_failed")
	i.AwaitNoFinding(t, "different_bodies")

	i.Command(t, 0, "handlers", "change", "books", "--expression", "body.amount > 0")
	send("second")
	press(i.FindingWith(t, "expression_failed", "failed on 3 messages"), 1)
	press(i.FindingWith(t, "different_bodies", "has had 3 messages"), 1)
	if found := rig.Kinds(i.Findings(t)); slices.Contains(found, "expression_failed") ||
		slices.Contains(found, "different_bodies") {
		t.Errorf("both are intended, and doctor finds %v", found)
	}
}

// TestInstanceWithAWrongKey: it leaves the deliveries to the other instance and isn't ready. Both instances say so.
// When it is alone, it is ready again, so that operators can reach the console.
func TestInstanceWithAWrongKey(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	key, err := seal.NewKey("another")
	if err != nil {
		t.Fatal(err)
	}
	wrong := w.Start(t, rig.Healthy, func(c *gateway.Config) { c.Settings.SecretKeys = key })
	rig.Eventually(t, "it leads", func() bool { return wrong.Metric(t, "inboxd_leader") == 1 })
	right := w.Start(t, rig.Healthy)
	rig.RegisterShop(t, right)
	books := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, right, "books", books.URL, map[string]any{"max_retry_count": 0, "paused": true})
	for n := range 50 {
		right.Post(t, fmt.Sprint(n))
	}
	wrong.Call(t, http.MethodPost, "/handlers/books/resume", nil, nil)
	rig.Eventually(t, "the handler has all messages", func() bool { return books.Distinct() == 50 })
	if n := w.Count(t, `SELECT count(*) FROM attempt`); n != 0 {
		t.Errorf("%d attempts have failed", n)
	}
	rig.Eventually(t, "it isn't ready", func() bool { return wrong.Probe("/readyz") == http.StatusServiceUnavailable })
	for _, asked := range []*rig.Instance{right, wrong} {
		asked.FindingWith(t, "instance_secrets", "can't use the secrets of 2 ")
		asked.AwaitNoFinding(t, "source_secret")
		asked.AwaitNoFinding(t, "handler_secret")
	}
	if status := right.Probe("/readyz"); status != http.StatusOK {
		t.Errorf("the instance with the right key answers /readyz with %d", status)
	}
	if err := right.Stop(); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "it is ready", func() bool { return wrong.Probe("/readyz") == http.StatusOK })
	wrong.Finding(t, "source_secret")
}

// TestOnlyTheProvidersRequestsCount: a body limit makes a source fail, unless the requests lack the signature.
func TestOnlyTheProvidersRequestsCount(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, rig.Healthy)
	rig.RegisterShop(t, i)
	i.Command(t, 0, "sources", "change", "shop", "--body-limit", "1024")
	send := func(signed bool) {
		for n := range 6 {
			request := rig.ShopRequest(t.Context(), i.Public, fmt.Sprint(n), make([]byte, 2000))
			if !signed {
				request.Header.Del("X-Signature")
			}
			answer, err := http.DefaultClient.Do(request)
			if err != nil || answer.StatusCode != http.StatusRequestEntityTooLarge {
				t.Fatalf("the answer is %v, %v; want 413", answer, err)
			}
			_ = answer.Body.Close()
		}
	}
	send(false)
	i.Reported(t, "they are counted", func() bool {
		return w.Count(t, `SELECT count(*) FROM tally WHERE total = 6`) == 1
	})
	if found := rig.Kinds(i.Findings(t)); slices.Contains(found, "source_refusing") {
		t.Errorf("after a stranger's requests doctor finds %v", found)
	}
	send(true)
	found := i.FindingWith(t, "source_refusing", "has refused 6 requests")
	if found.Severity != client.SeverityError || !strings.Contains(found.Commands[0], "--body-limit") {
		t.Errorf("the finding is %+v, want an error with the flag", found)
	}
	i.Reported(t, "the metric agrees", func() bool {
		return i.Metric(t, `inboxd_source_refusing{source="shop"}`) == 1
	})
}
