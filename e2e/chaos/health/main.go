//go:build linux

// Health tests that inboxd raises one incident for each problem, and wakes nobody without one. It runs scenarios on
// real instances and PostgreSQL: fixed cases, and random set-ups, traffic and faults. The package judge compares the
// alerts with what senders and handlers saw. e2e/chaos/README.md explains how to run it.
//
// It exits with status 1 if inboxd broke a rule, and with 2 if the test couldn't be completed.
package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/alecthomas/kong"
)

// maxScenarios bounds the instances and connections of a run.
const maxScenarios = 100

type options struct {
	Inboxd    string        `required:"" type:"existingfile" placeholder:"PATH" help:"The inboxd program to test."`
	Seed      uint64        `placeholder:"N" help:"Seed for the random scenarios. By default it is random."`
	Scenarios int           `default:"20" help:"Number of random scenarios. They are named random-1, random-2 and so on."`
	Cases     []string      `default:"*" placeholder:"GLOB" help:"Run only the scenarios with these names. The fixed cases are: ${cases}."`
	Verbose   bool          `help:"Print the trouble and the alerts of scenarios that pass, too."`
	Timeout   time.Duration `default:"30m" help:"Time after which the run is aborted."`
}

// plans returns the selected scenarios.
func (o *options) plans() ([]plan, error) {
	if o.Scenarios < 0 || o.Scenarios > maxScenarios {
		return nil, fmt.Errorf("--scenarios must be between 0 and %d", maxScenarios)
	}
	plans := slices.Clone(cases)
	for n := 1; n <= o.Scenarios; n++ {
		plans = append(plans, draw(o.Seed, n))
	}
	selected := map[string]bool{}
	for _, pattern := range o.Cases {
		found := false
		for _, p := range plans {
			if ok, _ := path.Match(pattern, p.name); ok { // a malformed pattern matches nothing
				selected[p.name] = true
				found = true
			}
		}
		if !found {
			return nil, fmt.Errorf("--cases: no scenario is named %q; --help lists the names", pattern)
		}
	}
	return slices.DeleteFunc(plans, func(p plan) bool { return !selected[p.name] }), nil
}

// errViolated means that the run was completed, and that inboxd broke a rule.
var errViolated = errors.New("inboxd broke a rule")

func main() {
	var names []string
	for _, c := range cases {
		names = append(names, c.name)
	}
	var o options
	kong.Parse(&o, kong.Description("Test inboxd's incidents, under faults."),
		kong.Vars{"cases": strings.Join(names, ", ")}, kong.Exit(func(status int) { os.Exit(min(status*2, 2)) }))
	for o.Seed == 0 {
		o.Seed = uint64(rand.Uint32())
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	err := run(ctx, &o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "health:", err)
		if errors.Is(err, errViolated) {
			os.Exit(1)
		}
		os.Exit(2)
	}
}
