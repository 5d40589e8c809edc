// Package oracles compares the sheets with the vendors' own Go libraries. It contains only tests. It is a separate
// module, so that inboxd doesn't depend on these libraries.
package oracles
