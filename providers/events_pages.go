package providers

import (
	"context"
	"crypto/sha256"
	"errors"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// maxEmptyPages is the most empty pages in a row that a list may have before it ends.
const maxEmptyPages = 100

// List returns the events from since to until, both included. It holds one page at a time. Vendors differ on whether
// bounds are included, so List asks for one second more at each end. An event may be returned several times, such as
// once for each attempt to deliver it.
//
// If the sequence ends without an error, the list was read completely. An error is that of ctx or an *EventListError.
// It ends the sequence, except that the caller may continue after the kind ListUnreadable.
func (l *EventList) List(ctx context.Context, since, until time.Time) iter.Seq2[Event, error] {
	since = since.Add(-time.Second)
	until = until.Add(time.Second)
	return func(yield func(Event, error) bool) {
		if err := l.probe(ctx); err != nil {
			yield(Event{}, err)
			return
		}
		for page, err := range l.pages(ctx, since, until) {
			if err != nil {
				yield(Event{}, err)
				return
			}
			tooOld := false
			metadataOf := l.spec.metadata.index(page.body)
			for _, item := range page.items {
				if !l.spec.facts.ByTime {
					at, ok := l.timeOf(item)
					tooOld = ok && at.Before(since)
					if tooOld || (ok && at.After(until)) {
						continue
					}
				}
				events, err := l.eventsOf(item, metadataOf(item))
				if err != nil && !yield(Event{}, err) {
					return
				}
				for _, event := range events {
					if !yield(event, nil) {
						return
					}
				}
			}
			if tooOld { // the list is newest first, and this page's last item precedes the span
				return
			}
		}
	}
}

// probe sends the sheet's probe, until it has succeeded once.
func (l *EventList) probe(ctx context.Context) error {
	p := l.spec.probe
	if p == nil || l.probed {
		return nil
	}
	request, ok := (&listValues{config: l.config}).request(&p.requestSpec)
	if !ok {
		return errNoRequest("probe")
	}
	answer, err := l.client.do(ctx, request)
	if isNotFound(err) || (err == nil && p.needs != nil && valueAt(answer.body, p.needs.path).isEmpty()) {
		return listError(ListRejected, "%s", p.otherwise)
	}
	l.probed = err == nil
	return err
}

func isNotFound(err error) bool {
	failed, ok := errors.AsType[*EventListError](err)
	return ok && (failed.Status == http.StatusNotFound || failed.Status == http.StatusGone)
}

func errNoRequest(key string) error {
	return listError(ListRejected, "a place under events.%s has no value: check the config of the API key", key)
}

// index returns a function that finds the metadata of an answer's item, or nil.
func (s *metadataSpec) index(answer []byte) func(item []byte) []byte {
	if s.in == nil {
		return func([]byte) []byte { return nil }
	}
	keyOf := func(object []byte) string { return (&listValues{document: object}).text(*s.by) }
	byKey := make(map[string][]byte)
	if array := valueAt(answer, s.in.path); array.kind == valueArray {
		for element := range elements(array.raw) {
			byKey[keyOf(element)] = element
		}
	}
	delete(byKey, "")
	return func(item []byte) []byte { return byKey[keyOf(item)] }
}

// listPage is one answer of a list.
type listPage struct {
	body  []byte
	items [][]byte
}

// pages returns each page. An error ends the sequence.
func (l *EventList) pages(ctx context.Context, since, until time.Time) iter.Seq2[listPage, error] {
	return func(yield func(listPage, error) bool) {
		p := &pager{list: l, values: listValues{config: l.config, since: since, until: until}}
		var ok bool
		if p.first, ok = p.values.request(&l.spec.list); !ok {
			yield(listPage{}, errNoRequest("list"))
			return
		}
		p.request = p.first
		for more := true; more; {
			items, err := p.read(ctx)
			if !yield(listPage{p.values.document, items}, err) || err != nil {
				return
			}
			if more, err = p.advance(len(items)); err != nil {
				yield(listPage{}, err)
				return
			}
		}
	}
}

// pager is the position in a list.
type pager struct {
	list           *EventList
	values         listValues // has the latest answer
	first, request apiRequest

	requests, contents cycleDetector
	emptyPages         int
}

func (p *pager) malformed(format string, args ...any) error {
	failed := listError(ListMalformed, format, args...)
	failed.Detail = "the list of " + p.list.Host() + " can't be read to its end: " + failed.Detail
	return failed
}

// read gets the current page and returns its items.
func (p *pager) read(ctx context.Context) ([][]byte, error) {
	answer, err := p.list.client.do(ctx, p.request)
	if err != nil {
		return nil, err
	}
	spec := p.list.spec
	var items [][]byte
	switch array := valueAt(answer.body, spec.items.path); {
	case array.kind == valueArray:
		items = slices.Collect(elements(array.raw))
		if len(items) > 0 && p.contents.repeats(array.raw) {
			return nil, p.malformed("page %d repeats an earlier page", p.values.page+1)
		}
	case !spec.omitsEmpty || !array.isEmpty() || !isEmptyPage(answer.body):
		return nil, p.malformed("page %d has no array at %s", p.values.page+1, spec.items)
	}
	p.values.document = answer.body
	p.values.header = answer.header
	p.values.last = nil
	if len(items) > 0 {
		p.values.last = items[len(items)-1]
		p.emptyPages = 0
	} else {
		p.emptyPages++
	}
	if p.emptyPages > maxEmptyPages {
		return nil, p.malformed("more than %d pages in a row are empty", maxEmptyPages)
	}
	return items, nil
}

// isEmptyPage reports whether an answer without items is an empty page, and not an error with the status 200.
func isEmptyPage(body []byte) bool {
	lacks := func(name string) bool { return valueAt(body, []step{{name, -1}}).isEmpty() }
	return valueAt(body, nil).kind == valueObject && lacks("error") && lacks("errors")
}

// advance moves to the next page, and reports whether there is one.
func (p *pager) advance(items int) (bool, error) {
	p.values.page++
	if more, err := p.hasMore(items); !more || err != nil {
		return false, err
	}
	next, err := p.nextRequest()
	switch {
	case err != nil:
		return false, err
	case next == p.first, next == p.request:
		return false, p.malformed("page %d says that more follows, but has no new cursor", p.values.page)
	case p.requests.repeats([]byte(next.target + "\n" + next.body)):
		return false, p.malformed("the cursor of page %d leads back to an earlier page", p.values.page)
	}
	p.request = next
	return true, nil
}

// hasMore reports whether the latest answer says that another page follows.
func (p *pager) hasMore(items int) (bool, error) {
	next, page := &p.list.spec.next, p.values.page
	switch {
	case next.more != nil:
		more := valueAt(p.values.document, next.more.path)
		if more.kind != valueBool {
			return false, p.malformed("page %d has neither true nor false at %s", page, next.more)
		}
		return string(more.raw) == "true", nil
	case next.pages != nil:
		pages, err := strconv.Atoi(p.values.text(*next.pages))
		if err != nil {
			return false, p.malformed("page %d has no number at %s", page, next.pages)
		}
		if items == 0 && pages >= max(page, 2) { // some vendors count an empty list as one page
			return false, p.malformed("page %d of %d is empty", page, pages)
		}
		return page < pages, nil
	}
	at := next.link()
	if at == nil {
		at = next.cursor
	}
	text := p.values.text(*at)
	if text == "" && at.kind == inJSON && !valueAt(p.values.document, at.path).isEmpty() {
		return false, p.malformed("page %d has no text at %s", page, at)
	}
	return text != "", nil
}

// link returns the place of the next page's URL, or nil.
func (s *nextSpec) link() *place {
	if s.url != nil {
		return s.url
	}
	return s.queryOf
}

func (p *pager) nextRequest() (apiRequest, error) {
	spec, origin := p.list.spec, p.list.client.origin
	if spec.next.link() == nil {
		if next, ok := p.values.request(&spec.list); ok {
			return next, nil
		}
		return p.request, nil
	}
	text := p.values.text(*spec.next.link())
	current, _ := url.Parse(origin.String() + p.request.target) // the client has sent it
	link, err := current.Parse(text)
	if err != nil || text == "" {
		return apiRequest{}, p.malformed("page %d has no valid URL at %s", p.values.page, spec.next.link())
	}
	next := p.request
	if spec.next.queryOf != nil {
		path, _, _ := strings.Cut(p.first.target, "?")
		next.target = path + "?" + link.RawQuery
		return next, nil
	}
	if !isSameOrigin(link, origin) {
		return apiRequest{}, p.malformed("page %d links to another host, which must not get the API key", p.values.page)
	}
	next.target = link.RequestURI()
	return next, nil
}

// cycleDetector finds a cycle in a sequence with constant memory (Brent's algorithm). It compares each element with
// the one at the latest position that was a power of two.
type cycleDetector struct {
	count uint
	saved [sha256.Size]byte
}

func (d *cycleDetector) repeats(element []byte) bool {
	sum := sha256.Sum256(element)
	if sum == d.saved {
		return true
	}
	d.count++
	if d.count&(d.count-1) == 0 {
		d.saved = sum
	}
	return false
}
