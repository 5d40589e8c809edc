package inbox

import (
	"crypto/rand"
	"slices"
	"strings"
	"time"
)

// SecretInfo is the metadata of a secret. It is safe to show.
type SecretInfo struct {
	ID       string // unique within the source or handler; never reused
	Kind     SecretKind
	AddedAt  time.Time
	NotAfter time.Time // when the secret expires; zero if it doesn't expire
	Secret   Secret    // the secret that this entry describes
}

// SecretKind says how a secret is stored.
type SecretKind string

// The ways in which a secret can be stored.
const (
	SecretSealed SecretKind = "sealed"
	SecretPlain  SecretKind = "plain" // unencrypted, written by a release that didn't encrypt secrets
	SecretEnv    SecretKind = "env"
	SecretFile   SecretKind = "file"
)

// NewSecretID returns a random id.
func NewSecretID() string { return strings.ToLower(rand.Text()[:10]) }

// RotateSecrets returns the secrets with next in first place and without an expiry. The other secrets expire after
// overlap at the latest. If overlap is zero, they are removed. If next is already in the list, it is moved to the
// front.
func RotateSecrets(
	secrets []Secret, info []SecretInfo, next Secret, now time.Time, overlap time.Duration,
) ([]Secret, []SecretInfo) {
	info = slices.Clone(info)
	end := now.Add(overlap)
	for i := range info {
		switch {
		case info[i].Secret == next:
			info[i].NotAfter = time.Time{}
		case info[i].NotAfter.IsZero() || info[i].NotAfter.After(end):
			info[i].NotAfter = end
		}
	}
	rotated := []Secret{next}
	if overlap > 0 {
		rotated = append(rotated, slices.DeleteFunc(slices.Clone(secrets), func(s Secret) bool { return s == next })...)
	}
	return rotated, info
}

// DescribeSecrets returns the SecretInfo of each secret, in the same order. It reuses the entry in known that has the
// same secret. Any other secret gets a new id, with now as its AddedAt.
func DescribeSecrets(secrets []Secret, known []SecretInfo, now time.Time) []SecretInfo {
	known = slices.Clone(known)
	described := make([]SecretInfo, len(secrets))
	for i, secret := range secrets {
		at := slices.IndexFunc(known, func(k SecretInfo) bool { return k.Secret == secret })
		if at < 0 {
			described[i] = SecretInfo{ID: NewSecretID(), AddedAt: now, Secret: secret}
			continue
		}
		described[i] = known[at]
		known = slices.Delete(known, at, at+1)
	}
	return described
}
