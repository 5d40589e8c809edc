package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// SecretsCommand accesses the database directly, because encryption keys are server settings and not part of the API.
type SecretsCommand struct {
	Key   secretsKey   `cmd:"" help:"Generate and print an encryption key for INBOXD_SECRET_KEYS. inboxd does not store the key."`
	Rekey secretsRekey `cmd:"" help:"Re-encrypt all stored secrets, and the files of --spool, with the first key in --secret-keys. It must be the first key of every running instance. If none is running, the key must come from a file."`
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
	if err := cmd.checkKeyIsKept(ctx, c, db, secrets.Keys); err != nil {
		return err
	}

	resealed, err := db.Rekey(ctx, cli.CommandLineActor())
	if err != nil {
		return fmt.Errorf("%d secrets were re-encrypted before this error: %w", resealed, err)
	}
	fmt.Fprintf(c.Out, "%d secrets re-encrypted with the first key; the rest already used it\n", resealed)
	return cmd.rekeySpool(ctx, c, db)
}

// checkKeyIsKept fails if the first key may exist only in this process, or if an instance couldn't read what it
// encrypts.
func (cmd *secretsRekey) checkKeyIsKept(ctx context.Context, c *cli.IO, db *postgres.DB, keys *seal.Keyring) error {
	if keys.Empty() {
		return inbox.ErrNoSealingKey
	}
	first := keys.Fingerprints()[0]
	isInFile := slices.Contains(cmd.keysInFiles(c.Settings), first)
	holders, err := health.NewDB(db.Pool()).KeyHolders(ctx, first, !isInFile)
	if err != nil {
		return err
	}

	const unchanged = "nothing was re-encrypted, because "
	switch {
	case len(holders.Without) > 0:
		return fmt.Errorf(unchanged+"these running instances have another first key: %s. Check the order of this "+
			"command's keys, or follow docs/secrets.md#replace-a-key", cli.OneLine(strings.Join(holders.Without, ", ")))
	case len(holders.With) == 0 && !isInFile:
		return errors.New(unchanged + "no instance is running and the first key is in no file, so it could get lost. " +
			"Start an instance with the key, or put the key into the file of --secret-keys-file")
	}
	return nil
}

// keysInFiles returns the fingerprints of the keys in the key file and in the file of --env-file.
func (cmd *secretsRekey) keysInFiles(settings cli.SettingsFile) (fingerprints []string) {
	add := func(source gateway.SecretSettings) {
		if secrets, err := source.Secrets(); err == nil {
			fingerprints = append(fingerprints, secrets.Keys.Fingerprints()...)
		}
	}
	if isRegularFile(cmd.SecretKeysFile) {
		add(gateway.SecretSettings{SecretKeysFile: cmd.SecretKeysFile})
	}
	if isRegularFile(settings.Path) {
		add(gateway.SecretSettings{SecretKeys: saved.Unquoted(settings.Lines.Values()["INBOXD_SECRET_KEYS"])})
	}
	return fingerprints
}

// isRegularFile is false for a pipe, such as <(inboxd secrets key), which keeps nothing.
func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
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
