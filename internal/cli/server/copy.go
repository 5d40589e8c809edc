package server

import (
	"context"
	"fmt"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/copyhold"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// CopyCommand is `inboxd copy`.
type CopyCommand struct {
	Hold copyHold `cmd:"" help:"Keep a copy's instances from sending, fetching and deleting. Run it before they start."`
	Lift copyLift `cmd:"" help:"End the hold. Redirect the copy's handlers and sources first."`
}

type copyHold struct{ cli.DatabaseFlags }

func (cmd *copyHold) Run(ctx context.Context, c *cli.IO) error {
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := copyhold.Hold(ctx, db.Pool(), cli.CommandLineActor()); err != nil {
		return err
	}
	_, err = fmt.Fprintln(c.Out, "This database is held as a copy, until you run inboxd copy lift.")
	return err
}

type copyLift struct{ cli.DatabaseFlags }

func (cmd *copyLift) Run(ctx context.Context, c *cli.IO) error {
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	wasHeld, err := copyhold.Lift(ctx, db.Pool(), cli.CommandLineActor())
	if err != nil {
		return err
	}
	result := "This database isn't held."
	if wasHeld {
		result = "The hold is lifted. This database's instances now deliver, read and send alerts."
	}
	_, err = fmt.Fprintln(c.Out, result)
	return err
}
