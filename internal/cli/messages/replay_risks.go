package messages

import (
	"fmt"
	"maps"
	"slices"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

// HintOrder warns if the server has named handlers at which a replay or retry may overwrite a newer state.
func HintOrder(c *cli.IO, mayOverwrite []string) {
	if len(mayOverwrite) > 0 {
		fmt.Fprintln(c.Err, "Old events can overwrite newer ones at an ordered handler,",
			"which inboxd doctor usually reports within a minute (order_broken).")
	}
}

// hintUnsigned warns of the handlers for which a replay can't be signed as the provider.
func hintUnsigned(c *cli.IO, handlers []string) {
	for _, name := range handlers {
		fmt.Fprintf(c.Err, "The handler %s gets no new signature and no password of the provider for a message whose "+
			"source was deleted or isn't one of its own. Its app may refuse that message.\n", cli.Untrusted(name))
	}
}

const mayRepeatWork = " The app may have done their work, so a retry may repeat it."

var repeatCaveats = map[client.RepeatCause]string{
	"timeout":      "Some of these deliveries have timed out." + mayRepeatWork,
	"answered_200": "Some of these deliveries have failed although the app answered 200." + mayRepeatWork,
	"unchecked":    "There are too many deliveries to check. If one has timed out, a retry may repeat the app's work.",
}

// hintRepeat prints each reason why a retry may repeat an app's work.
func hintRepeat(c *cli.IO, mayRepeat map[string][]client.RepeatCause) {
	causes := slices.Concat(slices.Collect(maps.Values(mayRepeat))...)
	for _, cause := range slices.Sorted(maps.Keys(repeatCaveats)) {
		if slices.Contains(causes, cause) {
			fmt.Fprintln(c.Err, repeatCaveats[cause])
		}
	}
}
