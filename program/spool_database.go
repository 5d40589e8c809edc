package program

import (
	"context"
	"fmt"

	"github.com/inboxd/inboxd/internal/spool"
	"github.com/inboxd/inboxd/postgres"
)

// This file has the commands that change which spools a database has.

type spoolAdopt struct {
	databaseFlags
	spoolFlags
}

func (cmd *spoolAdopt) Run(ctx context.Context, c *commandIO) error {
	files, err := cmd.openSpool()
	if err != nil {
		return err
	}
	waiting, err := files.Measure(ctx)
	if err != nil {
		return err
	}
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := (&spool.DB{Shared: db, URL: cmd.DatabaseURL}).Adopt(ctx, files, commandLineActor()); err != nil {
		return err
	}
	_, err = fmt.Fprintf(c.out, "%s now belongs to this database, and has %s for it\n",
		files.Store, countOf(waiting.Requests, "request", "requests"))
	return err
}

type spoolDismiss struct {
	databaseFlags
	ID string `arg:"" help:"The spool's id, as inboxd doctor prints it."`
}

func (cmd *spoolDismiss) Run(ctx context.Context, c *commandIO) error {
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	location, err := (&spool.DB{Shared: db}).Dismiss(ctx, cmd.ID, commandLineActor())
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(c.out, "%s is dismissed, until an instance uses it again\n", oneLine(location))
	return err
}
