package doctor

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestGapFindings(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	type state = inbox.GapState
	for _, c := range []struct {
		name   string
		change func(*inbox.Source, *state)
		kind   string
		text   string
	}{
		{"complete", func(*inbox.Source, *state) {}, "", ""},
		{"other types", func(_ *inbox.Source, g *state) { g.OtherTypes = []string{"a"} }, "", ""},
		{"missing", func(_ *inbox.Source, g *state) { g.Missing.N = 2 }, "gap_missing", "2 events"},
		{
			"wrong secret", func(_ *inbox.Source, g *state) {
				g.Refused.N = 1
				g.RefusedFor = "signature_mismatch"
			},
			"gap_refused", "almost certainly has a wrong secret",
		},
		{
			"refused for another reason", func(_ *inbox.Source, g *state) {
				g.Refused.N = 1
				g.RefusedFor = "timestamp_too_old"
			},
			"gap_refused", "shop. The refused requests are genuine: the request's timestamp is too old",
		},
		{"one failure", func(_ *inbox.Source, g *state) {
			g.Failures = 1
			g.Error = "down"
		}, "", ""},
		{"failing", func(_ *inbox.Source, g *state) {
			g.Failing = true
			g.Error = "expired"
		}, "gap_check_failing", "expired"},
		{
			"no leader", func(_ *inbox.Source, g *state) { g.ProgressedAt = now.Add(-4 * time.Hour) },
			"gap_check_overdue", "4 h",
		},
		{"new key", func(s *inbox.Source, g *state) {
			g.ProgressedAt = time.Time{}
			s.UpdatedAt = now
		}, "", ""},
		{"skipped", func(_ *inbox.Source, g *state) { g.Skip(now, now, "too old") }, "gap_unchecked", "too old"},
		{
			"no webhook", func(_ *inbox.Source, g *state) {
				g.HasTypes = false
				g.OtherTypes = []string{"a"}
			},
			"gap_no_types", `such as "a"`,
		},
		{
			"store without a key", func(s *inbox.Source, _ *state) {
				s.APIKey = ""
				s.OnGap = inbox.OnGapStore
			},
			"gap_check_off", "no API key",
		},
	} {
		source := &inbox.Source{ID: 1, Name: "shop", Enabled: true, APIKey: "key"}
		g := &state{HasTypes: true, ProgressedAt: now.Add(-time.Hour)}
		c.change(source, g)
		judge := Judge{
			Sources: []*inbox.Source{source}, Handlers: []*inbox.Handler{{ID: 1, Sources: []string{"*"}}},
			Vitals: &inbox.Vitals{At: now, Gaps: map[int64]*state{1: g}},
		}
		got := judge.Assess(nil)[0]
		has := func(f inbox.Finding) bool {
			return f.Kind == c.kind && strings.Contains(f.Problem+" "+f.Effect, c.text)
		}
		degraded := c.kind != "" && c.kind != "gap_check_off"
		if len(got.Findings) != min(len(c.kind), 1) || (c.kind != "" && !slices.ContainsFunc(got.Findings, has)) ||
			degraded != (got.State == inbox.HealthDegraded) {
			t.Errorf("%s: %s with %+v, want the finding %q with %q", c.name, got.State, got.Findings, c.kind, c.text)
		}
	}
}

// keylessSheet is a sheet whose provider has no secret.
type keylessSheet struct{ Advisor }

func (keylessSheet) SeparatingKey(*inbox.Source) string { return "" }

func (keylessSheet) SecretWarnings(*inbox.Source) []*inbox.InvalidError { return nil }

func (keylessSheet) RefusalAdvice(*inbox.Source, string) (advice string, commands []string) {
	return "the config is wrong", []string{"inboxd sources get shop"}
}

func TestRefusedGapWithoutASecret(t *testing.T) {
	t.Parallel()
	g := &inbox.GapState{HasTypes: true, ProgressedAt: now}
	g.Refused.N = 1
	g.RefusedFor = "signature_mismatch"
	judge := Judge{
		Sources:  []*inbox.Source{{ID: 1, Name: "shop", Enabled: true, APIKey: "key"}},
		Handlers: []*inbox.Handler{{ID: 1, Sources: []string{"*"}}}, Advisor: keylessSheet{},
		Vitals: &inbox.Vitals{At: now, Gaps: map[int64]*inbox.GapState{1: g}},
	}
	f := judge.Assess(nil)[0].Findings[0]
	if text := f.Problem + f.Effect + strings.Join(f.Commands, "; "); strings.Contains(text, "secret") ||
		!strings.Contains(text, "the config is wrong") || f.Commands[0] != "inboxd sources get shop" {
		t.Errorf("the finding says %s, want the sheet's advice and no secret", text)
	}
}
