//go:build linux

package main

import (
	"fmt"
	"io"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/checker"
)

const violationsShown = 5 // for each rule

// report prints the figures as Markdown, and then the verdict.
func report(w io.Writer, o *options, h *checker.History, violations []checker.Violation, took time.Duration) {
	effects, totals := checker.Measure(h)
	fmt.Fprintf(w, "\nWith %s replication and seed %d, %d messages were acknowledged in %s, at up to %d per second.\n",
		o.Replication, o.Seed, totals.Acknowledged, took.Round(time.Second), o.Rate)
	fmt.Fprintf(w, "Messages lost: %d. Deliveries repeated: %d.\n\n", totals.Lost, totals.Repeated)
	if h.Spool {
		printSpoolEffects(w, effects)
	} else {
		printEffects(w, effects)
	}
	fmt.Fprintln(w)
	counts := make(map[checker.Rule]int)
	for _, v := range violations {
		counts[v.Rule]++
	}
	shown := make(map[checker.Rule]int)
	for _, v := range violations {
		shown[v.Rule]++
		if shown[v.Rule] <= violationsShown {
			fmt.Fprintf(w, "FAIL %s (%d of %d): %s\n", v.Rule, shown[v.Rule], counts[v.Rule], v.Text)
		}
	}
	if len(violations) == 0 {
		fmt.Fprintln(w, "ok: the checker found no violation")
	}
}

func printEffects(w io.Writer, effects []checker.Effect) {
	fmt.Fprintln(w, "| fault | failover | longest time without a 200 | all senders get 200 after | ready after "+
		"| slowest delivery | lost |\n|---|---|---|---|---|---|---|")
	for _, e := range effects {
		fmt.Fprintf(w, "| `%s` | %s | %s | %s | %s | %s | %d |\n", e.Name, yesOrNo(e.Failover),
			seconds(e.Outage), seconds(e.Answered), seconds(e.Ready), seconds(e.Delay), e.Lost)
	}
}

func printSpoolEffects(w io.Writer, effects []checker.Effect) {
	fmt.Fprintln(w, "| fault | failover | spooled | refused | interrupted | slowest 200 | slowest delivery | lost |\n"+
		"|---|---|---|---|---|---|---|---|")
	for _, e := range effects {
		fmt.Fprintf(w, "| `%s` | %s | %d | %d | %d | %s | %s | %d |\n", e.Name, yesOrNo(e.Failover),
			e.Spooled, e.Refused, e.Interrupted, seconds(e.Slowest), seconds(e.Delay), e.Lost)
	}
}

func yesOrNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

func seconds(d time.Duration) string {
	if d == 0 {
		return "–"
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}
