package api

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// StatsStore reads statistics. Its methods must stay fast regardless of the number of rows.
type StatsStore interface {
	Stats(ctx context.Context, within *inbox.Reach, window time.Duration) (*inbox.Stats, error)
	History(ctx context.Context, filter inbox.HistoryFilter) ([]inbox.HistoryStep, error)
	// RecountHistory counts the steps again from the stored rows. exact names the figures that it has replaced.
	RecountHistory(
		ctx context.Context, f inbox.HistoryFilter, steps []inbox.HistoryStep,
	) (recounted []inbox.HistoryStep, exact []string, err error)
	System(ctx context.Context) (*inbox.System, error)
}

// defaultMinutes is the default time window for rates and latencies.
const defaultMinutes = 5

// GetStats handles GET /stats.
func (s *server) GetStats(ctx context.Context, request GetStatsRequestObject) (GetStatsResponseObject, error) {
	window := time.Duration(or(request.Params.Minutes, defaultMinutes)) * time.Minute
	stats, err := s.cfg.Store.Stats(ctx, within(ctx), window)
	if err != nil {
		return nil, err
	}
	moreHandlers, moreSources := limitStats(stats, request.Params)
	answer := GetStats200JSONResponse{
		MoreHandlers: moreHandlers, MoreSources: moreSources,
		At: stats.At.UTC(), Window: units.Exact(stats.Window),
		Received: showRate(stats.Received), Attempts: showRate(stats.Attempts), Failed: showRate(stats.Failed),
		Ended:      showRate(stats.Ended),
		Unfinished: showCount(stats.Unfinished), Backlog: showBacklog(stats.Backlog),
		Handlers: make([]HandlerStats, len(stats.Handlers)), Sources: make([]SourceStats, len(stats.Sources)),
		Outboxes: make([]OutboxStats, len(stats.Outboxes)), Queues: make([]QueueStats, len(stats.Queues)),
		Parking: make([]ParkingPlace, len(stats.Parking)),
	}
	rises, err := s.risingSlots(ctx, stats.At)
	if err != nil {
		return nil, err
	}
	for i, h := range stats.Handlers {
		answer.Handlers[i] = HandlerStats{
			Handler: h.Handler, Reference: inbox.Reference(h.Handler, h.HandlerID),
			Paused: h.Paused, Deleted: h.Deleted, Backlog: showBacklog(h.Backlog),
			OldestDue: someTime(h.OldestDue), OldestParked: someTime(h.OldestParked),
			Breaker: showBreaker(h.OpenBreaker), Slots: showSlots(rises[h.HandlerID]),
			Done: showRate(h.Done), Discarded: showRate(h.Discarded), Failed: showRate(h.Failed),
			EndToEnd: showPercentiles(h.EndToEnd), Attempt: showPercentiles(h.Attempt),
		}
		if !h.OldestDue.IsZero() {
			answer.Handlers[i].Waited = some(units.Exact(max(stats.At.Sub(h.OldestDue), 0).Round(time.Millisecond)))
		}
	}
	for i := range stats.Sources {
		s := &stats.Sources[i]
		answer.Sources[i] = SourceStats{
			Source: s.Source, Accepted: s.Accepted, Refused: s.Refused, LastAccepted: someTime(s.LastAccepted),
			Silent: s.Silent(), Received: new(showRate(s.Received)),
		}
	}
	for i, o := range stats.Outboxes {
		answer.Outboxes[i] = OutboxStats{
			Source: o.Source, CountedAt: someTime(o.At), Pending: showCount(o.Pending), OldestDue: someTime(o.OldestDue),
			Parked: showCount(o.Parked), OldestParked: someTime(o.OldestParked), Problem: some(o.Problem),
		}
	}
	for i := range stats.Queues {
		q := &stats.Queues[i]
		answer.Queues[i] = QueueStats{
			Source: q.Source, CountedAt: someTime(q.At), Lag: q.Lag, Oldest: someTime(q.Oldest), Held: q.Held,
			Problem: some(q.Problem),
		}
	}
	for i, p := range stats.Parking {
		answer.Parking[i] = ParkingPlace{
			Place: ParkingPlacePlace(p.Place), Handler: some(p.Handler), Source: some(p.Source), Oldest: someTime(p.Oldest),
			Find: parkingPaths(p),
		}
		if p.Count.N > 0 {
			answer.Parking[i].Count = some(showCount(p.Count))
		}
	}
	return answer, nil
}

// historySteps are the step lengths to choose from if the request specifies none.
var historySteps = []time.Duration{
	time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute,
	time.Hour, 2 * time.Hour, 4 * time.Hour, 6 * time.Hour, 24 * time.Hour,
}

