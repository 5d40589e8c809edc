// Package messages has the commands that find messages and act on them, and that wait for the outcome.
package messages
