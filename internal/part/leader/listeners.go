package leader

import "context"

// ListenerStore removes listeners whose clients have stopped polling.
type ListenerStore interface {
	ExpireListeners(ctx context.Context) (expired int, err error)
}

func (l *Leader) expireListeners(ctx context.Context) error {
	if l.cfg.Listeners == nil {
		return nil
	}
	expired, err := l.cfg.Listeners.ExpireListeners(ctx)
	if expired > 0 {
		l.cfg.Logger.Info().Int("listeners", expired).Msg("removed listeners that stopped polling")
	}
	return err
}
