package gapcheck

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// tellFound sends a notice if the check has stored events, or has found some that no earlier check reported.
func (c *check) tellFound(ctx context.Context) error {
	if c.DryRun || c.New+c.Stored == 0 {
		return nil
	}
	text := []string{fmt.Sprintf("The provider lists events that never arrived at the source %s, between %s and %s.",
		c.Source, c.Since.UTC().Format(time.RFC3339), c.Until.UTC().Format(time.RFC3339))}
	if c.Stored > 0 {
		text = append(text, fmt.Sprintf("Fetched and stored: %d.", c.Stored))
	}
	if c.Missing > 0 {
		text = append(text, fmt.Sprintf("Still missing: %d.", c.Missing))
	}
	if c.Refused > 0 {
		text = append(text, fmt.Sprintf("Refused although they are genuine, almost certainly because of a wrong "+
			"secret: %d.", c.Refused))
	}
	if c.Missing+c.Refused > 0 {
		text = append(text, "Run `inboxd doctor` to see what to do.")
	}
	return c.tell(ctx, inbox.NoticeGapFound, strings.Join(text, " "))
}

// tellFailed sends a notice if this failure is the first of a series that needs an operator.
func (c *check) tellFailed(ctx context.Context, permanent bool) error {
	states, err := c.cfg.Store.GapStates(ctx, &inbox.Reach{Sources: []int64{c.SourceID}})
	g := states[c.SourceID]
	if err != nil || g == nil || !c.source.Enabled || g.Failing || !isFailing(&g.GapRecord, permanent) {
		return err
	}
	return c.tell(ctx, inbox.NoticeGapFailed, fmt.Sprintf("The gap check of the source %s can't run: %s. Events that "+
		"never arrive go unnoticed. Run `inboxd doctor` to see what to do.", c.Source, strings.TrimSuffix(c.Error, ".")))
}

func (c *check) tell(ctx context.Context, kind inbox.NoticeType, text string) error {
	// Check numbers are used again after a restore, so the id has the time, too.
	id := fmt.Sprintf("%s/%d/%d", kind, c.ID, c.CreatedAt.UnixMicro())
	return c.cfg.Tell(ctx, inbox.Notice{ID: id, Type: kind, Source: c.Source, Text: text})
}
