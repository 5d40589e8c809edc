//go:build system

package faults_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestABacklogFromTheSpoolIsSpaced: many transactions lie between the two events of a subscription, so an app could
// answer the first before the second is committed. A busy machine can only make the time between them longer.
func TestABacklogFromTheSpoolIsSpaced(t *testing.T) {
	t.Parallel()
	const secret = "whsec_spaced"
	w := newSpoolWorld(t)
	i := w.Start(t, spoolIn(w.folder))
	answers := make(chan time.Time, 10)
	url, _ := rig.Answers(t, func(id string) int {
		if id == "created" || id == "deleted" {
			answers <- time.Now()
		}
		return http.StatusOK
	})
	i.Expect(t, 0, "connect stripe --name app --to "+url+" --secret-file "+rig.TempFile(t, secret))
	post := func(id, subscription string) {
		body := fmt.Appendf(nil, `{"id": %q, "type": "customer.subscription.updated", "created": 1700000000,
			"data": {"object": {"id": %q, "object": "subscription"}}}`, id, subscription)
		if status, header := rig.PostStripe(t, i, "app", secret, body); header.Get("Inbox-Spooled") != "true" {
			t.Fatalf("%s got %d, want 200 from the spool", id, status)
		}
	}

	w.stopDatabase(t, 1)
	post("created", "sub_1")
	for n := range 50 {
		post(fmt.Sprint("update", n), "sub_2")
	}
	post("deleted", "sub_1")
	posted := time.Now()
	rig.Eventually(t, "the key is quiet", func() bool { return time.Since(posted) > 5*time.Second })
	w.startDatabase(t)

	rig.Eventually(t, "the app has both events", func() bool { return len(answers) == 2 })
	first := <-answers
	second := <-answers
	if got := second.Sub(first); got < time.Second {
		t.Errorf("the second event came %s after the answer to the first, want at least 1s", got)
	}
}
