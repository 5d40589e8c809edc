//go:build system

package delivery_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/receiver"
)

// receivedRequest is a request that a handler got.
type receivedRequest struct {
	header http.Header
	body   string
}

// recordingHandler returns the URL of a handler that passes on its requests.
func recordingHandler(t *testing.T) (url string, requests chan receivedRequest) {
	t.Helper()
	requests = make(chan receivedRequest, 100)
	return rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		requests <- receivedRequest{r.Header, string(body)}
	}).URL, requests
}

// TestTransform follows a transform from its test through a failure and its correction to the timeline. The operator
// talks to one instance, and another one delivers.
func TestTransform(t *testing.T) {
	t.Parallel()
	const (
		body      = `{"order": {"id": 9007199254740993, "email": "PRIVATE"}}`
		wrong     = `{"order": body.order.number}`
		corrected = "{\n  \"order\": body.order.id\n}"
		sent      = `{"order":9007199254740993}`
	)
	w := rig.NewWorld(t)
	i := w.Start(t)
	admin := w.Start(t, rig.OnlyAdmin)
	rig.RegisterShop(t, i)
	erp, toERP := recordingHandler(t)
	books, toBooks := recordingHandler(t)
	rig.RegisterHandler(t, i, "books", books, nil)
	const secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
	rig.RegisterHandler(t, i, "erp", erp, map[string]any{"transform": wrong, "secrets": []string{secret}})
	_, refusal := admin.Say(t, rig.ExitUsage, "handlers", "change", "erp", "--transform", `{"a": bdy}`)
	rig.WantTexts(t, "the refusal", refusal, "transform", "line 1, column 7")

	rig.PostToShop(t, i, body, "m1")
	if got := <-toBooks; got.body != body || got.header.Get("X-Signature") == "" {
		t.Errorf("the handler without a transform got %q, want the original with its signature", got)
	}
	var parked client.DeliveryList
	rig.Eventually(t, "the delivery is parked", func() bool {
		i.Call(t, http.MethodGet, "/deliveries?status=MANUAL_REQUIRED", nil, &parked)
		return len(parked.Items) == 1
	})
	d := parked.Items[0]
	rig.WantTexts(t, "the reason", rig.OrEmpty(d.LastError), "the transform failed", "no such key: number")
	number, _, _ := strings.Cut(d.ID, ".")

	rig.WantTexts(t, "the failing test", admin.Command(t, 0, "handlers", "try", "--transform", wrong),
		"no such key: number", "would be parked")
	rig.WantTexts(t, "the test", admin.Command(t, 0, "handlers", "try", "--message", number, "--transform", corrected),
		`input:  {"order":{"id":9007199254740993,`, "output: "+sent)
	admin.Command(t, rig.ExitUsage, "handlers", "try", "--message", "999999", "--transform", corrected)

	admin.Command(t, 0, "handlers", "change", "erp", "--transform", corrected)
	admin.Call(t, http.MethodPost, "/deliveries/"+d.ID+"/retry", map[string]any{"claim_seq": d.ClaimSeq}, nil)
	rig.Eventually(t, "the retry has ended", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status <> 'MANUAL_REQUIRED'`) == 0
	})
	if len(toERP) != 1 {
		t.Fatalf("the handler got %d requests, want the corrected one", len(toERP))
	}
	got := <-toERP
	if err := receiver.Verify(got.header, []byte(got.body), secret); err != nil || got.body != sent {
		t.Errorf("the body is %s and its signature gives %v, want %s and no error", got.body, err, sent)
	}
	if got.header.Get("X-Signature") != "" || got.header.Get("X-Id") != "m1" {
		t.Errorf("the headers are %q, want the provider's without its signature", got.header)
	}
	curl := admin.Command(t, 0, "deliveries", "request", d.ID)
	if !strings.Contains(curl, sent) || strings.Contains(curl, "PRIVATE") {
		t.Errorf("the curl command is %s, want the transformed body", curl)
	}

	// An export has the transform, and a file without it removes it. What was sent remains.
	file := filepath.Join(t.TempDir(), "erp.yaml")
	rig.WantTexts(t, "the export", admin.Command(t, 0, "export"), "transform:", "body.order.id")
	if err := os.WriteFile(file, []byte("handlers: [{name: erp, url: '"+erp+"', sources: [shop]}]"), 0o600); err != nil {
		t.Fatal(err)
	}
	rig.WantTexts(t, "the apply", admin.Command(t, 0, "apply", file), "transform")
	if n := w.Count(t, `SELECT count(*) FROM handler WHERE transform <> ''`); n != 0 {
		t.Error("the apply left the transform")
	}
	rig.WantTexts(t, "the timeline", admin.Command(t, 0, "messages", "timeline", number), sent)
	if got := admin.Command(t, 0, "deliveries", "body", d.ID); got != sent {
		t.Errorf("deliveries body = %s, want %s", got, sent)
	}
	if got := admin.Command(t, 0, "messages", "get", number, "--body"); got != body {
		t.Errorf("the stored body is %s, want %s", got, body)
	}
	if n := w.Count(t, `SELECT count(*) FROM sent_body`); n != 1 {
		t.Errorf("%d sent bodies are stored, want only that of the handler with a transform", n)
	}
	w.CheckClean(t)
}

// TestTransformsOfAllKinds delivers to a function and to a worker, beside handlers whose transforms exceed each limit.
func TestTransformsOfAllKinds(t *testing.T) {
	t.Parallel()
	const messages, transform = 3, `{"id": message_id, "from": source}`
	w := rig.NewWorld(t)
	called := make(chan string, messages)
	note := func(_ context.Context, _ pgx.Tx, d *receiver.Delivery) error {
		called <- string(d.Body)
		return nil
	}
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Functions = map[string]gateway.Function{"note": note} })
	rig.RegisterShop(t, i)
	url, requests := recordingHandler(t)
	hostile := map[string]string{
		"longer than": `["x"]` + strings.Repeat(".map(a, a + a)", 40),
		"nested more": `[1]` + strings.Repeat(".map(a, [[[a]]])", 40),
		"too long":    `[body.all(i, body.all(j, body.all(k, true)))]`,
	}
	for reason, text := range hostile {
		rig.RegisterHandler(t, i, strings.ReplaceAll(reason, " ", "-"), url, map[string]any{"transform": text})
	}
	rig.RegisterHandler(t, i, "function", "func:note", map[string]any{"transform": transform})
	worker := registerWorker(t, i, map[string]any{"transform": transform})
	want := make(map[string]bool)
	for n := range messages {
		rig.PostToShop(t, i, "["+strings.Repeat("0,", 2000)+"0]", fmt.Sprint("m", n))
		want[fmt.Sprintf(`{"from":"shop","id":"m%d"}`, n)] = true
	}

	for _, d := range worker.Pull(t, messages) {
		if err := receiver.Verify(rig.HeaderOf(d), d.Body, worker.Secret); err != nil || !want[string(d.Body)] {
			t.Errorf("the worker got %.80s, and its signature gives %v", d.Body, err)
		}
		number, _, _ := strings.Cut(d.ID, ".")
		rig.WantTexts(t, "the timeline of a claim", i.Command(t, 0, "messages", "timeline", number), "worker  ",
			string(d.Body))
		worker.Report(t, "done", d)
		if got := <-called; !want[got] {
			t.Errorf("the function got %.80s", got)
		}
	}
	for reason := range hostile {
		rig.Eventually(t, "the deliveries are parked with: "+reason, func() bool {
			const parked = `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED' AND last_error ~ $1`
			return w.Count(t, parked, reason) == messages
		})
	}
	if len(requests) > 0 {
		t.Errorf("a failed transform sent %.80s", (<-requests).body)
	}
	w.CheckClean(t)
}
