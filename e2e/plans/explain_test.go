//go:build system

package plans_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// explainAll makes a server log the plan of each statement, with the rows that each step has read.
var explainAll = map[string]string{
	"autovacuum": "off", "shared_preload_libraries": "auto_explain", "auto_explain.log_min_duration": "0",
	"auto_explain.log_analyze": "on", "auto_explain.log_timing": "off",
	"auto_explain.log_settings": "on", "auto_explain.log_format": "json", "allow_in_place_tablespaces": "on",
	"track_counts": "off", // or the leader's VACUUM would correct the statistics

	"max_locks_per_transaction": "256", // a source keeps its messages forever
}

// byTest marks the test's own statements, which aren't judged.
const byTest = "/* test */ "

// execution is one run of a statement.
type execution struct {
	Text     string `json:"Query Text"`
	Plan     step
	Settings map[string]string
}

func (e *execution) keepsPlan() bool { return e.Settings["enable_seqscan"] == "off" }

// step is a node of a plan. Its rows are averages over its loops.
type step struct {
	Type      string  `json:"Node Type"`
	Role      string  `json:"Parent Relationship"`
	Table     string  `json:"Relation Name"`
	Index     string  `json:"Index Name"`
	Condition string  `json:"Index Cond"`
	Loops     float64 `json:"Actual Loops"`
	Rows      float64 `json:"Actual Rows"`
	Filtered  float64 `json:"Rows Removed by Filter"`
	Unjoined  float64 `json:"Rows Removed by Join Filter"`
	Searches  float64 `json:"Index Searches"` // since PostgreSQL 18
	Plans     []step

	skipsColumn bool // the condition omits a column of the index, and uses a later one
}

// scanned returns the rows of a table that the step reads in one loop. A scan that skips a column counts as a whole
// backlog, because PostgreSQL doesn't report the index entries that it passes over.
func (s *step) scanned() float64 {
	switch {
	case s.skipsColumn && s.Loops > 0:
		return max(s.Rows+s.Filtered, events)
	case s.Table != "" && strings.HasSuffix(s.Type, "Scan"):
		return s.Rows + s.Filtered
	}
	return 0
}

// scansMany reports whether the step or its input is more than a lookup. PostgreSQL rightly reads a table of a few
// pages without its index.
func (s *step) scansMany() bool {
	if s.Type == "Seq Scan" {
		return s.scanned() > events/2
	}
	return s.scanned() > largestLookup ||
		slices.ContainsFunc(s.Plans, func(input step) bool { return input.Role != "InitPlan" && input.scansMany() })
}

// handled returns the rows that the step reads or compares in all loops, unless they all come from lookups.
func (s *step) handled() float64 {
	if !s.scansMany() {
		return 0
	}
	return s.Loops * max(s.scanned(), s.Rows+s.Filtered+s.Unjoined)
}

var word = regexp.MustCompile(`[\w.]+`)

// markSkips sets skipsColumn. In a condition, only the columns of other tables have a prefix. A plan that isn't kept
// may skip a column while the table is small.
func (s *step) markSkips(indexes map[string][]string, kept bool) {
	used := word.FindAllString(s.Condition, -1)
	omitted := false
	for _, column := range indexes[s.Index] {
		if !slices.Contains(used, column) {
			omitted = omitted || column != "source_id" || s.Searches == 0 // PostgreSQL 18 jumps from source to source
		} else if omitted {
			s.skipsColumn = kept || s.Loops*(s.Rows+s.Filtered) >= events
		}
	}
	for i := range s.Plans {
		s.Plans[i].markSkips(indexes, kept)
	}
}

// most returns the highest measure among the step and those below it.
func (s *step) most(measure func(*step) float64) float64 {
	n := measure(s)
	for i := range s.Plans {
		n = max(n, s.Plans[i].most(measure))
	}
	return n
}

// format omits the steps that haven't run.
func (s *step) format(indent string) string {
	if s.Loops == 0 {
		return ""
	}
	var text strings.Builder
	name := strings.Join(strings.Fields(s.Type+" "+s.Table+" "+s.Index), " ")
	fmt.Fprintf(&text, "%s%s: %.0f times %.0f rows, and %.0f removed %.120s\n",
		indent, name, s.Loops, s.Rows, s.Filtered+s.Unjoined, s.Condition)
	for i := range s.Plans {
		text.WriteString(s.Plans[i].format(indent + "  "))
	}
	return text.String()
}

const readIndexes = byTest + `
SELECT json_object_agg(indexrelid::regclass,
                       ARRAY (SELECT attname FROM pg_attribute WHERE attrelid = indexrelid ORDER BY attnum))
FROM pg_stat_user_indexes`

// readExecutions reads the log of a server that nobody uses any more.
func readExecutions(t *testing.T, world *rig.World, file string) (all []execution) {
	t.Helper()
	log, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var indexes map[string][]string
	if err := world.Pool.QueryRow(t.Context(), readIndexes).Scan(&indexes); err != nil {
		t.Fatal(err)
	}
	for _, entry := range bytes.Split(log, []byte(" ms  plan:\n"))[1:] {
		var e execution
		if err := json.NewDecoder(bytes.NewReader(entry)).Decode(&e); err != nil {
			t.Fatalf("read a plan: %v\n%.1000s", err, entry)
		}
		if !strings.HasPrefix(e.Text, byTest) {
			e.Plan.markSkips(indexes, e.keepsPlan())
			all = append(all, e)
		}
	}
	return all
}

// wantAtMost reports the worst execution of each statement that exceeds the limit.
func wantAtMost(t *testing.T, all []execution, limit float64, what string, measure func(*step) float64) {
	t.Helper()
	worst := make(map[string]*step)
	for i := range all {
		e := &all[i]
		if n := e.Plan.most(measure); n > limit && (worst[e.Text] == nil || n > worst[e.Text].most(measure)) {
			worst[e.Text] = &e.Plan
		}
	}
	for text, plan := range worst {
		t.Errorf("%.0f %s, want at most %.0f: %.300s\n%s",
			plan.most(measure), what, limit, strings.Join(strings.Fields(text), " "), plan.format(""))
	}
}
