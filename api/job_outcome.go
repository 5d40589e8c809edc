package api

import (
	"context"

	"github.com/inboxd/inboxd/internal/inbox"
)

// RetryStore reports the results of retries and replays.
type RetryStore interface {
	// JobOutcomes returns the outcome of each job. The outcome is nil for a job that neither retries nor replays.
	JobOutcomes(ctx context.Context, jobs []inbox.Job) ([]*inbox.JobOutcome, error)
	// DeliveryHold returns the obstacle that blocks a delivery's next attempt.
	DeliveryHold(ctx context.Context, id inbox.DeliveryID) (inbox.DeliveryHold, error)
}

// showJobs converts jobs for a response and adds their outcomes.
func (s *server) showJobs(ctx context.Context, jobs ...inbox.Job) ([]Job, error) {
	shown := make([]Job, len(jobs))
	for i := range jobs {
		shown[i] = showJob(&jobs[i])
	}
	outcomes, err := s.cfg.Store.JobOutcomes(ctx, jobs)
	for i, o := range outcomes {
		if o != nil {
			shown[i].Outcome = s.showJobOutcome(o, within(ctx))
		}
	}
	return shown, err
}

// showJobOutcome omits problems outside the caller's reach. A user's scope may have been reduced since the user
// created the job.
func (s *server) showJobOutcome(o *inbox.JobOutcome, reach *inbox.Reach) *JobOutcome {
	shown := &JobOutcome{
		Delivered: o.Delivered, Failed: o.Failed, Parked: o.Parked, Pending: o.Pending, Held: o.Held,
		MarkedDone: o.MarkedDone, Discarded: o.Discarded, Expired: o.Expired, Uncounted: o.Uncounted,
		Superseded:         o.Superseded,
		FirstAttemptFailed: o.FirstAttemptFailed, CountedAt: someTime(o.CountedAt), Problems: []JobProblem{},
	}
	for _, p := range o.Problems {
		if reach.Handler(p.Example.Handler) && reach.Source(p.SourceID) {
			shown.Problems = append(shown.Problems, JobProblem{
				Obstacle: string(p.Obstacle), Handler: p.Handler, Deliveries: p.Deliveries, Example: p.Example.String(),
				Error: some(p.Error), ResponseStatus: some(p.ResponseStatus),
				ResponseBody: some(s.showAnswer(p.Example.Handler, p.ResponseBody)),
			})
		}
	}
	return shown
}

// showHold returns nil if nothing blocks the delivery.
func (s *server) showHold(ctx context.Context, id inbox.DeliveryID) (*Hold, error) {
	hold, err := s.cfg.Store.DeliveryHold(ctx, id)
	if err != nil || hold.Obstacle == "" {
		return nil, err
	}
	return &Hold{Obstacle: string(hold.Obstacle), Error: some(hold.Error)}, nil
}
