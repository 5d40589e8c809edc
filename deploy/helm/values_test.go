//go:build system

package helm

import (
	"encoding/json"
	"flag"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/gateway"
)

//go:generate go test -tags system -run ^TestSchemaHasSettings$ . -args -update

var update = flag.Bool("update", false, "rewrite the settings in values.schema.json")

// notSettings are the flags that the chart sets itself, or that can't work in its pods.
var notSettings = []string{"admin-listen", "listen", "read-only", "roles", "secret-keys", "secret-keys-file"}

// secretSettings restrict the flags that can contain a secret, because a pod's arguments are not secret.
var secretSettings = map[string]string{"oidc-client-secret": "^(env|file):", "egress-proxy": "^[^@]*$"}

func settingSchema(t *testing.T, f *kong.Flag) string {
	t.Helper()
	switch kind := f.Target.Kind(); {
	case secretSettings[f.Name] != "":
		return fmt.Sprintf(`{"type": "string", "pattern": %q}`, secretSettings[f.Name])
	case f.Enum != "":
		values, _ := json.Marshal(f.EnumSlice())
		return fmt.Sprintf(`{"enum": %s}`, values)
	case f.Target.Type() == reflect.TypeFor[time.Duration]():
		return `{"$ref": "#/definitions/duration"}`
	case kind == reflect.Slice:
		return `{"type": "array", "items": {"type": "string"}}`
	case kind == reflect.Bool:
		return `{"type": "boolean"}`
	case kind == reflect.String:
		return `{"type": "string", "minLength": 1}`
	case f.Target.CanInt():
		return `{"type": "integer"}`
	case f.Target.CanFloat():
		return `{"type": "number"}`
	}
	t.Fatalf("the flag --%s has a type without a schema", f.Name)
	return ""
}

// TestSchemaHasSettings: the schema of the value settings has the flags of inboxd serve, with their types.
func TestSchemaHasSettings(t *testing.T) {
	t.Parallel()
	var lines []string
	for _, f := range kong.Must(&gateway.Settings{}, kong.NoDefaultHelp()).Model.Flags {
		if !slices.Contains(notSettings, f.Name) {
			lines = append(lines, fmt.Sprintf("        %q: %s", f.Name, settingSchema(t, f)))
		}
	}
	slices.Sort(lines)
	const path, marker = "inboxd/values.schema.json", "generated from the flags of inboxd serve.\",\n"
	schema := readFile(t, path)
	head, _, _ := strings.Cut(schema, marker)
	want := head + marker + "      \"properties\": {\n" + strings.Join(lines, ",\n") + "\n      }\n    }\n  }\n}\n"
	if *update {
		writeFile(t, path, want)
	} else if schema != want {
		t.Errorf("%s doesn't have the current flags; run go generate -tags system ./deploy/helm", path)
	}
}

// TestWrongValues: a mistake fails before anything is installed, and the error names it.
func TestWrongValues(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, values, want string }{
		{"no image", `image: {repository: ""}`, "set image.repository"},
		{"unknown value", `replicas: 3`, "replicas"},
		{"unknown nested value", `separate: {admin: {enabled: true, autoscaling: {maxReplica: 3}}}`, "maxReplica"},
		{"unknown role", `separate: {ingest: {enabled: true}}`, "ingest"},
		{"unknown resource", `deployment: {resources: {limits: {memroy: 1Gi}}}`, "memroy"},
		{"unknown setting", `settings: {public_url: "https://hooks.example.com"}`, "public_url"},
		{"duration without a unit", `settings: {drain: 30}`, "drain"},
		{"secret as a setting", `settings: {oidc-client-secret: hunter2}`, "oidc-client-secret"},
		{"variable of the chart", `env: [{name: INBOXD_ROLES, value: admin}]`, "the chart sets INBOXD_ROLES"},
		{"role not enabled", `separate: {processor: {replicas: 4}}`, "set separate.processor.enabled"},
		{
			"autoscaling without a request",
			`deployment: {autoscaling: {enabled: true}, resources: {requests: null}}`, "resources.requests.cpu",
		},
		{"autoscaling without a range", `deployment: {autoscaling: {enabled: true, minReplicas: 4}}`, "maxReplicas"},
		{"Ingress without a host", `ingress: {enabled: true}`, "public-url"},
		{
			"Ingress below a path",
			`{ingress: {enabled: true}, settings: {public-url: "https://example.com/hooks"}}`, "has a path",
		},
		{"console without a host", `adminIngress: {enabled: true}`, "admin-url"},
		{"policy without Prometheus", `{networkPolicy: {enabled: true}, monitoring: {enabled: true}}`, "adminFrom"},
		{"traffic policy of a ClusterIP", `service: {externalTrafficPolicy: Local}`, "NodePort or LoadBalancer"},
		{"name with capitals", `fullnameOverride: Hooks`, "fullnameOverride"},
		{"name too long", "fullnameOverride: " + strings.Repeat("x", 54), "longer than 53"},
		{"pattern as a source", `ingress: {sources: ["payments-*"]}`, "sources"},
		{
			"TLS for some pods",
			`{monitoring: {enabled: true}, separate: {admin: {enabled: true, settings: {admin-tls-cert: /cert}}}}`,
			"all Deployments or to none",
		},
		{"spool without a volume", `settings: {spool: "file:///spool"}`, "deleted with its pod"},
		{
			"spool in an emptyDir",
			`{settings: {spool: "file:///data/spool"},
			  volumes: [{name: a, emptyDir: {}}, {name: b, persistentVolumeClaim: {claimName: b}}],
			  volumeMounts: [{name: a, mountPath: /data/spool/}, {name: b, mountPath: /data}]}`,
			"deleted with its pod",
		},
		{
			"credentials twice", `{bucketCredentials: {secret: s3}, env: [{name: AWS_ACCESS_KEY_ID, value: x}]}`,
			"from the value bucketCredentials",
		},
		{"file too large", "apply: " + strings.Repeat("x", 200_001), "run `inboxd apply` instead"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if _, err := template(t, "inboxd", c.values); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("the error is %v, want one with %q", err, c.want)
			}
		})
	}
}

