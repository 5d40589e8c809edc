package api

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/inbox"
)

// QuarantineStore reads and deletes refused requests.
type QuarantineStore interface {
	ListQuarantine(ctx context.Context, f inbox.QuarantineFilter, after int64, limit int) ([]inbox.Quarantined, error)
	Quarantined(ctx context.Context, id int64) (*inbox.Quarantined, error)
	DeleteQuarantined(ctx context.Context, by inbox.Actor, id int64) error
	// RefusalReasons counts refused requests by source and reason, most frequent first.
	RefusalReasons(ctx context.Context, f inbox.QuarantineFilter) ([]inbox.RefusalReason, error)
}

// Recheck verifies quarantined requests again, as ingest.Recheck does.
type Recheck func(
	ctx context.Context, by inbox.Actor, f inbox.QuarantineFilter, after int64, limit int, dryRun bool,
) ([]inbox.Verification, error)

// ListQuarantine handles GET /quarantine.
func (s *server) ListQuarantine(
	ctx context.Context, request ListQuarantineRequestObject,
) (ListQuarantineResponseObject, error) {
	p := request.Params
	filter, err := s.quarantineFilter(ctx, p, p.RefusedFor, p.Held)
	if err != nil {
		return nil, err
	}
	after, err := parseQuarantineCursor("quarantine", filter, p.Cursor)
	if err != nil {
		return nil, err
	}
	limit := or(p.Limit, defaultLimit)
	found, err := s.cfg.Store.ListQuarantine(ctx, filter, after, limit+1)
	if err != nil {
		return nil, err
	}
	list := ListQuarantine200JSONResponse{Items: []Quarantined{}}
	if len(found) > limit {
		found = found[:limit]
		list.Next = formatQuarantineCursor("quarantine", filter, found[limit-1].ID)
	}
	for i := range found {
		list.Items = append(list.Items, showQuarantined(&found[i]))
	}
	return list, nil
}

const deletedSourceAdvice = "the source was deleted, so these requests can still be read, but never accepted"

// ListRefusalReasons handles GET /quarantine/reasons.
func (s *server) ListRefusalReasons(
	ctx context.Context, request ListRefusalReasonsRequestObject,
) (ListRefusalReasonsResponseObject, error) {
	filter, err := s.quarantineFilter(ctx, request.Params, nil, nil)
	if err != nil {
		return nil, err
	}
	reasons, err := s.cfg.Store.RefusalReasons(ctx, filter)
	if err != nil {
		return nil, err
	}
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return nil, err
	}
	list := ListRefusalReasons200JSONResponse{Items: make([]RefusalReason, len(reasons))}
	for i, r := range reasons {
		isDeleted := !slices.ContainsFunc(sources, func(source *inbox.Source) bool { return source.ID == r.SourceID })
		advice := deletedSourceAdvice
		if !isDeleted {
			advice = s.refusalAdvice(r.Source, r.RefusedFor, sources...)
		}
		list.Items[i] = RefusalReason{
			Source: r.Source, RefusedFor: r.RefusedFor, Held: r.Held, Count: showCount(r.Count), Oldest: r.Oldest.UTC(),
			Newest: r.Newest.UTC(), Latest: inbox.FormatMessage(r.Latest),
			Reference: inbox.Reference(r.Source, r.SourceID), SourceDeleted: some(isDeleted), Advice: advice,
		}
	}
	return list, nil
}

func (s *server) quarantineFilter(
	ctx context.Context, params any, refusedFor *string, held *bool,
) (inbox.QuarantineFilter, error) {
	f, err := s.selection(ctx, params)
	return inbox.QuarantineFilter{
		SourceID: f.SourceID, RefusedFor: or(refusedFor, ""), Held: or(held, false), From: f.From, To: f.To, Within: f.Within,
	}, err
}

func formatQuarantineCursor(list string, f inbox.QuarantineFilter, last int64) *string {
	f.Within = nil
	return encodeCursor(list, f, strconv.FormatInt(last, 10))
}

func parseQuarantineCursor(list string, f inbox.QuarantineFilter, text *string) (after int64, err error) {
	f.Within = nil
	return parseNumberCursor(list, f, text)
}

// GetQuarantined handles GET /quarantine/{id}.
func (s *server) GetQuarantined(
	ctx context.Context, request GetQuarantinedRequestObject,
) (GetQuarantinedResponseObject, error) {
	id, err := messageNumber(request.ID)
	if err != nil {
		return nil, orNotFound(err, refusedRequest, request.ID)
	}
	q, err := s.cfg.Store.Quarantined(ctx, id)
	if err != nil {
		return nil, orNotFound(err, refusedRequest, request.ID)
	}

	// The source may have got a secret since the request was stored, such as the one that the provider really sends.
	source, err := s.cfg.Store.SourceByID(ctx, q.SourceID)
	if err != nil {
		return nil, err
	}
	q.Headers = q.Headers.MaskedFor(source)

	return GetQuarantined200JSONResponse{
		Request: showQuarantined(q), Query: q.Query, Headers: showHeaders(q.Headers, ""), Body: append([]byte{}, q.Body...),
		Path:        some(q.Headers.Path()),
		DecodedBody: showDecoded(&inbox.Message{Body: q.Body}),
	}, nil
}

// refusedRequest is the name of a quarantined request in error messages.
const refusedRequest = "refused request"

// checkQuarantineReach returns ErrNotFound if the request's source is outside the token's reach.
func (s *server) checkQuarantineReach(ctx context.Context, id int64) error {
	found, err := s.cfg.Store.ListQuarantine(ctx, inbox.QuarantineFilter{IDs: []int64{id}, Within: within(ctx)}, 0, 1)
	if err == nil && len(found) == 0 {
		return inbox.ErrNotFound
	}
	return err
}

