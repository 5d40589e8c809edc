package messages

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
)

// outcomeText lists the nonzero counts, with the same wording as the web console.
func outcomeText(o *client.JobOutcome) string {
	if o == nil {
		return "-"
	}
	var parts []string
	for _, part := range []struct {
		count int64
		words string
	}{
		{o.Delivered, "delivered"},
		{o.Failed, "failed again and will be retried"},
		{o.Parked, "failed again and parked"},
		{o.Pending, "in progress"},
		{o.Held, "not attempted"},
		{o.MarkedDone, "marked as delivered"},
		{o.Superseded, "superseded"},
		{o.Discarded - o.Superseded, "discarded"},
		{o.Expired, "removed by retention"},
		{o.Uncounted, "not counted yet"},
	} {
		if part.count > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", part.count, part.words))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "no deliveries")
}

// allDelivered reports whether the handlers accepted every delivery in its first attempt, unless it was superseded.
func allDelivered(o *client.JobOutcome) bool {
	discarded := o.Discarded - o.Superseded
	return o.FirstAttemptFailed+o.Failed+o.Parked+o.Pending+o.Held+o.MarkedDone+discarded+o.Expired+o.Uncounted == 0
}

// writeLeft says how many deliveries a job that has stopped early didn't reach.
func writeLeft(w io.Writer, job client.Job) {
	stopped := job.Status == client.JobCancelled || job.Status == client.JobFailed
	if stopped && job.Total != nil && *job.Total > job.Selected {
		fmt.Fprintf(w, "The job stopped before %d of its %d deliveries, and left them unchanged.\n",
			*job.Total-job.Selected, *job.Total)
	}
}

// writeProblems explains what was not delivered, with the handlers' responses.
func writeProblems(w io.Writer, o *client.JobOutcome) {
	if o == nil {
		return
	}
	for _, p := range o.Problems {
		state, advice := "failed again", ""
		switch inbox.Obstacle(p.Obstacle) {
		case inbox.ObstaclePaused:
			state, advice = "not attempted, the handler is paused", "inboxd handlers resume "+p.Handler
		case inbox.ObstacleOrderingKey:
			state = "not attempted, an earlier message of the ordering key has failed"
			advice = "inboxd handlers blocked " + p.Handler
		case inbox.ObstacleBreaker:
			state, advice = "not attempted, the handler's breaker is open", "inboxd handlers ping "+p.Handler
		}
		if cli.OrDash(p.Error) != "" {
			state += ": " + attemptDetail(*p.Error, nil, string(cli.OrDash(p.ResponseBody))).String()
		}
		fmt.Fprintf(w, "%d at %s %s\n    %s\n", p.Deliveries, p.Handler, state,
			cmp.Or(advice, "inboxd deliveries get "+p.Example))
	}
	if later := o.FirstAttemptFailed - o.Failed - o.Parked; later > 0 {
		fmt.Fprintf(w, "%d of the finished deliveries had failed again before they finished.\n", later)
	}
}

// addDelivery adds one delivery to a job outcome. before is the delivery at the time it was retried or replayed.
func addDelivery(o *client.JobOutcome, before client.Delivery, now client.DeliveryDetail) {
	problem := client.JobProblem{Handler: now.Delivery.Handler, Deliveries: 1, Example: before.ID}
	for _, a := range now.Attempts {
		if a.ReplayNo == before.ReplayNo && a.ClaimSeq > before.ClaimSeq && !a.Stale {
			problem.Error = &a.Error
			problem.ResponseBody = &a.ResponseBody
		}
	}
	failed := problem.Error != nil
	if failed {
		o.FirstAttemptFailed++
	}
	for _, end := range now.Outcomes {
		switch {
		case end.ReplayNo != before.ReplayNo:
			continue
		case end.Result == client.DeliveryStatusDISCARDED:
			o.Discarded++
		case end.Duration == nil && end.ResponseStatus == nil:
			o.MarkedDone++
		default:
			o.Delivered++
		}
		return
	}
	switch {
	case failed && now.Delivery.Status == client.DeliveryStatusMANUALREQUIRED:
		o.Parked++
	case failed && now.Delivery.Status == client.DeliveryStatusFAILED:
		o.Failed++
	case failed && now.Delivery.ClaimSeq > before.ClaimSeq && now.Delivery.RetryCount > 0:
		o.Failed++ // its next attempt is in flight
	case now.Hold != nil:
		o.Held++
		problem.Obstacle = now.Hold.Obstacle
		problem.Error = now.Hold.Error
		problem.ResponseBody = nil
	default:
		// This includes a delivery that has just failed. The API reads a delivery before its attempts, so the two may
		// disagree until the next poll.
		o.Pending++
		return
	}
	for i, p := range o.Problems {
		if p.Handler == problem.Handler && p.Obstacle == problem.Obstacle &&
			cli.OrDash(p.Error) == cli.OrDash(problem.Error) {
			o.Problems[i].Deliveries++
			return
		}
	}
	o.Problems = append(o.Problems, problem)
}
