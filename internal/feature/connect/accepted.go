package connect

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/pg"
)

// Safeguards stores the findings that operators have accepted.
type Safeguards struct {
	Pool pg.Pool
	// Installation returns what the running instances have.
	Installation func(context.Context) (Installation, error)
}

const listAccepted = `SELECT kind, source_id, handler_id FROM accepted_finding`

// MarkAccepted turns the accepted findings into notes.
func (s *Safeguards) MarkAccepted(ctx context.Context, found []Missing) error {
	type key struct {
		kind string
		of   Subject
	}
	var row key
	accepted := map[key]bool{}
	rows, err := s.Pool.Query(ctx, listAccepted)
	if err == nil {
		_, err = pgx.ForEachRow(rows, []any{&row.kind, &row.of.Source, &row.of.Handler}, func() error {
			accepted[row] = true
			return nil
		})
	}
	if err != nil {
		return fmt.Errorf("list the accepted findings: %w", pg.MapError(err))
	}
	for i := range found {
		if m := &found[i]; accepted[key{m.Kind, m.Subject}] {
			m.Severity = inbox.SeverityNote
			m.Problem += " This was accepted."
		}
	}
	return nil
}

const (
	insertAccepted = `
INSERT INTO accepted_finding (kind, source_id, handler_id) VALUES (@kind, @source, @handler) ON CONFLICT DO NOTHING`
	deleteAccepted = `
DELETE FROM accepted_finding WHERE (kind, source_id, handler_id) = (@kind, @source, @handler)`
)

// SetAccepted accepts a finding, or reopens it.
func (s *Safeguards) SetAccepted(ctx context.Context, by inbox.Actor, m *Missing, accepted bool) error {
	statement := insertAccepted
	action := inbox.Action("finding.accept")
	of := m.Subject
	if !accepted {
		statement, action = deleteAccepted, "finding.reopen"
	}
	err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, statement, pgx.StrictNamedArgs{"kind": m.Kind, "source": of.Source, "handler": of.Handler})
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{Action: action, Object: m.ID(), Source: of.Source, Handler: of.Handler})
	})
	if err != nil {
		return fmt.Errorf("store the decision on %s: %w", m.ID(), pg.MapError(err))
	}
	return nil
}
