package postgres

import (
	"errors"

	"github.com/inboxd/inboxd/internal/inbox"
)

// sourceAPIKey, followed by the source's name, is the associated data for encrypting an API key. It differs from that
// of the source's secrets, so the ciphertext can't be used as a signing secret.
const sourceAPIKey = "source API key/"

const (
	listAPIKeys = `SELECT id FROM source WHERE deleted_at IS NULL AND api_key IS NOT NULL ORDER BY id`
	lockAPIKey  = `
SELECT name, ARRAY[api_key] FROM source WHERE id = @id AND deleted_at IS NULL AND api_key IS NOT NULL FOR UPDATE`
	writeAPIKey = `UPDATE source SET api_key = (@secrets::text[])[1] WHERE id = @id`

	// Earlier releases kept the API keys of deleted sources.
	forgetDeletedAPIKeys = `UPDATE source SET api_key = NULL WHERE deleted_at IS NOT NULL AND api_key IS NOT NULL`
)

// sealAPIKey returns the stored form of a source's API key, or nil if it has none. before is its previous key.
func (db *DB) sealAPIKey(name string, key, before inbox.Secret) (*string, error) {
	if key == "" {
		return nil, nil
	}
	texts, err := db.sealSecrets(sourceAPIKey, name, []inbox.Secret{key}, []inbox.Secret{before})
	if err != nil {
		return nil, err
	}
	return &texts[0], nil
}

// ResolveAPIKey returns the source's API key, ready to be used. ResolveSource leaves the key out of its work, because
// a source must accept webhooks even if its API key is unusable.
func (db *DB) ResolveAPIKey(s *inbox.Source) (inbox.Secret, error) {
	if s.APIKey == inbox.MissingSecret {
		return "", errors.New("the API key has not been entered yet")
	}
	keys, fault := db.resolve([]inbox.Secret{s.APIKey})
	if fault != "" {
		return "", errors.New(fault)
	}
	return keys[0], nil
}

// maskAPIKey describes an API key for the audit log, and marks it if it is new.
func maskAPIKey(s, before *inbox.Source) string {
	switch {
	case s.APIKey == "":
		return ""
	case s.APIKey != before.APIKey:
		return s.APIKey.String() + " (new)"
	}
	return s.APIKey.String()
}
