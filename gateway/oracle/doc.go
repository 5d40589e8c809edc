// Package oracle signs people in to inboxd with a certified OpenID provider. It is a module of its own, since inboxd
// doesn't need that provider.
package oracle
