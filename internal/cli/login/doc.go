// Package login has the commands for profiles and API tokens.
package login
