//go:build system

package manual_test

import (
	"bytes"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// TestThreeCommandsWithWrongSecret: vendors' payloads are refused at first. After the steps of the guide on refused
// webhooks, the app has them all, unchanged and in order.
func TestThreeCommandsWithWrongSecret(t *testing.T) {
	t.Parallel()
	w := emptied(t, rig.NewWorld(t))
	d := newMachine(t, w)
	i, _ := serveAsPrinted(t, d, d.Expect(t, 0, `$SETUP --database-url "$DB" --public-url $PUBLIC`))
	for provider, samples := range vendorSamples {
		t.Run(provider, func(t *testing.T) {
			t.Parallel()
			checkWrongSecret(t, w, d, i, provider, samples(t))
		})
	}
}

// checkWrongSecret sends three quarters of the samples before the secret is corrected, and the others afterwards.
func checkWrongSecret(t *testing.T, w *rig.World, d rig.Developer, i *rig.Instance, provider string, samples []sample) {
	t.Helper()
	app := &sampleApp{samples: samples}
	d = d.With("NAME="+provider, "SECRET="+endpointSecret, "APP="+rig.NewDownstream(t, app.answer).URL)
	count := func(table string) int {
		return w.Count(t, `SELECT count(*) FROM `+table+` JOIN source AS s ON s.id = source_id WHERE s.name = $1`, provider)
	}
	printed := d.Expect(t, 0, `echo whsec_0fAnotherEndpoint0fTheAccount | inboxd connect $NAME --to $APP --secret-file -`)
	path := regexp.MustCompile(`/in/\S+`).FindString(printed)
	early := len(samples) * 3 / 4
	refused := sendSamples(t, i, provider, path, samples[:early], http.StatusUnauthorized)
	rig.Eventually(t, "the quarantine has the requests", func() bool { return count("quarantine") == refused })

	d.Expect(t, 0, `echo $SECRET | inboxd sources secrets add $NAME --secret-file -`)
	d.Expect(t, 0, `inboxd quarantine verify --source $NAME`, "stored")
	sendSamples(t, i, provider, path, samples[early:], http.StatusOK)
	d.Expect(t, 0, `inboxd check --database-url "$DB"`)
	rig.Eventually(t, "all deliveries have finished", func() bool {
		return count("inbox_message")+count("quarantine") >= len(samples) && count("delivery") == 0
	})
	app.check(t)
	d.Expect(t, 0, `inboxd check --database-url "$DB"`)
}

// sendSamples sends each sample once, and returns the number of requests. GoCardless sends batches.
func sendSamples(t *testing.T, i *rig.Instance, provider, path string, samples []sample, want int) (requests int) {
	t.Helper()
	size, envelope := 1, "%s"
	if provider == "gocardless" {
		size, envelope = 5, `{"events":[%s]}`
	}
	for batch := range slices.Chunk(samples, size) {
		var bodies [][]byte
		for _, s := range batch {
			bodies = append(bodies, s.body)
		}
		body := fmt.Appendf(nil, envelope, bytes.Join(bodies, []byte(",")))
		request := signAs(t, provider, providers.Draft{Path: path, Body: body, MessageType: batch[0].kind})
		if status := i.PostSigned(t, request); status != want {
			t.Fatalf("request %d got %d, want %d", requests, status, want)
		}
		requests++
	}
	return requests
}

// signAs returns the provider's request, signed with the right secret.
func signAs(t *testing.T, provider string, draft providers.Draft) *providers.Request {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	verifier, err := catalog.Configure(&inbox.Source{Provider: provider, Secrets: []inbox.Secret{endpointSecret}})
	if err != nil {
		t.Fatal(err)
	}
	draft.Now = time.Now()
	request, err := verifier.Sign(draft)
	if err != nil {
		t.Fatal(err)
	}
	return request
}

// sampleApp recognizes samples by their bytes. It fails once for the first one, so that order can't hold by luck.
type sampleApp struct {
	samples []sample

	mu       sync.Mutex
	failed   bool
	accepted []int // indexes of samples; -1 for an unknown body
}

func (a *sampleApp) answer(w http.ResponseWriter, _ *http.Request, body []byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	at := slices.IndexFunc(a.samples, func(s sample) bool { return bytes.Contains(body, s.body) })
	if at == 0 && !a.failed {
		a.failed = true
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	a.accepted = append(a.accepted, at)
}

func (a *sampleApp) check(t *testing.T) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	t.Logf("the app accepted %d requests for %d samples: %v", len(a.accepted), len(a.samples), a.accepted)
	if slices.Contains(a.accepted, -1) {
		t.Error("the app got a body that nobody sent")
	}
	latest := make(map[string]int) // by object, the last place in accepted of the samples so far
	for n, s := range a.samples {
		place := slices.Index(a.accepted, n)
		if place < 0 {
			t.Errorf("sample %d never arrived", n)
		} else if s.object != "" && place < latest[s.object] {
			t.Errorf("sample %d of the object %s overtook sample %d", n, s.object, a.accepted[latest[s.object]])
		}
		latest[s.object] = max(latest[s.object], place)
	}
}
