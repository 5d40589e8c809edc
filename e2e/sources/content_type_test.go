//go:build system

package sources_test

import (
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestDefaultContentType: the setting goes from the command line to the handler's request.
func TestDefaultContentType(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t)
	got := make(chan string, 10)
	down := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		got <- r.Header.Get("Content-Type")
	})
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	i.Command(t, 0, "handlers", "create", "books", "--to", down.URL, "--source", "orders",
		"--default-content-type", "application/xml")
	i.Command(t, rig.ExitUsage, "handlers", "change", "books", "--default-content-type", "xml")
	_, err := shop.Exec(t.Context(), `INSERT INTO outbox_task (content_type, body) VALUES ('', '<a/>')`)
	if err != nil {
		t.Fatal(err)
	}
	if sent := <-got; sent != "application/xml" {
		t.Errorf("Content-Type = %q, want application/xml", sent)
	}
}
