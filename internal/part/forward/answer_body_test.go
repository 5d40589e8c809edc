package forward

import (
	"bytes"
	"cmp"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const (
	needsSuccess = `{"accepted": [{"value": "{trim:body}", "equals": "success"}], "accepted_text": "it"}`
	failsOnFail  = `{"failed": [{"value": "{trim:body}", "equals": "fail"}]}`
)

// checkedAttempt sends a message of a source that has this rule for the answer.
func checkedAttempt(t *testing.T, cfg Config, h *inbox.Handler, rule string) inbox.Result {
	t.Helper()
	return checkedAttemptWith(t, cfg, h, rule, "{}")
}

func checkedAttemptWith(t *testing.T, cfg Config, h *inbox.Handler, rule, body string) inbox.Result {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	snapshot := &inbox.Snapshot{Sources: []*inbox.Source{{
		ID: 1, Name: "shop", Provider: "none",
		Settings: []byte(`{"answer": ` + rule + `}`),
	}}}
	cfg.AsProvider = &asprovider.Builder{Sheets: catalog, Snapshot: func() *inbox.Snapshot { return snapshot }}
	h.AsProvider = true
	h.CheckAnswer = true
	c, m := testMessage(body)
	return newForwarder(t, cfg).Forward(t.Context(), h, "shop", c, m)
}

func packed[W io.WriteCloser](open func(io.Writer) W, text string) string {
	var out bytes.Buffer
	w := open(&out)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return out.String()
}

func TestCheckAnswer(t *testing.T) {
	t.Parallel()
	bare := func(to io.Writer) *flate.Writer { w, _ := flate.NewWriter(to, 1); return w }
	zstandard := func(to io.Writer) *zstd.Encoder { w, _ := zstd.NewWriter(to); return w }
	const deflate = "Content-Encoding: deflate"
	for name, c := range map[string]struct {
		status       int
		header, body string
		failure      retries.Failure
		text         string
	}{
		"a success":                 {body: "success"},
		"byte order marks":          {body: "\uFEFF\n\uFEFFsuccess"},
		"UTF-16":                    {body: "\xff\xfes\x00u\x00c\x00c\x00e\x00s\x00s\x00"},
		"gzip":                      {body: packed(gzip.NewWriter, "\uFEFFsuccess")},
		"zlib":                      {header: deflate, body: packed(zlib.NewWriter, "success")},
		"bare deflate":              {header: deflate, body: packed(bare, "success")},
		"zstd":                      {header: "Content-Encoding: zstd", body: packed(zstandard, "success")},
		"a stale zstd":              {header: "Content-Encoding: zstd", body: "success"},
		"a stale encoding":          {header: deflate, body: "success"},
		"beyond what is kept":       {body: strings.Repeat("\n", 2*drainLimit) + "success"},
		"cut off after the success": {header: "Content-Length: 99", body: "success"},
		"another 2xx":               {status: 201, body: "fail"},
		"inbox-result done":         {header: "Inbox-Result: done", body: "fail"},

		"inbox-result retry":   {200, "Inbox-Result: retry", "success", retries.BadMessage, "inbox-result retry"},
		"an error status":      {500, "", "success", retries.Rejected, "answered 500"},
		"a failure":            {200, "", "fail", retries.Rejected, "200 with the text fail; the provider expects it"},
		"no body":              {200, "", "", retries.Rejected, "an empty body"},
		"a compressed failure": {200, "", packed(gzip.NewWriter, "fail"), retries.Rejected, "the text fail"},
		"an unknown encoding":  {200, "Content-Encoding: br", "\x0b\x03", retries.Rejected, "the encoding br"},
		"too long":             {200, "", packed(gzip.NewWriter, strings.Repeat("a", 2<<20)), retries.Rejected, "first MiB"},
		"cut off":              {200, "Content-Length: 7", "succ", retries.Unanswered, "incomplete"},
		"a repeated secret":    {200, "", "verysecret", retries.Rejected, "the text ***;"},
	} {
		app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if name, value, ok := strings.Cut(c.header, ": "); ok {
				w.Header().Set(name, value)
			}
			w.WriteHeader(cmp.Or(c.status, http.StatusOK))
			_, _ = io.WriteString(w, c.body)
		}))
		t.Cleanup(app.Close)
		h := handlerAt(app.URL)
		h.Credentials = &inbox.Credentials{Bearer: "verysecret"}
		r := checkedAttempt(t, Config{}, h, needsSuccess)
		var failure retries.Failure
		if r.Verdict != inbox.VerdictDone {
			failure = retries.Classify(&r)
		}
		if failure != c.failure || r.Verdict == inbox.VerdictPermanent || !strings.Contains(r.Error, c.text) {
			t.Errorf("%s: %s, want the failure %q with %q", name, show(r), c.failure, c.text)
		}
		h.PermanentStatuses = []int{500}
		r = checkedAttempt(t, Config{}, h, needsSuccess)
		if (r.Verdict == inbox.VerdictPermanent) != (c.failure == retries.Rejected) {
			t.Errorf("%s, with 500 as a permanent status: %s", name, show(r))
		}
	}
}

