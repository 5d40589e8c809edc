package postgres

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

var (
	sourceSettings  = pg.ColumnsOf(inbox.SourceSettings(&inbox.Source{}))
	handlerSettings = pg.ColumnsOf(inbox.HandlerSettings(&inbox.Handler{}))
)

// audited returns settings as the audit log shows them.
func audited(settings []inbox.Setting) map[string]any {
	shown := make(map[string]any, len(settings))
	for _, s := range settings {
		shown[s.Name] = s.Field
		if d, ok := s.Field.(*time.Duration); ok {
			shown[s.Name] = d.String()
		}
	}
	return shown
}

// storedSource returns a source's settings in their stored form.
func storedSource(s *inbox.Source) []inbox.Setting {
	stored := *s
	if len(s.Settings) == 0 {
		stored.Settings = json.RawMessage("{}")
	}
	stored.LookupKeys = append([]string{}, s.LookupKeys...)
	stored.IgnoreUnrouted = append([]string{}, s.IgnoreUnrouted...)
	stored.OnGap = cmp.Or(s.OnGap, inbox.OnGapReport)
	stored.GapTypes = append([]string{}, s.GapTypes...)
	if s.APIConfig == nil {
		stored.APIConfig = map[string]string{}
	}
	return inbox.SourceSettings(&stored)
}

// storedHandler returns a handler's settings in their stored form.
func storedHandler(h *inbox.Handler) []inbox.Setting {
	stored := *h
	stored.Backoff.Factor = cmp.Or(h.Backoff.Factor, 2)
	stored.BodyForm = cmp.Or(h.BodyForm, inbox.BodyFormItem)
	stored.Late = cmp.Or(h.Late, inbox.LateIgnore)
	stored.Ordering = cmp.Or(h.Ordering, inbox.OrderingNone)
	stored.WhenParked = cmp.Or(h.WhenParked, inbox.WhenParkedBlock)
	stored.PassAfter = cmp.Or(h.PassAfter, retries.Grace)
	stored.PermanentStatuses = append([]int{}, h.PermanentStatuses...)
	if h.Pull {
		stored.URL = pullURL
	}
	return inbox.HandlerSettings(&stored)
}
