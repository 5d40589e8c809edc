package gateway

import (
	"context"
	"time"
)

// jumpCheckInterval is how often an instance checks whether the database's sequences have jumped after a recovery.
const jumpCheckInterval = 5 * time.Second

// reportJumps logs these jumps and sends notices about them, until ctx is done. Only one instance reports each jump.
func (g *Gateway) reportJumps(ctx context.Context) error {
	ticker := time.NewTicker(jumpCheckInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		timeout, cancel := context.WithTimeout(ctx, jumpCheckInterval)
		// The notice needs a current snapshot to be routed to its handlers. The readiness check reports database errors.
		if g.snapshots.Refresh(timeout) == nil {
			notices, err := g.db.ReportJumps(timeout)
			if err != nil && ctx.Err() == nil {
				g.cfg.Log.Warn().Err(err).Msg("can't check whether the database was recovered")
			}
			for _, notice := range notices {
				g.cfg.Log.Warn().Msg(notice.Text)
			}
		}
		cancel()
	}
}
