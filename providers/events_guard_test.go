package providers_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/providers"
)

// scripted is a transport that answers in memory, so no test of this file connects to a host that it names.
type scripted func(r *http.Request) (*http.Response, error)

func (s scripted) RoundTrip(r *http.Request) (*http.Response, error) { return s(r) }

// response returns an answer with headers, given as names and values.
func response(status int, body string, headers ...string) (*http.Response, error) {
	resp := &http.Response{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}
	for pair := range slices.Chunk(headers, 2) {
		resp.Header.Set(pair[0], pair[1])
	}
	return resp, nil
}

// scriptedList returns a built-in list whose requests go to script.
func scriptedList(t *testing.T, provider string, script scripted) *providers.EventList {
	f := eventstest.New(t, provider)
	access := accessTo(f)
	access.Transport = script
	return openList(t, builtIn(t), f.Source(), access)
}

func TestListThatCantBeReadToItsEnd(t *testing.T) {
	t.Parallel()
	event := func(n int) string {
		return fmt.Sprintf(`{"id": "e%d", "event_id": "e%[1]d", "created": 900000000, "occurred_at": 900000000}`, n)
	}
	fixed := func(body string) func(int) string { return func(int) string { return body } }
	for _, c := range []struct {
		name, provider string
		page           func(n int) string
		want           string
	}{
		{"a web page", "stripe", fixed("<html>"), "not valid JSON"},
		{"cut off", "stripe", fixed(`{"has_more": false, "data": [`), "not valid JSON"},
		{"no array", "stripe", fixed(`{"has_more": false}`), "no array at json:data"},
		{"no flag", "stripe", fixed(`{"data": []}`), "neither true nor false at json:has_more"},
		{"more, but no items", "stripe", fixed(`{"data": [], "has_more": true}`), "no new cursor"},
		{"more, but no token", "apple-app-store", fixed(`{"hasMore": true}`), "no new cursor"},
		{"more, but no URL", "paddle", fixed(`{"data": [1], "meta": {"pagination": {"has_more": true}}}`), "no valid URL"},
		{"no number of pages", "polar", fixed(`{"items": []}`), "no number at"},
		{"an error with status 200", "apple-app-store", fixed(`{"errors": [1], "hasMore": false}`), "no array"},
		{"a cursor that is an object", "chargebee", fixed(`{"list": [], "next_offset": {"a": 1}}`), "no text at"},
		{"the same cursor", "chargebee", fixed(`{"list": [], "next_offset": "a"}`), "no new cursor"},
		{"a cycle of cursors", "chargebee", func(n int) string {
			return fmt.Sprintf(`{"list": [{"event": %s}], "next_offset": "%d"}`, event(n), n%7)
		}, "leads back to an earlier page"},
		{"new cursors, old pages", "chargebee", func(n int) string {
			return fmt.Sprintf(`{"list": [{"event": %s}], "next_offset": "%d"}`, event(n%3), n)
		}, "repeats an earlier page"},
		{"endless empty pages", "chargebee", func(n int) string {
			return fmt.Sprintf(`{"list": [], "next_offset": "%d"}`, n)
		}, "in a row are empty"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := 0
				l := scriptedList(t, c.provider, func(*http.Request) (*http.Response, error) {
					n++
					if n > 200 {
						t.Fatal("the list doesn't end")
					}
					return response(200, c.page(n))
				})
				var last error
				for _, last = range l.List(t.Context(), time.Now().Add(-time.Hour), time.Now()) { // past unreadable events
				}
				wantFailure(t, last, providers.ListMalformed, c.want)
			})
		})
	}
}

