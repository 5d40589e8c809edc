//go:build system

package manual_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"
	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// This file says what each platform does with its file, according to its manual. The files are read strictly: a new
// key, such as a start or release command, fails the test until its effect is described here.

// platform is a section of the guide.
type platform struct {
	section string
	bucket  string // its row in the guide's table
	byHost  bool   // the bucket's name must be in the host name
	read    func(t *testing.T, a account) []machineSpec
	// forward returns the headers that the platform's proxies add for a sender, who may have sent an X-Forwarded-For.
	forward func(sender, sent string) http.Header
	// hidesSender is set if those headers don't tell inboxd the sender's address.
	hidesSender bool
}

// account is what a platform has after the reader has followed its section.
type account struct {
	clone       string            // the folder in which the commands were typed
	calls       string            // the folder in which standIns has recorded the variables
	variables   map[string]string // ~/inboxd.env, for a dashboard
	databaseURL string
}

// machineSpec is how a platform runs one instance.
type machineSpec struct {
	command []string
	env     map[string]string
	routes  []route
	signal  syscall.Signal
	grace   time.Duration // from the signal to the kill
}

// route leads from one of the two URLs to a port of a machine.
type route struct {
	admin bool
	port  string // in the container, or $PORT if the platform chooses it
	check string // the health check's path
}

// standIns replace the platforms' commands. They record the variables that each app gets.
const standIns = `
git() { :; }
fly() { if [ "$1 $2" = "secrets import" ]; then cat >>"$CALLS/fly"; fi; }
heroku() { if [ "$1 $2" = "config:set --app" ]; then (app=$3; shift 3; printf '%s\n' "$@" >>"$CALLS/$app"); fi; }
`

const (
	privateProxy = "10.1.2.3"    // no manual names the address from which its proxy connects
	flyApp       = "192.0.2.1"   // as in the guide
	cloudflare   = "192.0.2.200" // stands for Cloudflare's networks
)

var platforms = []platform{
	// fly.io/docs/networking/request-headers: the last entry is the app's own address.
	{section: "flyio", bucket: "Tigris", byHost: true, read: readFly, forward: appending(flyApp)},
	// render.com/docs/uptime-best-practices: all requests pass through Cloudflare. It doesn't describe the header.
	{section: "render", bucket: "another service", read: readRender, forward: appending(cloudflare)},
	// devcenter.heroku.com/articles/http-routing: the router appends the sender.
	{section: "heroku", bucket: "Amazon S3", read: readHeroku, forward: appending()},
	// docs.railway.com/networking/public-networking/specs-and-limits
	{
		section: "railway", bucket: "Railway", byHost: true, read: readRailway, hidesSender: true,
		forward: func(sender, sent string) http.Header {
			return http.Header{"X-Real-Ip": {sender}, "X-Forwarded-For": {sent}}
		},
	},
}

// appending returns proxies that append the sender and the given addresses to X-Forwarded-For. The test connects from
// loopback, so it is one more proxy, which appends the address of the platform's last one.
func appending(addresses ...string) func(sender, sent string) http.Header {
	return func(sender, sent string) http.Header {
		chain := strings.Join(slices.Concat([]string{sent, sender}, addresses, []string{privateProxy}), ", ")
		return http.Header{"X-Forwarded-For": {strings.TrimPrefix(chain, ", ")}}
	}
}

