package inbox

import (
	"net/url"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/editdistance"
)

// UnregisteredPath is a URL path whose requests were refused because it doesn't lead to an enabled source.
type UnregisteredPath struct {
	Path     string // escaped, without the query; HiddenPart replaces segments that may be path tokens
	Reason   string // as in the label of inboxd_requests_rejected_total
	Requests int64
	FirstAt  time.Time
	LastAt   time.Time

	// Likelihood scores how likely the requests are to come from a real provider. It is higher if they look like
	// webhooks, and if a source has a similar name.
	Likelihood int

	// These fields describe the latest request.
	Method    string
	Client    string // the client's address; "" if unknown
	Network   string // identifies one client: an IPv4 address, or the first 64 bits of an IPv6 address
	UserAgent string
}

// The reasons for refusing a request because of its path.
const (
	UnknownSource  = "unknown_source"
	SourceDisabled = "source_disabled"
	WrongPathToken = "path_token" // the path token is wrong or missing
)

// HiddenPart replaces a path segment that may be a path token.
const HiddenPart = "***"

// SourcePath returns the URL path at which the named source accepts requests.
func SourcePath(name string) string { return "/in/" + name }

// MeantSource guesses which source a wrong path was meant for. It returns nil if no source has a similar name. A
// provider's name also matches, if exactly one source uses that provider.
func MeantSource(path string, sources []*Source) *Source {
	var (
		meant *Source
		least = notSimilar
	)
	for part := range strings.SplitSeq(path, "/") {
		if part == "" || part == HiddenPart || strings.EqualFold(part, "in") {
			continue
		}
		name, err := url.PathUnescape(part)
		if err != nil {
			name = part
		}
		part = plainName(name)
		var ofProvider []*Source
		for _, source := range sources {
			if !source.TakesRequests() {
				continue
			}
			if name == source.Name {
				return source
			}
			if d := nameDistance(part, plainName(source.Name)); d < least {
				meant, least = source, d
			}
			if part == plainName(source.Provider) {
				ofProvider = append(ofProvider, source)
			}
		}
		if meant == nil && len(ofProvider) == 1 {
			meant = ofProvider[0]
		}
	}
	return meant
}

// plainName converts a name to lower case and removes its separators.
func plainName(name string) string {
	return strings.NewReplacer("-", "", "_", "", ".", "", " ", "").Replace(strings.ToLower(name))
}

// notSimilar is greater than the nameDistance of any two similar names.
const notSimilar = 4

// nameDistance returns the number of wrong, missing, extra or transposed letters between two similar names, and
// notSimilar for other names. If one name is a prefix of the other, they count as similar, but less so than a typo.
func nameDistance(a, b string) int {
	if a == b {
		return 0
	}
	shorter := min(len(a), len(b))
	allowed := min(shorter/3, 2)
	if d := max(len(a), len(b)) - shorter; d <= allowed {
		d = editdistance.Between(a, b)
		if d <= allowed {
			return d
		}
	}
	if shorter >= 4 && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a)) {
		return notSimilar - 1
	}
	return notSimilar
}
