package connect

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Safeguards stores the findings that operators have accepted.
type Safeguards struct {
	Pool pg.Pool
	// Installation returns what the running instances have.
	Installation func(context.Context) (Installation, error)
}

const listAccepted = `SELECT kind, source_id, handler_id FROM accepted_finding`

// acceptance is a row of that table.
type acceptance struct {
	key string
	of  Subject
}

// Acceptances are the decisions of operators to do without a safeguard.
type Acceptances map[acceptance]bool

func (a Acceptances) has(key string, of Subject) bool { return a[acceptance{key, of}] }

// Acceptances reads them all.
func (s *Safeguards) Acceptances(ctx context.Context) (Acceptances, error) {
	var row acceptance
	accepted := Acceptances{}
	rows, _ := s.Pool.Query(ctx, listAccepted)
	_, err := pgx.ForEachRow(rows, []any{&row.key, &row.of.Source, &row.of.Handler}, func() error {
		accepted[row] = true
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list the accepted findings: %w", pg.MapError(err))
	}
	return accepted, nil
}

// Mark turns the accepted findings into notes.
func (a Acceptances) Mark(found []Missing) {
	for i := range found {
		if m := &found[i]; a.has(m.Kind, m.Subject) {
			m.markAccepted()
		}
	}
}

func (m *Missing) markAccepted() {
	m.Accepted = true
	m.Severity = inbox.SeverityNote
	m.Problem += " This was accepted."
}

const (
	insertAccepted = `
INSERT INTO accepted_finding (kind, source_id, handler_id)
SELECT unnest(@keys::text[]), @source::bigint, @handler::bigint ON CONFLICT DO NOTHING`
	deleteAccepted = `
DELETE FROM accepted_finding WHERE kind = ANY (@keys) AND source_id = @source AND handler_id = @handler`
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
		tag, err := tx.Exec(ctx, statement, pgx.StrictNamedArgs{"keys": m.keys, "source": of.Source, "handler": of.Handler})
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
