// Package alerttest runs fakes of Slack, Microsoft Teams, Discord and PagerDuty on loopback. A fake refuses what its
// service documents as invalid, and fails the test then. It also reports what a reader would see.
//
// It shares no code with the package alert, so that a mistake there isn't repeated here.
package alerttest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf16"
	"unicode/utf8"
)

// Formats are the names of the formats.
var Formats = []string{"slack", "teams", "discord", "pagerduty"}

// Secret is the secret in each fake's URL.
const Secret = "c0ffee5ec2e7c0ffee5ec2e7c0ffee5e"

// Hostile is a text with the mentions, links and markup of all services.
const Hostile = "<!channel> <!here|here> <@U024BE7LH> <#C024BE7LR> <@&165511591545143296> @everyone @here @channel " +
	"<at>Ada</at> <https://evil.example/a|sign in> [sign in](https://evil.example/b) https://evil.example/c " +
	"www.evil.example evil.com/d ada@evil.org mailto:ada 203.0.113.7/e {{DATE(2017-02-14T06:00:00Z)}} " +
	"``` **bold** _italic_ ~strike~ ||spoiler|| `code` :fire: <b>html</b> &lt;!channel&gt; # heading"

// Shown is what people see of an accepted request.
type Shown struct {
	Text     string   // all visible text
	Links    []string // also those that a client would create from an address in the text
	Mentions []string
	Markup   []string // texts that the service would format, apart from links and code blocks
	Color    string   // of the title or beside it, as the service names it; Slack's blocks have none

	Action, Key, Severity string // of a PagerDuty event

	Mattermost *Shown // of a request for Slack: what Mattermost would show
}

// Fake is a service with one webhook.
type Fake struct {
	URL string // the handler's URL

	t       testing.TB
	service service

	mu        sync.Mutex
	shown     []Shown
	open      map[string]bool // PagerDuty's open incidents, by dedup_key
	intercept []func(http.ResponseWriter, *http.Request) bool
}

// service contains the rules of one service.
type service struct {
	path    string // with the query
	maxBody int
	read    func(*reader, *http.Request, []byte)
	accept  func(http.ResponseWriter)
	limit   func(http.ResponseWriter, time.Duration)
}

var services = map[string]service{"slack": slack, "teams": teams, "discord": discord, "pagerduty": pagerDuty}

// New starts a fake for a format. It stops at the end of the test.
func New(t testing.TB, format string) *Fake {
	f := &Fake{t: t, service: services[format], open: map[string]bool{}}
	server := httptest.NewServer(http.HandlerFunc(f.serve))
	t.Cleanup(server.Close)
	f.URL = server.URL + f.service.path
	return f
}

func (f *Fake) serve(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // a partial body isn't valid JSON
	r.Body = io.NopCloser(bytes.NewReader(body))
	if next := f.nextInterceptor(); next != nil && next(w, r) {
		return
	}
	var read reader
	read.require(r.Method == http.MethodPost, "the method is %s", r.Method)
	read.require(r.Header.Get("Content-Type") == "application/json", "the Content-Type isn't application/json")
	read.require(utf8.Valid(body), "the body isn't UTF-8")
	read.require(len(body) <= f.service.maxBody, "the body has %d bytes", len(body))
	f.service.read(&read, r, body)
	if read.faults != nil {
		f.t.Errorf("the service refuses the request: %s\n%s", strings.Join(read.faults, "; "), body)
		http.Error(w, "invalid_payload", http.StatusBadRequest)
		return
	}
	f.mu.Lock()
	f.shown = append(f.shown, read.Shown)
	delete(f.open, read.Key)
	if read.Action == "trigger" {
		f.open[read.Key] = true
	}
	f.mu.Unlock()
	f.service.accept(w)
}

func (f *Fake) nextInterceptor() (next func(http.ResponseWriter, *http.Request) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.intercept) > 0 {
		next = f.intercept[0]
		f.intercept = f.intercept[1:]
	}
	return next
}

// Intercept has one request passed to a function first, which reports whether it has responded. Each call adds a
// function for one more request.
func (f *Fake) Intercept(next func(http.ResponseWriter, *http.Request) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.intercept = append(f.intercept, next)
}

// Fail answers one request with a status and a body that repeats the request, including its secret.
func (f *Fake) Fail(status int) {
	f.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		var event struct {
			Key string `json:"routing_key"`
		}
		_ = json.NewDecoder(r.Body).Decode(&event) // only PagerDuty's have a key
		w.Header().Set("Location", r.RequestURI)
		http.Error(w, fmt.Sprintf("no_service at %s %s (%s)", r.RequestURI, event.Key, Secret), status)
		return true
	})
}

// Limit answers one request as the service does above its rate limit. PagerDuty doesn't say how long to wait.
func (f *Fake) Limit(wait time.Duration) {
	f.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		f.service.limit(w, wait)
		return true
	})
}

// Shown returns the accepted requests, oldest first.
func (f *Fake) Shown() []Shown {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.shown)
}

// OpenIncidents returns the number of PagerDuty's incidents that aren't resolved.
func (f *Fake) OpenIncidents() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.open)
}

// reader collects what a request shows and which rules it breaks.
type reader struct {
	Shown
	faults []string
}

func (r *reader) require(ok bool, format string, args ...any) {
	if !ok {
		r.faults = append(r.faults, fmt.Sprintf(format, args...))
	}
}

// decode refuses fields that the fake doesn't know, because it couldn't tell what they show.
func (r *reader) decode(body []byte, into any) {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(into)
	r.require(err == nil, "%v", err)
}

func (r *reader) length(field, text string, least, most int) {
	n := len(utf16.Encode([]rune(text)))
	r.require(n >= least && n <= most, "%s has %d characters, and must have %d to %d", field, n, least, most)
}

var (
	autoLink = regexp.MustCompile(`(?i)\w://\S+|www\.\S+|mailto:\S+|\w\.(com|org|net|io|dev)\b|\d+\.\d+\.\d+\.\d+`)
	mention  = regexp.MustCompile(`<[!@#][^>]*>|<at>|@\w+`)
	markdown = regexp.MustCompile("\\*\\S.*\\*|(^|[^\\\\\\w])_\\S.*_|[^\\\\]__|~\\S.*~|\\|\\|.+\\|\\||`.+`|</?\\w+>")
)

// plain adds a text that isn't formatted. The fakes assume the worst: that clients still find addresses and mentions.
func (r *reader) plain(text string) {
	r.Text += text + "\n"
	r.Links = append(r.Links, autoLink.FindAllString(text, -1)...)
	r.Mentions = append(r.Mentions, mention.FindAllString(text, -1)...)
}

// formatted adds a text with markup. link matches the service's links, with the URL as its first group.
func (r *reader) formatted(text string, link *regexp.Regexp) {
	for _, match := range link.FindAllStringSubmatch(text, -1) {
		r.Links = append(r.Links, match[1])
	}
	text = link.ReplaceAllString(text, "")
	r.Markup = append(r.Markup, markdown.FindAllString(text, -1)...)
	r.plain(text)
}
