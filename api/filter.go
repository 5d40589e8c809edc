package api

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// defaultLimit is the default number of items per page.
const defaultLimit = 50

// filterParams are the filter parameters that several operations share.
type filterParams struct {
	source, handler, messageType, messageID, bizKey, orderingKey *string
	from, to                                                     *time.Time
}

// filter builds a filter and resolves the source and handler names. An unknown name is probably a typo, so it is an
// error instead of an empty list.
func (s *server) filter(ctx context.Context, p filterParams) (inbox.Filter, error) {
	f := inbox.Filter{
		MessageType: or(p.messageType, ""), MessageID: or(p.messageID, ""),
		BizKey: inbox.StoredKey(or(p.bizKey, "")), OrderingKey: inbox.StoredKey(or(p.orderingKey, "")),
		From: or(p.from, time.Time{}), To: or(p.to, time.Time{}),
		Within: within(ctx),
	}
	if err := checkTimeRange(f.From, f.To); err != nil {
		return f, err
	}
	for _, name := range []struct {
		field string
		text  *string
		id    *int64
		find  func(context.Context, string) (int64, error)
		seen  func(int64) bool
	}{
		{"source", p.source, &f.SourceID, s.cfg.Store.SourceNamed, f.Within.Source},
		{"handler", p.handler, &f.HandlerID, s.cfg.Store.HandlerNamed, f.Within.Handler},
	} {
		if name.text == nil {
			continue
		}
		var err error
		*name.id, err = name.find(ctx, *name.text)
		if errors.Is(err, inbox.ErrNotFound) || err == nil && !name.seen(*name.id) {
			return f, invalid(name.field, fmt.Sprintf("no %s has the name %q", name.field, *name.text))
		} else if err != nil {
			return f, err
		}
	}
	return f, nil
}

func checkTimeRange(from, to time.Time) error {
	if !from.IsZero() && !to.IsZero() && !from.Before(to) {
		return invalid("to", "must be after from")
	}
	return nil
}

// setStatuses sets a filter's statuses from a comma-separated parameter that was already validated.
func setStatuses(f *inbox.Filter, texts *Statuses) {
	for i, text := range strings.Split(string(or(texts, "")), ",") {
		if i == 0 {
			f.Status = inbox.Status(text)
		} else {
			f.Also = append(f.Also, inbox.Status(text))
		}
	}
}
