package gateway

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// jumpCheckInterval is how often an instance checks whether the database's sequences have jumped after a recovery.
const jumpCheckInterval = 5 * time.Second

// recoveryTask logs these jumps and sends a notice about each. Only one instance logs a jump, unless its report fails.
// Then each instance that tries logs it once.
func (g *Gateway) recoveryTask() periodic.Task {
	logged := map[string]bool{} // by the notice's id
	report := func(ctx context.Context) error {
		// The notice needs a current snapshot to be routed to its handlers.
		if err := g.snapshots.Refresh(ctx); err != nil {
			return err
		}
		notices, err := g.db.ReportJumps(ctx)
		for _, notice := range notices {
			if !logged[notice.ID] {
				logged[notice.ID] = true
				g.cfg.Log.Warn().Msg(notice.Text)
			}
		}
		return err
	}
	return periodic.Task{
		Name: "recovery", Delay: jumpCheckInterval, Every: jumpCheckInterval, Timeout: jumpCheckInterval, Do: report,
	}
}
