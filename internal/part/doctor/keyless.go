package doctor

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
)

// keylessSources notes the sources that have an ordered handler, but whose messages have no ordering key. Their bodies
// probably have another shape than the sheet expects.
func (e *examination) keylessSources(ctx context.Context, store Store, j *Judge, within *inbox.Reach) {
	var ordered []int64
	for _, s := range j.Sources {
		hasSheet := s.TakesRequests() || s.Kind() == inbox.SourceQueue
		if s.Enabled && hasSheet && within.Source(s.ID) && j.isOrdered(s) {
			ordered = append(ordered, s.ID)
		}
	}
	if len(ordered) == 0 {
		return
	}

	keyless, err := browse.KeylessSources(ctx, store.Pool(), ordered)
	if err != nil {
		e.checkFailed("the latest messages", err)
	}
	for _, s := range j.Sources {
		if !slices.Contains(keyless, s.ID) {
			continue
		}
		e.report(severityNote, "ordering_key_missing",
			"None of the latest messages of the source "+s.Name+" has an ordering key, so they aren't ordered",
			"After a failure, an old event can overwrite a newer one, and inboxd can't report that. Choose the variant "+
				`that fits the bodies, or set "ordering_key" in the source's sheet settings.`,
			"inboxd providers show "+s.Provider).Source = s.Name
	}
}
