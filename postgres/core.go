package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/quarantine"
)

// core gives the features the steps of a message's path that they need within their own transactions. Each feature
// declares its share as an interface named Core, which documents the methods.
type core struct{ db *DB }

func (core) InLanesOf(ctx context.Context, tx pgx.Tx, messages []inbox.Message, run func() error) error {
	return inLanes(ctx, tx, lanesOfMessages(messages), anyID, run)
}

func (core) Insert(ctx context.Context, tx pgx.Tx, version int64, messages []inbox.Message) ([]inbox.Stored, error) {
	if err := takeFormerIDs(ctx, tx, messages); err != nil {
		return nil, err
	}
	params := insertParams(version, messages)
	defer params.free()
	return insertIn(ctx, tx, params, messages)
}

func (core) Compare(ctx context.Context, tx pgx.Tx, messages []inbox.Message, stored []inbox.Stored) error {
	return compare(ctx, tx.Conn(), messages, stored)
}

func (core) CountDifferentBodies(ctx context.Context, tx pgx.Tx, list []inbox.DifferentBodies) error {
	return countDifferentBodies(ctx, tx, list)
}

func (core) LanesOf(ctx context.Context, tx pgx.Tx, messages, handlers []int64) ([]inbox.Lane, error) {
	return lanesOf(ctx, tx, messages, handlers)
}

func (core) InLanes(ctx context.Context, tx pgx.Tx, lanes []inbox.Lane, run func() error) error {
	return inLanes(ctx, tx, lanes, anyID, run)
}

func (core) ReleaseBizKeys(ctx context.Context, tx pgx.Tx, messages []int64) error {
	return releaseBizKeys(ctx, tx, messages)
}

func (c core) Source(ctx context.Context, id int64) (*inbox.Source, error) {
	return c.db.sourceByID(ctx, c.db.pool, id)
}

func (c core) ResolveSource(s *inbox.Source) *inbox.Source { return c.db.ResolveSource(s) }

func (c core) OpenHead(source int64, sealed string) (string, error) {
	return quarantine.OpenHead(c.db.quarantineDB, source, sealed)
}
