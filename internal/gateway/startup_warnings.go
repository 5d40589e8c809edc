package gateway

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/owned"
	"github.com/inboxd/inboxd/internal/part/doctor"
)

// logSecretWarnings logs a missing encryption key, and secrets that are unencrypted or unusable.
func (g *Gateway) logSecretWarnings(ctx context.Context) {
	if !g.cfg.Settings.hasKeys() && !g.cfg.KeyIsElsewhere {
		g.cfg.Log.Warn().Msg("no encryption key is configured, so secrets can't be stored; " +
			"`inboxd secrets key` generates one for INBOXD_SECRET_KEYS")
	}
	snapshot := g.snapshots.Current()
	if snapshot.Version == 0 {
		return // the database is unreachable or not migrated, which Run has already logged
	}
	if plain, err := g.db.PlainSecrets(ctx); err == nil && plain > 0 {
		g.cfg.Log.Warn().Int("secrets", plain).Msg("secrets are stored unencrypted; `inboxd secrets rekey` encrypts them")
	}
	for _, h := range snapshot.Handlers {
		if h.SecretFault != "" {
			g.cfg.Log.Error().Str("handler", h.Name).Str("secret_error", h.SecretFault).
				Msg("nothing can be sent to a handler")
		}
	}
	for _, s := range snapshot.Sources {
		if s.SecretFault != "" {
			g.cfg.Log.Error().Str("source", s.Name).Str("secret_error", s.SecretFault).
				Msg("requests of a source can't be verified")
		}
	}
}

// logDatabaseWarnings logs the PostgreSQL settings and privileges that put messages at risk.
func (g *Gateway) logDatabaseWarnings(ctx context.Context) {
	if g.snapshots.Current().Version == 0 {
		return // as in logSecretWarnings
	}
	for _, f := range doctor.Exposures(ctx, g.adminDB) {
		g.cfg.Log.Warn().Strs("commands", f.Commands).Msg(f.Problem)
	}
	durability, err := g.adminDB.Durability(ctx)
	if err != nil {
		return
	}
	for _, risk := range durability.Risks() {
		g.cfg.Log.Warn().Msg(risk)
	}
}

// logFolderWarnings logs a spool or an archive in a folder that is temporary or can't be written. Otherwise an
// archive's error would show only when the first messages expire.
func (g *Gateway) logFolderWarnings() {
	const mayWrite = 2 // W_OK of access(2)
	temporary := []string{"/tmp", "/var/tmp", "/dev/shm", "/run"}
	for _, use := range []struct{ flag, role, url string }{
		{"--spool", "ingest", g.cfg.Settings.Spool}, {"--archive", "processor", g.cfg.Settings.Archive},
	} {
		store, _ := blob.Open(use.url)
		folder, ok := store.(blob.Folder)
		if !ok || !g.hasRole(use.role) {
			continue
		}
		existing := string(folder)
		for os.IsNotExist(syscall.Access(existing, mayWrite)) {
			existing = filepath.Dir(existing)
		}
		if err := syscall.Access(existing, mayWrite); err != nil {
			g.cfg.Log.Error().Err(owned.Explain(string(folder), err)).Msg(use.flag + " can't be written")
		}
		resolved, _ := filepath.EvalSymlinks(existing)
		if slices.ContainsFunc(temporary, func(dir string) bool {
			return strings.HasPrefix(existing+"/", dir+"/") || strings.HasPrefix(resolved+"/", dir+"/")
		}) {
			g.cfg.Log.Warn().Str("folder", string(folder)).Msg(use.flag + " is in a temporary folder, so a restart of " +
				"the service or the machine can erase its messages; use a folder in /var/lib/inboxd")
		}
	}
}
