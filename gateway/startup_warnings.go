package gateway

import (
	"context"

	"github.com/inboxd/inboxd/doctor"
)

// logSecretWarnings logs a missing encryption key, and secrets that are unencrypted or unusable.
func (g *Gateway) logSecretWarnings(ctx context.Context) {
	if !g.cfg.Settings.hasKeys() {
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
