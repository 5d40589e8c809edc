package alert

import (
	"bytes"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/testing/alerttest"
)

const console = "https://ops.example.com/inboxd/console"

// send delivers a notice to a fake.
func send(t *testing.T, format string, fake *alerttest.Fake, console string, n Notice) {
	t.Helper()
	w, err := Parse(format, fake.URL)
	if err != nil {
		t.Fatal(err)
	}
	err = w.Send(&Delivery{
		Notice: n, Console: console, Sender: "a",
		Latest: func([]string, string) (*Notice, error) { return nil, nil },
		Post: func(body []byte) error {
			request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, w.URL.String(), bytes.NewReader(body))
			request.Header = http.Header{"Content-Type": {"application/json"}, "User-Agent": {w.UserAgent("1.0")}}
			response, err := http.DefaultClient.Do(request)
			if err == nil {
				err = response.Body.Close()
			}
			return err
		},
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestStrangersTextStaysText(t *testing.T) {
	t.Parallel()
	texts := map[string]string{
		"mentions, links and markup": alerttest.Hostile,
		"too long":                   strings.Repeat(alerttest.Hostile, 200),
		"grows when it is escaped":   strings.Repeat(`&@"\`, 5000),
		"outside the BMP":            strings.Repeat("🔥", 10_000),
		"hidden by invisible ones":   "https:\u200b//evil\u2060.\u00adcom @\u200deveryone\n```\n**bold**",
		"invalid UTF-8":              "\xff\x00",
		"empty":                      "",
	}
	for _, format := range alerttest.Formats {
		for name, text := range texts {
			t.Run(format+"/"+name, func(t *testing.T) {
				fake := alerttest.New(t, format)
				handler := "a__b__" + strings.Repeat("_", 57)
				send(t, format, fake, console, Notice{ID: "x/1/1", Type: "handler.failing", Handler: handler, Text: text})
				for _, shown := range fake.Shown() {
					want := []string{console + "/handlers/" + handler}
					if !slices.Equal(shown.Links, want) || shown.Mentions != nil || shown.Markup != nil {
						t.Errorf("links %q, mentions %q, markup %q; want only the links %q",
							shown.Links, shown.Mentions, shown.Markup, want)
					}
					if text == alerttest.Hostile && !strings.Contains(shown.Text, "**bold** _italic_") {
						t.Errorf("the text isn't shown: %s", shown.Text)
					}
				}
				if n := len(fake.Shown()); n != 1 {
					t.Errorf("%d requests were accepted, want 1", n)
				}
			})
		}
	}
}

func TestMattermostShowsTheCause(t *testing.T) {
	t.Parallel()
	fake := alerttest.New(t, "slack")
	send(t, "slack", fake, console, Notice{Type: "handler.failing", Handler: "books", Text: alerttest.Hostile})
	shown := fake.Shown()[0].Mattermost
	want := []string{console + "/handlers/books"}
	if !strings.Contains(shown.Text, "Handler books is failing") || !strings.Contains(shown.Text, "**bold** _italic_") ||
		!slices.Equal(shown.Links, want) || shown.Mentions != nil || shown.Markup != nil {
		t.Errorf("Mattermost shows %+v, want the title, the literal text and only the links %q", shown, want)
	}
}

func TestIncidentTitlesAndLinks(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		notice      Notice
		title, page string
	}{
		{
			Notice{Type: incidentOpened, Severity: "critical", Handler: "books"},
			"Critical: incident opened for handler books", "/handlers/books",
		},
		{
			Notice{Type: incidentUpdated, Severity: "warning", Source: "shop"},
			"Warning: incident updated for source shop", "/sources/shop",
		},
		{Notice{Type: incidentOpened, Severity: "new"}, "Critical: incident opened for the installation", "/incidents"},
		{
			Notice{Type: incidentClosed, Severity: "critical"},
			"Resolved: incident closed for the installation", "/incidents",
		},
	} {
		for _, format := range alerttest.Formats {
			if format == "pagerduty" && c.notice.Type == incidentClosed {
				continue // a resolve event has no text
			}
			fake := alerttest.New(t, format)
			c.notice.ID = c.notice.Type + "/12/1"
			send(t, format, fake, console, c.notice)
			if got := fake.Shown()[0]; !strings.Contains(got.Text, c.title) ||
				!slices.Equal(got.Links, []string{console + c.page}) {
				t.Errorf("%s shows %+v, want %q and a link to %s", format, got, c.title, c.page)
			}
		}
	}
}

func TestEveryKindIsAccepted(t *testing.T) {
	t.Parallel()
	for _, format := range alerttest.Formats {
		fake := alerttest.New(t, format)
		for noticeType := range kinds {
			send(t, format, fake, "", Notice{ID: "x/1/1", Type: noticeType, Source: "shop", Text: "A text."})
		}
		send(t, format, fake, "", Notice{Type: "of.a_later_version", Text: "A text."})
		all := fake.Shown()
		if len(all) <= len(kinds) || all[len(all)-1].Links != nil {
			t.Errorf("%s shows %+v, want every notice and no link", format, all)
		}
		if text := all[len(all)-1].Text; format != "pagerduty" && !strings.Contains(text, "--admin-url") {
			t.Errorf("%s doesn't say how to get a link: %s", format, text)
		}
	}
}

func TestLinks(t *testing.T) {
	t.Parallel()
	for want, n := range map[string]Notice{
		"/parked?handler=books":             {Type: "delivery.parked", Handler: "books"},
		"/sources/shop":                     {Type: "source.silent", Source: "shop"},
		"/quarantine?held=true&source=shop": {Type: "queue.held", Source: "shop"},
		"/system":                           {Type: "snapshot.held"},
	} {
		for _, format := range alerttest.Formats {
			fake := alerttest.New(t, format)
			send(t, format, fake, "http://localhost:8081/a(b)/console", n)
			if got := fake.Shown()[0].Links; !slices.Equal(got, []string{"http://localhost:8081/a%28b%29/console" + want}) {
				t.Errorf("%s links %s to %q, want the page %s", format, n.Type, got, want)
			}
		}
	}
}

func TestDefuse(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"3 of order.created at 2026-01-31T08:00:00Z. Next: 1.5s": "",
		"see https://shop.example/a":                             "see https[:]//shop.example/a",
		"Shop.COM, a.b.co.uk, shop。com":                          "Shop[.]COM, a.b[.]co[.]uk, shop[.]com",
		"пример.рф shop.xn--p1ai":                                "пример[.]рф shop[.]xn--p1ai",
		"www.www.shop.example tel:tel:1":                         "www[.]www[.]shop.example tel[:]tel[:]1",
		"dial tcp 10.0.0.1:80":                                   "dial tcp 10.0[.]0.1:80",
		"<!channel> @everyone [a](b)":                            "‹!channel› [@]everyone [a] (b)",
		"{{{DATE(":                                               "{ { {DATE(",
		"a\r\nb\u2028c\u202ed":                                   "a b cd",
	} {
		if want == "" {
			want = text
		}
		if got := fit(text, 100, nil); got != want {
			t.Errorf("fit(%q) = %q, want %q", text, got, want)
		}
	}
	for limit := 10; limit < 40; limit++ {
		if got := fit("a long text about shop.comprehensive things", limit, nil); strings.Contains(got, ".com ") {
			t.Errorf("the cut at %d made a host name: %q", limit, got)
		}
	}
}

func TestParse(t *testing.T) {
	t.Parallel()
	const key = alerttest.Secret
	for _, c := range []struct{ format, url, want string }{
		{"slack", "https://hooks.slack.com/services/T/B/" + key, "https://hooks.slack.com/services/T/B/" + key},
		{"slack", "https://hooks.slack.com/triggers/T/1/" + key, "must be an incoming webhook"},
		{"slack", "http://hooks.slack.com/services/T/B/" + key, "must begin with https"},
		{"slack", "https://discord.com/api/webhooks/1/" + key, "the format must be discord"},
		{"slack", "amqp://host/" + key, "must be an http or https URL"},
		{"teams", "https://hooks.slack.com/services/" + key, "the format must be slack"},
		{
			"discord", "https://discord.com/api/webhooks/1/" + key + "?thread_id=2",
			"/v10/webhooks/1/" + key + "?thread_id=2&wait=true",
		},
		{"discord", "https://discord.com/channels/1/" + key, "must be a webhook URL"},
		{"pagerduty", PagerDutyURL("https://events.eu.pagerduty.com", key), "https://events.eu.pagerduty.com/v2/enqueue"},
		{"pagerduty", PagerDutyURL(PagerDutyOrigin, key+"0"), "32 letters and digits"},
		{"pagerduty", PagerDutyOrigin + "/integration/" + key + "/enqueue", "32 letters and digits"},
		{"irc", "https://chat.example/" + key, "must be slack, teams"},
	} {
		w, err := Parse(c.format, c.url)
		if err != nil && (!strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), key)) {
			t.Errorf("Parse(%s, %s) = %v, want %q", c.format, c.url, err, c.want)
		}
		if err == nil && (!strings.HasSuffix(w.URL.String(), c.want) || !slices.Contains(w.Secrets, key)) {
			t.Errorf("Parse(%s, %s) = %s with the secrets %q, want %q", c.format, c.url, w.URL, w.Secrets, c.want)
		}
	}
}

