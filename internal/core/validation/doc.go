// Package validation has the rules that a source or handler must meet, whichever request or file describes it. They
// need no database, so inboxd validate runs them too. What a token may do is no part of them.
//
// A refusal is an *inbox.InvalidError, or several that are joined.
package validation
