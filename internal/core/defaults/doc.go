// Package defaults chooses the settings of a new source or handler, whichever route, command or file creates it.
//
// The choice is made once, and stored. So a later release can choose differently, and change nothing that exists.
package defaults
