package docs

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/program"
)

// query is an expression of an alert or a panel, with the texts around it.
type query struct{ name, expr, text string }

type alertRules struct {
	Groups []struct {
		Rules []struct {
			Alert, Expr string
			Annotations struct{ Summary, Description string }
		}
	}
}

// deployedQueries reads all that deploy asks Prometheus for.
func deployedQueries(t *testing.T) (alerts, panels []query) {
	t.Helper()
	var rules alertRules
	if err := yaml.Unmarshal(readFile(t, "../deploy/prometheus/alerts.yml"), &rules); err != nil {
		t.Fatal(err)
	}
	for _, r := range rules.Groups[0].Rules {
		alerts = append(alerts, query{r.Alert, r.Expr, r.Annotations.Summary + " " + r.Annotations.Description})
	}
	var dashboard struct {
		Templating struct {
			List []struct{ Name, Definition string }
		}
		Panels []struct {
			Title, Description string
			Targets            []struct{ Expr, LegendFormat string }
		}
	}
	if err := json.Unmarshal(readFile(t, "../deploy/grafana/inboxd.json"), &dashboard); err != nil {
		t.Fatal(err)
	}
	for _, v := range dashboard.Templating.List {
		if v.Definition != "" {
			panels = append(panels, query{v.Name, v.Definition, ""})
		}
	}
	for _, p := range dashboard.Panels {
		for _, target := range p.Targets {
			panels = append(panels, query{p.Title, target.Expr, p.Description + " " + target.LegendFormat})
		}
	}
	return alerts, panels
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

var (
	metricRead   = regexp.MustCompile(`\b((?:inboxd|process|go)_\w+)(?:\{([^}]*)\})?`)
	labelMatched = regexp.MustCompile(`(\w+)(?:=|!=|=~|!~)"([^"]*)"`)
	labelsListed = regexp.MustCompile(`\b(?:by|without|on|ignoring) \(([^)]*)\)`)
	labelShown   = regexp.MustCompile(`\{\{ ?(?:\$labels\.)?(\w+) ?\}\}`)
	commandGiven = regexp.MustCompile("`inboxd ([^`]+)`")
)

// TestAlertsUseExistingMetrics: each metric, label, value and command in an alert or a panel exists. .ci/run checks
// the rest with promtool.
func TestAlertsUseExistingMetrics(t *testing.T) {
	t.Parallel()
	metrics := registered(t)
	code := sources(t)
	ofTarget := []string{"job", "instance", "pod"} // Prometheus adds them
	alerts, panels := deployedQueries(t)
	for _, q := range append(alerts, panels...) {
		known := ofTarget
		reads := metricRead.FindAllStringSubmatch(q.expr, -1)
		if reads == nil && !strings.Contains(q.expr, "ALERTS") {
			t.Errorf("%s reads no metric: %s", q.name, q.expr)
		}
		for _, read := range reads {
			name, isHistogram := strings.CutSuffix(read[1], "_bucket")
			metric, ok := metrics[name]
			labels := slices.Clone(metric.labels)
			if !ok {
				t.Errorf("%s reads %s, which inboxd doesn't have", q.name, name)
			}
			if isHistogram {
				labels = append(labels, "le")
			}
			known = slices.Concat(known, labels)
			for _, match := range labelMatched.FindAllStringSubmatch(read[2], -1) {
				label, values := match[1], match[2]
				if slices.Contains(ofTarget, label) {
					continue
				}
				if !slices.Contains(labels, label) {
					t.Errorf("%s asks %s for the label %s, which it doesn't have", q.name, name, label)
				}
				for value := range strings.SplitSeq(values, "|") {
					if value != "" && !strings.Contains(code, strconv.Quote(strings.TrimSuffix(value, ".*"))) {
						t.Errorf("%s asks %s for the %s %q, which never comes", q.name, name, label, value)
					}
				}
			}
		}
		var used []string
		for _, list := range labelsListed.FindAllStringSubmatch(q.expr, -1) {
			used = append(used, strings.Split(list[1], ", ")...)
		}
		for _, shown := range labelShown.FindAllStringSubmatch(q.text, -1) {
			used = append(used, shown[1])
		}
		for _, label := range used {
			if !slices.Contains(known, label) {
				t.Errorf("%s uses the label %s, which nothing that it reads has", q.name, label)
			}
		}
		for _, command := range commandGiven.FindAllStringSubmatch(labelShown.ReplaceAllString(q.text, "NAME"), -1) {
			var out bytes.Buffer
			if status := program.Run(t.Context(), append(strings.Fields(command[1]), "--help"), &out, &out, nil); status != 0 {
				t.Errorf("%s gives the command %q: %s", q.name, command[1], out.String())
			}
		}
	}
}

// sources returns the code that sets labels.
func sources(t *testing.T) string {
	t.Helper()
	var code strings.Builder
	for _, folder := range []string{
		"ingest", "processor", "providers", "internal/feature/health", "internal/inbox", "internal/lib/periodic",
		"internal/feature/retention", "internal/part/doctor", "internal/part/leader", "internal/part/relay",
	} {
		files, err := filepath.Glob("../" + folder + "/*.go")
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if !strings.HasSuffix(file, "_test.go") {
				code.Write(readFile(t, file))
			}
		}
	}
	return code.String()
}

// TestAlertsAreTested: promtool sees each alert firing and not firing.
func TestAlertsAreTested(t *testing.T) {
	t.Parallel()
	var suite struct {
		Tests []struct {
			Name        string
			Expressions []struct {
				Expr     string
				Expected []any `yaml:"exp_samples"`
			} `yaml:"promql_expr_test"`
		}
	}
	if err := yaml.Unmarshal(readFile(t, "../deploy/prometheus/alerts_test.yml"), &suite); err != nil {
		t.Fatal(err)
	}
	seen := make(map[string]bool)
	for _, test := range suite.Tests {
		for _, e := range test.Expressions {
			if strings.Contains(e.Expr, `alertname="`+test.Name+`"`) {
				seen[test.Name+map[bool]string{true: " fires", false: " is silent"}[len(e.Expected) > 0]] = true
			}
		}
	}
	alerts, _ := deployedQueries(t)
	for _, a := range alerts {
		for _, state := range []string{" fires", " is silent"} {
			if !seen[a.name+state] {
				t.Errorf("no test shows that %s%s", a.name, state)
			}
		}
	}
}

// TestManualNamesAlerts: each alert that the manual mentions exists.
func TestManualNamesAlerts(t *testing.T) {
	t.Parallel()
	alerts, _ := deployedQueries(t)
	exists := make(map[string]bool)
	for _, a := range alerts {
		exists[a.name] = true
	}

	alertName := regexp.MustCompile("`(Inboxd[A-Z]\\w+)`")
	for _, page := range manual(t) {
		for _, name := range alertName.FindAllStringSubmatch(string(readFile(t, "../"+page)), -1) {
			if !exists[name[1]] {
				t.Errorf("%s names the alert %s, which deploy/prometheus/alerts.yml doesn't have", page, name[1])
			}
		}
	}
}
