package erasure

import (
	"context"
	"errors"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// Store is the database interface that Runner uses.
type Store interface {
	// RunningErasures returns the numbers of the erasures that have not finished.
	RunningErasures(ctx context.Context) ([]int64, error)
	// AdvanceErasure runs the next step of an erasure atomically, and returns the erasure's new state.
	AdvanceErasure(ctx context.Context, id int64) (inbox.Erasure, error)
}

// poll is the poll interval while no erasure is running, and the pause after a failed step.
const poll = 2 * time.Second

// stepTimeout limits one step of one erasure.
const stepTimeout = 30 * time.Second

// Runner runs erasures while this instance is the leader. Like the runner of jobs, it runs one step of each, and
// then pauses for as long as that took. All fields except Logger are required.
type Runner struct {
	Store   Store
	Leading func() bool // reports whether this instance is the leader
	Ready   func()      // called after deliveries may have become PENDING
	Logger  zerolog.Logger
}

// Run runs erasures until ctx is done.
func (e *Runner) Run(ctx context.Context) error {
	periodic.Lead(ctx, e.Logger, e.Leading, nil, periodic.Task{Name: "erasures", Step: e.turn})
	return nil
}

// turn runs one step of each erasure, and returns how long to pause.
func (e *Runner) turn(ctx context.Context) (time.Duration, error) {
	started := time.Now()
	read, cancel := context.WithTimeout(ctx, stepTimeout)
	running, err := e.Store.RunningErasures(read)
	cancel()
	advanced := false
	for _, id := range running {
		stepped, failure := e.step(ctx, id)
		advanced = advanced || stepped
		err = errors.Join(err, failure)
	}
	if !advanced {
		return poll, err
	}
	return time.Since(started), err
}

// step reports whether the erasure has advanced.
func (e *Runner) step(ctx context.Context, id int64) (bool, error) {
	limited, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	erasure, err := e.Store.AdvanceErasure(limited, id)
	if err != nil {
		return false, err
	}
	if erasure.Discarded > 0 { // a discard can unblock an ordering key
		e.Ready()
	}
	switch {
	case erasure.Status == inbox.JobRunning && (erasure.Error == waitsForSpool || erasure.Error == waitsForIndexing):
		return false, nil
	case erasure.Status == inbox.JobFailed:
		e.Logger.Error().Int64("erasure", id).Str("error", erasure.Error).Msg("an erasure has failed")
	case erasure.Status == inbox.JobEnded && erasure.Left > 0:
		e.Logger.Warn().Int64("erasure", id).Int64("erased", erasure.Erased).Int64("left", erasure.Left).
			Msg("an erasure has left messages that have unfinished deliveries")
	case erasure.Status == inbox.JobEnded && len(erasure.LeftRequests) > 0:
		e.Logger.Warn().Int64("erasure", id).Int64("erased", erasure.Erased).Int("left", len(erasure.LeftRequests)).
			Msg("an erasure has left quarantined requests that contain its text or key")
	case erasure.Status == inbox.JobEnded && erasure.NewMatches+erasure.Skipped > 0:
		e.Logger.Warn().Int64("erasure", id).Int64("erased", erasure.Erased).Int64("new_matches", erasure.NewMatches).
			Int64("skipped", erasure.Skipped).Msg("an erasure has left what had changed since its dry run")
	case erasure.Status == inbox.JobEnded && erasure.Unsearched > 0:
		e.Logger.Warn().Int64("erasure", id).Int64("erased", erasure.Erased).Int64("unsearched", erasure.Unsearched).
			Msg("an erasure is done, but couldn't search all bodies")
	case erasure.Status == inbox.JobEnded:
		e.Logger.Info().Int64("erasure", id).Int64("erased", erasure.Erased).Msg("an erasure is done")
	}
	return true, nil
}
