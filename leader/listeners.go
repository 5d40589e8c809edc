package leader

import (
	"context"
	"time"
)

// ListenerStore removes listeners whose clients have stopped polling.
type ListenerStore interface {
	ExpireListeners(ctx context.Context) (expired int, err error)
}

const expireListenersEvery = time.Minute

// expireListeners removes expired listeners, if that is due.
func (l *Leader) expireListeners(ctx context.Context) error {
	if l.cfg.Listeners == nil || time.Now().Before(l.expireAt) {
		return nil
	}
	l.expireAt = time.Now().Add(expireListenersEvery)
	expired, err := l.cfg.Listeners.ExpireListeners(ctx)
	if expired > 0 {
		l.cfg.Logger.Info().Int("listeners", expired).Msg("removed listeners that stopped polling")
	}
	return err
}