func TestJudge(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 31, 8, 0, 0, 0, time.UTC)
	after := func(value string) http.Header { return http.Header{"Retry-After": {value}} }
	spent := http.Header{"X-Ratelimit-Remaining": {"0"}, "X-Ratelimit-Reset-After": {"1.5"}}
	for _, c := range []struct {
		name, format string
		status       int
		header       http.Header
		body         string
		want         Answer
	}{
		{"a date", "slack", 429, after("Sat, 31 Jan 2026 08:00:09 GMT"), "", Answer{Status: 429, Wait: 9 * time.Second}},
		{"too long", "slack", 429, after("1e300"), "", Answer{Status: 429, Wait: time.Hour}},
		{"no number", "slack", 429, after("NaN"), "", Answer{Status: 429, Wait: time.Minute}},
		{"archived", "slack", 410, nil, "channel_is_archived", Answer{Status: 410, Permanent: true}},
		{"down", "slack", 500, nil, "rollup_error", Answer{Status: 500}},
		{"the last request", "discord", 200, spent, "{}", Answer{Status: 200, Wait: 1500 * time.Millisecond}},
		{"the longest time", "discord", 429, spent, `{"retry_after": 7}`, Answer{Status: 429, Wait: 7 * time.Second}},
		{
			"429 in a 200", "teams", 200, nil, "Microsoft Teams endpoint returned HTTP error 429 with ContextId",
			Answer{Status: 429, Wait: time.Minute},
		},
		{"a wrong key", "pagerduty", 400, nil, "Invalid routing key", Answer{Status: 400, Permanent: true}},
	} {
		got := services[c.format].Judge(c.status, c.header, []byte(c.body), now)
		got.Advice = ""
		if got != c.want {
			t.Errorf("%s, %s: Judge = %+v, want %+v", c.format, c.name, got, c.want)
		}
	}
}

func TestSendStopsAtAnError(t *testing.T) {
	t.Parallel()
	w, _ := Parse("pagerduty", PagerDutyURL(PagerDutyOrigin, alerttest.Secret))
	unreachable := errors.New("the database is unreachable")
	err := w.Send(&Delivery{
		Notice: Notice{ID: "handler.recovered/1/1", Type: "handler.recovered"},
		Latest: func([]string, string) (*Notice, error) { return nil, unreachable },
		Post:   func([]byte) error { t.Error("an incident was resolved without the check"); return nil },
	})
	if !errors.Is(err, unreachable) {
		t.Errorf("Send = %v, want %v", err, unreachable)
	}
}
