package health

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const keyPollEvery = 250 * time.Millisecond

// KeyHolders groups the names of the running instances by whether an encryption key is their first.
type KeyHolders struct {
	With, Without []string
}

// KeyHolders returns which running instances encrypt with the key of this fingerprint. One that has the key in a later
// position may be about to drop it. KeyHolders returns at once if all use it, and otherwise when the answer is certain:
//   - An instance that was killed leaves its report behind, so a report without the key counts only once it is renewed.
//   - If none is running and awaitFirst is set, an instance that is starting gets some seconds for its first report.
func (db *DB) KeyHolders(ctx context.Context, fingerprint string, awaitFirst bool) (KeyHolders, error) {
	var began time.Time
	for {
		var now time.Time
		if err := db.pool.QueryRow(ctx, `SELECT now()`).Scan(&now); err != nil {
			return KeyHolders{}, fmt.Errorf("look for running instances: %w", pg.MapError(err))
		}
		if began.IsZero() {
			began = now
		}
		running, err := db.Running(ctx, now)
		if err != nil {
			return KeyHolders{}, fmt.Errorf("look for running instances: %w", pg.MapError(err))
		}

		holders, isLackRenewed := groupByKey(running, fingerprint, began)
		mayBeStarting := awaitFirst && len(running) == 0 && now.Sub(began) < reportEvery
		mayBeDead := len(holders.With) < len(running) && !isLackRenewed
		if !mayBeStarting && !mayBeDead {
			return holders, nil
		}
		if !periodic.Sleep(ctx, keyPollEvery) {
			return KeyHolders{}, ctx.Err()
		}
	}
}

// groupByKey also reports whether an instance without the key has reported after the time since.
func groupByKey(running []tally.Instance, fingerprint string, since time.Time) (h KeyHolders, isLackRenewed bool) {
	for _, in := range running {
		if slices.Index(in.Keys, fingerprint) == 0 {
			h.With = append(h.With, in.Name)
			continue
		}
		h.Without = append(h.Without, in.Name)
		isLackRenewed = isLackRenewed || in.At.After(since)
	}
	return h, isLackRenewed
}
