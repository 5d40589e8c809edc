//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestOldSignatureIsRenewed: an app refuses the signature with which the event arrived, as it does after an outage.
// Paddle's signature is the first to grow old, after 3 s, and the last retry comes after 7 s or more.
func TestOldSignatureIsRenewed(t *testing.T) {
	t.Parallel()
	w, i := startWithPublicURL(t)
	paddle := registerMock(t, i, "shop", "paddle", "", map[string]any{"timestamp": map[string]any{"tolerance": "2h"}})
	signedAt := time.Now().Add(-time.Hour)

	var (
		mu      sync.Mutex
		renewed string // guarded by mu
	)
	app := rig.NewDownstream(t, func(rw http.ResponseWriter, r *http.Request, body []byte) {
		field := r.Header.Get("Paddle-Signature")
		isOriginal := strings.Contains(field, fmt.Sprintf("ts=%d;", signedAt.Unix()))
		if isOriginal || paddle.verify(received{r, body}) != nil {
			rw.WriteHeader(http.StatusBadRequest)
			return
		}

		mu.Lock()
		defer mu.Unlock()
		_, renewed, _ = strings.Cut(field, "h1=")
		fmt.Fprint(rw, "accepted ", field)
	})
	i.Expect(t, 0, "handlers create app --max-retry-count 3 --backoff-base 1s --keep-answers --source shop --to "+app.URL)

	number := paddle.send(t, i, signedAt)
	const parked = `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`
	rig.Eventually(t, "the delivery has ended", func() bool { return w.Count(t, taken)+w.Count(t, parked) > 0 })
	if w.Count(t, taken) != 1 {
		t.Fatal("the app has refused every attempt")
	}

	mu.Lock()
	defer mu.Unlock()
	timeline := i.Command(t, 0, "messages", "timeline", number, "--json")
	if !strings.Contains(timeline, "accepted ts=") || strings.Contains(timeline, renewed) {
		t.Errorf("the timeline should have the app's answer without the new signature:\n%s", timeline)
	}
}
