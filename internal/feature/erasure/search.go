package erasure

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// erasurePageSize is the number of messages or quarantined requests per transaction. Each message takes an advisory
// lock, and its body has to be deleted.
const erasurePageSize = 200

// PlanErasure reports what an erasure would do in the step that follows the cursor. It changes nothing. A message or
// a request can be reported in several steps, if it has the id of a message in another step.
func (db *DB) PlanErasure(
	ctx context.Context, f inbox.ErasureFilter, discard bool, from inbox.ErasureCursor,
) (inbox.ErasureReport, error) {
	e := eraser{discard: discard, except: f.Except}
	page, err := db.searchForErasure(ctx, f, from, math.MaxInt64)
	if err == nil {
		err = e.plan(ctx, db.pool, page.messages, page.requests)
	}
	var spooled int
	if err == nil && from == (inbox.ErasureCursor{}) {
		spooled, err = db.spooledRequests(ctx, true)
	}
	var rest *counted.Rest
	if err == nil {
		rest, err = db.restAfter(ctx, page.next)
	}
	if err != nil {
		return inbox.ErasureReport{}, fmt.Errorf("plan an erasure: %w", pg.MapError(err))
	}
	report := page.complete(e.report)
	report.Selection = e.selection(rest)
	if spooled > 0 {
		report.Unsearched += spooled
		report.UnsearchedDetail = inSpool
	}
	return report, nil
}

// erasurePage is the search for one step of an erasure.
type erasurePage struct {
	db      *DB
	matcher *browse.Matcher

	messages, requests []int64 // the matches
	spared             inbox.Spared
	searched           int
	next               *inbox.ErasureCursor // nil at the end
}

// complete adds the progress of the search to a report.
func (p *erasurePage) complete(r inbox.ErasureReport) inbox.ErasureReport {
	r.Spared = withoutErased(p.spared, r)
	r.Searched = p.searched
	r.Next = p.next
	r.Undecided, r.Failure = p.matcher.Undecided(p.searched)
	r.Unsearched, r.UnsearchedDetail = p.matcher.Unsearched(p.searched)
	return r
}

// withoutErased omits what a step has erased nevertheless, as the copy of a match or because it has a match's id.
func withoutErased(spared inbox.Spared, r inbox.ErasureReport) inbox.Spared {
	isErased := func(id int64) bool {
		isItem := func(item inbox.ErasureItem) bool { return item.ID == id && item.Left == "" }
		return slices.Contains(r.Quarantined, id) || slices.ContainsFunc(r.Messages, isItem)
	}
	without := func(ids []int64) []int64 { return slices.DeleteFunc(slices.Clone(ids), isErased) }
	return inbox.Spared{
		PartialMessages: without(spared.PartialMessages), PartialRequests: without(spared.PartialRequests),
		LeftRequests: without(spared.LeftRequests),
	}
}

// searchForErasure finds the next matches with numbers below top. The quarantine comes first. Otherwise a request that
// an operator accepts meanwhile would become a message that the search has already passed.
func (db *DB) searchForErasure(
	ctx context.Context, f inbox.ErasureFilter, from inbox.ErasureCursor, top int64,
) (*erasurePage, error) {
	p := &erasurePage{db: db, matcher: db.reader.NewMatcher(f.Text, f.Expression, true).NotingPartial()}
	if !from.InMessages {
		if err := p.searchQuarantine(ctx, f, from.After, top); err != nil || p.next != nil {
			return p, err
		}
		from.After = 0
	}
	f.OldestFirst = true
	return p, p.searchMessages(ctx, f.Filter, from.After, top)
}

func (p *erasurePage) searchMessages(ctx context.Context, f inbox.Filter, after, top int64) error {
	taken := 0
	take := func(m *inbox.MessageState) bool {
		taken++
		switch {
		case !f.Wants(m) || m.Erased():
		case p.matcher.IsPartial(m.ID):
			p.spared.PartialMessages = append(p.spared.PartialMessages, m.ID)
		default:
			p.messages = append(p.messages, m.ID)
		}
		return len(p.messages) == erasurePageSize
	}
	searched, last, err := browse.Scan(ctx, p.db.pool, f, after+1, top, erasurePageSize, p.matcher.Find(), take)
	p.searched = max(searched, taken)
	if last != 0 {
		p.next = &inbox.ErasureCursor{InMessages: true, After: last}
	}
	return err
}
