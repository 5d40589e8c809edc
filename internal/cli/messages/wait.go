package messages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// WaitFlags are the flags of every command that retries or replays.
type WaitFlags struct {
	Wait bool `help:"Wait for the first new attempt of each delivery. Exits with status 1 unless all of them succeed."`

	WaitTimeout time.Duration `default:"15m" help:"With --wait, stop waiting after this long without progress; 0 waits forever."`
}

const (
	pollInterval   = 500 * time.Millisecond // how often progress is polled
	reportInterval = 10 * time.Second       // how often it is printed if the output is not a terminal
)

var errNoProgress = errors.New("nothing has changed within --wait-timeout; inboxd doctor may show why")

// follow calls poll until it reports done, and prints its progress to standard error. It returns errNoProgress if the
// progress doesn't change within timeout. A timeout of 0 means no limit.
func follow(
	ctx context.Context, c *cli.IO, timeout time.Duration, poll func() (progress string, done bool, err error),
) error {
	terminal := cli.IsTerminal(c.Err)
	if terminal {
		defer fmt.Fprint(c.Err, "\r\x1b[K")
	}
	last := ""
	changed := time.Now()
	reported := time.Now()
	for {
		progress, done, err := poll()
		if err != nil || done {
			return err
		}
		if progress != last {
			last = progress
			changed = time.Now()
		} else if timeout > 0 && time.Since(changed) > timeout {
			return fmt.Errorf("%s: %w", progress, errNoProgress)
		}
		if terminal {
			fmt.Fprintf(c.Err, "\r%.79s\x1b[K", progress) // a line that wraps can't be overwritten
		} else if time.Since(reported) >= reportInterval {
			reported = time.Now()
			fmt.Fprintln(c.Err, progress)
		}
		if !periodic.Sleep(ctx, pollInterval) {
			return ctx.Err()
		}
	}
}

// followJob waits for a job to end and, with --wait, for the first attempts. A timeout doesn't stop the job.
func (f WaitFlags) followJob(
	ctx context.Context, c *cli.IO, job client.Job, read func() (client.Job, error),
) (client.Job, error) {
	var timeout time.Duration
	if f.Wait {
		timeout = f.WaitTimeout
	}
	err := follow(ctx, c, timeout, func() (string, bool, error) {
		next, err := read()
		if err != nil {
			return "", false, err
		}
		job = next
		o, ended := job.Outcome, job.Status != client.JobRunning
		if !f.Wait || o == nil { // only a retry or a replay has an outcome
			return progressLine(job), ended, nil
		}
		// A replay stops at an open breaker until the handler recovers.
		ended = ended || (job.Action == client.JobActionReplay && slices.ContainsFunc(o.Problems,
			func(p client.JobProblem) bool { return p.Obstacle == string(inbox.ObstacleBreaker) }))
		return progressLine(job), ended && o.Pending+o.Uncounted == 0, nil
	})
	if err != nil {
		return job, fmt.Errorf("job %s was created and continues, see `inboxd jobs get %[1]s`: %w", job.ID, err)
	}
	return job, nil
}

// JobReader returns a function that fetches the job from the API.
func JobReader(ctx context.Context, api *client.Client, id string) func() (client.Job, error) {
	return func() (client.Job, error) { return client.Read[client.Job](api.GetJob(ctx, id)) }
}

// jobStatus returns the exit status of a command that has followed a job.
func (f WaitFlags) jobStatus(job client.Job) error {
	stopped := job.Status == client.JobFailed || job.Status == client.JobCancelled
	if stopped || (f.Wait && job.Outcome != nil && !allDelivered(job.Outcome)) {
		return cli.ExitError(1)
	}
	return nil
}

// AwaitJob implements --wait for commands that use standard output for another result. It prints to standard error.
func (f WaitFlags) AwaitJob(ctx context.Context, c *cli.IO, job client.Job, read func() (client.Job, error)) error {
	if !f.Wait {
		return nil
	}
	job, err := f.followJob(ctx, c, job, read)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.Err, "Job %s is %s: %s.\n", job.ID, job.Status, outcomeText(job.Outcome))
	if job.Error != nil {
		fmt.Fprintln(c.Err, cli.OrDash(job.Error))
	}
	writeProblems(c.Err, job.Outcome)
	return f.jobStatus(job)
}

// progressLine shows a job's progress as a bar.
func progressLine(job client.Job) string {
	const width = 20
	full := int(width * job.Progress)
	counts := fmt.Sprintf("%d moved", job.Moved)
	if job.Outcome != nil {
		counts = outcomeText(job.Outcome)
	}
	return fmt.Sprintf("Job %s [%s%s] %s, %s, %d skipped", job.ID, strings.Repeat("#", full),
		strings.Repeat(".", width-full), cli.Percent(job.Progress), counts, job.Skipped)
}

