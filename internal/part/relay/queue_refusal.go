package relay

import (
	"context"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// refusal is what a reader knows of a queue that has refused its messages; see queue.Refusable. It is the
// reader's problem whenever there is no other, until any instance stores a message or the source is changed.
type refusal struct {
	cause   string // "" if there is no refusal
	unsaved bool   // this reader has seen it begin or end, and the database doesn't know that yet
}

// noteRefusal records an error of Next if it is a refusal.
func (r *reader) noteRefusal(ctx context.Context, err error) {
	if q, ok := r.queue.(queue.Refusable); ok && q.IsRefusal(err) {
		r.setRefusal(ctx, err.Error())
	}
}

// setRefusal records a refusal, or its end if cause is "". It writes at once, because the next report could overwrite
// what another instance has seen in the meantime.
func (r *reader) setRefusal(ctx context.Context, cause string) {
	if r.isRefusable() {
		r.refusal = refusal{cause: cause, unsaved: true}
		r.syncRefusal(ctx)
	}
}

func (r *reader) isRefusable() bool {
	_, ok := r.queue.(queue.Refusable)
	return ok
}

// syncRefusal saves what this reader has seen, or else loads what the others have. If the database is unreachable,
// which is reported elsewhere, the next report tries again.
func (r *reader) syncRefusal(ctx context.Context) {
	if !r.isRefusable() {
		return
	}
	store := r.cfg.States
	limited, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	switch {
	case !r.refusal.unsaved:
		if cause, err := store.QueueRefusal(limited, r.source.ID); err == nil {
			if !r.hasOtherProblem() {
				r.setProblem(ctx, cause)
			}
			r.refusal.cause = cause
		}
	case r.refusal.cause == "":
		r.refusal.unsaved = store.EndQueueRefusal(limited, r.source.ID) != nil
	default:
		r.refusal.unsaved = store.SaveQueueRefusal(limited, r.source, r.refusal.cause) != nil
	}
}

// hasOtherProblem reports whether something other than a refusal blocks the reader.
func (r *reader) hasOtherProblem() bool {
	problem := r.blockedBy()
	return problem != "" && problem != r.refusal.cause
}
