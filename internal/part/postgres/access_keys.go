package postgres

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// sourceAccess, followed by the source's name, is the associated data with which an access key is encrypted.
const sourceAccess = "source access/"

// storedAccess is an element of the column access_info. The key's secret is at the same index of access_keys.
type storedAccess struct {
	Username string     `json:"username,omitempty"`
	NotAfter *time.Time `json:"not_after,omitempty"`
}

func accessSecrets(keys []inbox.AccessKey) []inbox.Secret {
	secrets := make([]inbox.Secret, len(keys))
	for i, key := range keys {
		secrets[i] = key.Secret
	}
	return secrets
}

// sealAccess returns the stored form of a source's access keys. before is the source's previous keys.
func (db *DB) sealAccess(name string, keys, before []inbox.AccessKey) ([]string, []storedAccess, error) {
	texts, err := db.sealSecrets(sourceAccess, name, accessSecrets(keys), accessSecrets(before))
	info := make([]storedAccess, len(keys))
	for i, key := range keys {
		info[i].Username = key.Username
		if !key.NotAfter.IsZero() {
			info[i].NotAfter = &key.NotAfter
		}
	}
	return texts, info, err
}

// openAccess decrypts a row's unexpired access keys. A key that can't be decrypted keeps its stored form.
func (db *DB) openAccess(name string, texts []string, info []storedAccess, now time.Time) []inbox.AccessKey {
	keys := make([]inbox.AccessKey, len(texts))
	for i, text := range texts {
		keys[i] = inbox.AccessKey{Username: info[i].Username, Secret: db.open(text, sourceAccess+name)}
		if end := info[i].NotAfter; end != nil {
			keys[i].NotAfter = *end
		}
	}
	return accessInForce(keys, now)
}

// accessInForce returns the keys that have not expired.
func accessInForce(keys []inbox.AccessKey, now time.Time) []inbox.AccessKey {
	return slices.DeleteFunc(slices.Clone(keys), func(k inbox.AccessKey) bool {
		return !k.NotAfter.IsZero() && !k.NotAfter.After(now)
	})
}

// resolveAccess is like resolve, for access keys.
func (db *DB) resolveAccess(keys []inbox.AccessKey) (resolved []inbox.AccessKey, fault string) {
	secrets, fault := db.resolve(accessSecrets(keys))
	if fault != "" {
		return nil, fault
	}
	resolved = slices.Clone(keys)
	for i := range resolved {
		resolved[i].Secret = secrets[i]
	}
	return resolved, ""
}
