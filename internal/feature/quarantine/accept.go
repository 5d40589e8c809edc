package quarantine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

const (
	// isWithinRetention is true if the day of the request q is still within the retention of its source s. A message that
	// was backdated into an expired day would be removed, possibly after that day was archived.
	isWithinRetention = `(s.message_days = 0 OR q.received_at > now() - make_interval(days => s.message_days - 1))`

	lockQuarantined = `
SELECT q.numbers, q.received_at, q.refused_for, ` + isWithinRetention + `
FROM quarantine AS q JOIN source AS s ON s.id = q.source_id WHERE q.id = @id FOR UPDATE OF q`

	// keepDifferent keeps a request in quarantine as DifferentBody, unless the same difference is already there.
	keepDifferent = `
UPDATE quarantine AS q
SET refused_for = @refused_for, different_from = @different_from::bigint[], difference = @difference
WHERE id = @id
  AND NOT EXISTS (SELECT FROM quarantine AS o
                  WHERE (o.source_id, o.difference) = (q.source_id, @difference::bytea) AND o.id <> q.id)`

	makeDays = `
SELECT make_partition('inbox_message', day)
FROM (SELECT DISTINCT (at AT TIME ZONE 'UTC')::date AS day FROM unnest(@received_at::timestamptz[]) AS at
      ORDER BY day) AS days`

	auditAccepted = `
INSERT INTO audit (actor, token_id, action, object, source_id, message, reason, note, before, after)
SELECT @actor, @token, @action, a.request::text, a.source_id, a.message, @reason, @note, a.before,
       jsonb_build_object('message', a.message::text, 'duplicate', a.duplicate)
FROM unnest(@requests::bigint[], @sources::bigint[], @before::jsonb[], @messages::bigint[], @duplicates::boolean[])
     AS a (request, source_id, before, message, duplicate)`
)

// Accept stores the messages of a quarantined request with its original time of receipt, and removes the request from
// the quarantine, in one transaction. version is the version of the snapshot that the routes were computed from.
// Accept returns ErrNotFound if the request is no longer in quarantine. Otherwise it fails as postgres.DB.Insert does.
//
// If a stored message has the same id but a different body, the new message gets its own id, provided that the source
// is configured for that or the request was quarantined for that reason. Otherwise the request stays in quarantine,
// now with the reason DifferentBody.
func (db *DB) Accept(
	ctx context.Context, by inbox.Actor, version, id int64, messages []inbox.Message,
) (stored []inbox.Stored, err error) {
	a := acceptance{core: db.core, deliveries: db.deliveries, by: by, version: version, id: id, messages: messages}
	gone := false
	err = db.pool.Persist(ctx, func(conn pg.Session) error {
		err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
			var err error
			stored, err = a.store(ctx, tx)
			return err
		})
		gone = errors.Is(err, pgx.ErrNoRows)
		if gone {
			return nil // the connection is fine
		}
		return err
	})
	if gone {
		err = inbox.ErrNotFound
	}
	if err != nil {
		return nil, fmt.Errorf("accept quarantined request %d: %w", id, err)
	}
	return stored, nil
}

// acceptance is the state of one call to Accept.
type acceptance struct {
	core        Core
	deliveries  *delivery.Store
	by          inbox.Actor
	version, id int64
	messages    []inbox.Message

	was     auditedQuarantined
	numbers []int64 // the reserved message ids; nil if the messages are not backdated
}

// wantsDifferent reports whether the operator has asked to store messages whose ids exist with different bodies.
func (a *acceptance) wantsDifferent() bool { return a.was.RefusedFor == inbox.DifferentBody }

func (a *acceptance) store(ctx context.Context, tx pgx.Tx) ([]inbox.Stored, error) {
	kept := false
	row := tx.QueryRow(ctx, lockQuarantined, pgx.StrictNamedArgs{"id": a.id})
	err := row.Scan(&a.numbers, &a.was.ReceivedAt, &a.was.RefusedFor, &kept)
	if err != nil {
		return nil, err
	}
	day := pgx.StrictNamedArgs{"received_at": []time.Time{a.was.ReceivedAt}}
	if !kept {
		a.numbers = nil
	} else if _, err := tx.Exec(ctx, makeDays, day); err != nil {
		return nil, err
	}
	var (
		stored  []inbox.Stored
		differs []inbox.Difference
	)
	err = a.deliveries.JoinLanes(ctx, tx, a.messages, func() (err error) {
		if stored, err = a.insert(ctx, tx, a.messages, a.numbers); err == nil {
			differs, err = a.storeApart(ctx, tx, stored)
		}
		return err
	})
	if err == nil {
		err = a.leaveQuarantine(ctx, tx, differs)
	}
	if err != nil {
		return nil, err
	}
	request := passedRequest{ID: a.id, Messages: a.messages}
	return stored, auditAcceptance(ctx, tx, a.by, acceptedMessages(request, a.was, stored))
}

// acceptedMessage is an entry of the audit log.
type acceptedMessage struct {
	request, source int64
	was             auditedQuarantined
	inbox.Stored
}

// acceptedMessages returns the entries for a request's messages, except those that still have a different body.
func acceptedMessages(r passedRequest, was auditedQuarantined, stored []inbox.Stored) (list []acceptedMessage) {
	for _, s := range stored {
		if !s.DifferentBody {
			list = append(list, acceptedMessage{request: r.ID, source: r.Messages[0].SourceID, was: was, Stored: s})
		}
	}
	return list
}

