package ingest

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// slowQuarantine takes 100 ms for a commit, and keeps the size of each.
type slowQuarantine struct {
	QuarantineStore
	commits []int
}

func (q *slowQuarantine) QuarantineDifferent(_ context.Context, batch ...inbox.Quarantined) error {
	time.Sleep(100 * time.Millisecond)
	q.commits = append(q.commits, len(batch))
	return nil
}

// With a commit for each, a flood would run out of time, and send the requests of all sources to the spool.
func TestDifferentBodiesShareCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &slowQuarantine{}
		cfg := Config{Quarantine: store}
		cfg.setDefaults()
		w := &differentWriter{cfg: &cfg, turn: make(chan struct{}, 1)}

		const requests = 1000
		var senders sync.WaitGroup
		for range requests {
			senders.Go(func() {
				if err := w.commit(t.Context(), make([]inbox.Quarantined, 1), time.After(2*time.Second)); err != nil {
					t.Errorf("commit = %v", err)
				}
			})
		}
		senders.Wait()

		stored := 0
		for _, n := range store.commits {
			stored += n
		}
		if stored != requests || slices.Max(store.commits) > cfg.BatchRows {
			t.Errorf("the commits had %v records, want %d in all and at most %d each", store.commits, requests, cfg.BatchRows)
		}
	})
}
