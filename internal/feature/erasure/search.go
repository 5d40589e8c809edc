package erasure

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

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
	e := eraser{discard: discard}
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
	searched           int
	next               *inbox.ErasureCursor // nil at the end
}

// complete adds the progress of the search to a report.
func (p *erasurePage) complete(r inbox.ErasureReport) inbox.ErasureReport {
	r.Searched = p.searched
	r.Next = p.next
	r.Undecided, r.Failure = p.matcher.Undecided(p.searched)
	r.Unsearched, r.UnsearchedDetail = p.matcher.Unsearched(p.searched)
	return r
}

// searchForErasure finds the next matches with numbers below top. The quarantine comes first. Otherwise a request that
// an operator accepts meanwhile would become a message that the search has already passed.
func (db *DB) searchForErasure(
	ctx context.Context, f inbox.ErasureFilter, from inbox.ErasureCursor, top int64,
) (*erasurePage, error) {
	p := &erasurePage{db: db, matcher: db.reader.NewMatcher(f.Text, f.Expression, true)}
	if !from.InMessages {
		if err := p.searchQuarantine(ctx, f.Filter, from.After, top); err != nil || p.next != nil {
			return p, err
		}
		from.After = 0
	}
	f.OldestFirst = true
	return p, p.searchMessages(ctx, f.Filter, from.After, top)
}

// readRequestsToSearch limits a page by size too.
const readRequestsToSearch = `
SELECT id, source_id, received_at, headers, body, query, coalesce(sealed, '')
FROM (
    SELECT *, sum(octet_length(body)) OVER (ORDER BY id) - octet_length(body) AS bytes_before
    FROM (SELECT id, source_id, received_at, headers, body, query, sealed FROM quarantine
          WHERE id > @after AND id < @top AND (@source::bigint = 0 OR source_id = @source)
            AND received_at >= @from AND received_at < @to
          ORDER BY id LIMIT @page) AS page
) AS q
WHERE bytes_before < @bytes ORDER BY id`

// searchQuarantine searches the next requests, and sets p.next unless none are left. A request has no type, keys or
// deliveries, so a filter with such conditions matches none.
func (p *erasurePage) searchQuarantine(ctx context.Context, f inbox.Filter, after, top int64) error {
	if !reflect.DeepEqual(f, inbox.Filter{SourceID: f.SourceID, From: f.From, To: f.To, NoNotices: f.NoNotices}) {
		return nil
	}
	rows, _ := p.db.pool.Query(ctx, readRequestsToSearch, pg.Planned, pgx.StrictNamedArgs{
		"after": after, "top": top, "source": f.SourceID, "page": erasurePageSize, "bytes": browse.SearchPiece,
		"from": pg.OrInfinity(f.From, pgtype.NegativeInfinity), "to": pg.OrInfinity(f.To, pgtype.Infinity),
	})
	requests, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (r searchedRequest, err error) {
		err = row.Scan(&r.ID, &r.SourceID, &r.ReceivedAt, (*[]byte)(&r.Headers), &r.Body, &r.query, &r.sealed)
		return r, err
	})
	if err != nil {
		return err
	}
	started := time.Now()
	for i := 0; i < len(requests) && (i == 0 || time.Since(started) < browse.SearchTime); i++ {
		if err := p.addQuery(ctx, &requests[i]); err != nil {
			return err
		}
		found, err := p.matcher.Matches(ctx, &requests[i].Message, "quarantined request")
		if err != nil {
			return err
		}
		if found {
			p.requests = append(p.requests, requests[i].ID)
		}
		p.searched++
		p.next = &inbox.ErasureCursor{After: requests[i].ID}
	}
	return nil
}

// searchedRequest is a row of readRequestsToSearch.
type searchedRequest struct {
	inbox.Message
	query  string // masked
	sealed string // the encrypted head; "" if there was no key
}

// addQuery adds a request's query to its headers, where a message has it. It omits the credentials, which a series of
// searches would reveal one character at a time.
func (p *erasurePage) addQuery(ctx context.Context, r *searchedRequest) error {
	if r.query == "" {
		return nil
	}
	source, err := p.matcher.Source(ctx, r.SourceID)
	if source == nil {
		return err
	}
	source = p.db.reader.Resolve(source)
	head, err := p.db.openHead(r.SourceID, r.sealed)
	if err == nil && source.SecretFault == "" {
		line, _, _ := strings.Cut(head, "\r\n")
		_, r.query, _ = strings.Cut(line, "?")
	}
	secrets := slices.Clone(source.Secrets)
	for _, key := range source.AccessKeys {
		secrets = append(secrets, key.Secret)
	}
	var kept []string
	for _, parameter := range inbox.ParseQuery(r.query) {
		if !parameter.IsCredential() && !parameter.MayBeCredential() && !parameter.HasSecret(secrets) {
			kept = append(kept, parameter.Raw)
		}
	}
	r.Headers = append(inbox.NewHeaders(inbox.Notes{Query: strings.Join(kept, "&")}, nil, nil), r.Headers...)
	return nil
}

func (p *erasurePage) searchMessages(ctx context.Context, f inbox.Filter, after, top int64) error {
	taken := 0
	take := func(m *inbox.MessageState) bool {
		taken++
		if f.Wants(m) && !m.Erased() {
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
