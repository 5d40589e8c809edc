package doctor

import (
	"cmp"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// These tests hold the findings, the incidents and the Prometheus alerts to the table of findings in docs/health.md.

type findingRow struct {
	doctor, incident     []string // severities, the highest first
	alert, alertSeverity string
	hasLastingAlert      bool
}

// lastingAlert goes on while a finding waits for a person. It is a warning, even if the finding's incident is critical,
// and the finding may have another alert too.
const lastingAlert = "InboxdActionNeeded"

// matches returns the matches of a pattern in the files, except tests.
func matches(t *testing.T, pattern string, globs ...string) (found [][]string) {
	t.Helper()
	for _, glob := range globs {
		files, _ := filepath.Glob(glob)
		for _, file := range files {
			if text, err := os.ReadFile(file); err != nil {
				t.Fatal(err)
			} else if !strings.HasSuffix(file, "_test.go") {
				found = append(found, regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1)...)
			}
		}
	}
	return found
}

func words(text string) []string { return regexp.MustCompile(`\w+`).FindAllString(text, -1) }

func findingTable(t *testing.T) map[string]findingRow {
	t.Helper()
	table := map[string]findingRow{}
	for _, cells := range matches(t, `(?m)^\| (\x60.*)\|(.*)\|(.*)\|(.*)\| \S.*\|$`, "../../../docs/health.md") {
		own, _, hasLastingAlert := strings.Cut(cells[4], "warning: `"+lastingAlert+"`")
		alert := append(words(own), "", "")
		for _, kind := range words(cells[1]) {
			table[kind] = findingRow{words(cells[2]), words(cells[3]), alert[1], alert[0], hasLastingAlert}
		}
	}
	return table
}

func TestTableHasEachFinding(t *testing.T) {
	t.Parallel()
	table := findingTable(t)
	inCode := map[string]bool{inbox.FindingUnrouted: true}
	for _, m := range slices.Concat(
		matches(t, `\.(?:report|advise)\((?:severity(\w*)|v\.severity\(\)),\s"(\w+)"`, "*.go"),
		matches(t, `()(?:kind :?=|(?:away|stalled|behind|unmeasured):) "(\w+)"`, "*.go"),
		matches(t, `(?:Severity(\w+), (?:Kind: )?|Kind: |= )"([a-z]+_[a-z_]+)"`, "../../cli/status/doctor.go",
			"../../feature/health/installation.go", "../../feature/health/closing_discards.go"),
		matches(t, `inbox\.Severity(\w+), Kind: "(\w+)"`, "../../gateway/*.go", "../../../api/*.go"),
	) {
		severity := strings.ToLower(m[1])
		kind := m[2]
		if row, ok := table[kind]; !ok || (severity != "" && !slices.Contains(row.doctor, severity)) {
			t.Errorf("the table in docs/health.md lacks the finding %s %s", kind, severity)
		}
		inCode[kind] = true
	}
	for kind := range table {
		if !inCode[kind] {
			t.Errorf("the table has %s, which nothing reports", kind)
		}
	}
}

func TestAlertsFollowTheTable(t *testing.T) {
	t.Parallel()
	// These were released with another severity in Prometheus than as incidents. Never add one.
	released := words(`breaker_open expression_failed gap_missing gap_refused handler_behind handler_paused outbox_behind
		queue_behind source_silent source_unconfirmed unrouted_unmeasured`)
	table := findingTable(t)
	severities := map[string]string{}
	var lasting []string
	const rules = "../../../deploy/prometheus/alerts.yml"
	for _, m := range matches(t, `(?s)- alert: (\w+)(.*?)labels: \{severity: (\w+)`, rules) {
		severities[m[1]] = m[3]
		selected, _, _ := strings.Cut(m[2], "unless")
		_, kinds, _ := strings.Cut(selected, "inboxd_finding{kind=")
		for _, kind := range words(regexp.MustCompile(`".*?"`).FindString(kinds)) {
			if m[1] == lastingAlert {
				lasting = append(lasting, kind)
			} else if table[kind].alert != m[1] {
				t.Errorf("%s selects %s, for which the table has %q", m[1], kind, table[kind].alert)
			}
		}
	}
	if severities[lastingAlert] != "warning" {
		t.Errorf("%s is %q, want a warning", lastingAlert, severities[lastingAlert])
	}
	for kind, row := range table {
		if selected := slices.Contains(lasting, kind); selected != row.hasLastingAlert {
			t.Errorf("%s selects %s: %t, but the table says %t", lastingAlert, kind, selected, row.hasLastingAlert)
		}
		if severities[row.alert] != row.alertSeverity {
			t.Errorf("%s: %s is %q, but the table says %s", kind, row.alert, severities[row.alert], row.alertSeverity)
		}
		differs := row.alert != "" && row.incident != nil && row.incident[0] != row.alertSeverity
		if differs != slices.Contains(released, kind) {
			t.Errorf("%s is %v as an incident, and %s in Prometheus", kind, row.incident, row.alertSeverity)
		}
	}
}

