package api

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// GapStore stores gap checks and what they have found. The leader runs the checks.
type GapStore interface {
	// GapStates returns the state of each source within reach that has an API key, by the source's id.
	GapStates(ctx context.Context, within *inbox.Reach) (map[int64]*inbox.GapState, error)
	// CurrentGapChecks returns the running check of each source, or else its latest one.
	CurrentGapChecks(ctx context.Context, sources []int64) ([]*inbox.GapCheck, error)
	CreateGapCheck(ctx context.Context, by inbox.Actor, c *inbox.GapCheck) (*inbox.GapCheck, error)
	GapCheck(ctx context.Context, source, id int64) (*inbox.GapCheck, error)
	CancelGapCheck(ctx context.Context, by inbox.Actor, source, id int64) (*inbox.GapCheck, error)
	// GapEvents returns the events that are still missing, oldest first, after the given one.
	GapEvents(ctx context.Context, source int64, after inbox.GapEvent, limit int) ([]inbox.GapEvent, error)
	DismissGaps(
		ctx context.Context, by inbox.Actor, source *inbox.Source, confirmed *counted.Set,
	) (dismissed, left int64, err error)
	PlanDismissGaps(ctx context.Context, source *inbox.Source) (dismissed int64, selection string, err error)
}

// GapConfig is what the operations of the gap check need.
type GapConfig struct {
	Store GapStore
	// Host validates a source's API key and api_config, and returns the host that the key is sent to.
	Host func(*inbox.Source) (string, error)
}

func (s *server) gapSource(ctx context.Context, name string) (*inbox.Source, error) {
	source, err := s.cfg.Store.Source(ctx, name)
	return source, orNotFound(err, "source", name)
}

// ListGaps handles GET /gaps.
func (s *server) ListGaps(ctx context.Context, _ ListGapsRequestObject) (ListGapsResponseObject, error) {
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return nil, err
	}
	items, err := s.showGaps(ctx, slices.DeleteFunc(sources, func(source *inbox.Source) bool {
		return !within(ctx).Source(source.ID) || (source.APIKey == "" && s.eventFacts(source) == nil)
	}))
	return ListGaps200JSONResponse{Items: items}, err
}

