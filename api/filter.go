package api

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// defaultLimit is the default number of items per page.
const defaultLimit = 50

// idNamed returns the id of the source or handler that a filter names, or 0 without a name. An unknown name is probably
// a typo, so it is an error instead of an empty list.
func idNamed(
	ctx context.Context, field string, name *string, find func(context.Context, string) (int64, error),
	inReach func(int64) bool,
) (int64, error) {
	if name == nil {
		return 0, nil
	}
	id, err := find(ctx, *name)
	if errors.Is(err, inbox.ErrNotFound) || (err == nil && !inReach(id)) {
		return 0, invalid(field, audience.Choose(ctx,
			fmt.Sprintf("%q doesn't exist", *name), fmt.Sprintf("no %s has the name %q", field, *name)))
	}
	return id, err
}

// referenceIf returns the reference of a source or handler that was deleted, and nil for another one.
func referenceIf(isDeleted bool, name string, id int64) *string {
	if !isDeleted {
		return nil
	}
	return new(inbox.Reference(name, id))
}

func checkTimeRange(from, to time.Time) error {
	if !from.IsZero() && !to.IsZero() && !from.Before(to) {
		return invalid("to", "must be after from")
	}
	return nil
}

// setStatuses sets a filter's statuses from a comma-separated parameter that was already validated.
func setStatuses(f *inbox.Filter, texts *Statuses) {
	setStatusList(f, strings.Split(string(or(texts, "")), ","))
}
