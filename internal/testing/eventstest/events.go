package eventstest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/providers"
)

// run is a series of events at equal distances. The fake computes an event when it needs it, and stores none.
type run struct {
	from, n     int
	first       time.Time
	step        time.Duration
	messageType string
	sample      *providers.Request // the webhook of an event with the id idMark at the time timeMark
}

const idMark = "ID0MARK"

var timeMark = time.Date(2021, 2, 3, 4, 5, 6, 0, time.UTC)

// Add appends n events of a type, or of the sample's type if it is "". They must not precede earlier events.
func (f *Fake) Add(n int, first time.Time, step time.Duration, messageType string) {
	sample, err := f.verifier.Sign(providers.Draft{
		Path: "/in/mock", URL: "https://mock.example/in/mock", MessageID: idMark, MessageType: messageType, Now: timeMark,
	})
	if err != nil {
		f.t.Errorf("sign a sample of %s: %v", f.name, err)
		return
	}
	f.locked(func() {
		if last := f.len() - 1; last >= 0 && first.Before(f.time(last)) {
			f.t.Errorf("an event at %v can't follow one at %v", first, f.time(last))
		}
		f.runs = append(f.runs, run{f.len(), n, first, step, messageType, sample})
	})
}

// attempt is an item of GitHub's list.
type attempt struct {
	number       int // counted from the oldest item
	event        int
	at           time.Time
	isRedelivery bool
}

// Redeliver adds a later attempt of an event to GitHub's list. It must not precede the events that have been added.
func (f *Fake) Redeliver(event int, at time.Time) {
	f.locked(func() { f.repeats = append(f.repeats, attempt{f.countAttempts(), event, at.UTC(), true}) })
}

func (f *Fake) countAttempts() int { return attempts*f.len() + len(f.repeats) }

func (f *Fake) attempt(number int) attempt {
	regular := number // without the attempts of Redeliver
	for _, repeat := range f.repeats {
		if repeat.number == number {
			return repeat
		}
		if repeat.number < number {
			regular--
		}
	}
	event := regular / attempts
	return attempt{number, event, f.time(event), regular%attempts > 0}
}

// Len returns the number of events.
func (f *Fake) Len() (n int) {
	f.locked(func() { n = f.len() })
	return n
}

// ID returns the message_id of an event.
func (f *Fake) ID(i int) string { return f.vendor.idPrefix + serial(i) }

// Time returns when an event happened, in whole seconds.
func (f *Fake) Time(i int) (at time.Time) {
	f.locked(func() { at = f.time(i) })
	return at
}

func serial(i int) string { return fmt.Sprintf("%09d", i) }

func (f *Fake) len() int {
	if len(f.runs) == 0 {
		return 0
	}
	last := f.runs[len(f.runs)-1]
	return last.from + last.n
}

func (f *Fake) runOf(i int) *run {
	return &f.runs[sort.Search(len(f.runs), func(at int) bool { return f.runs[at].from+f.runs[at].n > i })]
}

func (f *Fake) time(i int) time.Time {
	r := f.runOf(i)
	return r.first.Add(time.Duration(i-r.from) * r.step).Truncate(time.Second).UTC()
}

// sentBody returns the body of an event's webhook.
func (f *Fake) sentBody(i int) string {
	at := f.time(i)
	r := f.runOf(i)
	if f.vendor.signsBody {
		signed, err := f.verifier.Sign(providers.Draft{MessageID: serial(i), MessageType: r.messageType, Now: at})
		if err != nil {
			f.t.Errorf("sign event %d of %s: %v", i, f.name, err)
			return "{}"
		}
		return string(signed.Body)
	}
	body := strings.ReplaceAll(string(r.sample.Body), idMark, serial(i))
	body = strings.ReplaceAll(body, timeMark.Format(time.RFC3339), at.Format(time.RFC3339))
	return strings.ReplaceAll(body, strconv.FormatInt(timeMark.Unix(), 10), strconv.FormatInt(at.Unix(), 10))
}

// listedBody returns an event as an API writes it: the same JSON as in the webhook, but other bytes.
func (f *Fake) listedBody(i int) string {
	var compact bytes.Buffer
	if err := json.Compact(&compact, []byte(f.sentBody(i))); err != nil {
		f.t.Errorf("event %d of %s: %v", i, f.name, err)
	}
	return compact.String()
}

// Webhook returns the webhook of an event, signed now for the URL of a source that is configured like Source.
func (f *Fake) Webhook(i int, sourceURL string) *providers.Request {
	parsed, err := url.Parse(sourceURL)
	f.check(err)
	draft := providers.Draft{Path: parsed.Path, URL: sourceURL, MessageID: serial(i), Now: time.Now()}
	f.locked(func() {
		draft.MessageType = f.runOf(i).messageType
		if f.vendor.signsBody {
			draft.Now = f.time(i)
		} else {
			draft.Body = []byte(f.sentBody(i))
		}
	})
	r, err := f.verifier.Sign(draft)
	f.check(err)
	return r
}

// Post sends the webhook of an event to a source's URL, and returns the status of the answer.
func (f *Fake) Post(i int, sourceURL string) int {
	webhook := f.Webhook(i, sourceURL)
	r, err := http.NewRequestWithContext(f.t.Context(), webhook.Method, sourceURL, bytes.NewReader(webhook.Body))
	f.check(err)
	r.Header = webhook.Header
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		f.t.Errorf("post event %d of %s: %v", i, f.name, err)
		return 0
	}
	defer resp.Body.Close()
	return resp.StatusCode
}
