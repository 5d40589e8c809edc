package eventstest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"
)

// call is one request to a fake, and its answer. The fake's mutex is held while it is answered.
type call struct {
	*Fake
	r     *http.Request
	query url.Values

	header http.Header
	status int
	body   string
}

func (c *call) answer() {
	if len(c.failures) > 0 {
		failure := c.failures[0]
		c.failures = c.failures[1:]
		if failure.retryAfter != "" {
			c.header.Set("Retry-After", failure.retryAfter)
		}
		c.fail(failure.status, "the test asked for this failure")
		return
	}
	if c.expired || !c.vendor.authorized(c) {
		c.fail(http.StatusUnauthorized, "invalid credentials")
		return
	}
	c.vendor.serve(c)
}

// fail sets an error as the answer, unless there is one. It repeats the key, as some vendors do.
func (c *call) fail(status int, message string) {
	if c.status == http.StatusOK {
		c.status = status
		c.body = fmt.Sprintf(`{"error":{"message":%s,"key":%s}}`, quote(message), quote(c.key))
	}
}

// reply sets the answer's body, unless the request has failed.
func (c *call) reply(format string, args ...any) {
	if c.status == http.StatusOK {
		c.body = fmt.Sprintf(format, args...)
	}
}

func quote(text string) string {
	quoted, _ := json.Marshal(text) // can't fail for a string
	return string(quoted)
}

// expect fails a request for another route, or with a parameter that the vendor doesn't document.
func (c *call) expect(route string, parameters ...string) {
	if c.r.Method+" "+c.r.URL.Path != route {
		c.fail(http.StatusNotFound, "no such route")
	}
	for name := range c.query {
		if !slices.Contains(parameters, name) {
			c.fail(http.StatusBadRequest, "unknown parameter "+name)
		}
	}
}

// decode reads the request's JSON body, which must have no unknown fields.
func (c *call) decode(to any) {
	decoder := json.NewDecoder(c.r.Body)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(to); err != nil || c.r.Header.Get("Content-Type") != "application/json" {
		c.fail(http.StatusBadRequest, "invalid JSON")
	}
}

// number parses a decimal number; "" gives the fallback.
func (c *call) number(text string, fallback int) int {
	if text == "" {
		return fallback
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		c.fail(http.StatusBadRequest, "invalid number")
	}
	return n
}

// limit returns the size of a page.
func (c *call) limit(asked, most int) int {
	if asked < 1 || asked > most {
		c.fail(http.StatusBadRequest, "invalid page size")
		return 1
	}
	if c.pageSize > 0 {
		return min(asked, c.pageSize)
	}
	return asked
}

// unix parses a parameter in seconds. A missing one is the zero time, as with date.
func (c *call) unix(parameter string) time.Time {
	if !c.query.Has(parameter) {
		return time.Time{}
	}
	return time.Unix(int64(c.number(c.query.Get(parameter), 0)), 0)
}

func (c *call) date(text string) time.Time {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil && text != "" {
		c.fail(http.StatusBadRequest, "invalid date")
	}
	return at
}

// numberOf returns the number of the event that an id with a prefix names.
func (c *call) numberOf(id, prefix string) int {
	text, ok := strings.CutPrefix(id, prefix)
	i, err := strconv.Atoi(text)
	if !ok || err != nil || i < 0 || i >= c.len() {
		c.fail(http.StatusNotFound, "no such event")
		return 0
	}
	return i
}

// url returns the URL of the request, with one parameter changed.
func (c *call) url(parameter, value string) string {
	query := c.r.URL.Query()
	scheme := c.r.URL.Scheme
	query.Set(parameter, value)
	if scheme == "" {
		scheme = "http"
	}
	return scheme + "://" + c.r.Host + c.r.URL.Path + "?" + query.Encode()
}

// span is the items from lo to hi, without hi. An item is an event or, for some vendors, an attempt.
type span struct{ lo, hi int }

// between returns the events from since to until, both included. A zero time is no bound.
func (c *call) between(since, until time.Time) span {
	return span{
		sort.Search(c.len(), func(i int) bool { return !c.time(i).Before(since) }),
		sort.Search(c.len(), func(i int) bool { return !until.IsZero() && c.time(i).After(until) }),
	}
}

// strictlyBetween is like between, but includes neither bound.
func (c *call) strictlyBetween(after, before time.Time) span {
	if !before.IsZero() {
		before = before.Add(-time.Nanosecond)
	}
	return c.between(after.Add(time.Nanosecond), before)
}

// page is the first items of a span.
type page struct {
	items string // a JSON array
	last  int    // the number of the last item; the item before the page if it is empty
	more  bool
}

// oldest returns the page of a span's oldest items, in ascending order.
func (c *call) oldest(s span, limit int, item func(int) string) page {
	return c.take(s.lo, +1, s.hi-s.lo, limit, item)
}

// newest returns the page of a span's newest items, in descending order.
func (c *call) newest(s span, limit int, item func(int) string) page {
	return c.take(s.hi-1, -1, s.hi-s.lo, limit, item)
}

func (c *call) take(first, direction, available, limit int, item func(int) string) page {
	n := max(min(available, limit), 0)
	if c.emptyPage && n > 0 && c.status == http.StatusOK {
		c.emptyPage = false
		n = 0
	}
	items := make([]string, n)
	for i := range items {
		items[i] = item(first + i*direction)
	}
	return page{"[" + strings.Join(items, ",") + "]", first + (n-1)*direction, n < available}
}

// cursor returns an opaque cursor for what follows a page. It differs for each request, and needs escaping.
func (c *call) cursor(p page) string { return fmt.Sprintf(`["%d","%d+/="]`, p.last, c.requests) }

// lastOf returns the number of the item that a cursor follows, or false if the cursor is "".
func (c *call) lastOf(cursor string) (int, bool) {
	var parts []string
	if cursor == "" {
		return 0, false
	}
	if json.Unmarshal([]byte(cursor), &parts) != nil || len(parts) != 2 || !strings.HasSuffix(parts[1], "+/=") {
		c.fail(http.StatusBadRequest, "invalid cursor")
		return 0, false
	}
	return c.number(parts[0], 0), true
}
