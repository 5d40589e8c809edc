package api

import (
	"context"

	"github.com/inboxd/inboxd/internal/inbox"
)

// retentionChange returns a source's retention after a request, or the request's mistake.
type retentionChange func(before inbox.Retention) (inbox.Retention, error)

// prepareRetention reads what is needed to judge a request's periods. Call it before a transaction begins, because it
// needs a connection of its own.
func (s *server) prepareRetention(
	ctx context.Context, messageDays, outcomeDays, keyDays *int,
) (retentionChange, error) {
	var locks inbox.LockTable
	if messageDays != nil || outcomeDays != nil { // otherwise no period gets longer
		var err error
		if locks, err = s.cfg.Store.LockTable(ctx); err != nil {
			return nil, err
		}
	}

	return func(before inbox.Retention) (inbox.Retention, error) {
		after, err := before.Change(messageDays, outcomeDays, keyDays)
		if err == nil {
			err = locks.CheckChange(before, after)
		}
		return after, orInvalid(err)
	}, nil
}

// restorable returns the source as it was before a change, with the periods that it can get back. A warning prints
// them in a command, which must not be refused.
func (s *server) restorable(ctx context.Context, before, after *inbox.Source) *inbox.Source {
	if before.Retention == after.Retention {
		return before
	}
	locks, err := s.cfg.Store.LockTable(ctx)
	if err != nil {
		return before // the change is stored, and a refusal of that command names the longest period
	}

	restored := *before
	restored.Retention = locks.Nearest(after.Retention, before.Retention)
	return &restored
}

// foreverWarnings reports that outcomes and keys are kept forever although the change hasn't asked for that. They get
// longer with the messages, but never shorter: that would delete what nobody has named.
func foreverWarnings(before, after inbox.Retention, in *SourceChange) []string {
	areUnnamed := in.OutcomeDays == nil && in.KeyDays == nil
	switch {
	case !areUnnamed || before.MessageDays == after.MessageDays || after.OutcomeDays != 0:
		return nil
	case before.OutcomeDays != 0:
		return []string{"Outcomes and the keys that detect duplicates are kept forever too, because they must outlast " +
			"the messages. They stay so if you shorten only the messages' retention later."}
	case before.MessageDays == 0:
		return []string{"Outcomes and the keys that detect duplicates are still kept forever. To limit them, change " +
			"their periods too."}
	}
	return nil
}
