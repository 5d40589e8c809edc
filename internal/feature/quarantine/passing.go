package quarantine

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	readRefusing = `
SELECT id FROM unnest(@sources::bigint[]) AS s (id) WHERE EXISTS (SELECT FROM quarantine WHERE source_id = s.id)`

	markPassing = `
UPDATE quarantine SET passes = NOT passes
WHERE id IN (SELECT id FROM quarantine
             WHERE source_id = @source AND ` + isRefused + ` AND passes <> (id = ANY (@passing::bigint[]))
             ORDER BY id FOR UPDATE)`

	countPassing = `
SELECT source_id, count(*) FROM quarantine
WHERE passes AND refused_for <> @different AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
GROUP BY source_id`

	reviewEvery = 5 * time.Second
	reviewPage  = 200
	// An instance may refuse requests for a moment after a change, and stores them a moment later.
	changeSettles = 10 * time.Second
)

// RefusedByDatabase is the reason of a verified request that PostgreSQL has refused. A dry run lets it pass, because it
// stores nothing.
const RefusedByDatabase = "refused"

// Reviewer marks the refused requests that a change of their source would let pass. Without a warning, they would
// expire unnoticed, because the source works again.
type Reviewer struct {
	Pool     pg.Pool
	Snapshot func() *inbox.Snapshot
	Clock    func() time.Time // agrees with the database's clock
	// Verify is ingest.Recheck.Run.
	Verify func(
		ctx context.Context, by inbox.Actor, f inbox.QuarantineFilter, after int64, limit int, dryRun bool,
	) ([]inbox.Verification, error)

	reviewed map[int64]time.Time // by source: the change after which its requests were reviewed
	rotation periodic.Rotation[int64]
}

// Task returns the leader's task. It runs no statement unless a source has changed.
func (r *Reviewer) Task() periodic.Task {
	r.reviewed = make(map[int64]time.Time)
	return periodic.Task{Name: "quarantine_review", Every: reviewEvery, Timeout: 10 * time.Minute, Do: r.review}
}

func (r *Reviewer) review(ctx context.Context) error {
	snapshot := r.Snapshot()
	began := r.Clock()
	var changed []int64
	for _, s := range snapshot.Sources {
		if s.TakesRequests() && s.SecretFault == "" && !r.reviewed[s.ID].Equal(s.UpdatedAt) {
			changed = append(changed, s.ID)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	rows, _ := r.Pool.Query(ctx, readRefusing, pg.Planned, pgx.StrictNamedArgs{"sources": changed})
	refusing, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	for source := range r.rotation.All(ctx, refusing) {
		if err = r.reviewSource(ctx, source); err != nil {
			break
		}
	}
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return fmt.Errorf("verify the refused requests again: %w", pg.MapError(err))
	}
	for _, id := range changed {
		if at := snapshot.SourceByID(id).UpdatedAt; began.Sub(at).Abs() > changeSettles {
			r.reviewed[id] = at
		}
	}
	return nil
}

func (r *Reviewer) reviewSource(ctx context.Context, source int64) error {
	passing := []int64{}
	refused := inbox.QuarantineFilter{SourceID: source, Refused: true}
	for after, more := int64(0), true; more; {
		page, err := r.Verify(ctx, pg.SystemActor, refused, after, reviewPage, true)
		if err != nil {
			return err
		}
		for _, v := range page {
			after = v.ID
			if v.Refused == "" && v.RefusedFor != RefusedByDatabase {
				passing = append(passing, v.ID)
			}
		}
		more = len(page) == reviewPage
	}
	_, err := r.Pool.Exec(ctx, markPassing, pg.Planned, pgx.StrictNamedArgs{"source": source, "passing": passing})
	return err
}

// CountPassing returns the number of marked requests of each source that within allows.
func CountPassing(ctx context.Context, conn pg.Conn, within *inbox.Reach) (map[int64]int64, error) {
	var source, n int64
	counts := make(map[int64]int64)
	args := pg.WithReach(within, pgx.StrictNamedArgs{"different": inbox.DifferentBody})
	delete(args, "handlers")
	rows, _ := conn.Query(ctx, countPassing, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&source, &n}, func() error {
		counts[source] = n
		return nil
	})
	return counts, err
}
