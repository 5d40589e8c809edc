package rig

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/program"
)

// Healthy makes an instance that has a proxy.
func Healthy(c *gateway.Config) { c.Settings.TrustedProxies = []string{"127.0.0.1"} }

// Findings runs inboxd doctor, and checks that its exit status matches its findings. It omits findings about the test
// server's settings.
func Findings(t *testing.T, args ...string) []client.Finding {
	t.Helper()
	var out, beside bytes.Buffer
	status := program.Run(t.Context(), append([]string{"doctor", "--json"}, args...), &out, &beside, nil)
	var found client.FindingList
	if err := json.Unmarshal(out.Bytes(), &found); err != nil {
		t.Fatalf("inboxd doctor ended with %d: %v\n%s%s", status, err, out.String(), beside.String())
	}
	bad := slices.ContainsFunc(found.Items, func(f client.Finding) bool { return f.Severity != client.SeverityNote })
	if bad != (status != 0) {
		t.Errorf("inboxd doctor ended with %d, and found %+v", status, found.Items)
	}
	return slices.DeleteFunc(found.Items, func(f client.Finding) bool {
		return f.Kind == "fsync_off" || f.Kind == "full_page_writes_off" || f.Kind == "autovacuum_off"
	})
}

// Kinds returns the kind of each finding.
func Kinds(found []client.Finding) (kinds []string) {
	for _, f := range found {
		kinds = append(kinds, f.Kind)
	}
	return kinds
}

// Findings returns what `inboxd doctor` finds through this instance.
func (i *Instance) Findings(t *testing.T) []client.Finding {
	t.Helper()
	return Findings(t, "--api", i.Admin, "--token", i.Token)
}

// Finding waits for one of a kind.
func (i *Instance) Finding(t *testing.T, kind string) (found client.Finding) {
	t.Helper()
	i.Reported(t, "inboxd doctor finds "+kind, func() bool {
		list := i.Findings(t)
		n := slices.IndexFunc(list, func(f client.Finding) bool { return f.Kind == kind })
		if n >= 0 {
			found = list[n]
		}
		return n >= 0
	})
	return found
}

// FindingWith waits for a finding of a kind whose problem has a text.
func (i *Instance) FindingWith(t *testing.T, kind, text string) (found client.Finding) {
	t.Helper()
	i.Reported(t, "the finding "+kind+" says "+text, func() bool {
		for _, found = range i.Findings(t) {
			if found.Kind == kind && strings.Contains(found.Problem, text) {
				return true
			}
		}
		return false
	})
	return found
}

// AwaitNoFinding waits until there is no finding of the kind.
func (i *Instance) AwaitNoFinding(t *testing.T, kind string) {
	t.Helper()
	i.Reported(t, "the finding "+kind+" has ended", func() bool { return !slices.Contains(Kinds(i.Findings(t)), kind) })
}
