package api

import (
	"context"
	"math"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Every job that sends deliveries again passes checkJob, whichever command or page has asked for it.

// countTime limits how long counting delays the start of a job, unless a refusal depends on the count.
const countTime = 2 * time.Second

// checkJob returns a job's dry run, and sets its total if it could count to the end. If the request leaves the handlers
// open, it refuses a job that would send late events, or repeat the work of several handlers.
func (s *server) checkJob(ctx context.Context, asked *NewJob, job *inbox.Job) (JobPlan, error) {
	isBroad := !job.NamesHandlers() && !or(asked.AllHandlers, false) && !or(asked.Filter.All, false)
	asksForLate := job.Filter.LastClass == inbox.ClassLate || job.Filter.ErrorClass == inbox.ClassLate
	guardsLate := isBroad && !asksForLate
	guardsReach := isBroad && job.RepeatsWork()

	counting := *job
	if guardsLate {
		counting.PlanTime = math.MaxInt64 // a late event must not hide behind the time limit
	}
	late, err := s.lateInJob(ctx, counting)
	if err != nil && guardsLate {
		return JobPlan{}, err
	}
	sendsLate := guardsLate && len(late) > 0

	needsPlan := or(asked.DryRun, false) || sendsLate || guardsReach
	counting.PlanTime = countTime
	if needsPlan {
		counting.PlanTime = 0
	}
	plan, err := s.planJob(ctx, &counting)
	if err != nil && needsPlan {
		return plan, err
	}
	plan.Late = late
	if err == nil && plan.AtLeast == nil {
		job.Total = int64(plan.Deliveries)
	}

	switch {
	case sendsLate:
		return plan, s.refuseLate(ctx, job, &plan)
	case guardsReach:
		return plan, s.checkReach(ctx, job, &plan)
	}
	return plan, nil
}

// checkReach refuses a replay that would reach several handlers.
func (s *server) checkReach(ctx context.Context, job *inbox.Job, plan *JobPlan) error {
	registered, err := s.cfg.Store.Handlers(ctx)
	if err != nil {
		return err
	}
	why := job.ReachesSeveral(plan.Handlers, or(plan.AtLeast, false), registered)
	if why == "" {
		return nil
	}
	return &apiError{
		kind: ProblemConflict, detail: why, plan: plan, override: inbox.OverrideAllHandlers,
		hint: `Name the handlers in filter.handler or in handlers. To send to all of them, add "all_handlers": true.`,
	}
}