// readFly follows fly.io/docs/reference/configuration and fly.io/docs/apps/app-availability. Fly sets no PORT.
func readFly(t *testing.T, a account) []machineSpec {
	type check struct {
		Path, Interval, Timeout string
		GracePeriod             string `toml:"grace_period"`
	}
	type service struct {
		InternalPort int    `toml:"internal_port"`
		AutoStop     string `toml:"auto_stop_machines"`
	}
	var file struct {
		Region      string `toml:"primary_region"`
		KillSignal  string `toml:"kill_signal"`
		KillTimeout int    `toml:"kill_timeout"`
		Build       struct{ Dockerfile string }
		Env         map[string]string
		HTTP        struct {
			service
			ForceHTTPS bool `toml:"force_https"`
			Checks     [1]check
		} `toml:"http_service"`
		Services [1]struct {
			service
			Protocol string
			Checks   [1]check `toml:"http_checks"`
			Ports    [1]struct {
				Port     int
				Handlers []string
			}
		}
		VM []struct{ Size, Memory string }
	}
	text := bytes.NewReader(rig.ReadFile(t, filepath.Join(a.clone, "fly.toml")))
	if err := toml.NewDecoder(text).DisallowUnknownFields().Decode(&file); err != nil {
		t.Fatalf("fly.toml: %v", err)
	}
	console := file.Services[0]
	if file.HTTP.AutoStop != "off" || console.AutoStop != "off" {
		t.Error("fly.toml doesn't say that idle machines keep running")
	}
	if port := console.Ports[0]; port.Port != 8443 || !slices.Equal(port.Handlers, []string{"tls", "http"}) {
		t.Errorf("the console has %+v, want HTTPS on port 8443", port)
	}
	image := readImage(t, filepath.Join(a.clone, file.Build.Dockerfile))
	signals := map[string]syscall.Signal{"": syscall.SIGINT, "SIGINT": syscall.SIGINT, "SIGTERM": syscall.SIGTERM}
	m := machineSpec{
		command: slices.Concat(image.entrypoint, image.cmd),
		env:     merged(image.env, file.Env, readVariables(t, filepath.Join(a.calls, "fly"))),
		routes: []route{
			{port: strconv.Itoa(file.HTTP.InternalPort), check: file.HTTP.Checks[0].Path},
			{port: strconv.Itoa(console.InternalPort), check: console.Checks[0].Path, admin: true},
		},
		signal: cmp.Or(signals[file.KillSignal], syscall.SIGKILL),
		grace:  time.Duration(cmp.Or(file.KillTimeout, 5)) * time.Second,
	}
	return []machineSpec{m, m}
}

// readRender follows render.com/docs/blueprint-spec and render.com/docs/health-checks.
func readRender(t *testing.T, a account) (machines []machineSpec) {
	var file struct {
		Services []struct {
			Name, Type, Runtime, Plan, Region string

			Dockerfile string `yaml:"dockerfilePath"`
			Check      string `yaml:"healthCheckPath"`
			Grace      int    `yaml:"maxShutdownDelaySeconds"`
			Variables  []struct {
				Key, Value string
				Sync       *bool
				Database   struct{ Name, Property string } `yaml:"fromDatabase"`
				Service    struct {
					Type, Name string
					Key        string `yaml:"envVarKey"`
				} `yaml:"fromService"`
			} `yaml:"envVars"`
		}
		Databases []struct {
			Name, Plan, Region string
			Allowed            []any `yaml:"ipAllowList"`
		}
	}
	readYAML(t, filepath.Join(a.clone, "render.yaml"), &file)
	database := file.Databases[0]
	given := map[string]map[string]string{}
	for _, s := range file.Services {
		if s.Type != "web" || s.Runtime != "docker" || s.Plan == "free" || s.Region != database.Region {
			t.Errorf("%s must be a Docker web service that doesn't sleep, in the database's region", s.Name)
		}
		env := map[string]string{"PORT": "10000"}
		for _, v := range s.Variables {
			switch {
			case v.Sync != nil && !*v.Sync:
				env[v.Key] = a.variables[v.Key]
			case v.Database.Name == database.Name && v.Database.Property == "connectionString":
				env[v.Key] = a.databaseURL
			default:
				env[v.Key] = cmp.Or(v.Value, given[v.Service.Name][v.Service.Key])
			}
			if env[v.Key] == "" {
				t.Fatalf("%s gets no value for %s", s.Name, v.Key)
			}
		}
		if env["INBOXD_TRUSTED_PROXIES"] != "" {
			env["INBOXD_TRUSTED_PROXIES"] += "," + cloudflare // as the guide's last section says
		}
		given[s.Name] = env
		image := readImage(t, filepath.Join(a.clone, s.Dockerfile))
		machines = append(machines, machineSpec{
			command: slices.Concat(image.entrypoint, image.cmd), env: merged(image.env, env),
			routes: []route{{port: env["PORT"], check: s.Check, admin: s.Name == "inboxd-console"}},
			signal: syscall.SIGTERM, grace: time.Duration(cmp.Or(s.Grace, 30)) * time.Second,
		})
	}
	return machines
}