// TestManualValues: the chart accepts each example of the manual.
func TestManualValues(t *testing.T) {
	t.Parallel()
	page := readFile(t, "../../docs/kubernetes.md")
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(page, -1)
	if len(blocks) == 0 {
		t.Error("the manual has no examples")
	}
	for _, block := range blocks {
		render(t, "inboxd", block[1])
	}
}

// TestEmptySettings: inboxd serve would refuse them as flags.
func TestEmptySettings(t *testing.T) {
	t.Parallel()
	release := render(t, "shop", `settings: {oidc-scopes: [], trusted-proxies: []}`)
	c := release.ofKind("Deployment")[0].Spec.Template.Spec.Containers[0]
	if slices.ContainsFunc(c.Args, func(arg string) bool { return strings.HasSuffix(arg, "=") }) {
		t.Errorf("the arguments have an empty flag: %q", c.Args)
	}
	var empty []string
	for _, variable := range c.Env {
		if variable.ValueFrom == nil && variable.Value == "" {
			empty = append(empty, variable.Name)
		}
	}
	if want := []string{"INBOXD_OIDC_SCOPES", "INBOXD_TRUSTED_PROXIES"}; !slices.Equal(empty, want) {
		t.Errorf("the empty variables are %q, want %q", empty, want)
	}
}

// TestDeployments: a separate role inherits and overrides values, and each resource selects only its own pods.
func TestDeployments(t *testing.T) {
	t.Parallel()
	release := render(t, "shop", `
settings: {drain: 1m30s, net-http: true, admin-tls-cert: /tls/cert, admin-tls-key: /tls/key}
env: [{name: OTEL_X, value: "on"}]
deployment: {autoscaling: {enabled: true, maxReplicas: 5}}
separate:
  processor: {enabled: true, autoscaling: {minReplicas: 3}, settings: {drain: 5m}}
  admin:
    {enabled: true, replicas: 1, autoscaling: {enabled: false}, disruptionBudget: {enabled: false},
     settings: {net-http: false}}
migration: {databaseURL: {key: direct}}
monitoring: {enabled: true}
`)
	workloads := append(release.ofKind("Deployment"), release.ofKind("Job")...)
	var got []string
	for _, o := range release {
		var selected []string
		for _, w := range workloads {
			if o.selects(w.Spec.Template.Metadata.Labels) {
				selected = append(selected, w.Metadata.Name)
			}
		}
		slices.Sort(selected)
		line := fmt.Sprint(o.Kind, " ", o.Metadata.Name, " ", selected)
		switch pod := o.Spec.Template.Spec; o.Kind {
		case "Deployment":
			c := pod.Containers[0]
			line += fmt.Sprintf(" fixed=%t grace=%d net-http=%t %s %s=%s", o.Spec.Replicas != nil, pod.GracePeriod,
				slices.Contains(c.Args, "--net-http=true"), c.Readiness.Get.Scheme, c.Env[2].Name, c.Env[2].Value)
		case "HorizontalPodAutoscaler":
			line += fmt.Sprintf(" %s %d-%d", o.Spec.ScaleTargetRef.Name, o.Spec.MinReplicas, o.Spec.MaxReplicas)
		case "Job":
			line += fmt.Sprint(" ", o.Metadata.Annotations["helm.sh/hook"], " ", *pod.Containers[0].Env[0].ValueFrom)
		case "ServiceMonitor":
			line += " " + o.Spec.Endpoints[0].Scheme
		}
		got = append(got, line)
	}
	slices.Sort(got)
	want := strings.TrimSpace(`
Deployment shop-inboxd [shop-inboxd] fixed=false grace=110 net-http=true HTTPS OTEL_X=on
Deployment shop-inboxd-admin [shop-inboxd-admin] fixed=true grace=110 net-http=false HTTPS OTEL_X=on
Deployment shop-inboxd-processor [shop-inboxd-processor] fixed=false grace=320 net-http=true HTTPS OTEL_X=on
HorizontalPodAutoscaler shop-inboxd [] shop-inboxd 2-5
HorizontalPodAutoscaler shop-inboxd-processor [] shop-inboxd-processor 3-5
Job shop-inboxd-migrate [] pre-install,pre-upgrade {{inboxd direct}}
PodDisruptionBudget shop-inboxd [shop-inboxd]
PodDisruptionBudget shop-inboxd-processor [shop-inboxd-processor]
PrometheusRule shop-inboxd []
Service shop-inboxd [shop-inboxd]
Service shop-inboxd-admin [shop-inboxd-admin]
Service shop-inboxd-metrics [shop-inboxd shop-inboxd-admin shop-inboxd-processor]
ServiceMonitor shop-inboxd [] https`)
	if got := strings.Join(got, "\n"); got != want {
		t.Errorf("the release has\n%s\nwant\n%s", got, want)
	}
}
