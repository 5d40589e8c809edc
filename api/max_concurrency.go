package api

import (
	"context"
	"fmt"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// maxConcurrencyWarnings names what may surprise in a change of the two limits, of which neither changes the other.
// before is the zero Handler for a new one.
func maxConcurrencyWarnings(ctx context.Context, before, h *inbox.Handler) []string {
	unchanged := h.MaxConcurrency == before.MaxConcurrency
	switch {
	case before.MaxConcurrency > 0 && !h.PassRejected:
		return []string{"The handler " + h.Name + " no longer passes rejected messages, so it has no maximum concurrency."}
	case h.MaxConcurrency == 0, unchanged && h.Concurrency == before.Concurrency:
		return nil
	case h.Pull:
		return []string{"The maximum concurrency has no effect on the handler " + h.Name + ", because its workers pull."}
	case h.MaxConcurrency <= h.Concurrency:
		return []string{fmt.Sprintf("The maximum concurrency has no effect unless it is above the concurrency, so the "+
			"handler %s gets up to %d requests at a time. To send fewer, lower the concurrency.", h.Name, h.Concurrency)}
	case unchanged && h.Concurrency < before.Concurrency:
		advice := audience.Choose(ctx, `turn off "Maximum concurrency".`,
			"run: inboxd handlers change "+h.Name+" --max-concurrency 0")
		return []string{fmt.Sprintf("The maximum concurrency still allows the handler up to %d requests at a time. "+
			"To keep it at %d, %s", h.MaxConcurrency, h.Concurrency, advice)}
	}
	return nil
}