// A ping must not say that all is well if the app's answer fails each of SF Express's scans.
func TestPingIsJudgedAsAScan(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for variant, success := range map[string]string{
		"url-token": `{"return_code":"0000"}`, "by-waybill": `{"return_code":"0000"}`, "url-token-xml": "<Head>OK</Head>",
	} {
		snapshot := &inbox.Snapshot{Sources: []*inbox.Source{{
			ID: 1, Name: "sf", Provider: "sf-express", Variant: variant, Secrets: []inbox.Secret{"sf-4c1d"},
		}}}
		f := newForwarder(t, Config{AsProvider: &asprovider.Builder{
			Sheets: catalog, Snapshot: func() *inbox.Snapshot { return snapshot }, Clock: time.Now,
		}})
		for _, answer := range []string{success, "ok"} {
			app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				_, _ = io.WriteString(w, answer)
			}))
			t.Cleanup(app.Close)
			h := handlerAt(app.URL)
			h.AsProvider = true
			h.CheckAnswer = true
			h.Sources = []string{"sf"}
			if r := f.Ping(t.Context(), h); r.ResponseStatus != 200 || (r.Verdict == inbox.VerdictDone) != (answer == success) {
				t.Errorf("%s: after the answer %s, the ping is %s", variant, answer, show(r))
			}
		}
	}
}

// An app may send its headers first, and the body when its work is done. It may also answer first, and then work.
func TestCheckSlowAnswer(t *testing.T) {
	t.Parallel()
	const work = 20 * time.Second
	long := strings.Repeat("\n", 200<<10)
	for name, c := range map[string]struct {
		rule, first, rest string
		after, takes      time.Duration
		class             inbox.Class
	}{
		"a late success":        {needsSuccess, "", "success", work, work, ""},
		"too late":              {needsSuccess, "", "success", time.Minute, 30 * time.Second, inbox.ClassTimeout},
		"an early success":      {needsSuccess, "success", "", work, bodyTimeout, ""},
		"a long early success":  {needsSuccess, long + "success", "", work, 250*time.Millisecond + bodyTimeout, ""},
		"a long late success":   {needsSuccess, long, "success", work, work, ""},
		"a long one, too late":  {needsSuccess, long, "success", time.Minute, 30 * time.Second, inbox.ClassTimeout},
		"half a success":        {needsSuccess, "succ", "ess", work, work, ""},
		"a longer text":         {needsSuccess, "success", "=no", time.Millisecond, time.Millisecond, inbox.ClassStatus},
		"a late stated failure": {failsOnFail, "\n", "fail", work, work, inbox.ClassStatus},
	} {
		synctest.Test(t, func(t *testing.T) {
			near, app := net.Pipe()
			go func() {
				defer app.Close()
				_, _ = app.Read(make([]byte, 1<<16))
				go func() { _, _ = io.Copy(io.Discard, app) }()
				_, _ = io.WriteString(app, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n"+c.first)
				select {
				case <-time.After(c.after):
					_, _ = io.WriteString(app, c.rest)
				case <-t.Context().Done():
				}
			}()
			dial := func(context.Context, string, string) (net.Conn, error) { return near, nil }
			started := time.Now()
			r := checkedAttempt(t, Config{Dial: dial}, handlerAt("http://127.0.0.1"), c.rule)
			if took := time.Since(started); r.Class != c.class || took != c.takes {
				t.Errorf("%s: %s after %v, want the class %q after %v", name, show(r), took, c.class, c.takes)
			}
		})
	}
}
