package gateway

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

const (
	keyFileEvery   = 500 * time.Millisecond
	keyFileTimeout = 3 * time.Second
)

// missingKeyFile is the state of a key file that didn't exist at the start.
type missingKeyFile struct {
	settling sync.Mutex  // serializes settleKeyFile
	needed   atomic.Bool // stored data is encrypted, so only an operator may provide the file
}

// awaitKeyFile lets the instance start with an empty ring if its only source of keys is a missing file.
func (f *SecretSettings) awaitKeyFile() {
	if _, err := os.Stat(f.SecretKeysFile); f.SecretKeysFile != "" && f.SecretKeys == "" && os.IsNotExist(err) {
		f.awaited = &seal.Keyring{File: f.SecretKeysFile}
	}
}

// keyFileError returns an error for as long as the instance waits for its key file.
func (f *SecretSettings) keyFileError() error {
	if f.awaited == nil || !f.awaited.Empty() {
		return nil
	}
	return fmt.Errorf("the key file %q is missing", f.SecretKeysFile)
}

// newKeyCommand appends, so that it can't destroy a file that was restored meanwhile.
func (f *SecretSettings) newKeyCommand() string {
	return "(umask 077; inboxd secrets key >>" + shell.QuoteIfNeeded(f.SecretKeysFile) + ")"
}

func (g *Gateway) openKeyFile(context.Context) error {
	if g.cfg.Settings.awaited != nil {
		g.tasks = append(g.tasks, periodic.Task{Name: "key_file", Every: keyFileEvery, Do: g.settleKeyFile})
	}
	return nil
}

// settleKeyFile creates the awaited key file if that is safe, and loads it once it exists. Another instance or an
// operator may provide it too. The error matches inbox.ErrUnavailable if the database can't be asked.
func (g *Gateway) settleKeyFile(ctx context.Context) error {
	g.keyFile.settling.Lock()
	defer g.keyFile.settling.Unlock()
	settings := &g.cfg.Settings
	if settings.keyFileError() == nil {
		return nil
	}
	path := settings.SecretKeysFile
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		if g.keyFile.needed.Load() {
			return nil
		}
		needed, err := g.hasEncryptedData(ctx)
		if err != nil {
			return fmt.Errorf("%w, and isn't created until the database answers: %w", settings.keyFileError(), err)
		}
		g.keyFile.needed.Store(needed)
		if needed {
			f := g.keyFileFinding()
			g.cfg.Log.Error().Str("file", path).Strs("commands", f.Commands).Msg(f.Problem + " " + f.Effect)
			return nil
		}
		if err := MakeKeys(path, "first"); err != nil {
			return fmt.Errorf("--secret-keys-file: %w", err)
		}
		g.cfg.Log.Warn().Str("file", path).Msg("a new encryption key was created; keep a copy of this file")
	}
	keys, err := (&SecretSettings{SecretKeysFile: path}).keys()
	if err == nil {
		settings.awaited.Fill(keys)
	}
	return err
}

func (g *Gateway) hasEncryptedData(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, keyFileTimeout)
	defer cancel()
	if found, err := g.db.HasSealedSecrets(ctx); found || err != nil || g.spool == nil {
		return found, err
	}
	m, _ := g.sourcesCopy.files.Measure(ctx) // a broken spool must not keep a new installation from working
	return m.Files+m.HeldFiles > 0, nil
}

func (g *Gateway) keyFileFinding() inbox.Finding {
	return inbox.Finding{
		Severity: inbox.SeverityError, Kind: "key_file_missing",
		Problem: fmt.Sprintf("The key file %q is missing or unusable.", g.cfg.Settings.SecretKeysFile),
		Effect: "inboxd creates no key while stored secrets or spooled requests need an earlier one. Correct " +
			"--secret-keys-file, or restore the file. Only if the key is lost, make a new one as inboxd's user, and " +
			"enter all secrets again.",
		Commands: []string{g.cfg.Settings.newKeyCommand()},
	}
}
