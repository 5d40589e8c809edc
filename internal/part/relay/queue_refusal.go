package relay

import (
	"context"

	"github.com/inboxd/inboxd/internal/core/optional"
)

// refusal is what a reader knows of a queue that has refused its messages; see optional.RefusableReader. It is the
// reader's problem whenever there is no other, until any instance stores a message or the source is changed.
type refusal struct {
	cause   string // "" if there is no refusal
	unsaved bool   // this reader has seen it begin or end, and the database doesn't know that yet
}

// noteRefusal records an error of Next if it is a refusal.
func (r *reader) noteRefusal(ctx context.Context, err error) {
	if q, ok := r.queue.(optional.RefusableReader); ok && q.IsRefusal(err) {
		r.setRefusal(ctx, err.Error())
	}
}

// setRefusal records a refusal, or its end if cause is "". It writes at once, because the next report could overwrite
// what another instance has seen in the meantime.
func (r *reader) setRefusal(ctx context.Context, cause string) {
	if r.refusals() != nil {
		r.refusal = refusal{cause: cause, unsaved: true}
		r.syncRefusal(ctx)
	}
}

// refusals returns nil if the queue has no refusals, or if they can't be stored.
func (r *reader) refusals() (store optional.RefusalStore) {
	if _, ok := r.queue.(optional.RefusableReader); ok {
		store, _ = r.cfg.States.(optional.RefusalStore)
	}
	return store
}

// syncRefusal saves what this reader has seen, or else loads what the others have. If the database is unreachable,
// which is reported elsewhere, the next report tries again.
func (r *reader) syncRefusal(ctx context.Context) {
	store := r.refusals()
	if store == nil {
		return
	}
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
