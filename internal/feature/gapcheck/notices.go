package gapcheck

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// tellStored sends a notice if the check has stored events. Unlike those that stay missing, they open no incident.
func (c *check) tellStored(ctx context.Context) error {
	if c.DryRun || c.Stored == 0 {
		return nil
	}
	return c.cfg.Tell(ctx, inbox.Notice{
		// Check numbers are used again after a restore, so the id has the time, too.
		ID:   fmt.Sprintf("%s/%d/%d", inbox.NoticeGapFound, c.ID, c.CreatedAt.UnixMicro()),
		Type: inbox.NoticeGapFound, Source: c.Source,
		Text: fmt.Sprintf("The provider lists events that never arrived at the source %s, between %s and %s. "+
			"Fetched and stored: %d.", c.Source, c.Since.UTC().Format(time.RFC3339), c.Until.UTC().Format(time.RFC3339),
			c.Stored),
	})
}