// TestIncidentsFollowTheTable assesses random measurements. They must lead to exactly the table's severities.
func TestIncidentsFollowTheTable(t *testing.T) {
	t.Parallel()
	table := findingTable(t)
	// No assessment has these; see TestIncidents and TestFallbackWatcher in health.
	seen := map[string][]string{"deliveries_discarded": {"warning"}, "no_leader": {"critical"}}
	see := func(trouble tally.Trouble) {
		if severity := string(trouble.Severity); !slices.Contains(seen[trouble.Kind], severity) {
			seen[trouble.Kind] = append(seen[trouble.Kind], severity)
		}
	}
	extents := strings.NewReplacer(string(health.MostFail), "", string(health.NoneGetsThrough), "")
	for seed := range uint64(10_000) {
		j := randomJudge(rand.New(rand.NewPCG(seed, 0)))
		e := &examination{}
		e.instances(j.Vitals, j.Sources, j.Handlers)
		all := j.Vitals.Counts.Instances
		for _, p := range append(health.Installation(all, now), health.MissingRoles(all, j.Sources, j.Handlers, now)...) {
			see(p.Trouble)
		}
		for _, a := range j.Assess(nil) {
			e.found = append(e.found, a.Findings...)
			if len(strings.Fields(extents.Replace(a.Trouble.Kinds))) == 1 {
				see(a.Trouble)
			}
		}
		for _, f := range e.found {
			if !slices.Contains(table[f.Kind].doctor, string(f.Severity)) {
				t.Fatalf("seed %d: %s is a %s, but the table says %v", seed, f.Kind, f.Severity, table[f.Kind].doctor)
			}
		}
	}
	for kind, row := range table {
		slices.Sort(seen[kind])
		if !slices.Equal(seen[kind], row.incident) {
			t.Errorf("the incidents of %s are %v, but the table says %v", kind, seen[kind], row.incident)
		}
	}
}

// rarely returns one of the values, or more often the zero value.
func rarely[T any](r *rand.Rand, values ...T) (value T) {
	if r.IntN(5) == 0 {
		return values[r.IntN(len(values))]
	}
	return value
}

