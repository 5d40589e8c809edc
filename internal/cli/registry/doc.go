// Package registry has the commands that create, change and test sources and handlers.
package registry
