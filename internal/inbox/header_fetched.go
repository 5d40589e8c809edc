package inbox

import (
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"
	"time"
)

// noteFetched marks a message that a gap check has fetched. It has the provider's host and the check's number. It is
// a note, so no sender can set it.
const noteFetched = ":fetched"

// noteListed has a fetched message's place in the provider's list: its time, and the hashes of the ids that follow it
// within the same second.
const noteListed = ":listed"

// WithFetched returns the headers with a note that a gap check has fetched the message from host. Call it before the
// message is routed.
func (h Headers) WithFetched(host string, check int64) Headers {
	return append(Headers(nil).Append(noteFetched, host+" "+strconv.FormatInt(check, 10)), h...)
}

// Fetched returns what WithFetched has noted. host is "" if the message wasn't fetched.
func (h Headers) Fetched() (host, check string) {
	host, check, _ = strings.Cut(h.note(noteFetched), " ")
	return host, check
}

// WithListed returns the headers with a note of the time that the provider's list gives for a fetched message, and of
// the messages that follow it there within the same second. Call it before the message is routed.
func (h Headers) WithListed(at time.Time, followers []string) Headers {
	fields := []string{at.UTC().Format(time.RFC3339Nano)}
	for _, messageID := range followers {
		fields = append(fields, shortHash(messageID))
	}
	return append(Headers(nil).Append(noteListed, strings.Join(fields, " ")), h...)
}

// ListedAt returns the time that WithListed has noted, or the zero time.
func (h Headers) ListedAt() time.Time {
	text, _, _ := strings.Cut(h.note(noteListed), " ")
	at, _ := time.Parse(time.RFC3339Nano, text) // inboxd wrote it
	return at
}

// ListedBefore reports whether WithListed has noted the message as a follower.
func (h Headers) ListedBefore(messageID string) bool {
	_, followers, found := strings.Cut(h.note(noteListed), " ")
	return found && strings.Contains(followers, shortHash(messageID))
}

// shortHash stands for a message's id in a note, because an id may be long and contain any character.
func shortHash(messageID string) string {
	sum := sha256.Sum256([]byte(messageID))
	return hex.EncodeToString(sum[:6])
}