const (
	defaultSteps = 60
	maxSteps     = 2000 // per response
)

// historyStep returns the shortest step that divides span into at most defaultSteps+1 steps. The extra step is needed
// because a span usually starts in the middle of a step.
func historyStep(span time.Duration) time.Duration {
	i := slices.IndexFunc(historySteps, func(step time.Duration) bool { return span <= (defaultSteps+1)*step })
	if i < 0 {
		i = len(historySteps) - 1
	}
	return historySteps[i]
}

// GetHistory handles GET /stats/history.
func (s *server) GetHistory(ctx context.Context, request GetHistoryRequestObject) (GetHistoryResponseObject, error) {
	p := request.Params
	to := or(p.To, time.Now())
	from := or(p.From, to.Add(-time.Hour))
	p.From = &from
	p.To = &to
	f, err := s.selection(ctx, p)
	if err != nil {
		return nil, err
	}
	step := historyStep(to.Sub(from))
	if p.Step != nil {
		step = duration(*p.Step)
	}
	switch {
	case step%time.Minute != 0:
		return nil, invalid("step", "must be whole minutes, such as 5m")
	case to.Sub(from) > maxSteps*step:
		return nil, invalid("step", fmt.Sprintf("is too short for this time range: a response can have at most %d steps",
			maxSteps))
	}
	from = from.Truncate(step)
	filter := inbox.HistoryFilter{
		From: from, To: to, Step: step, SourceID: f.SourceID, HandlerID: f.HandlerID, Within: f.Within,
	}
	steps, err := s.cfg.Store.History(ctx, filter)
	if err != nil {
		return nil, err
	}
	answer := GetHistory200JSONResponse{From: from.UTC(), To: to.UTC(), Step: units.Exact(step)}
	if or(p.Exact, false) {
		var exact []string
		if steps, exact, err = s.cfg.Store.RecountHistory(ctx, filter, steps); err != nil {
			return nil, err
		}
		answer.Exact = exact
	}
	answer.Items = make([]HistoryStep, len(steps))
	for i, h := range steps {
		answer.Items[i] = HistoryStep{
			At: h.At.UTC(), Accepted: h.Accepted, Refused: h.Refused, Done: h.Done, Failed: h.Failed, Parked: h.Parked,
		}
	}
	return answer, nil
}

// parkingPaths returns the API paths that list the items in a parking place.
func parkingPaths(p inbox.ParkingPlace) (paths []string) {
	var statuses []inbox.Status
	switch p.Place {
	case inbox.PlaceParked:
		statuses = []inbox.Status{inbox.ManualRequired}
	case inbox.PlaceBlocked:
		return []string{prefix + "/handlers/" + p.Handler + "/blocked"}
	case inbox.PlacePaused, inbox.PlaceHandlerSecret, inbox.PlaceHandlerDeleted:
		statuses = []inbox.Status{inbox.Pending, inbox.Failed, inbox.Waiting}
	case inbox.PlaceLeaseExpired:
		statuses = []inbox.Status{inbox.Processing}
	case inbox.PlaceUnrouted:
		return []string{prefix + "/messages?status=" + string(inbox.Unrouted)}
	case inbox.PlaceQuarantine:
		return []string{prefix + "/quarantine?source=" + p.Source}
	case inbox.PlaceQueueHeld:
		return []string{prefix + "/quarantine?held=true&source=" + p.Source}
	case inbox.PlaceOutboxParked:
		return []string{prefix + "/sources/" + p.Source + "/tasks"}
	default:
		return []string{prefix + "/sources/" + p.Source}
	}
	for _, status := range statuses {
		paths = append(paths, prefix+"/deliveries?handler="+url.QueryEscape(p.Handler)+"&status="+string(status))
	}
	return paths
}

func showRate(r inbox.Rate) Rate { return Rate{PerMinute: r.PerMinute, Estimated: some(r.Estimated)} }

func showCount(c inbox.Count) Count {
	return Count{Count: c.N, AtLeast: some(c.AtLeast), Estimated: some(c.Estimated)}
}

func showBacklog(b map[inbox.Status]inbox.Count) Backlog {
	return Backlog{
		Pending: showCount(b[inbox.Pending]), Failed: showCount(b[inbox.Failed]), Processing: showCount(b[inbox.Processing]),
		Waiting: showCount(b[inbox.Waiting]), ManualRequired: showCount(b[inbox.ManualRequired]),
	}
}

func showPercentiles(p inbox.Percentiles) *Percentiles {
	if p.Sample == 0 {
		return nil
	}
	return &Percentiles{
		Sample: p.Sample, P50: units.Exact(p.P50), P95: units.Exact(p.P95), P99: units.Exact(p.P99),
	}
}
