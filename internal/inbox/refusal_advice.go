package inbox

import (
	"github.com/inboxd/inboxd/internal/lib/subpath"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// advice maps the reason for refusing a request to what the operator should check first. It covers both the reasons
// that come from a sheet and those that come from a source's settings, because the quarantine stores both.
var advice = map[string]string{
	"no_signature": "the request lacks the signature that the sheet requires: check that signing is enabled " +
		"at the provider and that the source's variant is correct",
	"malformed_signature": "the signature is not in the format that the sheet expects: check the source's provider " +
		"and variant",
	"signed_part_missing": "a signed part of the request is missing: check whether a proxy removes headers",
	"signature_mismatch": "the source's secret isn't the one that the provider signs with, or a proxy has changed " +
		"the request",
	"unknown_key": "the request is signed with a key that the source doesn't have: check whether the " +
		"provider has a new key",
	"timestamp_missing": "the request lacks the timestamp that the sheet requires: check the source's provider " +
		"and variant",
	"timestamp_malformed": "the request's timestamp is not in the format that the sheet expects: check the source's " +
		"provider and variant",
	"handshake_refused": "the provider's handshake is not meant for this source: check the source's secret and settings",
	"timestamp_too_old": "the request's timestamp is too old: the request was delayed, or a clock is wrong",
	"timestamp_too_new": "the request's timestamp is in the future: a clock is wrong",
	"malformed_body": "the request is authentic, but its body is not the JSON that the sheet expects: check the " +
		"payload format selected at the provider",
	"no_message_id": "the request is authentic, but has no message id at the location that the source's " +
		"settings specify",
	"too_large":       "the body is larger than the source's maximum body size, as sent or after decompression",
	SourceDisabled:    "the source was disabled: enable it, then verify these requests again",
	WrongPathToken:    "the URL lacks the source's path token or has a wrong one: check the URL at the provider",
	"body_incomplete": "the body didn't arrive completely: check the network and the proxies in front of inboxd",
	"intake_full":     "too many or too large requests came at once: if they are genuine, raise --intake-bytes",
	"key_unavailable": "the provider's public key can't be fetched: check that inboxd may connect to the provider",
	"requirement_failed": "the signature is valid, but the request is not meant for this source: check whether the " +
		"source's settings name a different account",
	"too_many_items": "the request is authentic, but its items need more memory than --intake-bytes: raise that " +
		"setting; verifying the quarantined request stores it in any case",
	"address":    "the client's address isn't in the source's allowed networks",
	"basic_auth": "the basic auth user or password doesn't match the source's",
	DifferentBody: "the request was acknowledged as a duplicate: a stored message has the same id but a " +
		"different body, query, path or type",
	Repeated: "an equal request was accepted, so this is probably the sender's retry: verify it by its number only if " +
		"it is a separate event",
	"refused": "the request is authentic, but its id, type or one of its keys is too long or is not " +
		"valid text",
	"misconfigured":      "the source's secret or settings can't be used: the findings say why",
	"rate_limited":       "the source receives more requests than its rate limit allows",
	"needs_confirmation": "the provider asks you to confirm a subscription: open the URL in the request's body",

	tally.FurtherPath: "the URL goes on after the source's own path: if your app adds an id there, let the source " +
		"keep the further path, and otherwise correct the URL at the provider",
	tally.InvalidPath: "the further path must have " + subpath.Rule + ", and must not contain a secret of the source",

	"database_unavailable":  "the database was unreachable, or didn't accept writes",
	"commit_timeout":        "the database didn't commit in time",
	"spool_full":            "the database was failing, and the spool was full",
	"confirmation_not_kept": "the quarantine didn't keep the provider's request to confirm a subscription",
}

// Advice returns what the operator should check when a request was refused for the given reason.
func Advice(refusedFor string) string {
	if text, ok := advice[refusedFor]; ok {
		return text
	}
	return "see the quarantined request for details"
}