func auditAcceptance(ctx context.Context, tx pgx.Tx, by inbox.Actor, list []acceptedMessage) error {
	_, err := tx.Exec(ctx, auditAccepted, pg.WithActor(by, pgx.StrictNamedArgs{
		"action":     string(inbox.QuarantineAccept),
		"requests":   pg.Column(list, func(m *acceptedMessage) int64 { return m.request }),
		"sources":    pg.Column(list, func(m *acceptedMessage) int64 { return m.source }),
		"before":     pg.Column(list, func(m *acceptedMessage) auditedQuarantined { return m.was }),
		"messages":   pg.Column(list, func(m *acceptedMessage) int64 { return m.ID }),
		"duplicates": pg.Column(list, func(m *acceptedMessage) bool { return m.Duplicate }),
	}))
	return err
}

// insert stores messages with the request's original time of receipt.
func (a *acceptance) insert(
	ctx context.Context, tx pgx.Tx, messages []inbox.Message, numbers []int64,
) ([]inbox.Stored, error) {
	times := slices.Repeat([]time.Time{a.was.ReceivedAt}, len(numbers))
	return insert(ctx, tx, a.core, a.version, messages, Arrival{numbers, times, a.wantsDifferent()})
}

// acceptBatch is the number of messages per statement. The statement's time grows faster than linearly.
const acceptBatch = 256

// insert stores messages, and compares the duplicates with their originals.
func insert(
	ctx context.Context, tx pgx.Tx, core Core, version int64, messages []inbox.Message, at Arrival,
) ([]inbox.Stored, error) {
	all := make([]inbox.Stored, 0, len(messages))
	for part := range slices.Chunk(messages, acceptBatch) {
		part = slices.Clone(part) // Insert changes ids, and OwnID needs the originals
		stored, err := core.Insert(ctx, tx, version, part, at.after(len(all)))
		if err == nil {
			err = core.Compare(ctx, tx, part, stored)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, stored...)
	}
	return all, nil
}

// storeApart stores the messages whose ids exist with different bodies under their own ids, where that is allowed. It
// returns the remaining differences.
func (a *acceptance) storeApart(
	ctx context.Context, tx pgx.Tx, stored []inbox.Stored,
) (rest []inbox.Difference, err error) {
	var (
		apart   []inbox.Message
		places  []int // the index of each in stored
		numbers []int64
		counted = make(map[string]inbox.DifferentBodies)
	)
	for i := range stored {
		if !stored[i].DifferentBody {
			continue
		}
		m := a.messages[i]
		own, difference, allowed := m.Separate(stored[i])
		if d := counted[m.MessageID]; !a.wantsDifferent() { // otherwise it was counted on arrival
			counted[m.MessageID] = inbox.DifferentBodies{Count: d.Count + 1}
		}
		if !a.wantsDifferent() && !allowed {
			rest = append(rest, difference)
			continue
		}
		apart = append(apart, own)
		places = append(places, i)
		if i < len(a.numbers) {
			numbers = append(numbers, a.numbers[i])
		}
	}
	if len(apart) > 0 {
		own, err := a.insert(ctx, tx, apart, numbers)
		if err != nil {
			return nil, err
		}
		for i, at := range places {
			// The body may be stored already with another query, and both with another type. Each pass extends the id.
			for own[i].DifferentQuery || own[i].OtherType != messagetype.Same {
				next, _, allowed := apart[i].Separate(own[i])
				if !allowed && !a.wantsDifferent() {
					break
				}
				apart[i] = next
				again, err := a.insert(ctx, tx, apart[i:i+1], numbers[min(i, len(numbers)):])
				if err != nil {
					return nil, err
				}
				own[i] = again[0]
			}
			if own[i].ID == stored[at].ID { // the copy was refused for its API version
				apart[i] = a.messages[at]
			}
			stored[at] = own[i]
			if own[i].DifferentBody { // it was refused, or the generated id is taken
				_, difference, _ := apart[i].Separate(own[i])
				rest = append(rest, difference)
			} else if !own[i].Duplicate {
				id := a.messages[at].MessageID
				counted[id] = inbox.DifferentBodies{Count: counted[id].Count, Stored: own[i].ID}
			}
		}
	}
	if len(counted) == 0 {
		return rest, nil
	}
	list := make([]inbox.DifferentBodies, 0, len(counted))
	for id, d := range counted {
		d.SourceID = a.messages[0].SourceID
		d.MessageID = id
		list = append(list, d)
	}
	return rest, a.core.CountDifferentBodies(ctx, tx, list)
}

// leaveQuarantine removes the request from the quarantine, unless it is the only copy of a different body.
func (a *acceptance) leaveQuarantine(ctx context.Context, tx pgx.Tx, differs []inbox.Difference) error {
	if len(differs) > 0 {
		request := inbox.Quarantined{SourceID: a.messages[0].SourceID, Differences: differs}
		unknown, err := notStoredApart(ctx, tx, []inbox.Quarantined{request})
		if err != nil {
			return err
		}
		if len(unknown) > 0 {
			tag, err := tx.Exec(ctx, keepDifferent, pgx.StrictNamedArgs{
				"id": a.id, "refused_for": inbox.DifferentBody, "difference": hashDifferences(differs),
				"different_from": pg.Column(differs, func(d *inbox.Difference) int64 { return d.From }),
			})
			if err != nil || tag.RowsAffected() > 0 {
				return err
			}
		}
	}
	_, err := tx.Exec(ctx, deleteQuarantined, pgx.StrictNamedArgs{"id": a.id})
	return err
}
