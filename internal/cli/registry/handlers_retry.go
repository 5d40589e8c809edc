package registry

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/messages"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// longestHeadStart limits how long a resume waits for its retry job, which needs a leader.
	longestHeadStart = 30 * time.Second
	headStartPoll    = 100 * time.Millisecond
)

// retryFlag is for commands after which a handler may accept deliveries that failed before.
type retryFlag struct {
	Retry bool `help:"Also retry the handler's failed and parked deliveries immediately."`
	messages.WaitFlags
}

// retryFailed retries the handler's failed deliveries if --retry is set. Otherwise, if there are any, it prints the
// command that retries them.
func (cmd *handlerCommand) retryFailed(ctx context.Context, c *cli.IO, flag retryFlag, reason *string) error {
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	if !flag.Retry {
		messages.HintFailed(ctx, c, api, client.JobFilter{Handler: &cmd.Name})
		return nil
	}
	job, err := cmd.startRetry(ctx, c, api, reason)
	if err != nil {
		return err
	}
	return cmd.awaitRetry(ctx, c, flag, job)
}

func (cmd *handlerCommand) startRetry(
	ctx context.Context, c *cli.IO, api *client.Client, reason *string,
) (client.Job, error) {
	retry := client.NewJob{
		Action: client.NewJobActionRetry, Filter: client.JobFilter{Handler: &cmd.Name, Failed: new(true)}, Reason: reason,
	}
	job, err := client.Read[client.Job](api.CreateJob(ctx, retry))
	if err != nil {
		return job, err
	}
	fmt.Fprintf(c.Err, "Job %s retries its failed and parked deliveries: inboxd jobs get %[1]s\n", job.ID)
	messages.HintLate(c, job.Late)
	messages.HintOrder(c, job.MayOverwrite)
	return job, nil
}

func (cmd *handlerCommand) awaitRetry(ctx context.Context, c *cli.IO, flag retryFlag, job client.Job) error {
	api, err := cmd.Connect()
	if err != nil {
		return err
	}
	return flag.AwaitJob(ctx, c, job, messages.JobReader(ctx, api, job.ID))
}

// retryWhilePaused puts the failed deliveries of a paused, ordered handler back into their lanes. After the resume, the
// newer messages that have been waiting would overtake them. It returns nil if it has created no job. It ignores
// errors, because the resume must not depend on it, and the usual retry reports them.
func (cmd *handlerCommand) retryWhilePaused(
	ctx context.Context, c *cli.IO, api *client.Client, reason *string,
) *client.Job {
	h, err := client.Read[client.HandlerView](api.GetHandler(ctx, cmd.Name))
	if err != nil || !h.Paused || string(h.Ordering) == string(inbox.OrderingNone) {
		return nil
	}
	job, err := cmd.startRetry(ctx, c, api, reason)
	if err != nil {
		return nil
	}
	fmt.Fprintf(c.Err, "%s stays paused until that job has ended, for up to %s, so that its order is kept.\n",
		cmd.Name, longestHeadStart)
	ctx, cancel := context.WithTimeout(ctx, longestHeadStart)
	defer cancel()
	read := messages.JobReader(ctx, api, job.ID)
	for now, err := read(); err == nil && now.Status == client.JobRunning; now, err = read() {
		time.Sleep(headStartPoll)
	}
	return &job
}
