package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/erasure"
	"github.com/inboxd/inboxd/internal/feature/gapcheck"
	"github.com/inboxd/inboxd/internal/feature/jobs"
	"github.com/inboxd/inboxd/internal/feature/lanerepair"
	"github.com/inboxd/inboxd/internal/feature/quarantine"
	"github.com/inboxd/inboxd/internal/feature/relaystate"
	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/feature/signin"
	"github.com/inboxd/inboxd/internal/feature/tail"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres/diagnosis"
	"github.com/inboxd/inboxd/internal/part/postgres/stats"
	"github.com/inboxd/inboxd/providers"
)

// The aliases keep the embedded fields unexported.
type (
	deliveries   = delivery.Store
	gapDB        = gapcheck.DB
	jobDB        = jobs.DB
	erasureDB    = erasure.DB
	quarantineDB = quarantine.DB
	tailDB       = tail.DB
	browseDB     = browse.DB
	relayDB      = relaystate.DB
	signinDB     = signin.DB
	statsDB      = stats.DB
	diagnosisDB  = diagnosis.DB
	retentionDB  = retention.DB
)

// The results of Check.
type (
	// CheckCount is the number of rows of one kind.
	CheckCount = diagnosis.CheckCount
	// CheckViolation is an invariant that some rows violate.
	CheckViolation = diagnosis.CheckViolation
)

// features gives DB the methods of the features that keep their SQL in their own packages.
type features struct {
	*deliveries
	*gapDB
	*jobDB
	*erasureDB
	*quarantineDB
	*tailDB
	*browseDB
	*relayDB
	*signinDB
	*statsDB
	*diagnosisDB
	*retentionDB

	sheets browse.Sheets
}

// WithSheets sets the sheets with which jobs and erasures search messages. The default is the built-in sheets.
// They also name the objects of latest_only, and the keys that are counted for each tenant.
func WithSheets(s *providers.Catalog) Option {
	return func(db *DB) {
		db.sheets = s
		db.sourceKeys.Sheets = s
	}
}

// KeepLanes returns the keeper and the mover of the lanes, whose tasks the caller must run. From then on, the mover
// prepares db's snapshots, and SweepLanes leaves stranded deliveries to the keeper.
func (db *DB) KeepLanes(log zerolog.Logger) (*lanerepair.Keeper, *lanerepair.Mover) {
	keeperOn := func(db *DB) *lanerepair.Keeper {
		return &lanerepair.Keeper{Pool: db.pool, Snapshot: db.snapshot, Deliveries: db.deliveries, Logger: log}
	}
	snapshots := db.snapshots.Load()
	snapshots.mover = &lanerepair.Mover{Keeper: keeperOn(snapshots.db)} // a snapshot must not wait for the leader's pool
	db.hasLaneKeeper = true
	return keeperOn(db), snapshots.mover
}

// usePool makes db and its features run their statements on pool.
func (db *DB) usePool(pool configuredPool) {
	db.pool = pool
	db.sourceKeys.Snapshot = db.snapshot
	db.deliveries = &delivery.Store{
		Pool: pool, Snapshot: db.snapshot, Keys: &db.sourceKeys,
		WantsNotices: func() bool { return db.hasSubscriber(inbox.NoticeParked) }, NotifyParked: db.notifyParked,
	}
	db.gapDB = gapcheck.NewDB(pool)
	db.signinDB = signin.NewDB(pool)
	db.relayDB = relaystate.NewDB(pool)
	db.browseDB = browse.NewDB(pool)
	db.tailDB = tail.NewDB(pool, db.Items)
	db.diagnosisDB = diagnosis.NewDB(pool)
	db.retentionDB = retention.NewDB(pool)
	db.statsDB = stats.NewDB(pool, core{db})
	db.quarantineDB = quarantine.NewDB(pool, db.secrets.Keys, core{db}, db.deliveries)
	reader := browse.Reader{
		Source: core{db}.Source, Resolve: db.ResolveSource, Sheets: db.sheets, Expressions: db.expressions,
	}
	db.erasureDB = erasure.NewDB(pool, db.secrets.Keys, reader, core{db}.OpenHead)
	db.jobDB = jobs.NewDB(pool, db.secrets.Keys, reader, db.deliveries, core{db})
}

// core gives the features what they need of the insert and the registry. Each feature declares its share as an
// interface, which documents the methods.
type core struct{ db *DB }

func (c core) Insert(
	ctx context.Context, tx pgx.Tx, version int64, messages []inbox.Message, at quarantine.Arrival,
) ([]inbox.Stored, error) {
	if err := takeFormerIDs(ctx, tx, messages); err != nil {
		return nil, err
	}
	if err := c.db.scopeBizKeys(ctx, tx, messages); err != nil {
		return nil, err
	}
	params := c.db.insertParams(version, messages, &at)
	defer params.free()
	return c.db.insertIn(ctx, tx, params, messages)
}

func (c core) Compare(ctx context.Context, tx pgx.Tx, messages []inbox.Message, stored []inbox.Stored) error {
	return c.db.compare(ctx, tx, messages, stored)
}

func (core) CountDifferentBodies(ctx context.Context, tx pgx.Tx, list []inbox.DifferentBodies) error {
	return countDifferentBodies(ctx, tx, list)
}

func (c core) Source(ctx context.Context, id int64) (*inbox.Source, error) {
	return c.db.sourceByID(ctx, c.db.pool, id)
}

func (c core) OpenHead(source int64, sealed string) (string, error) {
	return quarantine.OpenHead(c.db.quarantineDB, source, sealed)
}

func (c core) Handlers(ctx context.Context) ([]*inbox.Handler, error) { return c.db.Handlers(ctx) }

func (c core) Subscribers(
	ctx context.Context, m *inbox.MessageState, handlers []*inbox.Handler,
) ([]*inbox.Handler, map[inbox.DeliveryID]string, error) {
	return c.db.subscribers(ctx, c.db.pool, m, handlers)
}

func (c core) Snapshot() *inbox.Snapshot { return c.db.snapshot() }

func (c core) Items(sourceID int64) inbox.ItemReader { return c.db.Items(sourceID) }

func (c core) RequestTrials(ctx context.Context, handlers []int64) { c.db.requestTrials(ctx, handlers) }

func (c core) Sources(ctx context.Context) ([]*inbox.Source, error) { return c.db.Sources(ctx) }

var readHandlersOf = `SELECT ` + handlerColumns + `
WHERE deleted_at IS NULL AND id IN (SELECT unnest(@ids::bigint[]) UNION SELECT handler_id FROM breaker)`

func (c core) HandlersWithBreakers(ctx context.Context, ids []int64) ([]*inbox.Handler, error) {
	rows, _ := c.db.pool.Query(ctx, readHandlersOf, pg.Planned, pgx.StrictNamedArgs{"ids": ids})
	return pgx.CollectRows(rows, c.db.scanHandler)
}

func (c core) OpenBreakers(ctx context.Context) (map[int64]inbox.OpenBreaker, error) {
	return c.db.readBreakers(ctx)
}
