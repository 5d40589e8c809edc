//go:build system

package delivery_test

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// TestSequences connects an app for each row of sequences, with the command of the provider's page. The vendor sends
// three updates of one object, the app fails once at the first, and finally the vendor sends the first again. The app
// accepts each update once and in order, or connect has said why not. Each row also runs the plain way, with sources
// create and handlers create, for an app that was written for inboxd.
func TestSequences(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		_, hasRow := sequences[name]
		if !hasRow && slices.Contains([]string{"payment", "subscription", "logistics"}, p.Facts.Category) {
			t.Errorf("the sheet %s has no row in sequences", name)
		}
	}
	page := rig.Local(t, 0, "providers", "list", "--markdown")
	w, i := startWithPublicURL(t)
	for _, name := range slices.Sorted(maps.Keys(sequences)) {
		t.Run(name+"/connect", func(t *testing.T) {
			r := &sequenceRun{sequence: sequences[name], w: w, i: i, stored: make(chan struct{})}
			r.checkPromises(t, r.connect(t, catalog, r.command(t, page, name)))
			r.play(t)
		})
		t.Run(name+"/plain", func(t *testing.T) {
			r := &sequenceRun{sequence: sequences[name], w: w, i: i, stored: make(chan struct{})}
			summary := r.createPlain(t, catalog, r.command(t, page, name))
			if r.unordered == "" || r.unordered == anyOrder { // other words are the sheet's advice, which connect prints
				r.checkOrderPromise(t, summary)
			}
			r.play(t)
		})
	}
}

// play sends the updates and the resend, and checks what the app accepts.
func (r *sequenceRun) play(t *testing.T) {
	updates := r.allUpdates(t, r.vendor.source.Provider)
	requests := make([]*providers.Request, len(updates))
	for n, u := range updates {
		requests[n] = r.vendor.sign(t, r.url, u, n, firstAttempt)
		r.send(t, requests[n])
	}
	ids := r.messageIDs(t)
	if len(ids) != len(updates) {
		t.Fatalf("%d updates are stored as the messages %q", len(updates), ids)
	}
	r.failsAt = ids[0]
	close(r.stored)

	t.Parallel() // only now, so that all rows wait for their retry together
	r.checkAccepted(t, ids)
	if !r.signsOnce {
		requests[0] = r.vendor.sign(t, r.url, updates[0], 0, secondAttempt)
	}
	r.send(t, requests[0])
	r.checkResend(t, ids)
}

// sequenceRun has the vendor, the source and the app of one row.
type sequenceRun struct {
	sequence
	w         *rig.World
	i         *rig.Instance
	vendor    *vendor
	name, url string              // of the source
	library   *providers.Verifier // the app's check; nil if the app can't have one
	stored    chan struct{}       // the test closes it when all updates are stored and failsAt is set

	mu       sync.Mutex // guards the following
	failsAt  string     // the message id at which the app will fail once
	failed   bool
	accepted []string
}

// commandLine has the words of a command.
type commandLine []string

func (c commandLine) flag(name string) string {
	if at := slices.Index(c, name); at >= 0 {
		return c[at+1]
	}
	return ""
}

// without removes a flag with all its values.
func (c commandLine) without(name string) commandLine {
	for at := slices.Index(c, name); at >= 0; at = slices.Index(c, name) {
		c = slices.Concat(c[:at], c[at+2:])
	}
	return c
}

// command returns the command of the provider's page, with the row's flags in place of the page's.
func (r *sequenceRun) command(t *testing.T, page, row string) commandLine {
	t.Helper()
	sheet, kind, _ := strings.Cut(row, " ")
	shown := regexp.MustCompile(`(?m)^inboxd (connect ` + sheet + ` .+)$`).FindStringSubmatch(page)
	if shown == nil {
		t.Fatalf("the page has no connect command for %s", sheet)
	}
	c := commandLine(strings.Fields(strings.ReplaceAll(shown[1], "'", "")))
	for flag := range slices.Chunk(strings.Fields(r.flags), 2) {
		c = append(c.without(flag[0]), flag...)
	}
	if kind != "" {
		c = append(c.without("--name"), "--name", strings.ReplaceAll(row, " ", "-"))
	}
	return c
}

