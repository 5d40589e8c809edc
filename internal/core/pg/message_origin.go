package pg

import "github.com/inboxd/inboxd/internal/inbox"

// Conditions on a row of inbox_message. No header value contains a line break, and no header name begins with a colon.
const (
	// IsFetched selects the messages that a gap check has stored.
	IsFetched = `position(E'\n:fetched: '::bytea IN E'\n'::bytea || headers) > 0`

	// IsTest selects the test events that inboxd has generated.
	IsTest = `position(E'\nUser-Agent: ` + inbox.TestUserAgent + `\r'::bytea IN E'\n'::bytea || headers) > 0`
)
