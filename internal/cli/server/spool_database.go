package server

import (
	"context"
	"fmt"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/copyhold"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/part/postgres"

	"github.com/dustin/go-humanize/english"
)

// This file has the commands that change which spools a database has.

type spoolAdopt struct {
	cli.DatabaseFlags
	SpoolFlags
}

func (cmd *spoolAdopt) Run(ctx context.Context, c *cli.IO) error {
	files, err := cmd.OpenSpool()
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
	if err := (&spool.DB{Shared: db, URL: cmd.DatabaseURL}).Adopt(ctx, files, cli.CommandLineActor()); err != nil {
		return err
	}
	_, err = fmt.Fprintf(c.Out, "%s now belongs to this database, and has %s for it\n",
		files.Store, english.Plural(int(waiting.Requests), "request", "requests"))
	if held := copyhold.Warning(ctx, db.Pool()); held != "" {
		c.Warn(held)
	}
	return err
}

type spoolDismiss struct {
	cli.DatabaseFlags
	ID string `arg:"" help:"The spool's id, as inboxd doctor prints it."`
}

func (cmd *spoolDismiss) Run(ctx context.Context, c *cli.IO) error {
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	location, err := (&spool.DB{Shared: db}).Dismiss(ctx, cmd.ID, cli.CommandLineActor())
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(c.Out, "%s is dismissed, until an instance uses it again\n", cli.OneLine(location))
	return err
}