// connect runs the command with the app's URL and generated secrets, and returns its output as one line.
func (r *sequenceRun) connect(t *testing.T, catalog *providers.Catalog, c commandLine) string {
	t.Helper()
	r.name = cmp.Or(c.flag("--name"), c[1])
	c, app := r.prepare(t, catalog, c)
	if scheme, _ := catalog.ResignScheme(&r.vendor.source); scheme.Kind != providers.SchemeToken {
		r.library = r.vendor.verifier(t, update{})
	}
	return r.createSource(t, append(c, "--to", app))
}

// createPlain creates the source with the flags of connect's command, and a handler without any setting. It returns
// the handler's JSON, which has its summary.
func (r *sequenceRun) createPlain(t *testing.T, catalog *providers.Catalog, c commandLine) string {
	t.Helper()
	r.name = cmp.Or(c.flag("--name"), c[1]) + "-plain"
	r.success = appAnswer{} // only an app for the provider gives its answers
	r.failure = appAnswer{}
	c, app := r.prepare(t, catalog, c.without("--name"))
	r.createSource(t, slices.Concat([]string{"sources", "create", r.name, "--provider"}, c[1:]))
	if url, isToFill := strings.CutSuffix(r.url, "=SECRET"); isToFill { // as the command tells the user
		r.url = url + "=" + r.vendor.source.Secrets[0].Reveal()
	}
	return r.i.Command(t, 0, "handlers", "create", r.name, "--source", r.name, "--to", app, "--json")
}

// prepare makes the vendor, and starts the app. It returns connect's command with generated secrets and without --to,
// and the app's URL. A source that would fetch the vendor's public keys gets generated ones too.
func (r *sequenceRun) prepare(t *testing.T, catalog *providers.Catalog, c commandLine) (_ commandLine, url string) {
	t.Helper()
	p, _ := catalog.Provider(c[1])
	account, err := mocksource.Shared(catalog, p.Name, cmp.Or(c.flag("--variant"), p.Default))
	if err != nil {
		t.Fatal(err)
	}
	account.Settings = []byte(c.flag("--settings"))
	r.vendor = newVendor(t, *account)

	secrets := account.Secrets
	if c.flag("--secret-file") != "" && !r.allSecrets {
		secrets = secrets[:min(1, len(secrets))]
	}
	c = c.without("--secret-file").without("--to")
	for _, secret := range secrets {
		c = append(c, "--secret-file", rig.TempFile(t, secret.Reveal()))
	}
	app := rig.NewDownstream(t, func(w http.ResponseWriter, req *http.Request, body []byte) { r.serve(t, w, req, body) })
	return c, app.URL + "/webhooks"
}

// createSource runs a command, keeps the URL that it prints, and returns its output as one line.
func (r *sequenceRun) createSource(t *testing.T, c commandLine) string {
	t.Helper()
	out, warnings := r.i.Say(t, 0, c...)
	r.url = regexp.MustCompile(`https://hooks\.example/in/\S+`).FindString(out)
	return strings.Join(strings.Fields(out+warnings), " ")
}