func randomJudge(r *rand.Rand) *Judge {
	n := func() int64 { return rarely[int64](r, 1, 30) }
	at := func() time.Time { return ago([]int{1, 70, 400, 20_000}[r.IntN(4)]) }
	counted := func() tally.Tally {
		total := cmp.Or(n(), 1)
		return rarely(r, tally.Tally{Total: total, InARow: total, First: ago(400), Last: now, ManySince: rarely(r, at())})
	}
	s := &inbox.Source{ID: 1, Name: "shop", Enabled: true, SecretFault: rarely(r, "lost")}
	h := &inbox.Handler{
		ID: 1, Sources: []string{"shop"}, SecretFault: rarely(r, "lost"), Pull: rarely(r, true), Paused: rarely(r, true),
		PauseReason: rarely(r, "410"), TenantRate: rarely(r, 1.0),
	}
	before := inbox.HealthRecord{State: rarely(r, inbox.HealthFailing), Wait: inbox.Wait{Since: at()}}
	v := &inbox.Vitals{
		Led: true, UnroutedError: rarely(r, "locked"),
		Unrouted: rarely(r, []inbox.UnroutedType{{SourceID: 1, Count: inbox.Count{N: 99}}}),
		Records:  map[inbox.Subject]inbox.HealthRecord{{SourceID: 1}: before, {HandlerID: 1}: before},
		Activity: map[int64]inbox.Activity{1: {DoneAt: at(), FailedAt: at(), Unanswered: r.IntN(2) == 0}},
		Failures: []inbox.LatestFailure{{HandlerID: 1, Status: inbox.Failed, Next: rarely(r, ago(-999))}},
		Gaps: map[int64]*inbox.GapState{1: rarely(r, &inbox.GapState{
			Missing: inbox.Count{N: n()}, Refused: inbox.Count{N: n()}, OtherTypes: rarely(r, []string{"paid"}),
			Failing: rarely(r, true), ProgressedAt: at(), SkippedFrom: rarely(r, now),
		})},
	}
	v.At, v.Handlers = now, []inbox.HandlerStats{{
		HandlerID: 1, OldestDue: cmp.Or(rarely(r, at()), rarely(r, at())), ExpiredLease: inbox.Count{N: n()},
		Backlog:     map[inbox.Status]inbox.Count{inbox.Failed: {N: r.Int64N(2)}, inbox.ManualRequired: {N: n()}},
		OpenBreaker: rarely(r, &inbox.OpenBreaker{}),
	}}
	if retryIsLate := !v.Failures[0].Next.IsZero(); retryIsLate && !h.Pull {
		v.Handlers[0].LongFailing.N = 1
	}
	v.Sources = []inbox.SourceStats{{
		Source: "shop", LastAccepted: at(), Changed: rarely(r, ago(-1)),
		Quiet: time.Hour, SilentAfter: rarely(r, time.Second),
		Answers: tally.Answers{Unstored: counted(), Missed: counted(), Different: counted()},
	}}
	switch problem, oldest, countedAt := rarely(r, "away"), rarely(r, at()), ago(rarely(r, 99)); r.IntN(3) {
	case 0:
		s.Queue = "nats://broker/?stream=in"
		v.Queues = []inbox.QueueState{{
			Source: "shop", Problem: problem, Lag: n(), Oldest: oldest, At: countedAt, Skipped: n(),
		}}
		v.Parking = []inbox.ParkingPlace{{Place: inbox.PlaceQueueHeld, Source: "shop", Count: inbox.Count{N: n()}}}
	case 1:
		s.Provider = "outbox"
		v.Outboxes = []inbox.OutboxState{{
			Source: "shop", Problem: problem, Pending: inbox.Count{N: n()}, OldestDue: oldest, At: countedAt,
			Parked: inbox.Count{N: n()},
		}}
	}
	task := rarely(r, health.TaskClaim, health.HeartbeatUnknown, health.PartitionsEnding, health.PublicURLFailing,
		health.CertificateExpiring, health.SpoolSpaceLow)
	v.Counts = tally.Counts{
		OrderBreaks: rarely(r, map[int64]tally.OrderBreaks{1: {Count: 1, At: at()}}),
		Acceptable:  rarely(r, map[int64]int64{1: 3}),
		Skipped:     map[int64]tally.Tally{1: counted()}, OldestWaiting: map[int64]time.Time{1: at()},
		DeletedSources: rarely(r, h.Sources),
		Instances: []tally.Instance{{
			At: at(), Roles: []string{"admin"}, Faults: rarely(r, tally.Faults{Sources: []int64{1, 2}, SameCause: 2}),
			Failures: []tally.Failure{{Task: task, Since: at(), Until: now, Over: rarely(r, true), Error: "locked"}},
			Tasks:    map[string]tally.Task{"retention": {FailingSince: rarely(r, at()), FailedAt: now}},
		}},
	}
	return &Judge{Sources: []*inbox.Source{s}, Handlers: []*inbox.Handler{h}, Vitals: v}
}
