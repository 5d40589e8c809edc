package erasure

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file searches the quarantine for an erasure. A request stores no keys, so they are read as its source would.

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

// searchQuarantine searches the next requests, and sets p.next unless none are left.
func (p *erasurePage) searchQuarantine(ctx context.Context, f inbox.ErasureFilter, after, top int64) error {
	if !selectsRequests(f.Filter) && !searchesContent(f) {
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
		if err := p.searchRequest(ctx, f, &requests[i].Message); err != nil {
			return err
		}
		p.searched++
		p.next = &inbox.ErasureCursor{After: requests[i].ID}
	}
	return nil
}

// selectsRequests reports whether a request can match the filter. It has no status or deliveries, for example.
func selectsRequests(f inbox.Filter) bool {
	return reflect.DeepEqual(f, inbox.Filter{
		SourceID: f.SourceID, From: f.From, To: f.To, NoNotices: f.NoNotices, Except: f.Except,
		Key: f.Key, MessageID: f.MessageID, BizKey: f.BizKey, OrderingKey: f.OrderingKey, Tenant: f.Tenant,
	})
}

func searchesKeys(f inbox.Filter) bool { return f.Tenant != "" || len(f.KeyTexts()) > 0 }

// searchesContent reports whether the filter selects by something that a request contains.
func searchesContent(f inbox.ErasureFilter) bool {
	return f.Text != "" || f.Expression != "" || searchesKeys(f.Filter)
}

// searchRequest adds a request to the list of the page in which it belongs, if any.
func (p *erasurePage) searchRequest(ctx context.Context, f inbox.ErasureFilter, request *inbox.Message) (err error) {
	messages := []inbox.Message{*request}
	if f.Expression != "" || searchesKeys(f.Filter) {
		if messages, err = p.matcher.MessagesOf(ctx, request); err != nil {
			return err
		}
	}
	lacksKeys := func(m inbox.Message) bool { return !hasKeys(f.Filter, &m) }
	isKeyed := slices.ContainsFunc(messages, func(m inbox.Message) bool { return !lacksKeys(m) })
	if isKeyed {
		messages = slices.DeleteFunc(messages, lacksKeys)
	}
	found, err := p.matcher.MatchesRequest(ctx, request, messages)
	switch {
	case err != nil, slices.Contains(f.Except, request.ID):
		return err
	case !found && f.Expression != "":
		return p.searchUnselected(ctx, f, request, messages)
	case !found:
		return nil
	}

	isWhole := !p.matcher.IsPartial(request.ID)
	if !isKeyed && f.Text == "" {
		keys := append(f.KeyTexts(), f.Tenant)
		if found, isWhole, err = p.matcher.HasOneOf(ctx, request, keys); err != nil || !found {
			return err
		}
	}
	switch {
	case !isWhole:
		p.spared.PartialRequests = append(p.spared.PartialRequests, request.ID)
	case isKeyed && selectsRequests(f.Filter):
		p.requests = append(p.requests, request.ID)
	default:
		p.spared.LeftRequests = append(p.spared.LeftRequests, request.ID)
	}
	return nil
}

// searchUnselected reports a request that an erasure by expression doesn't select, but that has one of its values. The
// customer may be in another field, or the body may be malformed.
func (p *erasurePage) searchUnselected(
	ctx context.Context, f inbox.ErasureFilter, request *inbox.Message, messages []inbox.Message,
) error {
	isType := func(value string) bool { // such as v2.order.paid
		return slices.ContainsFunc(messages, func(m inbox.Message) bool { return m.MessageType == value })
	}
	values := slices.DeleteFunc(p.matcher.Identifiers(), isType)
	values = append(values, f.Text)
	values = append(values, f.KeyTexts()...)

	found, isWhole, err := p.matcher.HasOneOf(ctx, request, values)
	switch {
	case isWhole:
		p.spared.LeftRequests = append(p.spared.LeftRequests, request.ID)
	case found:
		p.spared.PartialRequests = append(p.spared.PartialRequests, request.ID)
	}
	return err
}

// hasKeys reports whether a message of a request matches the filter's id, keys and tenant.
func hasKeys(f inbox.Filter, m *inbox.Message) bool {
	is := func(wanted, value string) bool { return wanted == "" || wanted == value }
	finds := func(s browse.Spelling) bool {
		isOwn := s.Key == m.MessageID || s.Key == m.BizKey || s.Key == m.OrderingKey
		return isOwn || slices.ContainsFunc(m.LookupValues, s.Finds)
	}
	return is(f.MessageID, m.MessageID) && is(f.BizKey, m.BizKey) && is(f.OrderingKey, m.OrderingKey) &&
		is(f.Tenant, m.Tenant) && (f.Key == "" || slices.ContainsFunc(browse.Spellings(f.Keys()), finds))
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
