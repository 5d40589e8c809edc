package filters

import (
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// SpellStatuses returns a status, or several separated by commas, as inbox.Status spells them. It accepts any letter
// case, and "parked" for MANUAL_REQUIRED. It keeps an unknown word, which the caller's validation then reports.
func SpellStatuses(text string) string {
	words := strings.Split(text, ",")
	for i, given := range words {
		word := strings.TrimSpace(given)
		for _, status := range inbox.Statuses() {
			if strings.EqualFold(word, string(status)) || (status == inbox.ManualRequired && strings.EqualFold(word, "parked")) {
				words[i] = string(status)
			}
		}
	}
	return strings.Join(words, ",")
}
