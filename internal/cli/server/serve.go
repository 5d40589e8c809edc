package server

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"text/tabwriter"
	"time"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/apply"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/safejson"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/part/doctor"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// ServeCommand is `inboxd serve`.
type ServeCommand struct {
	cli.DatabaseFlags
	gateway.Settings
	MigrateFirst bool   `name:"migrate" help:"Apply pending database migrations before starting the server."`
	Apply        string `placeholder:"FILE" help:"Apply the sources and handlers of this YAML file or folder before serving."`
}

// Run runs an instance until ctx is done.
func (cmd *ServeCommand) Run(ctx context.Context, c *cli.IO) error {
	log := cmd.Logger(c.Err)
	hint := c.SetupFileHint()
	keyIsElsewhere := hint != "" && cmd.SecretKeys == "" && cmd.SecretKeysFile == ""
	if keyIsElsewhere {
		log.Warn().Msg("this instance has no encryption key. " + hint)
	}
	ctx, _ = dberr.WithLogins(ctx) // so that readiness learns of a refusal that only isWritable gets
	gate := startgate.New()
	// New binds the ports. If they are in use, this fails before the database is changed.
	g, err := gateway.New(startgate.With(ctx, gate), gateway.Config{
		DatabaseURL: cmd.DatabaseURL, Settings: cmd.Settings, Version: c.Version, Log: log,
		Functions: c.Functions, TraceFromEnvironment: true, CreateKeyFile: true, Mistakes: c.Mistakes,
		KeyIsElsewhere: keyIsElsewhere,
	})
	if err != nil {
		return err
	}
	defer g.Close()
	file, err := apply.ReadOptionalConfiguration(cmd.Apply)
	if err != nil {
		return err
	}
	s := &start{cmd: cmd, gateway: g, gate: gate, log: log}
	if file != nil {
		s.apply = func(ctx context.Context) error { return file.ApplyAtStart(ctx, g, cmd.Catalog, log) }
	}
	return s.run(ctx)
}

// MigrateCommand is `inboxd migrate`.
type MigrateCommand struct {
	Up     MigrateUp     `cmd:"" help:"Apply pending database migrations. The previous release can keep running."`
	Status migrateStatus `cmd:"" help:"List applied and pending migrations. Exits with status 1 if any is pending."`
}

// MigrateUp is `inboxd migrate up`.
type MigrateUp struct{ cli.DatabaseFlags }

// Run applies the pending migrations, and warns of unexpected privileges.
func (cmd *MigrateUp) Run(ctx context.Context, c *cli.IO) error {
	u := upgrade{url: cmd.DatabaseURL, say: func(wait string) { fmt.Fprintln(c.Err, wait) }}
	if err := u.run(ctx); err != nil {
		return err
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
		fmt.Fprintf(c.Err, "warning: %s\n  %s\n", cli.OneLine(f.Problem), cli.OneLine(f.Effect))
		for _, command := range f.Commands {
			fmt.Fprintf(c.Err, "    %s\n", cli.OneLine(command))
		}
	}
	_, err = fmt.Fprintln(c.Out, cmp.Or(schema.Newer(), "the schema is up to date"))
	return err
}

type migrateStatus struct{ cli.DatabaseFlags }

func (cmd *migrateStatus) Run(ctx context.Context, c *cli.IO) error {
	migrations, err := postgres.MigrationStatus(ctx, cmd.DatabaseURL)
	if err != nil {
		return err
	}
	table := tabwriter.NewWriter(c.Out, 0, 0, 2, ' ', 0)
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
		return cli.ExitError(1)
	}
	return nil
}

// CheckCommand is `inboxd check`.
type CheckCommand struct {
	cli.DatabaseFlags
	JSON bool `help:"Print the result as JSON."`
}

// Run prints the counts of rows and the violated invariants.
func (cmd *CheckCommand) Run(ctx context.Context, c *cli.IO) error {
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
		if err := json.NewEncoder(safejson.Escaping(c.Out)).Encode(report); err != nil {
			return err
		}
	} else {
		table := tabwriter.NewWriter(c.Out, 0, 0, 2, ' ', 0)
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
		return cli.ExitError(1)
	}
	return nil
}
