//go:build system

package helm

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// TestAlertsAreTheSame: the chart's alerts are those of deploy/prometheus, limited to the job that the chart scrapes.
func TestAlertsAreTheSame(t *testing.T) {
	t.Parallel()
	var original struct{ Groups []ruleGroup }
	text := strings.ReplaceAll(readFile(t, "../prometheus/alerts.yml"), `{job="inboxd"}`, "")
	if err := yaml.Unmarshal([]byte(text), &original); err != nil {
		t.Fatal(err)
	}
	release := render(t, "shop", "monitoring: {enabled: true}")
	job := release.named(t, "ServiceMonitor", "shop-inboxd").Spec.Endpoints[0].Relabelings[0]
	scope := job.TargetLabel + `="` + job.Replacement + `", namespace="hooks"`
	unscope := strings.NewReplacer("{"+scope+"}", "", scope+", ", "")
	// A metric is "up", or a name with an underscore that is neither a function nor in quotes.
	metric := regexp.MustCompile(`(?:^|[\s(])(?:up|[a-z]+_\w+)(?:[^\w(]|$)`)

	groups := release.named(t, "PrometheusRule", "shop-inboxd").Spec.Groups
	for _, group := range groups {
		for _, rule := range group.Rules {
			expr := rule["expr"].(string)
			metrics := len(metric.FindAllString(expr, -1))
			scoped := strings.Count(expr, "{"+scope)
			if metrics != scoped || metrics == 0 {
				t.Errorf("%s reads %d metrics, and limits %d to %s: %s", rule["alert"], metrics, scoped, scope, expr)
			}
			rule["expr"] = unscope.Replace(expr)
		}
	}
	if !reflect.DeepEqual(groups, original.Groups) {
		t.Errorf("without their scope, the chart's alerts are\n%v\nwant\n%v", groups, original.Groups)
	}
}

// TestAlertsOfSeveralInstallations: in one Prometheus, an alert fires once and only for its own installation, even if
// that installation has no pods.
func TestAlertsOfSeveralInstallations(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"main", "payments"} {
		release := render(t, "inboxd-"+name, "", "--values", "examples/"+name+".yaml")
		groups := release.ofKind("PrometheusRule")[0].Spec.Groups
		for _, rule := range groups[0].Rules {
			rule["labels"] = map[string]string{"of": name} // shows whose rule has fired
		}
		rules, err := yaml.Marshal(map[string]any{"groups": groups})
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, dir+"/"+name+".yml", string(rules))
	}
	writeFile(t, dir+"/test.yml", strings.ReplaceAll(`
rule_files: [main.yml, payments.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{MAIN, pod="ingest"}', values: 1x10}
      - {series: 'inboxd_ready{MAIN, pod="ingest"}', values: 1x10}
      - {series: 'inboxd_intake_bytes{MAIN, pod="ingest"}', values: 100x10}
      - {series: 'up{MAIN, pod="processor"}', values: 1x10}
      - {series: 'inboxd_ready{MAIN, pod="processor"}', values: 1x10}
      - {series: 'inboxd_leader_turn_timestamp_seconds{MAIN, pod="processor"}', values: 0+60x10}
      - {series: 'inboxd_parked{MAIN, pod="processor", handler="builds"}', values: 3x10}
    promql_expr_test:
      - expr: count by (alertname, job, of) (ALERTS)
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="InboxdParked", job="inboxd-main", of="main"}', value: 1}
          - {labels: '{alertname="InboxdDown", job="inboxd-payments", of="payments"}', value: 1}
`, "MAIN", `job="inboxd-main", namespace="hooks"`))
	if out, err := tool(t, "promtool", "test", "rules", dir+"/test.yml").CombinedOutput(); err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}
