package apply

import (
	"context"
	"errors"
	"net/http"
	"os"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/providers"
)

// ReadOptionalConfiguration reads the value of --apply. It returns nil if the flag is not set.
func ReadOptionalConfiguration(path string) (*configuration, error) {
	if path == "" {
		return nil, nil
	}
	return readConfiguration(path, "", os.Getenv)
}

// ApplyInDev applies the configuration with the token of inboxd dev, and prints the result. It includes the generated
// signing secrets, because dev prints its token, too.
func (f *configuration) ApplyInDev(ctx context.Context, c *cli.IO, api *client.Client) error {
	applied, err := f.send(ctx, api)
	if err != nil {
		return err
	}
	defer f.writeNotes(c.Err, applied)
	return writeApplied(c.Out, applied, false)
}

// applyRetry is the delay before serve --apply tries an unavailable database again.
const applyRetry = 2 * time.Second

// ApplyAtStart applies the configuration before the gateway serves, so that no request finds its source missing. It
// waits for the database. It never prunes: an instance that restarts with an old file would delete newer handlers.
func (f *configuration) ApplyAtStart(
	ctx context.Context, g *gateway.Gateway, catalog func() (*providers.Catalog, error), log zerolog.Logger,
) error {
	f.spellProviders(func() []string { return sheetNames(catalog) })
	for {
		applied, err := g.Apply(ctx, "inboxd serve", f.request)
		refusal, ok := errors.AsType[*client.Error](err)
		switch {
		case err == nil:
			f.logApplied(log, applied)
			return nil
		case ctx.Err() != nil:
			return nil // the gateway stops as soon as it is run
		case !ok:
			return err
		case refusal.Status != http.StatusServiceUnavailable:
			return f.locate(refusal)
		}
		log.Warn().Err(err).Str("file", f.path).Msg("the configuration can't be applied yet; retrying")
		if !periodic.Sleep(ctx, applyRetry) {
			return nil
		}
	}
}

func (f *configuration) logApplied(log zerolog.Logger, applied client.Applied) {
	for _, change := range applied.Changes {
		log.Info().Str(string(change.Kind), change.Name).Str("action", string(change.Action)).
			Interface("fields", change.Fields).Bool("signing_secret_generated", change.Secret != nil).
			Msg("applied a change")
	}
	for _, warning := range f.document.Warnings {
		log.Warn().Str("note", warning).Msg("the configuration needs attention")
	}
	for _, note := range applied.Notes {
		log.Warn().Str("note", f.describe(note)).Msg("the configuration needs attention")
	}
	for _, missing := range applied.MissingSecrets {
		log.Warn().Str(string(missing.Kind), missing.Name).Strs("fields", missing.Fields).Str("command", missing.Command).
			Msg("a secret has not been entered yet")
	}
	log.Info().Str("file", f.path).Str("result", summaryOf(applied, false)).Msg("applied the configuration")
}
