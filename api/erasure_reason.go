package api

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
)

// minDistinctive is the length from which a key or a literal identifies somebody even inside a longer word. A shorter
// one is there by chance, as the key 471 is in "ticket 4711".
const minDistinctive = 6

// checkErasureReason requires a reason. It refuses a reason or a note that contains what the filter searches for,
// because the audit log and the erasure's row would keep it.
func (s *server) checkErasureReason(reason, note *string, f inbox.ErasureFilter) error {
	if strings.TrimSpace(or(reason, "")) == "" {
		return invalid("reason", "is required, because an erasure can't be undone")
	}

	var literals []string
	if f.Expression != "" {
		literals = slices.DeleteFunc(s.cfg.Expressions.Literals(f.Expression), func(literal string) bool {
			return utf8.RuneCountInString(literal) < minErasureText // such as the 0 in body.total > 0
		})
	}
	check := func(field, value string) error {
		const kept = ", which the audit log would keep; refer to a ticket instead"
		reveals := func(searched string) bool {
			found, isWhole := browse.FindIn(value, searched)
			return isWhole || (found && utf8.RuneCountInString(searched) >= minDistinctive)
		}
		switch hasText, _ := browse.FindIn(value, f.Text); {
		case hasText:
			return invalid(field, "contains the text to be erased"+kept)
		case slices.ContainsFunc(f.KeyTexts(), reveals):
			return invalid(field, "contains the key to be erased"+kept)
		case slices.ContainsFunc(literals, reveals):
			return invalid(field, "contains a value from the expression"+kept)
		}
		return nil
	}
	if err := check("reason", *reason); err != nil {
		return err
	}
	return check("note", or(note, ""))
}
