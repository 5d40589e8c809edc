package faults

import (
	"fmt"
	"strings"
	"time"
)

// Length is how long a call hangs unless its context ends first, and how long a lasting fault lasts.
const Length = 25 * time.Second

// kind says how a call fails.
type kind struct {
	name        string
	hangs       bool
	takesEffect bool // although the caller gets an error
	lasts       bool // the later calls with this name fail too
	spreads     bool // so do all later calls of the same system
	kills       bool // no later call of the process has an effect
}

var kinds = []kind{
	{name: "fails"},
	{name: "loses its answer", takesEffect: true},
	{name: "hangs", hangs: true},
	{name: "takes effect after its timeout", hangs: true, takesEffect: true},
	{name: "keeps failing", lasts: true},
	{name: "keeps hanging", lasts: true, hangs: true},
	{name: "begins an outage", lasts: true, spreads: true},
	{name: "kills the process", kills: true},
}

// fault begins with the nth call that has a name.
type fault struct {
	kind kind
	call string
	nth  int

	endsAt time.Time // zero until it begins
}

func (f fault) String() string { return fmt.Sprintf("%s %d %s", f.call, f.nth, f.kind.name) }

// stillAffects reports whether a later call fails too.
func (f fault) stillAffects(call string) bool {
	if !f.kind.lasts || !time.Now().Before(f.endsAt) {
		return false
	}
	if f.kind.spreads {
		return systemOf(call) == systemOf(f.call)
	}
	return call == f.call
}

func systemOf(call string) string {
	system, _, _ := strings.Cut(call, " ")
	return system
}
