package browse

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Wait says why a delivery isn't being sent.
type Wait struct {
	Reason string    // sentences without any text of a message or an answer; "" if the delivery doesn't wait
	Behind int64     // the message of its key that goes first; 0 for none
	Until  time.Time // when the next attempt is due, which is that of Behind if that is set; zero if no time is set
}

// waitFacts has zero for a time that has passed.
type waitFacts struct {
	Due                         time.Time
	Failed, IsDelayed, IsSpaced bool

	Paused, BreakerOpen, Passes, Pull, HasRate bool // of the handler

	Head       int64 // of its lane, if it waits there; otherwise 0
	HeadStatus inbox.Status
	HeadDue    time.Time
}

const readWaitFacts = `
SELECT CASE WHEN due > now() AND isfinite(due) THEN due END, d.first_failed_at IS NOT NULL OR d.status = 'FAILED',
       (d.not_before > now()) IS TRUE, (due > now() AND due = ` + pg.SpacedUntil + `) IS TRUE, h.paused,
       EXISTS (SELECT FROM breaker WHERE handler_id = h.id AND seen_at > now() - ` + pg.BreakerSeen + `),
       h.pass_rejected, h.pull, h.rate_limit > 0 OR h.tenant_rate > 0,
       coalesce(head.id, 0), coalesce(head.status, ''),
       CASE WHEN head.next_retry_time > now() AND isfinite(head.next_retry_time) THEN head.next_retry_time END
FROM delivery AS d
JOIN handler AS h ON h.id = d.handler_id AND h.deleted_at IS NULL
CROSS JOIN LATERAL (SELECT CASE WHEN d.status = 'WAITING' THEN d.resume_at ELSE d.next_retry_time END) AS own (due)
LEFT JOIN LATERAL (
    SELECT first.* FROM lane AS l
    CROSS JOIN LATERAL (SELECT id, ` + pg.ShownStatus + ` AS status, next_retry_time FROM delivery
                        WHERE (id, handler_id) = (l.head, l.handler_id) LIMIT 1) AS first
    WHERE d.status = 'WAITING' AND l.head <> d.id
      AND (l.handler_id, l.source_id, l.ordering_key) = (d.handler_id, d.source_id, d.ordering_key)
    LIMIT 1
) AS head ON true
WHERE (d.id, d.handler_id) = (@id, @handler) AND d.status IN ('PENDING', 'WAITING', 'FAILED')`

// WhyWaiting explains a delivery that is PENDING, WAITING or FAILED. For any other, it returns the zero value.
func WhyWaiting(ctx context.Context, conn pg.Conn, id inbox.DeliveryID) (Wait, error) {
	var f waitFacts
	args := pgx.StrictNamedArgs{"id": id.Message, "handler": id.Handler}
	err := conn.QueryRow(ctx, readWaitFacts, pg.Planned, args).Scan(pg.Nullable(&f.Due), &f.Failed, &f.IsDelayed,
		&f.IsSpaced, &f.Paused, &f.BreakerOpen, &f.Passes, &f.Pull, &f.HasRate, &f.Head, &f.HeadStatus,
		pg.Nullable(&f.HeadDue))
	if errors.Is(err, pgx.ErrNoRows) {
		return Wait{}, nil
	} else if err != nil {
		return Wait{}, fmt.Errorf("read why delivery %s waits: %w", id, pg.MapError(err))
	}
	return f.explain(), nil
}

func (f *waitFacts) explain() Wait {
	w := f.ownWait()
	switch {
	case f.Paused:
		w = Wait{Reason: "The handler is paused, so it waits until an operator resumes that.", Behind: w.Behind}
	case f.BreakerOpen:
		w.Reason = "The handler's breaker is open, so only trials are sent until one succeeds. " + w.Reason
	}
	return w
}

// ownWait explains the wait as if the handler were working.
func (f *waitFacts) ownWait() Wait {
	switch {
	case f.IsSpaced && f.Head == 0:
		return Wait{Reason: "Its ordering key has fallen behind, so it waits for the spacing. That gives the handler " +
			"time for its work between two messages.", Until: f.Due}
	case f.Failed && !f.Due.IsZero() && (f.Head == 0 || (f.HeadStatus != inbox.ManualRequired && f.Due.After(f.HeadDue))):
		return Wait{Reason: "It has failed, and waits for its retry.", Until: f.Due}
	case f.Head != 0:
		return f.behindHead()
	case f.IsDelayed:
		return Wait{Reason: "It waits for the handler's delay.", Until: f.Due}
	case !f.Due.IsZero():
		return Wait{Reason: "It isn't due yet.", Until: f.Due}
	case f.Pull:
		return Wait{Reason: "It is due, and waits for a worker to pull it."}
	case f.HasRate:
		return Wait{Reason: "It is due, and waits for a free slot within the handler's rate."}
	}
	return Wait{Reason: "It is due, and waits for a free slot."}
}

func (f *waitFacts) behindHead() Wait {
	w := Wait{Behind: f.Head, Until: f.HeadDue}
	w.Reason = fmt.Sprintf("It waits behind message %d, which has the same ordering key", f.Head)
	switch {
	case f.HeadStatus == inbox.ManualRequired:
		w.Reason += " and is parked, until an operator retries or ends that one."
	case f.HeadStatus == inbox.Failed && f.Passes:
		w.Reason += " and has failed. It may pass that one if the failures go on."
	case f.HeadStatus == inbox.Failed:
		w.Reason += " and has failed."
	case f.HeadStatus == inbox.Processing:
		w.Reason += " and is being sent."
	default:
		w.Reason += " and is next."
	}
	return w
}