func TestKeyStaysOnItsHost(t *testing.T) {
	t.Parallel()
	for link, follows := range map[string]bool{
		"https://api.github.com/repositories/1/hooks/2/deliveries?cursor=a": true,
		"https://API.github.com:443/x?cursor=a":                             true,
		"?cursor=a":                                                         true,
		"https://api.github.com//other.invalid/x":                           true,
		"https://other.invalid/x":                                           false,
		"//other.invalid/x":                                                 false,
		"http://api.github.com/x":                                           false,
		"https://api.github.com:8443/x":                                     false,
		"https://api.github.com.other.invalid/x":                            false,
		"https://api.github.com@other.invalid/x":                            false,
		"https://user@api.github.com/x":                                     false,
		"https:.other.invalid/x":                                            false,
	} {
		synctest.Test(t, func(t *testing.T) {
			requests := 0
			l := scriptedList(t, "github", func(r *http.Request) (*http.Response, error) {
				if r.URL.Scheme != "https" || r.URL.Host != "api.github.com" {
					t.Errorf("%s: a request went to %s", link, r.URL)
				}
				requests++
				if requests > 1 {
					return response(200, "[]")
				}
				return response(200, "[]", "Link", `<https://a.invalid/?a,b>; title="x, y"; rel=prev, <`+link+`>; rel="next"`)
			})
			if _, err := listAll(t, l); (err == nil) != follows || (requests == 2) != follows {
				t.Errorf("%s: %d requests, %v, want followed = %t", link, requests, err, follows)
			}
		})
	}
}

func TestListFollowsNoRedirect(t *testing.T) {
	t.Parallel()
	target := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("the redirect was followed")
	}))
	defer target.Close()
	api := httptest.NewServer(http.RedirectHandler(target.URL, http.StatusTemporaryRedirect))
	defer api.Close()
	for _, name := range []string{"stripe", "paypal"} { // PayPal's first request is for a token
		catalog, err := providers.Load(eventstest.SheetsDir(t, name, api.URL))
		if err != nil {
			t.Fatal(err)
		}
		f := eventstest.New(t, name)
		access := accessTo(f)
		access.Transport = &http.Transport{}
		_, err = listAll(t, openList(t, catalog, f.Source(), access))
		wantFailure(t, err, providers.ListRejected, "follows no redirects")
	}
}

func TestListHosts(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for _, c := range []struct {
		provider, config, value, want string
		back                          time.Duration
	}{
		{"paypal", "environment", "", "api-m.paypal.com", 30 * day},
		{"paypal", "environment", "sandbox", "api-m.sandbox.paypal.com", 30 * day},
		{"square", "environment", "sandbox", "connect.squareupsandbox.com", 28 * day},
		{"gocardless", "environment", " Sandbox ", "api-sandbox.gocardless.com", 540 * day},
		{"paddle", "environment", "sandbox", "sandbox-api.paddle.com", 90 * day},
		{"polar", "environment", "sandbox", "sandbox-api.polar.sh", 90 * day},
		{"apple-app-store", "environment", "", "api.storekit.apple.com", 180 * day},
		{"apple-app-store", "environment", "sandbox", "api.storekit-sandbox.apple.com", 30 * day},
		{"chargebee", "site", "Acme-test", "acme-test.chargebee.com", 90 * day},
		{"github", "repository", "", "api.github.com", 3 * day},
	} {
		withFake(t, c.provider, func(t *testing.T, f *eventstest.Fake, _ *providers.EventList) {
			access := accessTo(f)
			access.Config[c.config] = c.value
			l := openList(t, builtIn(t), f.Source(), access)
			f.OnRequest(func(r *http.Request) {
				if r.URL.Host != c.want {
					t.Errorf("a request went to %s, want %s", r.URL.Host, c.want)
				}
			})
			wantAllListed(t, f, l)
			if l.Host() != c.want || l.Back() != c.back {
				t.Errorf("Host, Back = %s, %v, want %s, %v", l.Host(), l.Back(), c.want, c.back)
			}
		})
	}
}

