package leader

import (
	"context"
	"errors"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
)

const earlyPage = 5000

// retryEarly starts the early attempts of the handlers with pass_rejected.
func (l *Leader) retryEarly(ctx context.Context) (wait time.Duration, failed error) {
	wait = retries.SampleEvery
	for h := range l.early.All(ctx, l.cfg.Snapshots.Current().Handlers) {
		if !h.PassRejected || h.Paused {
			continue
		}
		n, err := l.cfg.Store.RetryEarly(ctx, h.ID, earlyPage)
		failed = errors.Join(failed, err)
		if n >= earlyPage {
			wait = leaderTurn
		}
	}
	return wait, failed
}
