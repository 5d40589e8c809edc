//go:build system

package faults_test

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

// Mercado Pago's IPN reaches a connected app as unverified and without a signature, also through the spool.
func TestUnsignedNoticeThroughAnOutage(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	i := w.Start(t, spoolIn(w.folder))
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		isNotice := r.URL.Query().Has("topic")
		isUnverified := r.Header.Get("Inbox-Message-Type") == "unverified.payment" && r.Header.Get("X-Signature") == ""
		if isNotice != isUnverified {
			t.Errorf("the app got %s with the headers %v", r.URL, r.Header)
		}
	})
	out := i.Command(t, 0, "connect", "mercadopago", "--to", app.URL, "--secret-file", rig.TempFile(t, "a-long-secret"))
	pings := app.Distinct()
	notice := &providers.Request{
		Method: http.MethodPost, Path: regexp.MustCompile(`/in/mercadopago/\w+`).FindString(out),
		RawQuery: "topic=payment&id=1", Header: http.Header{"X-Signature": {"ts=1,v1=00"}},
		Body: []byte(`{"resource": "1", "topic": "payment"}`),
	}
	post := func() {
		t.Helper()
		if status := i.PostSigned(t, notice); status != http.StatusOK {
			t.Fatalf("the notice got %d, want 200", status)
		}
	}

	post()
	rig.Eventually(t, "the app has the first notice", func() bool { return app.Distinct() == pings+1 })
	w.stopDatabase(t, 1)
	post()
	w.startDatabase(t)
	rig.Eventually(t, "the app has the second notice", func() bool { return app.Distinct() == pings+2 })
}
