package connect

import (
	"strings"

	"github.com/inboxd/inboxd/providers"
)

// This file shortens warnings for the output of inboxd connect. The sheets and the API have their released wording, so
// it replaces known passages. A warning that has none of them is printed whole, such as one of a later release.

const addressCheck = "If your app checks X-Forwarded-For, see docs/existing-endpoint.md#the-senders-address"

// sheetPassages begin warnings of built-in sheets, whose details are in the manual.
var sheetPassages = map[string]string{
	"If your app checks Paddle's address in X-Forwarded-For, let the source check it instead":   addressCheck,
	"If your app checks YooKassa's address in X-Forwarded-For, let the source check it instead": addressCheck,
}

// BriefWarning returns what a new user needs of a warning. hasPathToken is true if connect has given the source one.
func BriefWarning(warning string, hasPathToken bool) string {
	for passage, brief := range sheetPassages {
		if strings.HasPrefix(warning, passage) {
			return brief
		}
	}
	if !hasPathToken || !strings.HasSuffix(warning, providers.ReplayAdvice) {
		return warning
	}

	unsigned := "some values, so keep the URL secret"
	switch {
	case strings.HasPrefix(warning, providers.BodyUnsigned):
		unsigned = "the body, so keep the URL secret, and check events with the vendor's API"
	case strings.Contains(warning, "header:") && !strings.Contains(warning, "body"):
		unsigned = "some headers, so keep the URL secret"
	}
	return "The signature doesn't cover " + unsigned + ". See docs/providers.md#unsigned-parts"
}