func TestEventListMistakes(t *testing.T) {
	t.Parallel()
	const pasted = "pasted-secret"
	for _, c := range []struct{ provider, field, value, want string }{
		{"stripe", "key", " ", "is missing"},
		{"stripe", "key", pasted + "\r\nX: y", "white space"},
		{"apple-app-store", "key", pasted, "not a private key for ES256"},
		{"stripe", "config.host", pasted, "is unknown; the config keys of the provider's list are: none"},
		{"paypal", "config.client_id", "", "is missing: enter the client id"},
		{"paypal", "config.environment", pasted, "live or sandbox"},
		{"chargebee", "config.site", pasted + ".invalid/", "part of a host name"},
		{"chargebee", "config.site", pasted + ".invalid#", "part of a host name"},
		{"chargebee", "config.site", pasted + "@a", "part of a host name"},
		{"github", "config.repository", "shop/" + pasted, "without its owner"},
		{"github", "config.owner", "..", "is not valid"},
		{"gocardless", "settings.items.split", `{"items": {"split": false}}`, "must be true"},
		{
			"apple-app-store", "config.environment",
			`{"config": {"bundle_id": "a", "environment": ["Production", "Sandbox"]}}`, "several values",
		},
		{"apple-app-store", "settings.config.bundle_id", `{"config": {"bundle_id": ["a", "b"]}}`, "exactly one value"},
		{"stripe", "settings.events", `{"events": {"host": "https://other.invalid"}}`, "unknown key"},
	} {
		f := eventstest.New(t, c.provider)
		source := f.Source()
		access := accessTo(f)
		switch {
		case strings.HasPrefix(c.value, "{"):
			source.Settings = []byte(c.value)
		case c.field == "key":
			access.Key = inbox.Secret(c.value)
		default:
			access.Config[strings.TrimPrefix(c.field, "config.")] = c.value
		}
		_, err := builtIn(t).EventList(source, access)
		invalid, ok := errors.AsType[*inbox.InvalidError](err)
		if !ok || invalid.Field != c.field || !strings.Contains(invalid.Detail, c.want) ||
			strings.Contains(err.Error(), pasted) {
			t.Errorf("%s with %q: EventList = %v, want %s: %s", c.provider, c.value, err, c.field, c.want)
		}
	}
}

// A long pause is reported instead of waited for, and no request is sent during it.
func TestListReportsLongPauses(t *testing.T) {
	t.Parallel()
	in := func(d time.Duration) time.Time { return time.Now().Add(d) }
	for _, c := range []struct {
		name    string
		status  int
		body    string
		headers func() []string
		want    time.Duration
	}{
		{"seconds", 429, "", func() []string { return []string{"Retry-After", "600"} }, 10 * time.Minute},
		{"a date", 429, "", func() []string {
			return []string{"Retry-After", in(time.Hour).UTC().Format(http.TimeFormat)}
		}, time.Hour},
		{"Apple's milliseconds", 429, "", func() []string {
			return []string{"Retry-After", strconv.FormatInt(in(time.Hour).UnixMilli(), 10)}
		}, time.Hour},
		{"GitHub's reset", 403, "", func() []string {
			reset := strconv.FormatInt(in(time.Hour).Unix(), 10)
			return []string{"X-RateLimit-Remaining", "0", "X-RateLimit-Reset", reset}
		}, time.Hour},
		{"GitHub's secondary limit", 403, "a secondary rate limit", func() []string { return nil }, 2 * time.Minute},
		{"years", 429, "", func() []string { return []string{"Retry-After", "1e300"} }, 24 * time.Hour},
	} {
		t.Run(c.name, func(t *testing.T) {
			withFake(t, "stripe", func(t *testing.T, _ *eventstest.Fake, _ *providers.EventList) {
				requests := 0
				start := time.Now()
				l := scriptedList(t, "stripe", func(*http.Request) (*http.Response, error) {
					requests++
					return response(c.status, c.body, c.headers()...)
				})
				for range 2 {
					_, err := listAll(t, l)
					if got := wantFailure(t, err, providers.ListRateLimited, "pause").RetryAfter; got != c.want {
						t.Errorf("RetryAfter = %v, want %v", got, c.want)
					}
				}
				if requests != 1 || time.Since(start) > 0 {
					t.Errorf("%d requests in %v, want 1 and no waiting", requests, time.Since(start))
				}
			})
		})
	}
}

func TestListWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	errQuotes := errors.New(`malformed HTTP response "Bearer the-key"`)
	for want, script := range map[string]scripted{
		"unreachable: malformed HTTP response": func(*http.Request) (*http.Response, error) { return nil, errQuotes },
		"did not answer in time": func(r *http.Request) (*http.Response, error) {
			<-r.Context().Done()
			return nil, r.Context().Err()
		},
		"unexpected EOF": func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: 200, Body: io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF))}, nil
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			_, err := listAll(t, scriptedList(t, "stripe", script))
			failed := wantFailure(t, err, providers.ListUnavailable, want)
			if failed.Unwrap() == nil || strings.Contains(err.Error(), "the-key") {
				t.Errorf("error = %v with the cause %v, want a cause and no key", err, failed.Unwrap())
			}
		})
	}
}

func TestListEndsWithItsContext(t *testing.T) {
	t.Parallel()
	withFake(t, "stripe", func(t *testing.T, f *eventstest.Fake, l *providers.EventList) {
		f.Fail(1, http.StatusTooManyRequests, "50")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		start := time.Now()
		var last error
		for _, last = range l.List(ctx, f.Time(0), start) {
		}
		if !errors.Is(last, context.DeadlineExceeded) || time.Since(start) != time.Second {
			t.Errorf("List = %v after %v, want the context's error after 1s", last, time.Since(start))
		}
	})
}

func TestUnreadableEventsDontEndTheList(t *testing.T) {
	t.Parallel()
	const at = `"created_at": "1999-12-31T23:30:00Z"`
	l := scriptedList(t, "gocardless", func(*http.Request) (*http.Response, error) {
		return response(200, `{"events": [{`+at+`}, {"id": "no-time"}, 7, {"id": "good", `+at+`}]}`)
	})
	var got []string
	for event, err := range l.List(t.Context(), time.Time{}, time.Now()) {
		got = append(got, event.ID)
		if err != nil {
			wantFailure(t, err, providers.ListUnreadable, "can't be read")
		}
	}
	if want := []string{"", "", "", "good"}; !slices.Equal(got, want) {
		t.Errorf("List = %q, want %q", got, want)
	}
}

func TestFetchOfAnUnreadableEvent(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{404, "{}", "no longer has it"},
		{200, `{"payloads": []}`, "no payload"},
		{200, `{"payloads": [{"request_body": "{\"id\": \"other\"}"}]}`, "another id"},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := scriptedList(t, "easypost", func(r *http.Request) (*http.Response, error) {
				if r.URL.EscapedPath() == "/v2/events/a%2Fb%3F/payloads" {
					return response(c.status, c.body)
				}
				return response(200, `{"events": [{"id": "a/b?", "created_at": "1999-12-31T23:30:00Z"}], "has_more": false}`)
			})
			var ref []byte
			for event, err := range l.List(t.Context(), time.Time{}, time.Now()) {
				if err != nil {
					t.Fatal(err)
				}
				ref = event.Ref
			}
			_, err := l.Fetch(t.Context(), ref)
			wantFailure(t, err, providers.ListUnreadable, c.want)
		})
	}
}

var listedEvents = flag.Int("listed-events", long.Or(5000, 10000), "the number of events in TestListMemory")

// The test is not parallel, because it measures the heap of the process.
func TestListMemory(t *testing.T) {
	f := eventstest.New(t, "stripe")
	f.Add(*listedEvents, time.Now().Add(-20*24*time.Hour), time.Second, "")
	heap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	// One event of each page is kept, as a check keeps those that are missing. It must not keep its page.
	var kept []providers.Event
	var count int
	var first, growth int64
	for event, err := range loopbackList(t, f).List(t.Context(), f.Time(0), time.Now()) {
		if err != nil {
			t.Fatal(err)
		}
		count++
		if count%100 == 0 && len(kept) < 100 {
			kept = append(kept, event)
		}
		if count == 500 {
			first = heap()
		} else if count > 500 && count%(*listedEvents/10) == 0 {
			growth = max(growth, heap()-first)
		}
	}
	t.Logf("%d events, %d kept: the heap grew by at most %d KiB", count, len(kept), growth>>10)
	if count != *listedEvents || growth > 2<<20 {
		t.Errorf("%d events and %d KiB of growth, want %d and at most 2 MiB", count, growth>>10, *listedEvents)
	}
}
