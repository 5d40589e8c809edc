// Package inbox defines the domain types that all parts of inboxd share: messages and their stored headers, sources
// and handlers with their settings and credentials, routing, delivery statuses, and the data shown to operators. It
// also defines the few errors that callers can act on.
//
// The package opens no connections and runs no SQL. It imports only the standard library and small libraries.
package inbox
