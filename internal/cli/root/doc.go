// Package root assembles the commands into one command line, and runs the command that the arguments name.
package root
