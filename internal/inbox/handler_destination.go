package inbox

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// Destination returns a hash of where a handler's requests go, and for which URL they are signed. The passwords and
// tokens in the URL are left out, so that they can be replaced.
func (h *Handler) Destination() []byte {
	host := ""
	if h.Credentials != nil {
		for _, header := range h.Credentials.Headers {
			if strings.EqualFold(header.Name, "Host") {
				host = header.Value.Reveal()
			}
		}
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", MaskURL(h.WholeURL(), nil), host, h.WholeSignedURL()))
	return sum[:]
}

// WholeURL returns a handler's URL with its secrets. It must not be shown.
func (h *Handler) WholeURL() string {
	if !IsMaskedURL(h.URL) {
		return h.URL // during a change, SecretURL is still the former URL
	}
	return cmp.Or(h.SecretURL.Reveal(), h.URL)
}

// WholeSignedURL returns SignedURL with the secrets of SecretSignedURL. It stays masked if those don't fit.
func (h *Handler) WholeSignedURL() string {
	if IsMaskedURL(h.SignedURL) {
		if whole, ok := UnmaskURL(h.SignedURL, h.SecretSignedURL.Reveal(), nil); ok {
			return whole
		}
	}
	return h.SignedURL
}

// MaskSignedURL moves the secrets of SignedURL to SecretSignedURL. It often has the same path as URL.
func (h *Handler) MaskSignedURL() {
	whole := h.WholeSignedURL()
	h.SignedURL = MaskHandlerURL(whole, nil)
	h.SecretSignedURL = ""
	if !IsMaskedURL(whole) && h.SignedURL != whole {
		h.SecretSignedURL = Secret(whole)
	}
}

// Place returns a handler's URL as MaskURL does, for comparisons: two random paths are two apps. It must not be shown.
func (h *Handler) Place() string {
	whole := h.WholeURL()
	if MaskHandlerURL(whole, h.Credentials) != h.URL { // it is missing, can't be decrypted, or is that of alerts
		return h.URL
	}
	return MaskURL(whole, h.Credentials)
}

// Twins finds the handlers that send the same messages to the same URL. It maps each such handler's name to that of
// another. A paused handler has no twin, and neither has one that another replaces.
func Twins(handlers []*Handler) map[string]string {
	byURL := make(map[string][]*Handler)
	for _, h := range handlers {
		if url := h.WholeURL(); url != "" && !h.Paused {
			byURL[url] = append(byURL[url], h)
		}
	}
	twins := make(map[string]string)
	for _, sharing := range byURL {
		isReplaced := func(h *Handler) bool { return h.Skipping && h.Successor(sharing) != nil }
		if len(sharing) > 1 {
			findTwins(slices.DeleteFunc(slices.Clone(sharing), isReplaced), twins)
		}
	}
	return twins
}

// twinSubscription is one source and one type of a handler, with the settings that tell its messages from another's.
type twinSubscription struct {
	source, messageType, expression, transform string
}

// findTwins uses an index, because thousands of handlers may share a URL.
func findTwins(handlers []*Handler, twins map[string]string) {
	each := func(do func(*Handler, twinSubscription)) {
		for _, h := range handlers {
			for _, source := range h.Sources {
				for _, messageType := range h.MessageTypes {
					do(h, twinSubscription{source, messageType, h.Expression, h.Transform})
				}
			}
		}
	}
	first := make(map[twinSubscription]*Handler, len(handlers))
	each(func(h *Handler, s twinSubscription) { first[s] = cmp.Or(first[s], h) })
	each(func(h *Handler, s twinSubscription) {
		sources := []string{s.source, "*"}
		types := []string{s.messageType, "*"}
		if s.source == OwnSource { // it matches only by name
			sources = sources[:1]
		}
		for _, s.source = range sources {
			for _, s.messageType = range types {
				if other := first[s]; other != nil && other != h && other.Credentials.Equal(h.Credentials) {
					twins[h.Name] = cmp.Or(twins[h.Name], other.Name)
					twins[other.Name] = cmp.Or(twins[other.Name], h.Name)
				}
			}
		}
	})
}
