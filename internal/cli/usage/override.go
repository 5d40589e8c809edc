package usage

import (
	"errors"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
)

// overrides has the flag for each value of a problem's field override.
var overrides = map[string]struct{ flag, purpose string }{
	inbox.OverrideDiscard:     {"--discard-unfinished", "To discard them"},
	inbox.OverrideAllHandlers: {"--all-handlers", "Nothing was sent. Choose one with --handler NAME. To send to all"},
	inbox.OverridePathToken:   {"--no-path-token", "For an open URL"},
}

// SuggestOverride returns a line with the command's flag that overrides the API's refusal, or "" if it has none. The
// API's own sentences name no flags, because the console shows them too.
func SuggestOverride(node *kong.Node, failure error) string {
	refusal, remote := errors.AsType[*client.Error](failure)
	if !remote || refusal.Override == nil {
		return ""
	}

	override, known := overrides[*refusal.Override]
	if !known || cli.FindFlag(node, override.flag) == nil {
		return ""
	}
	return "\n" + override.purpose + ", add " + override.flag + "."
}