// readHeroku follows the articles build-docker-images-heroku-yml, container-registry-and-runtime and
// dyno-shutdown-behavior at devcenter.heroku.com.
func readHeroku(t *testing.T, a account) (machines []machineSpec) {
	var file struct {
		Build struct{ Docker struct{ Web string } }
		Run   struct{ Web string }
	}
	readYAML(t, filepath.Join(a.clone, "heroku.yml"), &file)
	image := readImage(t, filepath.Join(a.clone, file.Build.Docker.Web))
	if image.entrypoint == nil {
		image.entrypoint = []string{"/bin/sh", "-c"}
	}
	for _, app := range []string{"acme-webhooks", "acme-console"} {
		addOn := map[string]string{"DATABASE_URL": a.databaseURL}
		machines = append(machines, machineSpec{
			command: slices.Concat(image.entrypoint, []string{file.Run.Web}),
			env:     merged(image.env, addOn, readVariables(t, filepath.Join(a.calls, app))),
			// Heroku has no health check. It only waits until the port is open.
			routes: []route{{port: "$PORT", check: "/healthz", admin: app == "acme-console"}},
			signal: syscall.SIGTERM, grace: 30 * time.Second,
		})
	}
	return machines
}

// readRailway follows the pages start-command, healthchecks and deployment-teardown at docs.railway.com/deployments.
// The settings are in the guide itself.
func readRailway(t *testing.T, a account) []machineSpec {
	_, block, _ := strings.Cut(readPage(t, hostedGuide), "```ini\n")
	block, _, _ = strings.Cut(block, "```")
	env := parseVariables(strings.ReplaceAll(block, "${{Postgres.DATABASE_URL}}", a.databaseURL))
	public := route{port: guideValue(t, "target port of the public"), check: guideValue(t, "health check path")}
	if env["PORT"] != public.port {
		t.Errorf("the health check goes to PORT=%s, want %s", env["PORT"], public.port)
	}
	grace, _ := strconv.Atoi(env["RAILWAY_DEPLOYMENT_DRAINING_SECONDS"]) // 0 by default
	image := readImage(t, filepath.Join(a.clone, "Dockerfile"))
	return []machineSpec{{
		command: slices.Concat(image.entrypoint, image.cmd), env: merged(image.env, a.variables, env),
		routes: []route{public, {port: guideValue(t, "target port of the admin"), check: "/healthz", admin: true}},
		signal: syscall.SIGTERM, grace: time.Duration(grace) * time.Second,
	}}
}

// guideValue returns the code in the row of the guide's tables that begins with the words.
func guideValue(t *testing.T, words string) string {
	t.Helper()
	pattern := regexp.MustCompile(`(?m)^\| ` + words + "[^|]*\\| `([^`]+)` \\|$")
	row := pattern.FindStringSubmatch(readPage(t, hostedGuide))
	if row == nil {
		t.Fatalf("%s has no row for %q", hostedGuide, words)
	}
	return row[1]
}

// imageConfig is what the last stage of a Dockerfile says about starting a container.
type imageConfig struct {
	entrypoint, cmd []string
	env             map[string]string
}

func readImage(t *testing.T, dockerfile string) (image imageConfig) {
	t.Helper()
	for line := range strings.Lines(strings.ReplaceAll(string(rig.ReadFile(t, dockerfile)), "\\\n", " ")) {
		var err error
		switch instruction, rest, _ := strings.Cut(line, " "); instruction {
		case "FROM":
			image = imageConfig{}
		case "ENV":
			image.env = merged(image.env, parseVariables(strings.Join(strings.Fields(rest), "\n")))
		case "ENTRYPOINT":
			err = json.Unmarshal([]byte(rest), &image.entrypoint)
		case "CMD":
			err = json.Unmarshal([]byte(rest), &image.cmd)
		}
		if err != nil {
			t.Fatalf("%s: %s: %v", dockerfile, line, err)
		}
	}
	return image
}

func readYAML(t *testing.T, path string, into any) {
	t.Helper()
	if err := yaml.Load(rig.ReadFile(t, path), into, yaml.WithKnownFields()); err != nil {
		t.Fatalf("%s: %v", filepath.Base(path), err)
	}
}

func readVariables(t *testing.T, path string) map[string]string {
	t.Helper()
	return parseVariables(string(rig.ReadFile(t, path)))
}

func parseVariables(lines string) map[string]string {
	variables := map[string]string{}
	for line := range strings.Lines(lines) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		variables[name] = value
	}
	return variables
}

// merged returns all variables. A later set overrides an earlier one.
func merged(sets ...map[string]string) map[string]string {
	all := map[string]string{}
	for _, set := range sets {
		maps.Copy(all, set)
	}
	return all
}
