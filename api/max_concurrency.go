package api

import (
	"fmt"

	"github.com/inboxd/inboxd/internal/inbox"
)

// maxConcurrencyWarnings names what may surprise in a change of the two limits. before is the zero Handler for a new
// one, and named is the request's max_concurrency.
func maxConcurrencyWarnings(before, h *inbox.Handler, named *int) []string {
	unchanged := h.MaxConcurrency == before.MaxConcurrency && h.Concurrency == before.Concurrency
	wasDropped := named == nil && before.MaxConcurrency > 0 && h.MaxConcurrency == 0
	switch {
	case wasDropped && !h.Pull:
		return []string{fmt.Sprintf("The handler %s no longer has a maximum concurrency of %d, so it gets up to %d "+
			"requests at a time, even in a backlog.", h.Name, before.MaxConcurrency, h.Concurrency)}
	case h.MaxConcurrency == 0, unchanged:
		return nil
	case h.Pull:
		return []string{"The maximum concurrency has no effect on the handler " + h.Name + ", because its workers pull."}
	case h.MaxConcurrency <= h.Concurrency:
		return []string{fmt.Sprintf("The maximum concurrency has no effect unless it is above the concurrency, so the "+
			"handler %s gets up to %d requests at a time. To send fewer, lower the concurrency.", h.Name, h.Concurrency)}
	case h.MaxConcurrency == before.MaxConcurrency && h.Concurrency < before.Concurrency:
		return []string{fmt.Sprintf("The maximum concurrency still allows the handler %s up to %d requests at a time. "+
			"To keep it at %d, set the maximum to 0.", h.Name, h.MaxConcurrency, h.Concurrency)}
	}
	return nil
}
