package tally

import "slices"

// Misconfigured is the reason for a request that an instance can't verify, because it can't use the source's secrets.
const Misconfigured = "misconfigured"

// TooManyItems is the reason for an authentic batch whose items exceed the whole of --intake-bytes.
const TooManyItems = "too_many_items"

// The reasons for a request whose URL goes on after the source's name and path token.
const (
	FurtherPath = "further_path" // the source doesn't have keep_path
	InvalidPath = "invalid_path" // it has, but the path isn't safe to store or to pass on
)

// unverified has the reasons for which a request is refused before its signature has been found valid. Such a request
// counts as its kind here only if it looks like the provider's.
var unverified = map[string]Kind{
	Misconfigured: Missed,
	"intake_full": Unstored,

	"signature_mismatch": Unproven, "unknown_key": Unproven, "key_unavailable": Unproven, "signed_part_missing": Unproven,
	"timestamp_too_old": Unproven, "timestamp_too_new": Unproven, // anybody can replay a request
	"too_large": Unproven, "body_incomplete": Unproven, "handshake_refused": Unproven,
	"address": Unproven, "basic_auth": Unproven, "path_token": Unproven, "source_disabled": Unproven,
	FurtherPath: Unproven, InvalidPath: Unproven,

	"no_signature": Foreign, "malformed_signature": Foreign, "timestamp_missing": Foreign,
	"timestamp_malformed": Foreign, "method_not_allowed": Foreign,
}

// ForeignReasons returns the reasons for which a request never looks like the provider's.
func ForeignReasons() (reasons []string) {
	for reason, kind := range unverified {
		if kind == Foreign {
			reasons = append(reasons, reason)
		}
	}
	return reasons
}

// KindOf returns how a request counts that wasn't taken for a reason. resembles says whether it has the provider's
// method and signature header. A reason that isn't known here counts as the loss of one of the provider's requests.
func KindOf(reason string, resembles bool) Kind {
	switch kind, early := unverified[reason]; {
	case early && !resembles:
		return Foreign
	case early:
		return kind
	case reason == "database_unavailable", reason == "commit_timeout":
		return Unstored
	}
	return Missed
}

// unkeptReasons are those for which a request may leave no copy in the quarantine. Each also has a tally of its own,
// which neither a good request nor another refusal ends.
var unkeptReasons = [...]string{
	"too_large", "body_incomplete", "intake_full", "rate_limited", Misconfigured, "database_unavailable",
	"commit_timeout", "spool_full", "confirmation_not_kept", "path_token", FurtherPath, InvalidPath, TooManyItems,
}

// UnkeptPrefix begins the kinds of those tallies.
const UnkeptPrefix = "unkept/"

// Unkept returns the kind of a reason's own tally, and whether it has one.
func Unkept(reason string) (Kind, bool) {
	return Kind(UnkeptPrefix + reason), slices.Contains(unkeptReasons[:], reason)
}
