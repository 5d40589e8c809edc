// Command inboxd is the gateway, its development mode, its tools and its benchmarks. See package program.
package main

import (
	"github.com/inboxd/inboxd/internal/lib/tracing"
	"github.com/inboxd/inboxd/program"
)

func main() {
	tracing.OwnLibraryLog()
	program.Main(nil)
}
