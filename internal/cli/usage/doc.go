// Package usage explains the command line: help, completion, the reference pages, and errors in arguments.
package usage