// DeleteQuarantined handles DELETE /quarantine/{id}.
func (s *server) DeleteQuarantined(
	ctx context.Context, request DeleteQuarantinedRequestObject,
) (DeleteQuarantinedResponseObject, error) {
	id, err := messageNumber(request.ID)
	if err == nil {
		err = s.cfg.Store.DeleteQuarantined(ctx, actor(ctx), id)
	}
	if err != nil {
		return nil, orNotFound(err, refusedRequest, request.ID)
	}
	return DeleteQuarantined204Response{}, nil
}

// VerifyQuarantine handles POST /quarantine/verify.
func (s *server) VerifyQuarantine(
	ctx context.Context, request VerifyQuarantineRequestObject,
) (VerifyQuarantineResponseObject, error) {
	in := request.Body
	f := in.Filter
	if f.RefusedFor != nil && *f.RefusedFor == "" { // it would count as a condition, and select everything
		return nil, invalid("filter.refused_for", "must not be empty")
	}
	filter, err := s.quarantineFilter(ctx, f, f.RefusedFor, f.Held)
	if err != nil {
		return nil, prefixFilterFields(err)
	}
	for _, text := range f.IDs {
		id, err := messageNumber(text)
		if err != nil {
			return nil, orNotFound(err, refusedRequest, text)
		}
		filter.IDs = append(filter.IDs, id)
	}
	named := f.IDs != nil || f.Source != nil || f.RefusedFor != nil || f.From != nil || f.To != nil || or(f.Held, false)
	switch all := or(f.All, false); {
	case !named && !all:
		return nil, invalid("filter", "must have a condition; set all: true to select everything")
	case named && all:
		return nil, invalid("filter.all", "can't be combined with other conditions")
	}
	after, err := parseQuarantineCursor("verify", filter, in.Cursor)
	if err != nil {
		return nil, err
	}
	confirmed, err := parseSelection(counted.Verify, in.Selection, in.DryRun)
	if err != nil {
		return nil, err
	}

	limit := or(in.Limit, defaultLimit)
	dryRun := or(in.DryRun, false)
	by := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	verified, err := s.cfg.Recheck(ctx, by, filter, after, limit, dryRun || confirmed != nil)
	if err == nil && confirmed != nil {
		err = s.acceptCounted(ctx, by, filter, verified, confirmed)
	}
	if err != nil {
		return nil, err
	}
	list := VerifyQuarantine200JSONResponse{Items: make([]Verified, len(verified))}
	for i := range verified {
		list.Items[i] = showVerified(&verified[i])
	}
	if dryRun {
		list.Selection = new(selectionOfPassed(verified))
	}
	if len(verified) == limit {
		list.Next = formatQuarantineCursor("verify", filter, verified[limit-1].ID)
	}
	return list, nil
}

// notCounted is the result for a request that passes, but didn't in the confirmed dry run.
const notCounted = "not_counted"

func selectionOfPassed(verified []inbox.Verification) string {
	passed := counted.Set{Action: counted.Verify}
	for _, v := range verified {
		if v.Refused == "" {
			passed.Items = append(passed.Items, counted.Item{ID: v.ID})
		}
	}
	return passed.String()
}

// acceptCounted takes the results of a new dry run, and accepts the requests that have passed both in it and in the
// confirmed one. It replaces their results.
func (s *server) acceptCounted(
	ctx context.Context, by inbox.Actor, f inbox.QuarantineFilter, results []inbox.Verification, confirmed *counted.Set,
) error {
	f.IDs = nil
	for i := range results {
		switch v := &results[i]; {
		case v.Refused != "":
		case confirmed.Has(counted.Item{ID: v.ID}):
			f.IDs = append(f.IDs, v.ID)
			v.Refused = "gone" // unless it is found again below
		default:
			v.Refused = notCounted
		}
	}
	if len(f.IDs) == 0 {
		return nil
	}

	accepted, err := s.cfg.Recheck(ctx, by, f, 0, len(f.IDs), false)
	for _, a := range accepted {
		at := slices.IndexFunc(results, func(v inbox.Verification) bool { return v.ID == a.ID })
		results[at] = a
	}
	return err
}

func showQuarantined(q *inbox.Quarantined) Quarantined {
	shown := Quarantined{
		ID: inbox.FormatMessage(q.ID), Source: q.Source, ReceivedAt: q.ReceivedAt.UTC(), RefusedFor: q.RefusedFor,
		Client: q.Client, Method: q.Method, BodySize: q.BodySize, Held: q.Held,
		Detail:        some(strings.Join(q.Headers.Remarks(), "; ")),
		DeletedSource: referenceIf(q.SourceDeleted, q.Source, q.SourceID),
	}
	if len(q.Differences) > 0 {
		from := make([]string, len(q.Differences))
		for i, d := range q.Differences {
			from[i] = inbox.FormatMessage(d.From)
		}
		shown.DifferentFrom = &from
	}
	return shown
}

func showVerified(v *inbox.Verification) Verified {
	shown := Verified{
		Request: showQuarantined(&v.Quarantined), Genuine: v.Refused == "",
		RefusedFor: some(v.Refused), Duplicate: len(v.Stored) > 0,
	}
	shown.Detail = some(v.RefusedDetail)
	for _, stored := range v.Stored {
		shown.Messages = append(shown.Messages, inbox.FormatMessage(stored.ID))
		shown.Duplicate = shown.Duplicate && stored.Duplicate
	}
	return shown
}
