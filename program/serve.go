package program

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"text/tabwriter"
	"time"

	"github.com/inboxd/inboxd/doctor"
	"github.com/inboxd/inboxd/gateway"
	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/jsontext"
	"github.com/inboxd/inboxd/postgres"
	"github.com/inboxd/inboxd/providers"
)

type serveCommand struct {
	databaseFlags
	gateway.Settings
	MigrateFirst bool   `name:"migrate" help:"Apply pending database migrations before starting the server."`
	Apply        string `placeholder:"FILE" help:"Apply the sources and handlers of this YAML file or folder before serving."`
}

func (cmd *serveCommand) Run(ctx context.Context, c *commandIO) error {
	log := cmd.Logger(c.err)
	ctx, _ = dberr.WithLogins(ctx) // so that readiness learns of a refusal that only isWritable gets
	// New binds the ports. If they are in use, this fails before the database is changed.
	g, err := gateway.New(ctx, gateway.Config{
		DatabaseURL: cmd.DatabaseURL, Settings: cmd.Settings, Version: buildVersion(), Log: log,
		Functions: functionsOf(c.functions), TraceFromEnvironment: true, CreateKeyFile: true, Mistakes: c.mistakes,
	})
	if err != nil {
		return err
	}
	defer g.Close()
	file, err := readOptionalConfiguration(cmd.Apply)
	if err != nil {
		return err
	}
	migrated := false
	prepare := func(ctx context.Context) error {
		if cmd.MigrateFirst && !migrated {
			warnings, err := upgradeSchema(ctx, cmd.DatabaseURL, cmd.Catalog)
			if err != nil {
				return err
			}
			for _, warning := range warnings {
				log.Warn().Msg(warning)
			}
			migrated = true
		}
		if file == nil {
			return nil
		}
		return file.applyAtStart(ctx, g, log)
	}
	if cmd.Spool != "" && (cmd.MigrateFirst || file != nil) && !isWritable(ctx, cmd.DatabaseURL) {
		log.Warn().Msg("the database can't be used, so --migrate and --apply wait while requests go to the spool")
		return runBeforePrepared(ctx, g, cmd.DatabaseURL, prepare)
	}
	if err := prepare(ctx); errors.Is(err, inbox.ErrNoSealingKey) {
		log.Warn().Msg("--apply waits for the key file")
		return runBeforePrepared(ctx, g, cmd.DatabaseURL, prepare)
	} else if err != nil {
		return err
	}
	return g.Run(ctx)
}

type migrateCommand struct {
	Up     migrateUp     `cmd:"" help:"Apply pending database migrations. This is safe while instances are running."`
	Status migrateStatus `cmd:"" help:"List applied and pending migrations. Exits with status 1 if any is pending."`
}

type migrateUp struct{ databaseFlags }

func (cmd *migrateUp) Run(ctx context.Context, c *commandIO) error {
	warnings, err := upgradeSchema(ctx, cmd.DatabaseURL, providers.Embedded)
	if err != nil {
		return err
	}
	for _, warning := range warnings {
		fmt.Fprintln(c.err, "warning:", warning)
	}
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	schema, err := db.Schema(ctx)
	if err != nil {
		return err
	}
	for _, f := range doctor.Exposures(ctx, db) {
		fmt.Fprintf(c.err, "warning: %s\n  %s\n", oneLine(f.Problem), oneLine(f.Effect))
		for _, command := range f.Commands {
			fmt.Fprintf(c.err, "    %s\n", oneLine(command))
		}
	}
	_, err = fmt.Fprintln(c.out, cmp.Or(schema.Newer(), "the schema is up to date"))
	return err
}

type migrateStatus struct{ databaseFlags }

func (cmd *migrateStatus) Run(ctx context.Context, c *commandIO) error {
	migrations, err := postgres.MigrationStatus(ctx, cmd.DatabaseURL)
	if err != nil {
		return err
	}
	table := tabwriter.NewWriter(c.out, 0, 0, 2, ' ', 0)
	pending := false
	for _, m := range migrations {
		state := "applied " + m.AppliedAt.Format(time.RFC3339)
		if m.Pending() {
			state, pending = "pending", true
		}
		fmt.Fprintf(table, "%05d\t%s\t%s\n", m.Version, m.Name, state)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	if pending {
		return exitError(1)
	}
	return nil
}

type checkCommand struct {
	databaseFlags
	JSON bool `help:"Print the result as JSON."`
}

func (cmd *checkCommand) Run(ctx context.Context, c *commandIO) error {
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	counts, violations, err := db.Check(ctx)
	if err != nil {
		return err
	}
	if cmd.JSON {
		report := struct {
			Counts     map[string]int64          `json:"counts"`
			Violations []postgres.CheckViolation `json:"violations"`
		}{make(map[string]int64, len(counts)), violations}
		for _, count := range counts {
			report.Counts[count.Name] = count.Rows
		}
		if err := json.NewEncoder(jsontext.Escaping(c.out)).Encode(report); err != nil {
			return err
		}
	} else {
		table := tabwriter.NewWriter(c.out, 0, 0, 2, ' ', 0)
		for _, count := range counts {
			fmt.Fprintf(table, "%s\t%d\n", count.Name, count.Rows)
		}
		for _, v := range violations {
			fmt.Fprintf(table, "BROKEN %s\t%d\t%v\n", v.Invariant, v.Rows, v.Examples)
		}
		fmt.Fprintf(table, "violations\t%d\n", len(violations))
		if err := table.Flush(); err != nil {
			return err
		}
	}
	if len(violations) > 0 {
		return exitError(1)
	}
	return nil
}
