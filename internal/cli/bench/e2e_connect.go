package bench

import (
	"slices"
	"time"
)

// defaultConcurrency is that of a new handler.
const defaultConcurrency = 10

// connectRun is a run with the settings of inboxd connect and a spool.
type connectRun struct {
	flag, name string // flag is its value of --runs
	kind       e2eKind
	hasBare    bool    // it is compared with a bare source and handler under the same conditions
	rateBar    float64 // against bare
	cpuBar     float64
}

var connectRuns = []connectRun{
	{flag: "connect", name: "e2e, set-up of connect", kind: e2eKind{slots: defaultConcurrency}, rateBar: 0.75},
	{flag: "slots", name: "e2e, connect with --concurrency", rateBar: 0.85},
	{
		flag: "remote", name: "e2e, connect, database 1 ms away", hasBare: true,
		kind: e2eKind{slots: defaultConcurrency, distance: time.Millisecond, share: 2},
	},
	{
		flag: "low", name: "e2e, connect at 100 a second", hasBare: true, cpuBar: 1.2,
		kind: e2eKind{slots: defaultConcurrency, rate: 100, share: 40},
	},
	{
		flag: "key", name: "e2e, connect, one ordering key",
		kind: e2eKind{slots: defaultConcurrency, oneKey: true, share: 10},
	},
	{
		flag: "backlog", name: "e2e, connect, a backlog of three events for each key",
		kind: e2eKind{slots: defaultConcurrency, perKey: 3, backlog: true},
	},
	{
		flag: "subscriptions", name: "e2e, connect, events of subscriptions",
		kind: e2eKind{slots: defaultConcurrency, subscriptions: true},
	},
	{
		flag: "slow", name: "e2e, connect, 150 a second to an app of 200 ms",
		kind: e2eKind{slots: defaultConcurrency, rate: 150, appTakes: 200 * time.Millisecond, share: 80},
	},
	{
		flag: "rising", name: "e2e, connect, an app of 200 ms",
		kind: e2eKind{slots: defaultConcurrency, appTakes: 200 * time.Millisecond},
	},
}

// measureConnect makes the selected runs of connectRuns. bare is the round's run at full load.
func (r *e2eRound) measureConnect(bare e2eRun) {
	for _, c := range slices.DeleteFunc(slices.Clone(connectRuns), func(c connectRun) bool {
		return !r.cmd.includes(c.flag)
	}) {
		kind := c.kind
		kind.setUp = connectSetUp
		kind.spool = true
		kind.profile = r.cmd.ConnectProfile
		own := r.run(r.this, c.name, kind)
		r.add(own.figures(c.name)...)
		r.compareBuilds(c.name, kind, own)
		base := bare
		if c.hasBare {
			c.kind.slots = 0
			base = r.run(r.this, c.name+", bare", c.kind)
			r.add(base.figures(c.name + ", bare")...)
		} else if c.rateBar == 0 {
			continue
		}
		rate := measured(c.name+" against bare", own.rate/base.rate, "")
		cpu := measured(c.name+": CPU against bare", own.cpu()/base.cpu(), "")
		if c.rateBar > 0 {
			rate = rate.atLeast(c.rateBar)
		}
		if c.cpuBar > 0 {
			cpu = cpu.atMost(c.cpuBar)
		}
		r.add(rate, cpu)
	}
}