// GetGaps handles GET /sources/{name}/gaps.
func (s *server) GetGaps(ctx context.Context, request GetGapsRequestObject) (GetGapsResponseObject, error) {
	source, err := s.gapSource(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	items, err := s.showGaps(ctx, []*inbox.Source{source})
	if err != nil {
		return nil, err
	}
	return GetGaps200JSONResponse(items[0]), nil
}

// ListGapEvents handles GET /sources/{name}/gaps/events.
func (s *server) ListGapEvents(
	ctx context.Context, request ListGapEventsRequestObject,
) (ListGapEventsResponseObject, error) {
	after, err := parseGapCursor(request.Name, request.Params.Cursor)
	if err != nil {
		return nil, err
	}
	source, err := s.gapSource(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	limit := or(request.Params.Limit, defaultLimit)
	events, err := s.cfg.Gaps.Store.GapEvents(ctx, source.ID, after, limit+1)
	if err != nil {
		return nil, err
	}
	list := ListGapEvents200JSONResponse{Items: showGapEvents(events[:min(len(events), limit)])}
	if len(events) > limit {
		last := events[limit-1]
		list.Next = encodeCursor("gaps", request.Name, last.Time.UTC().Format(time.RFC3339Nano)+" "+last.MessageID)
	}
	return list, nil
}

func parseGapCursor(source string, text *string) (after inbox.GapEvent, err error) {
	if text == nil {
		return after, nil
	}
	position, err := decodeCursor("gaps", source, *text)
	if err != nil {
		return after, err
	}
	at, id, _ := strings.Cut(position, " ")
	after.MessageID = id
	if after.Time, err = time.Parse(time.RFC3339Nano, at); err != nil || inbox.ValidText(id) != id {
		return after, badCursor(unknownCursor)
	}
	return after, nil
}

// DismissGaps handles POST /sources/{name}/gaps/dismiss.
func (s *server) DismissGaps(ctx context.Context, request DismissGapsRequestObject) (DismissGapsResponseObject, error) {
	source, err := s.gapSource(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	in := or(request.Body, GapDismissal{})
	confirmed, err := parseSelection(counted.Dismiss, in.Selection, in.DryRun)
	if err != nil {
		return nil, err
	}

	if or(in.DryRun, false) {
		n, selection, err := s.cfg.Gaps.Store.PlanDismissGaps(ctx, source)
		return DismissGaps200JSONResponse{Dismissed: n, Selection: &selection}, err
	}
	by := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	n, left, err := s.cfg.Gaps.Store.DismissGaps(ctx, by, source, confirmed)
	return DismissGaps200JSONResponse{Dismissed: n, NewMatches: some(left)}, err
}

// CreateGapCheck handles POST /sources/{name}/gaps/checks.
func (s *server) CreateGapCheck(
	ctx context.Context, request CreateGapCheckRequestObject,
) (CreateGapCheckResponseObject, error) {
	source, err := s.gapSource(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	in := or(request.Body, NewGapCheck{})
	c, err := toGapCheck(&in, source)
	if err != nil {
		return nil, err
	}
	states, err := s.cfg.Gaps.Store.GapStates(ctx, &inbox.Reach{Sources: []int64{source.ID}})
	if err != nil {
		return nil, err
	}
	state := states[source.ID]
	facts := s.eventFacts(source)
	switch {
	case facts == nil:
		return nil, conflict("The source %s can't be checked. %s", source.Name, whyNoList(source))
	case state == nil:
		where := audience.Choose(ctx, "in its settings", "with `inboxd sources change "+source.Name+" --api-key-file FILE`")
		return nil, conflict("The source %s has no API key. Enter one %s. The least right that it needs: %s",
			source.Name, where, facts.Right)
	case !source.Enabled:
		return nil, conflict("The source %s is disabled.", source.Name)
	}
	if err := planGapCheck(c, state, source, facts.Back); err != nil {
		return nil, err
	}
	by := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	if c, err = s.cfg.Gaps.Store.CreateGapCheck(ctx, by, c); err != nil {
		return nil, err
	}
	return CreateGapCheck201JSONResponse(showGapCheck(c)), nil
}

func toGapCheck(in *NewGapCheck, source *inbox.Source) (*inbox.GapCheck, error) {
	c := &inbox.GapCheck{
		Cause: inbox.GapByOperator, Since: or(in.Since, Time{}).Time, Until: or(in.Until, Time{}).Time,
		DryRun:      or(in.DryRun, false),
		TakeRefused: or(in.Refused, false), TakeDismissed: or(in.Dismissed, false),
		TakeOtherVersion: or(in.OtherVersion, false),
	}
	c.Store = or(in.Store, source.OnGap == inbox.OnGapStore && !c.DryRun)
	switch {
	case c.Store && c.DryRun:
		return nil, invalid("store", "can't be combined with dry_run")
	case c.TakeRefused && !c.Store:
		return nil, invalid("refused", "needs store")
	case c.TakeOtherVersion && !c.Store:
		return nil, invalid("other_version", "needs store")
	}
	return c, nil
}

// planGapCheck sets the span of an operator's check, or explains why there is none.
func planGapCheck(c *inbox.GapCheck, state *inbox.GapState, source *inbox.Source, back time.Duration) error {
	if c.Until.After(state.At.Add(-inbox.MinGapSettle)) {
		if c.Until.After(state.At.Add(inbox.MinGapSettle)) {
			return invalid("until", "must not be in the future")
		}
		c.Until = state.At.Add(-inbox.MinGapSettle)
	}
	since := c.Since
	if state.Plan(c, source, back) {
		return nil
	}
	until := stamp(c.Until)
	switch earliest, why := source.EarliestGap(back, state.At); {
	case !earliest.Before(c.Until):
		return conflict("Nothing before %s can be checked, because %s.", until, why)
	case since.IsZero():
		return invalid("since", fmt.Sprintf("is needed, because the check would begin at %s and end earlier, at %s",
			stamp(c.Since), until))
	}
	return invalid("since", "must be before the end of the check, "+until+"; younger events may still be on their way")
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// GetGapCheck handles GET /sources/{name}/gaps/checks/{id}.
func (s *server) GetGapCheck(ctx context.Context, request GetGapCheckRequestObject) (GetGapCheckResponseObject, error) {
	shown, err := s.withGapCheck(ctx, request.Name, request.ID, func(source, id int64) (*inbox.GapCheck, error) {
		return s.cfg.Gaps.Store.GapCheck(ctx, source, id)
	})
	return GetGapCheck200JSONResponse(shown), err
}

// CancelGapCheck handles POST /sources/{name}/gaps/checks/{id}/cancel.
func (s *server) CancelGapCheck(
	ctx context.Context, request CancelGapCheckRequestObject,
) (CancelGapCheckResponseObject, error) {
	shown, err := s.withGapCheck(ctx, request.Name, request.ID, func(source, id int64) (*inbox.GapCheck, error) {
		return s.cfg.Gaps.Store.CancelGapCheck(ctx, withReason(actor(ctx), request.Body), source, id)
	})
	return CancelGapCheck200JSONResponse(shown), err
}

// withGapCheck calls do with the ids from a request's path, and converts its result.
func (s *server) withGapCheck(
	ctx context.Context, name, number string, do func(source, id int64) (*inbox.GapCheck, error),
) (GapCheck, error) {
	source, err := s.gapSource(ctx, name)
	if err != nil {
		return GapCheck{}, err
	}
	id, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return GapCheck{}, notFound("check", number)
	}
	c, err := do(source.ID, id)
	if err != nil {
		return GapCheck{}, orNotFound(err, "check", number)
	}
	return showGapCheck(c), nil
}
