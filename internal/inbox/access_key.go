package inbox

import (
	"slices"
	"time"
)

// AccessKey is a path token or a basic auth password. Requests to a source must present it in addition to passing the
// sheet's verification.
type AccessKey struct {
	Username string // the basic auth user; "" for a token at the end of the URL path
	Secret   Secret
	NotAfter time.Time // when a replaced key expires; zero if it doesn't expire
}

// Basic reports whether the key is a basic auth user and password rather than a path token.
func (k AccessKey) Basic() bool { return k.Username != "" }

// PathToken returns the token at the end of the source's URL path, or "" if the source has none.
func (s *Source) PathToken() Secret { return s.currentKey(false).Secret }

// BasicAuth returns the user and password that requests to the source must send, or "" if it has none.
func (s *Source) BasicAuth() (username string, password Secret) {
	key := s.currentKey(true)
	return key.Username, key.Secret
}

func (s *Source) currentKey(basic bool) AccessKey {
	at := slices.IndexFunc(s.AccessKeys, func(k AccessKey) bool { return k.Basic() == basic && k.NotAfter.IsZero() })
	if at < 0 {
		return AccessKey{}
	}
	return s.AccessKeys[at]
}

// ReplaceAccessKey returns the keys with next as the current key of its kind (path token or basic auth). Older keys of
// that kind expire after overlap at the latest. If overlap is zero, they are removed.
func ReplaceAccessKey(keys []AccessKey, next AccessKey, now time.Time, overlap time.Duration) []AccessKey {
	isNext := func(key AccessKey) bool { return key.Username == next.Username && key.Secret == next.Secret }
	older := slices.DeleteFunc(slices.Clone(keys), isNext)
	return append([]AccessKey{next}, EndAccessKeys(older, next.Basic(), now, overlap)...)
}

// EndAccessKeys lets the keys of one kind expire after overlap at the latest. If overlap is zero, they are removed.
func EndAccessKeys(keys []AccessKey, basic bool, now time.Time, overlap time.Duration) (left []AccessKey) {
	end := now.Add(overlap)
	for _, key := range keys {
		if key.Basic() == basic {
			if overlap == 0 || key.Secret == MissingSecret {
				continue
			}
			if key.NotAfter.IsZero() || key.NotAfter.After(end) {
				key.NotAfter = end
			}
		}
		left = append(left, key)
	}
	return left
}
