package api

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ErasureStore erases messages, and stores the erasures that the leader runs.
type ErasureStore interface {
	// EraseMessage returns ErrConflict and changes nothing if an unfinished delivery prevents the erasure, or if
	// confirmed isn't nil and lacks something that would be erased.
	EraseMessage(
		ctx context.Context, by inbox.Actor, id int64, discard bool, confirmed *counted.Set,
	) (inbox.ErasureReport, error)
	// PlanEraseMessage reports what EraseMessage would erase and leave, without changing anything.
	PlanEraseMessage(ctx context.Context, id int64, discard bool) (inbox.ErasureReport, error)
	CreateErasure(ctx context.Context, by inbox.Actor, e *inbox.Erasure) error
	// PlanErasure reports what an erasure would do in the step after the cursor, without changing anything.
	PlanErasure(
		ctx context.Context, f inbox.ErasureFilter, discard bool, from inbox.ErasureCursor,
	) (inbox.ErasureReport, error)
	Erasure(ctx context.Context, id int64) (inbox.Erasure, error)
	ListErasures(ctx context.Context, after int64, limit int) ([]inbox.Erasure, error)
	CancelErasure(ctx context.Context, by inbox.Actor, id int64) (inbox.Erasure, error)
}

// EraseMessage handles POST /messages/{id}/erase.
func (s *server) EraseMessage(
	ctx context.Context, request EraseMessageRequestObject,
) (EraseMessageResponseObject, error) {
	id, err := s.messageReference(request.ID)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	var report inbox.ErasureReport
	in := request.Body
	confirmed, err := parseSelection(counted.Erase, in.Selection, in.DryRun)
	if err != nil {
		return nil, err
	}
	discard := or(request.Body.DiscardUnfinished, false)
	if or(in.DryRun, false) {
		report, err = s.cfg.Store.PlanEraseMessage(ctx, id, discard)
	} else if err = s.checkErasureReason(in.Reason, in.Note, inbox.ErasureFilter{}); err == nil {
		by := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
		report, err = s.cfg.Store.EraseMessage(ctx, by, id, discard, confirmed)
		if err == nil && discard {
			s.cfg.Ready() // the next delivery with the same ordering key may be ready now
		}
	}
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	return EraseMessage200JSONResponse(showErasureReport(report)), nil
}

// CreateErasure handles POST /erasures.
func (s *server) CreateErasure(
	ctx context.Context, request CreateErasureRequestObject,
) (CreateErasureResponseObject, error) {
	in := request.Body
	filter, err := s.erasureFilter(ctx, in.Filter)
	if err != nil {
		return nil, prefixFilterFields(err)
	}
	if !filters.Read(in.Filter).HasCondition() && in.Filter.Status == nil {
		return nil, invalid("filter", "must have a condition")
	}
	if err := checkSelection(counted.Erase, in.Selection, in.DryRun); err != nil {
		return nil, err
	}
	e := &inbox.Erasure{
		Filter: filter, Discard: or(in.DiscardUnfinished, false), Source: or(in.Filter.Source, ""),
		Handler: or(in.Filter.Handler, ""), Selection: or(in.Selection, ""),
	}
	if or(in.DryRun, false) {
		report, err := s.planErasure(ctx, e, in.Cursor)
		return CreateErasure200JSONResponse(report), err
	}
	if in.Cursor != nil {
		return nil, invalid("cursor", "is allowed only for a dry run")
	}
	if err := s.checkErasureReason(in.Reason, in.Note, filter); err != nil {
		return nil, err
	}
	by := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	if err := s.cfg.Store.CreateErasure(ctx, by, e); err != nil {
		return nil, err
	}
	return CreateErasure201JSONResponse(showErasure(e)), nil
}

// minErasureText is the minimum length of an erasure's text. A shorter one would match almost every message.
const minErasureText = 3

func (s *server) erasureFilter(ctx context.Context, in ErasureFilter) (f inbox.ErasureFilter, err error) {
	sel, err := s.selection(ctx, in)
	if err != nil {
		return f, err
	}
	f = sel.ErasureFilter
	setStatusList(&f.Filter, in.Status)
	if in.Text != nil && utf8.RuneCountInString(strings.TrimSpace(f.Text)) < minErasureText {
		return f, invalid("text", fmt.Sprintf("must have at least %d characters besides white space", minErasureText))
	}
	return f, nil
}

// planErasure returns one page of a dry run. The cursor's checksum omits the text and the expression, because it would
// be a hash of personal data.
func (s *server) planErasure(
	ctx context.Context, e *inbox.Erasure, cursor *string,
) (ErasureReport, error) {
	const format = "%t %d"
	var from inbox.ErasureCursor
	if cursor != nil {
		position, err := decodeCursor("erasure", e.Filter.SourceID, *cursor)
		if err != nil {
			return ErasureReport{}, err
		}
		_, err = fmt.Sscanf(position, format, &from.InMessages, &from.After)
		if err != nil || from.After <= 0 || from.After == math.MaxInt64 {
			return ErasureReport{}, badCursor(unknownCursor)
		}
	}
	end, err := s.beginSearch(ctx)
	if err != nil {
		return ErasureReport{}, err
	}
	defer end()
	report, err := s.cfg.Store.PlanErasure(ctx, e.Filter, e.Discard, from)
	shown := showErasureReport(report)
	shown.Searched = &Searched{
		Messages: report.Searched, Failed: report.Undecided, Failure: some(report.Failure),
		Unsearched: some(report.Unsearched), UnsearchedDetail: some(report.UnsearchedDetail),
	}
	if next := report.Next; next != nil {
		shown.Next = encodeCursor("erasure", e.Filter.SourceID, fmt.Sprintf(format, next.InMessages, next.After))
	}
	return shown, err
}

