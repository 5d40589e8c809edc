package server

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/postgres"
)

// SecretsCommand accesses the database directly, because encryption keys are server settings and not part of the API.
type SecretsCommand struct {
	Key   secretsKey   `cmd:"" help:"Generate and print an encryption key for INBOXD_SECRET_KEYS. inboxd does not store the key."`
	Rekey secretsRekey `cmd:"" help:"Re-encrypt all stored secrets, and the files of --spool, with the first key in --secret-keys. This is safe while instances run, if each of them has all the keys."`
}

type secretsKey struct {
	ID string `placeholder:"ID" help:"ID of the new key. The default is the current date and time."`
}

func (cmd *secretsKey) Run(c *cli.IO) error {
	id := cmd.ID
	if id == "" {
		id = time.Now().UTC().Format("20060102-150405")
	}
	entry, err := seal.NewKey(id)
	if err != nil {
		return fmt.Errorf("--id: %w", err)
	}
	_, err = fmt.Fprintln(c.Out, entry)
	return err
}

type secretsRekey struct {
	cli.DatabaseFlags
	SpoolFlags
}

func (cmd *secretsRekey) Run(ctx context.Context, c *cli.IO) error {
	secrets, err := cmd.Secrets()
	if err != nil {
		return err
	}
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1, postgres.WithSecrets(secrets))
	if err != nil {
		return err
	}
	defer db.Close()
	resealed, err := db.Rekey(ctx, cli.CommandLineActor())
	if err != nil {
		return fmt.Errorf("%d secrets were re-encrypted before this error: %w", resealed, err)
	}
	fmt.Fprintf(c.Out, "%d secrets re-encrypted with the first key; the rest already used it\n", resealed)
	return cmd.rekeySpool(ctx, c, db)
}

// rekeySpool re-encrypts the spool of --spool, and warns about other spools that have files.
func (cmd *secretsRekey) rekeySpool(ctx context.Context, c *cli.IO, db *postgres.DB) error {
	done := ""
	if cmd.Spool != "" {
		files, err := cmd.OpenSpool()
		if err != nil {
			return err
		}
		if err := files.BelongsTo(ctx, &spool.DB{Shared: db, URL: cmd.DatabaseURL}); err != nil {
			return fmt.Errorf("re-encrypt the spool: %w", err)
		}
		resealed, err := files.Rekey(ctx)
		fmt.Fprintf(c.Out, "%d files of the spool re-encrypted\n", resealed)
		if err != nil {
			return fmt.Errorf("re-encrypt the spool: %w", err)
		}
		if done, err = files.ID(ctx); err != nil {
			return err
		}
	}
	spools, _ := health.SpoolReports(ctx, db.Pool()) // an older schema has no spools
	for _, s := range spools {
		if s.ID != done && s.Files+s.HeldFiles > 0 {
			fmt.Fprintf(c.Err, "warning: the spool %s of %s has files that may need the old keys; "+
				"run this command there with --spool\n", cli.OneLine(s.Location), cli.OneLine(s.Instance))
		}
	}
	return nil
}
