package api

import (
	"github.com/inboxd/inboxd/internal/core/counted"
)

// parseSelection reads what a request's dry run has counted. It returns nil if the request has no selection, and so
// acts on all matches.
func parseSelection(action string, text *string, dryRun *bool) (*counted.Set, error) {
	if err := checkSelection(action, text, dryRun); err != nil {
		return nil, err
	}
	return counted.Parse(action, or(text, ""))
}

// checkSelection is like parseSelection, for a selection that is only stored.
func checkSelection(action string, text *string, dryRun *bool) error {
	switch {
	case text == nil:
		return nil
	case *text == "": // it must not stand for all matches
		return invalid("selection", "must not be empty")
	case or(dryRun, false):
		return invalid("selection", "isn't allowed for a dry run")
	}

	if err := counted.Check(action, *text); err != nil {
		return invalid("selection", err.Error())
	}
	return nil
}