// serve is the app. It fails only when the later updates are stored, so without ordering they overtake the first.
func (r *sequenceRun) serve(t *testing.T, w http.ResponseWriter, req *http.Request, body []byte) {
	select {
	case <-r.stored:
	case <-t.Context().Done():
		return
	}
	id := req.Header.Get("Inbox-Message-Id")
	if r.library != nil {
		if _, err := r.library.Verify(&providers.Request{
			Method: req.Method, Path: req.URL.Path, RawQuery: req.URL.RawQuery, URL: "http://" + req.Host + req.RequestURI,
			Header: req.Header, Body: body, Now: time.Now(),
		}); err != nil {
			t.Errorf("the app can't verify %s: %v", id, err)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	answer := cmp.Or(r.success, appAnswer{status: http.StatusOK})
	if id == r.failsAt && !r.failed {
		r.failed = true
		answer = cmp.Or(r.failure, appAnswer{status: http.StatusInternalServerError})
	} else {
		r.accepted = append(r.accepted, id)
	}
	w.WriteHeader(answer.status)
	fmt.Fprint(w, answer.body)
}

// send posts an update, and checks that the vendor would take inboxd's answer. Only 200 suits all vendors.
func (r *sequenceRun) send(t *testing.T, signed *providers.Request) {
	t.Helper()
	url := strings.TrimSuffix(r.i.Public+signed.Path+"?"+signed.RawQuery, "?")
	request, err := http.NewRequestWithContext(t.Context(), signed.Method, url, bytes.NewReader(signed.Body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header = signed.Header
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK || !regexp.MustCompile(r.vendorTakes).Match(body) {
		t.Fatalf("the vendor got %d %q, %v, want 200 and a match of %q", response.StatusCode, body, err, r.vendorTakes)
	}
}

// messageIDs returns the source's messages in their order of arrival.
func (r *sequenceRun) messageIDs(t *testing.T) (ids []string) {
	t.Helper()
	if err := r.w.Pool.QueryRow(t.Context(), `SELECT array_agg(m.message_id ORDER BY m.id)
		FROM inbox_message AS m JOIN source AS s ON s.id = m.source_id WHERE s.name = $1`, r.name).Scan(&ids); err != nil {
		t.Fatal(err)
	}
	return ids
}

func (r *sequenceRun) checkOrderPromise(t *testing.T, output string) {
	t.Helper()
	const ordered = "Related events keep their order"
	rig.WantTexts(t, "the output", output, cmp.Or(r.unordered, ordered))
	if r.unordered == anyOrder && strings.Contains(output, ordered) {
		t.Errorf("the output promises an order: %s", output)
	}
}

func (r *sequenceRun) checkPromises(t *testing.T, output string) {
	t.Helper()
	r.checkOrderPromise(t, output)
	rig.WantTexts(t, "the output of connect", output, r.repeated, r.names)
	if r.library == nil {
		rig.WantTexts(t, "the output of connect", output, "can't rely on the provider's signature")
	}
}

// checkAccepted waits until nothing is left to deliver, or the app has accepted too much.
func (r *sequenceRun) checkAccepted(t *testing.T, want []string) {
	t.Helper()
	var got []string
	var failed bool
	rig.Eventually(t, "the deliveries are finished", func() bool {
		open := r.w.Count(t, `SELECT count(*) FROM delivery AS d JOIN handler AS h ON h.id = d.handler_id
			WHERE h.name = $1`, r.name)
		r.mu.Lock()
		defer r.mu.Unlock()
		got = slices.Clone(r.accepted)
		failed = r.failed
		return open == 0 || len(got) > len(want)
	})
	if r.unordered != "" {
		slices.SortFunc(got, func(a, b string) int { return slices.Index(want, a) - slices.Index(want, b) })
	}
	if !failed || !slices.Equal(got, want) {
		t.Fatalf("the app has accepted %q, want %q; it has failed once: %t", got, want, failed)
	}
}

// checkResend wants a plain duplicate, because one with a different body is quarantined and opens an incident.
func (r *sequenceRun) checkResend(t *testing.T, before []string) {
	t.Helper()
	wantNew, wantPlain := 0, 1.0
	if r.repeated != "" {
		wantNew, wantPlain = 1, 0
	}
	ids := r.messageIDs(t)
	plain := r.i.Metric(t, fmt.Sprintf(`inboxd_messages_duplicate_total{body="same",source=%q}`, r.name))
	if added := len(ids) - len(before); added != wantNew || plain != wantPlain {
		t.Fatalf("the resend is %d new messages and %v plain duplicates, want %d and %v", added, plain, wantNew, wantPlain)
	}
	r.checkAccepted(t, ids)
}
