package gateway

import (
	"context"
	"errors"
	"fmt"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/providers"
)

// LoadVerifier reads a source and compiles it as the gateway does.
func LoadVerifier(
	ctx context.Context, databaseURL string, sealed *SecretSettings, sheets *CatalogSettings, source string,
) (*providers.Verifier, *inbox.Source, error) {
	secrets, err := sealed.Secrets()
	if err != nil {
		return nil, nil, err
	}
	secrets.Lookup = func(reference string) (inbox.Secret, error) {
		secret, err := lookupSecret(reference)
		if errors.Is(err, errServerEnvironment) { // this process is a command
			err = fmt.Errorf("the secret %s is not set in this shell: this command needs it to sign", reference)
		}
		return secret, err
	}
	db, err := postgres.Open(ctx, databaseURL, 1, postgres.WithSecrets(secrets))
	if err != nil {
		return nil, nil, err
	}
	defer db.Close()
	snapshots := db.Snapshots()
	if err := snapshots.Refresh(ctx); err != nil {
		return nil, nil, err
	}
	found := snapshots.Current().Source(source)
	if found == nil {
		return nil, nil, fmt.Errorf("there is no source %q: %w", source, inbox.ErrNotFound)
	}
	if way := found.OtherWay(); way != "" {
		return nil, nil, fmt.Errorf("the source %q doesn't accept HTTP requests: %s", source, way)
	}
	if found.SecretFault != "" {
		return nil, nil, errors.New(found.SecretFault)
	}
	catalog, err := sheets.Catalog()
	if err != nil {
		return nil, nil, err
	}
	verifier, err := catalog.Configure(found)
	return verifier, found, err
}
