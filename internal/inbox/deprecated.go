package inbox

// SecretLine is the prefix of the note with the id of the secret that verified a message.
//
// Deprecated: Use NewHeaders and Headers.SecretID.
const SecretLine = noteSecret + ": "

// DerivedLine is the prefix of the note that marks a message's id as derived from the request.
//
// Deprecated: Use NewHeaders and Headers.IsDerived.
const DerivedLine = noteDerived + ": "

// SecretID returns the id of the secret that verified the message with these headers, or "" if it is unknown.
//
// Deprecated: Use Headers.SecretID.
func SecretID(headers []byte) string { return Headers(headers).SecretID() }

// IsDerived reports whether inboxd derived the id of the message with these headers from the request.
//
// Deprecated: Use Headers.IsDerived.
func IsDerived(headers []byte) bool { return Headers(headers).IsDerived() }

// ExpressionFailures returns the expressions that failed when the message with these headers was routed.
//
// Deprecated: Use Headers.ExpressionFailures.
func ExpressionFailures(headers []byte) []ExpressionFailure {
	return Headers(headers).ExpressionFailures()
}
