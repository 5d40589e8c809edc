package api

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// maskAudited masks the secrets in the URLs of an audited source or handler. An earlier release wrote them unmasked,
// and audit rows can't be modified. Other documents are returned unchanged.
func maskAudited(document json.RawMessage) json.RawMessage {
	var fields map[string]json.RawMessage
	if json.Unmarshal(document, &fields) != nil {
		return document
	}
	changed := false
	set := func(name string, value any) {
		fields[name], _ = json.Marshal(value) // strings always marshal
		changed = true
	}
	var kinds []string
	_ = json.Unmarshal(fields["credentials"], &kinds) // kinds stays empty if the field is missing
	var credentials *inbox.Credentials
	if slices.ContainsFunc(kinds, func(kind string) bool { return strings.HasPrefix(kind, "basic ") }) {
		credentials = &inbox.Credentials{Basic: &inbox.BasicCredential{}}
	}
	for _, name := range []string{"url", "signed_url", "queue"} {
		var url string
		if json.Unmarshal(fields[name], &url) == nil && inbox.MaskHandlerURL(url, credentials) != url {
			set(name, inbox.MaskHandlerURL(url, credentials))
		}
	}
	for i, kind := range kinds {
		words := strings.Split(kind, " ") // for example: oauth2 CLIENT at URL (new)
		for n, word := range words {
			words[n] = inbox.MaskURL(word, nil)
		}
		kinds[i] = strings.Join(words, " ")
		if kinds[i] != kind {
			set("credentials", kinds)
		}
	}
	if changed {
		document, _ = json.Marshal(fields) // every field is valid JSON
	}
	return document
}
