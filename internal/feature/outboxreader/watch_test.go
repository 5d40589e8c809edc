package outboxreader

import (
	"slices"
	"testing"
	"time"
)

func at(second int) time.Time { return time.Unix(1e9+int64(second), 0) }

// Each of these gives the end of a lease at a second of the test.
func renewed(second int) time.Time { return at(second/5*5 + 30) }
func killed(int) time.Time         { return at(30) }
func released(int) time.Time       { return time.Time{} }

// from returns a lease that behaves like before until the given second.
func from(second int, before, after func(int) time.Time) func(int) time.Time {
	return func(now int) time.Time {
		if now < second {
			return before(now)
		}
		return after(now)
	}
}

type change struct {
	second int
	to     verdict
}

// TestVerdicts lets the source 2 watch a lease for a minute.
func TestVerdicts(t *testing.T) {
	var (
		backup   = at(-1000)
		same     = identity{Instance: "other", Source: 2}
		older    = identity{Instance: "other", Source: 1}
		earlier  = identity{Instance: "other"}
		restored = standing{ReadBefore: backup, OwnerSource: "orders"}
		second   = standing{Admitted: true, HasOlder: true, OwnerReports: true, OwnerSource: "first", OwnerEnabled: true}
		reads    = []change{{0, read}}
		isHeld   = []change{{0, wait}, {5, hold}}
	)
	for name, test := range map[string]struct {
		standing standing
		owner    identity
		lease    func(int) time.Time
		counts   bool // the owner's source stores counts
		want     []change
		shared   bool
	}{
		"a new source, alone":                 {lease: released, want: reads},
		"a new source beside production":      {owner: same, lease: renewed, want: isHeld},
		"a copy beside production":            {standing: restored, owner: same, lease: renewed, want: isHeld},
		"a restore after production stopped":  {standing: restored, owner: same, lease: released, want: reads},
		"a held copy after production's stop": {standing: standing{Held: true}, lease: released, want: []change{{0, hold}}},
		"a restore after production was killed": {
			standing: restored, owner: same, lease: killed, want: []change{{0, wait}, {40, read}},
		},
		"a copy while production restarts": {
			standing: restored, owner: same, lease: from(2, renewed, from(20, released, renewed)),
			want: []change{{0, wait}, {20, hold}},
		},
		"a copy while production recovers from a kill": {
			standing: restored, owner: same, lease: from(35, killed, renewed), want: []change{{0, wait}, {35, hold}},
		},
		"a copy of a database that has since been restarted": {
			standing: standing{ReadBefore: backup}, owner: identity{Source: 2, ReadBefore: at(-500)}, lease: renewed,
			want: isHeld,
		},
		"an upgraded copy": {standing: standing{ReadBefore: backup}, owner: earlier, lease: renewed, want: isHeld},
		"production returns to a copy at work": {
			standing: standing{Admitted: true}, owner: same, lease: renewed,
			want: []change{{0, read}, {20, take}}, shared: true,
		},
		"production returns with a restarted database": {
			standing: standing{ReadBefore: at(-500)}, owner: identity{Source: 2, ReadBefore: backup}, lease: renewed,
			want: []change{{0, wait}, {5, read}, {20, take}}, shared: true,
		},
		"production beside an earlier release's copy": {
			standing: standing{Admitted: true}, owner: earlier, lease: renewed, want: reads, shared: true,
		},
		"production after a kill": {standing: standing{Admitted: true}, owner: same, lease: killed, want: reads},
		"a rolling upgrade":       {standing: standing{OwnerReports: true}, owner: earlier, lease: renewed, want: reads},
		"a hold ends if an instance of the source has read": {
			standing: standing{Held: true, Counted: true}, lease: released, want: reads,
		},
		"a second source": {standing: second, owner: older, lease: renewed, counts: true, want: []change{{0, standBy}}},
		"a second source while the first restarts": {
			standing: second, owner: older, lease: released, want: []change{{0, standBy}},
		},
		"the first source has got another outbox": {
			standing: second, owner: older, lease: released, counts: true,
			want: []change{{0, standBy}, {11, wait}, {14, read}},
		},
		"the first source is enabled again": {
			standing: standing{OwnerReports: true}, owner: identity{Source: 3}, lease: renewed,
			want: []change{{0, take}},
		},
		"the outbox's clock was set back": {lease: func(int) time.Time { return at(3600) }, want: reads},
	} {
		t.Run(name, func(t *testing.T) {
			w := watch{instance: "own", source: 2}
			s := test.standing
			var got []change
			for now := range 60 {
				s.Now = at(now)
				if test.counts {
					s.OwnerCountedAt = s.Now
				}
				v := w.see(lease{test.owner, test.lease(now), at(now)}, &s)
				if len(got) == 0 || got[len(got)-1].to != v {
					got = append(got, change{now, v})
				}
			}
			if shared := w.reading && w.shared(); !slices.Equal(got, test.want) || shared != test.shared {
				t.Errorf("the verdicts are %v and shared is %t, want %v and %t", got, shared, test.want, test.shared)
			}
		})
	}
}

func TestOwner(t *testing.T) {
	want := identity{Instance: "my host-7-ab", Source: 3, Run: at(5), ReadBefore: at(1)}
	if got := parseOwner(formatOwner(want)); got != want {
		t.Errorf("read %+v, want %+v", got, want)
	}
	if got := parseOwner("host-7-ab"); got != (identity{Instance: "host-7-ab"}) {
		t.Errorf("read the owner of an earlier release as %+v", got)
	}
}
