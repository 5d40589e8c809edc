package jobs

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/meter"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// Store is the database interface that Runner uses.
type Store interface {
	// RunningJobs returns the jobs that have not finished.
	RunningJobs(ctx context.Context) ([]inbox.Job, error)
	// SelectForJob returns approximately limit of the job's next deliveries.
	SelectForJob(ctx context.Context, j *inbox.Job, limit int) (inbox.JobSelection, error)
	// MoveForJob acts on a page and advances the job's cursor, atomically. It returns ErrConflict if the job has changed
	// since it was read, and ErrRefused if the database rejects a row of the page.
	MoveForJob(ctx context.Context, j *inbox.Job, page inbox.JobPage) (moved int, err error)
	// FailJob marks a job as failed, with the reason.
	FailJob(ctx context.Context, id int64, why string) error
	// JobRooms returns how many deliveries may be added to each handler. For a paused handler, that is most.
	JobRooms(ctx context.Context, handlers []int64, most int) ([]inbox.JobRoom, error)
}

// Timing and size limits for jobs.
const (
	jobPage    = 500              // deliveries per transaction; small, so that row locks are brief
	jobTimeout = 30 * time.Second // for one page of one job
)

// The poll intervals of a Runner.
const (
	JobPoll  = time.Second
	RoomPoll = 50 * time.Millisecond // while handlers have no room
)

// Config configures a Runner. All fields except Logger are required.
type Config struct {
	Store      Store
	Leading    func() bool // reports whether this instance is the leader
	Ready      func()      // called after deliveries may have become PENDING
	Registerer prometheus.Registerer
	Logger     zerolog.Logger

	// DiscardOrphans discards a page of the deliveries of deleted handlers, and returns how many.
	DiscardOrphans func(context.Context) (int, error)
}

// Runner runs bulk operations while this instance is the leader. It processes one page of each job, and then pauses for
// as long as that took, which leaves half of the database's time for other work. A job's progress is committed with
// each page. So it is safe for two leaders to overlap, and a new leader continues where a killed one stopped.
type Runner struct {
	cfg     Config
	working map[int64]*jobWork // by job id

	running    prometheus.Gauge
	deliveries *prometheus.CounterVec
}

// jobWork is the part of a job's selection that has not been processed yet.
type jobWork struct {
	inbox.JobSelection
	cursor   int64 // the job's cursor at the start of the selection, which is invalid if they differ
	pageSize int   // in messages; reduced after a page fails
}

// NewRunner creates a Runner and registers its metrics.
func NewRunner(cfg Config) *Runner {
	j := &Runner{cfg: cfg, working: make(map[int64]*jobWork)}
	j.running = meter.Gauge(cfg.Registerer, "inboxd_jobs", "Running jobs. Reported only by the leader.")
	j.deliveries = meter.CounterVec(cfg.Registerer, "inboxd_job_deliveries_total",
		"Deliveries that jobs changed (moved), or skipped because they had already changed or the database "+
			"rejected them.", "action", "result")
	return j
}

// Run runs jobs until ctx is done.
func (j *Runner) Run(ctx context.Context) error {
	reset := func() { j.running.Set(0); clear(j.working) }
	periodic.Lead(ctx, j.cfg.Logger, j.cfg.Leading, reset, periodic.Task{Name: "jobs", Step: j.turn})
	return nil
}

// Turn runs one turn of a Runner that isn't running, and returns how long it would pause. Turn and Selections are for
// tests. They aren't methods, because leader.Jobs and processor.Jobs would make those public.
func Turn(ctx context.Context, j *Runner) (time.Duration, error) { return j.turn(ctx) }

// Selections returns the number of jobs whose selection j remembers. Don't call it during a turn.
func Selections(j *Runner) int { return len(j.working) }

// turn processes one page of each job, and returns how long to pause.
func (j *Runner) turn(ctx context.Context) (time.Duration, error) {
	started := time.Now()
	read, cancel := context.WithTimeout(ctx, jobTimeout)
	jobs, err := j.cfg.Store.RunningJobs(read)
	cancel()
	if err != nil {
		return JobPoll, err
	}
	j.running.Set(float64(len(jobs)))
	for id := range j.working {
		if !slices.ContainsFunc(jobs, func(job inbox.Job) bool { return job.ID == id }) {
			delete(j.working, id)
		}
	}
	rest, busy := JobPoll, false
	for i := range jobs {
		if ctx.Err() != nil {
			break
		}
		if jobs[i].Wait > 0 {
			rest = min(rest, jobs[i].Wait)
			continue
		}
		switch acted, failure := j.page(ctx, &jobs[i]); {
		case failure != nil:
			err = errors.Join(err, failure)
		case acted:
			busy = true
		default:
			rest = min(rest, RoomPoll)
		}
	}
	switch {
	case err != nil:
		return JobPoll, err
	case busy:
		return min(rest, time.Since(started)), nil
	}
	return rest, nil
}

