package registry

import (
	"context"
	"errors"
	"fmt"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

// consentFlags belong to the commands that send test events. Handlers can't tell those from real events, and may ship
// an order for a sample payment.
type consentFlags struct {
	Yes bool `help:"Don't ask before sending to a source that isn't a mock. Without a terminal, such a source needs this flag."`
}

// confirmRealSource fails unless the operator agrees to send a test event to the source, which is no mock.
func confirmRealSource(ctx context.Context, c *cli.IO, source string, mayAsk bool) error {
	risk := source + " isn't a mock source, so its handlers would take this made-up event for a real one."
	if c.Keyboard == nil {
		c.Keyboard = cli.Keyboard(c.Out, c.Err)
	}
	if c.Keyboard == nil || !mayAsk {
		return cli.UsageError{Err: fmt.Errorf("%s Add --yes to send it anyway.\n"+
			"To test apart from real events: inboxd sources create NAME --provider SHEET --mock", risk)}
	}
	if !c.Confirm(ctx, risk+" Send it?") {
		return errors.New("nothing was sent")
	}
	return nil
}

// confirmUnlessMock is like confirmRealSource, but first asks the API whether the source is a mock.
func confirmUnlessMock(ctx context.Context, c *cli.IO, api *client.Client, name string, mayAsk bool) error {
	source, err := client.Read[client.Source](api.GetSource(ctx, name))
	if err != nil || (source.Mock != nil && *source.Mock) {
		return err
	}
	return confirmRealSource(ctx, c, name, mayAsk)
}
