package api

import (
	"context"
	"strconv"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// AuditStore reads the audit log.
type AuditStore interface {
	ListAudit(ctx context.Context, f inbox.AuditFilter, after int64, limit int) (inbox.AuditPage, error)
	// SummarizeAudit is like ListAudit, for the parameter summary.
	SummarizeAudit(ctx context.Context, f inbox.AuditFilter, after int64, limit int) (inbox.AuditPage, error)
	// AuditDryRun records that a dry run has compared secrets.
	AuditDryRun(ctx context.Context, by inbox.Actor, owner string, compared []string) error
}

// ListAudit handles GET /audit.
func (s *server) ListAudit(ctx context.Context, request ListAuditRequestObject) (ListAuditResponseObject, error) {
	p := request.Params
	f := inbox.AuditFilter{
		Actor: or(p.Actor, ""), Action: inbox.Action(or(p.Action, "")), Object: or(p.Object, ""),
		From: or(p.From, time.Time{}), To: or(p.To, time.Time{}), Within: within(ctx),
	}
	if err := checkTimeRange(f.From, f.To); err != nil {
		return nil, err
	}
	var err error
	if p.Message != nil {
		if f.Message, err = s.messageReference(*p.Message); err != nil {
			return nil, invalid("message", "must be a message number")
		}
	}
	if f.Job, err = s.jobFilter(ctx, p.Job); err != nil {
		return nil, err
	}
	cursorFilter := f
	cursorFilter.Within = nil
	after, err := parseNumberCursor("audit", cursorFilter, p.Cursor)
	if err != nil {
		return nil, err
	}
	read := s.cfg.Store.ListAudit
	if or(p.Summary, false) {
		read = s.cfg.Store.SummarizeAudit
	}
	page, err := read(ctx, f, after, or(p.Limit, defaultLimit))
	if err != nil {
		return nil, err
	}
	list := ListAudit200JSONResponse{Items: make([]AuditEntry, len(page.Items))}
	for i, e := range page.Items {
		list.Items[i] = showAuditEntry(e)
	}
	if page.Next != 0 {
		list.Next = encodeCursor("audit", cursorFilter, strconv.FormatInt(page.Next, 10))
	}
	return list, nil
}

func showAuditEntry(e inbox.AuditEntry) AuditEntry {
	entry := AuditEntry{
		ID: strconv.FormatInt(e.ID, 10), At: e.At.UTC(), Actor: e.Actor.Name, Action: string(e.Action), Object: e.Object,
		Reason: some(e.Actor.Reason), Note: some(e.Actor.Note),
		Before: maskAudited(e.Before), After: maskAudited(e.After),
	}
	if e.Message != 0 {
		entry.Message = some(inbox.FormatMessage(e.Message))
	}
	entry.Job = someNumber(e.Job)
	return entry
}
