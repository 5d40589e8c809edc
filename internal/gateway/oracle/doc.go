// Package oracle tests signing in to inboxd against a certified OpenID provider. It is a separate module, so that
// inboxd doesn't depend on that provider.
package oracle