// page processes the next page of a job. It returns false if the job has to wait, as for room at its handlers.
func (j *Runner) page(ctx context.Context, job *inbox.Job) (acted bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, jobTimeout)
	defer cancel()
	if job.Broken {
		return true, j.cfg.Store.FailJob(ctx, job.ID, "The leader can't read the job's filter, because a newer release "+
			"wrote it, or because the leader lacks the key that encrypted it. Create the job again when all instances run "+
			"the same release with the same INBOXD_SECRET_KEYS.")
	}
	work := j.working[job.ID]
	if work == nil || work.cursor != job.Cursor {
		selection, err := j.cfg.Store.SelectForJob(ctx, job, jobPage)
		if err != nil {
			return false, err
		}
		if selection.AwaitsOrphans { // the leader's own task may not run for seconds
			discarded, err := j.cfg.DiscardOrphans(ctx)
			return discarded > 0, err
		}
		work = &jobWork{JobSelection: selection, cursor: job.Cursor, pageSize: jobPage}
		j.working[job.ID] = work
	}
	n, err := j.fitting(ctx, job, work)
	if err != nil {
		return false, err
	}
	if n == 0 && len(work.Messages) > 0 {
		return false, nil
	}
	page := inbox.JobPage{Messages: work.Messages[:n], Cursor: work.Next}
	if n < len(work.Messages) {
		page.Cursor = cursorAfter(job, page.Messages)
	}
	page.Changed = passedBy(work.Changed, job.Cursor, page.Cursor)
	page.NewMatches = passedBy(work.NewMatches, job.Cursor, page.Cursor)
	moved, err := j.cfg.Store.MoveForJob(ctx, job, page)
	if errors.Is(err, inbox.ErrRefused) && n == 1 {
		j.cfg.Logger.Error().Err(err).Int64("job", job.ID).Int64("message", page.Messages[0].ID).
			Msg("a job skips a message that the database rejects")
		page.Refused = "The database refused message " + inbox.FormatMessage(page.Messages[0].ID) +
			", which was skipped. See the server's log for details."
		moved, err = j.cfg.Store.MoveForJob(ctx, job, page)
	}
	if err != nil {
		delete(j.working, job.ID)
		if errors.Is(err, inbox.ErrConflict) {
			return true, nil // the job was cancelled, or another leader is running it
		}
		if n > 1 {
			// Halve the page to isolate the rejected message, or to find a size that finishes within the timeout.
			work.pageSize = n / 2
			j.working[job.ID] = work
			if errors.Is(err, inbox.ErrRefused) {
				return true, nil
			}
		}
		return false, err
	}
	j.done(job, page, moved)
	work.Messages = work.Messages[n:]
	work.cursor = page.Cursor
	work.pageSize = min(2*work.pageSize, jobPage)
	if len(work.Messages) == 0 {
		delete(j.working, job.ID)
	}
	return true, nil
}

// cursorAfter returns the job's cursor after some messages. Those that readAhead has postponed don't move it back.
func cursorAfter(job *inbox.Job, messages []inbox.JobMessage) int64 {
	if !job.Filter.OldestFirst {
		return messages[len(messages)-1].ID
	}
	cursor := job.Cursor
	for _, m := range messages {
		cursor = max(cursor, m.ID)
	}
	return cursor
}

func (j *Runner) done(job *inbox.Job, page inbox.JobPage, moved int) {
	selected := len(page.Changed)
	for _, m := range page.Messages {
		selected += len(m.Items)
	}
	j.deliveries.WithLabelValues(string(job.Action), "moved").Add(float64(moved))
	j.deliveries.WithLabelValues(string(job.Action), "skipped").Add(float64(selected - moved))
	if moved > 0 { // finishing a delivery can also unblock its ordering key
		j.cfg.Ready()
	}
	if page.Cursor == 0 {
		j.cfg.Logger.Info().Int64("job", job.ID).Msg("a job is done")
	}
}

// needsRoom reports whether a job waits for room at its handlers. The repair of an order doesn't. It is small, and the
// messages of a key are spaced only if they wait in their lane together.
func needsRoom(job *inbox.Job) bool {
	makesWork := job.Action == inbox.JobRetry || job.Action == inbox.JobReplay
	return makesWork && !isRepair(job)
}

// isRepair reports whether a job has the filter of orderbreak.RepairFilter.
func isRepair(job *inbox.Job) bool {
	return job.Action == inbox.JobReplay && job.Targets == nil && slices.Contains(job.Filter.Also, inbox.Discarded)
}

// fitting returns how many of the selected messages go into the next page. The page is limited to one second's worth
// of the job's rate, and by the room at each handler.
func (j *Runner) fitting(ctx context.Context, job *inbox.Job, work *jobWork) (int, error) {
	most := jobPage
	if job.Pace > 0 {
		most = min(most, job.Pace)
	}
	room := make(map[int64]int)
	if needsRoom(job) {
		var handlers []int64
		for _, m := range work.Messages {
			for _, item := range m.Items {
				if _, ok := room[item.HandlerID]; !ok {
					room[item.HandlerID] = 0
					handlers = append(handlers, item.HandlerID)
				}
			}
		}
		if len(handlers) > 0 {
			rooms, err := j.cfg.Store.JobRooms(ctx, handlers, jobPage)
			if err != nil {
				return 0, err
			}
			for _, r := range rooms {
				room[r.HandlerID] = r.Room
				// A handler with an open breaker never frees room, which would stall the job for all its handlers. A retry doesn't
				// add to that handler's backlog, so let it continue.
				if r.BreakerOpen && job.Action == inbox.JobRetry {
					room[r.HandlerID] = jobPage
				}
			}
		}
	}
	n := 0
	for i, m := range work.Messages[:min(work.pageSize, len(work.Messages))] {
		for _, item := range m.Items {
			if left, limited := room[item.HandlerID]; limited && left <= 0 {
				return i, nil
			} else if limited {
				room[item.HandlerID] = left - 1
			}
		}
		// A message is never split, so a page may exceed its size by the deliveries of one message.
		n += len(m.Items)
		if n >= most {
			return i + 1, nil
		}
	}
	return min(work.pageSize, len(work.Messages)), nil
}
