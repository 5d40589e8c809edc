// Package apply has the commands for sources and handlers in files. It also applies them when an instance starts.
package apply
