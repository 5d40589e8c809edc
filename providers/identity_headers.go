package providers

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// hashHeaders hashes the names and values of all headers, except those that match one of the globs in lower case. The
// hash is part of stored ids, so its input can't change.
func hashHeaders(header http.Header, except []string) string {
	h := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(header)) {
		lower := strings.ToLower(name)
		if slices.ContainsFunc(except, func(glob string) bool { return inbox.Match(glob, lower) }) {
			continue
		}

		for _, value := range header[name] {
			writeTagged(h, tagText, []byte(lower))
			writeTagged(h, tagText, []byte(value))
		}
	}
	return hex.EncodeToString(h.Sum(nil))
}