// ListErasures handles GET /erasures.
func (s *server) ListErasures(
	ctx context.Context, request ListErasuresRequestObject,
) (ListErasuresResponseObject, error) {
	after, err := parseNumberCursor("erasures", nil, request.Params.Cursor)
	if err != nil {
		return nil, err
	}
	limit := or(request.Params.Limit, defaultLimit)
	found, err := s.cfg.Store.ListErasures(ctx, after, limit+1)
	if err != nil {
		return nil, err
	}
	list := ListErasures200JSONResponse{Items: []Erasure{}}
	if len(found) > limit {
		found = found[:limit]
		list.Next = encodeCursor("erasures", nil, strconv.FormatInt(found[limit-1].ID, 10))
	}
	for i := range found {
		list.Items = append(list.Items, showErasure(&found[i]))
	}
	return list, nil
}

// GetErasure handles GET /erasures/{id}.
func (s *server) GetErasure(ctx context.Context, request GetErasureRequestObject) (GetErasureResponseObject, error) {
	e, err := s.withErasure(request.ID, func(id int64) (inbox.Erasure, error) {
		return s.cfg.Store.Erasure(ctx, id)
	})
	return GetErasure200JSONResponse(e), err
}

// CancelErasure handles POST /erasures/{id}/cancel.
func (s *server) CancelErasure(
	ctx context.Context, request CancelErasureRequestObject,
) (CancelErasureResponseObject, error) {
	e, err := s.withErasure(request.ID, func(id int64) (inbox.Erasure, error) {
		return s.cfg.Store.CancelErasure(ctx, withReason(actor(ctx), request.Body), id)
	})
	return CancelErasure200JSONResponse(e), err
}

// withErasure passes the number in a path to call, and converts the result for a response.
func (s *server) withErasure(text string, call func(id int64) (inbox.Erasure, error)) (Erasure, error) {
	var e inbox.Erasure
	id, err := jobNumber(text)
	if err == nil {
		e, err = call(id)
	}
	return showErasure(&e), orNotFound(err, "erasure", text)
}

func showErasure(e *inbox.Erasure) Erasure {
	f := e.Filter
	for _, value := range filters.Personal(&f) {
		*value = ""
	}
	filter := filters.To[ErasureFilter](filters.Shown(f.Filter, e.Source, e.Handler).Common)
	filter.Status = showStatusList(f.Filter)
	return Erasure{
		ID: strconv.FormatInt(e.ID, 10), Filter: filter, SearchedBy: e.SearchedBy, DiscardUnfinished: e.Discard,
		Status: JobStatus(e.Status), Error: some(e.Error), CreatedAt: e.CreatedAt.UTC(), FinishedAt: someTime(e.FinishedAt),
		By: e.By.Name, Reason: e.By.Reason, Note: some(e.By.Note), Searched: e.Searched, Undecided: e.Undecided,
		Erased: e.Erased, Discarded: e.Discarded, Quarantined: e.Quarantined, Left: e.Left,
		LeftMessages: showNumbers(e.LeftMessages), Unsearched: some(e.Unsearched),
		UnsearchedDetail: some(e.UnsearchedDetail), NewMatches: some(e.NewMatches), Skipped: some(e.Skipped),
		NewMessages: formatMessages(e.NewMessages), LeftRequests: formatMessages(e.LeftRequests),
		PartialMatches: some(e.PartialMatches), PartialMessages: formatMessages(e.PartialMessages),
		PartialRequests: formatMessages(e.PartialRequests),
	}
}

func showErasureReport(r inbox.ErasureReport) ErasureReport {
	report := ErasureReport{Messages: make([]ErasureItem, len(r.Messages)), Quarantined: showNumbers(r.Quarantined)}
	report.Selection = some(r.Selection)
	report.PartialMessages = formatMessages(r.PartialMessages)
	report.PartialRequests = formatMessages(r.PartialRequests)
	report.LeftRequests = formatMessages(r.LeftRequests)
	for i, m := range r.Messages {
		report.Messages[i] = ErasureItem{
			ID: inbox.FormatMessage(m.ID), ReceivedAt: m.ReceivedAt.UTC(), Source: m.Source, MessageType: m.MessageType,
			Unfinished: m.Unfinished, Left: some(m.Left),
		}
	}
	return report
}

func showNumbers(ids []int64) []string {
	numbers := make([]string, len(ids))
	for i, id := range ids {
		numbers[i] = inbox.FormatMessage(id)
	}
	return numbers
}