// awaitDeliveries waits for the first attempt of each delivery, and prints the outcome. It takes the deliveries as
// they were when retried or replayed, and returns their new state. The error is an ExitError if any was not delivered.
func (f WaitFlags) awaitDeliveries(
	ctx context.Context, c *cli.IO, api *client.Client, deliveries []client.Delivery,
) ([]client.Delivery, error) {
	var outcome client.JobOutcome
	now := slices.Clone(deliveries)
	next := 0
	err := follow(ctx, c, f.WaitTimeout, func() (string, bool, error) {
		for ; next < len(deliveries); next++ {
			detail, err := readDetail(ctx, api, deliveries[next].ID)
			if err != nil {
				return "", false, err
			}
			counted := outcome
			addDelivery(&counted, deliveries[next], detail)
			if counted.Pending > 0 {
				counted.Pending = int64(len(deliveries) - next)
				return outcomeText(&counted), false, nil
			}
			outcome = counted
			now[next] = detail.Delivery
		}
		return "", true, nil
	})
	if err != nil {
		return now, fmt.Errorf("wait for the deliveries, which stay queued: %w", err)
	}
	fmt.Fprintf(c.Err, "Outcome: %s.\n", outcomeText(&outcome))
	writeProblems(c.Err, &outcome)
	if !allDelivered(&outcome) {
		return now, cli.ExitError(1)
	}
	return now, nil
}

// readDetail fetches a delivery. The server reads its status before its outcomes, so a delivery that has finished in
// between is fetched again.
func readDetail(ctx context.Context, api *client.Client, id string) (client.DeliveryDetail, error) {
	d, err := client.Read[client.DeliveryDetail](api.GetDelivery(ctx, id))
	if slices.ContainsFunc(d.Outcomes, func(o client.Outcome) bool {
		return o.ReplayNo == d.Delivery.ReplayNo && o.Result != d.Delivery.Status
	}) {
		return client.Read[client.DeliveryDetail](api.GetDelivery(ctx, id))
	}
	return d, err
}

// awaitMessages waits for the first attempts of newly stored messages. An UNROUTED message counts as a failure.
func (f WaitFlags) awaitMessages(ctx context.Context, c *cli.IO, api *client.Client, numbers []string) error {
	var (
		deliveries []client.Delivery
		unrouted   int
	)
	for _, number := range numbers {
		head, err := client.Read[client.MessageHead](api.GetMessageHead(ctx, number))
		if err != nil {
			return err
		}
		if head.Message.Status == client.StatusUNROUTED {
			unrouted++
		}
		for _, d := range head.Deliveries {
			deliveries = append(deliveries, client.Delivery{ID: d.ID, ReplayNo: d.ReplayNo})
		}
	}
	_, err := f.awaitDeliveries(ctx, c, api, deliveries)
	if unrouted > 0 && err == nil {
		err = cli.ExitError(1)
	}
	if unrouted > 0 {
		fmt.Fprintf(c.Err, "%d reached no handler: inboxd messages list --status UNROUTED\n", unrouted)
	}
	return err
}

// AwaitStoredJob is like AwaitJob, for commands that access the database directly.
func (f WaitFlags) AwaitStoredJob(ctx context.Context, c *cli.IO, db *postgres.DB, id int64) error {
	job := client.Job{ID: fmt.Sprint(id), Action: client.JobActionReplay}
	return f.AwaitJob(ctx, c, job, func() (client.Job, error) {
		j, err := db.Job(ctx, id)
		if err != nil {
			return job, err
		}
		outcomes, err := db.JobOutcomes(ctx, []inbox.Job{j})
		if err != nil {
			return job, err
		}
		o := outcomes[0]
		job.Status = client.JobStatus(j.Status)
		job.Progress = j.Progress()
		job.Moved = j.Moved
		job.Skipped = j.Skipped
		job.Outcome = &client.JobOutcome{
			Delivered: o.Delivered, Failed: o.Failed, Parked: o.Parked, Pending: o.Pending, Held: o.Held,
			MarkedDone: o.MarkedDone, Discarded: o.Discarded, Expired: o.Expired, Uncounted: o.Uncounted,
			FirstAttemptFailed: o.FirstAttemptFailed,
		}
		for _, p := range o.Problems {
			job.Outcome.Problems = append(job.Outcome.Problems, client.JobProblem{
				Obstacle: string(p.Obstacle), Handler: p.Handler, Deliveries: p.Deliveries, Example: p.Example.String(),
				Error: &p.Error, ResponseBody: new(string(p.ResponseBody)),
			})
		}
		if j.Error != "" {
			job.Error = &j.Error
		}
		return job, nil
	})
}
