package api

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// countTime limits how long counting delays the start of a job.
const countTime = 2 * time.Second

// countJob runs a short dry run of a job that is about to start, and sets the job's total if it could count to the end.
// It ignores errors, because the job must not depend on it.
func (s *server) countJob(ctx context.Context, job *inbox.Job) JobPlan {
	dry := *job
	dry.PlanTime = countTime
	plan, err := s.planJob(ctx, &dry)
	if err == nil && plan.AtLeast == nil {
		job.Total = int64(plan.Deliveries)
	}
	return plan
}
