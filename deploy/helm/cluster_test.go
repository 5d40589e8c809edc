//go:build system

package helm

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/program"
)

// asInboxd makes the test binary act as inboxd.
const asInboxd = "INBOXD_TEST_AS_INBOXD"

func TestMain(m *testing.M) {
	if os.Getenv(asInboxd) != "" {
		program.Main(nil)
	}
	m.Run()
}

// cluster does for the tests what Kubernetes would do. It runs one process for each Job and Deployment, and resolves
// Secrets, volumes, Services and Ingresses. Ports move to loopback, and mounts to a temporary folder.
type cluster struct {
	secrets map[string]map[string]string // by name and key
	objects objects
	pods    []*pod
	// root contains the mounts. The pods share it, because one of them stores the paths of references for all.
	root string
}

func newCluster(t *testing.T, secrets map[string]map[string]string) *cluster {
	t.Helper()
	return &cluster{secrets: secrets, root: t.TempDir()}
}

// pod is a process that runs a pod's container.
type pod struct {
	podTemplate
	container
	name      string
	addresses map[string]string // by the name of the port
	env       []string
	log       string // a file

	cmd    *exec.Cmd
	exited chan struct{} // closed when the process has ended
}

// addDatabase creates an empty database, and the Secret that the manual describes.
func (c *cluster) addDatabase(t *testing.T, secret string) {
	t.Helper()
	url := pgtest.New(t).URL
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if _, err := conn.Exec(t.Context(), `DROP SCHEMA public CASCADE; CREATE SCHEMA public`); err != nil {
		t.Fatal(err)
	}
	key, err := seal.NewKey("test")
	if err != nil {
		t.Fatal(err)
	}
	c.secrets[secret] = map[string]string{"INBOXD_DATABASE_URL": url, "INBOXD_SECRET_KEYS": key}
}

func (c *cluster) secret(t *testing.T, ref secretKey) string {
	t.Helper()
	value, ok := c.secrets[ref.Name][ref.Key]
	if !ok {
		t.Fatalf("there is no Secret %s with the key %s", ref.Name, ref.Key)
	}
	return value
}

// install runs a release's hooks, starts its Deployments, and waits until their probes succeed.
func (c *cluster) install(t *testing.T, release objects) {
	t.Helper()
	c.objects = append(c.objects, release...)
	for _, job := range release.ofKind("Job") {
		if !strings.Contains(job.Metadata.Annotations["helm.sh/hook"], "pre-install") {
			continue
		}
		if p := c.start(t, job); p.wait() != 0 {
			t.Fatalf("the hook %s failed", p.name)
		}
	}
	first := len(c.pods)
	for _, deployment := range release.ofKind("Deployment") {
		c.pods = append(c.pods, c.start(t, deployment))
	}
	for _, p := range c.pods[first:] {
		for _, probe := range []probe{p.Startup, p.Readiness, p.Liveness} {
			eventually(t, p.name+" passes "+probe.Get.Path, func() bool { return p.probe(t, probe) == http.StatusOK })
		}
	}
}

// start starts the pod of a Job or Deployment.
func (c *cluster) start(t *testing.T, o *object) *pod {
	t.Helper()
	home := t.TempDir()
	p := &pod{
		podTemplate: o.Spec.Template, container: o.Spec.Template.Spec.Containers[0], name: o.Metadata.Name,
		addresses: make(map[string]string), log: filepath.Join(home, "log"), exited: make(chan struct{}),
		env: []string{asInboxd + "=1", "GORACE=atexit_sleep_ms=0", "HOME=" + home},
	}
	var moves []string
	for _, port := range p.Ports {
		address, err := loopback.Free()
		if err != nil {
			t.Fatal(err)
		}
		p.addresses[port.Name] = address.String()
		moves = append(moves, fmt.Sprintf("=:%d", port.Number), "="+address.String())
	}
	folders := make(map[string]string)
	for _, mount := range p.Mounts {
		folders[mount.Name] = c.root + mount.Path
		moves = append(moves, mount.Path, folders[mount.Name])
	}
	move := strings.NewReplacer(append(moves, "=:", "=127.0.0.1:")...).Replace
	for _, v := range p.Spec.Volumes {
		c.mount(t, p, v, folders[v.Name], move)
	}
	for _, variable := range p.Env {
		if variable.ValueFrom != nil {
			variable.Value = c.secret(t, variable.ValueFrom.SecretKeyRef)
		}
		p.env = append(p.env, variable.Name+"="+variable.Value)
	}
	p.cmd = exec.Command(os.Args[0])
	for _, arg := range p.Args {
		p.cmd.Args = append(p.cmd.Args, move(arg))
	}
	log, err := os.Create(p.log)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	p.cmd.Env, p.cmd.Stdout, p.cmd.Stderr = p.env, log, log
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = p.cmd.Wait()
		close(p.exited)
	}()
	t.Cleanup(func() {
		_ = p.cmd.Process.Kill()
		p.wait()
		if t.Failed() {
			t.Logf("the log of %s:\n%s", p.name, readFile(t, p.log))
		}
	})
	return p
}

// mount writes a volume's files. move adapts the paths in an annotation.
func (c *cluster) mount(t *testing.T, p *pod, v volume, folder string, move func(string) string) {
	t.Helper()
	files := make(map[string]string)
	if v.Secret.Name != "" {
		files = c.secrets[v.Secret.Name]
		if files == nil {
			t.Fatalf("there is no Secret %s", v.Secret.Name)
		}
	}
	for _, item := range v.DownwardAPI.Items {
		key := strings.TrimSuffix(strings.TrimPrefix(item.FieldRef.Path, "metadata.annotations['"), "']")
		files[item.Path] = move(p.Metadata.Annotations[key])
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		// Another pod may be reading the file, so replace it atomically.
		writeFile(t, folder+"/.new", text)
		if err := os.Rename(folder+"/.new", filepath.Join(folder, name)); err != nil {
			t.Fatal(err)
		}
	}
}

// wait returns the exit status.
func (p *pod) wait() int {
	<-p.exited
	return p.cmd.ProcessState.ExitCode()
}

// stop ends the pod as Kubernetes does, and returns the exit status.
func (p *pod) stop() int {
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	return p.wait()
}

// exec runs a command as kubectl exec does, and returns its output.
func (p *pod) exec(t *testing.T, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = p.env
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("inboxd %q in %s: %v: %s", args, p.name, err, &stderr)
	}
	return strings.TrimSpace(string(out))
}

func (p *pod) probe(t *testing.T, probe probe) int {
	t.Helper()
	select {
	case <-p.exited:
		t.Fatalf("%s has exited with status %d", p.name, p.wait())
	default:
	}
	status, _ := request(t, http.MethodGet, p.url(t, probe.Get.Scheme, probe.Get.Port)+probe.Get.Path, "")
	return status
}

func (p *pod) url(t *testing.T, scheme, port string) string {
	t.Helper()
	if p.addresses[port] == "" {
		t.Fatalf("%s has no port named %q", p.name, port)
	}
	return strings.ToLower(scheme) + "://" + p.addresses[port]
}

// endpoints returns the URL of each pod behind a Service's port, by the name of its Deployment.
func (c *cluster) endpoints(t *testing.T, service, scheme, port string) map[string]string {
	t.Helper()
	s := c.objects.named(t, "Service", service)
	i := slices.IndexFunc(s.Spec.Ports, func(p servicePort) bool { return p.Name == port })
	if i < 0 {
		t.Fatalf("the Service %s has no port named %q", service, port)
	}
	urls := make(map[string]string)
	for _, p := range c.pods {
		if s.selects(p.Metadata.Labels) {
			urls[p.name] = p.url(t, scheme, s.Spec.Ports[i].TargetPort)
		}
	}
	return urls
}

// endpoint returns the URL of the only pod behind a Service's port.
func (c *cluster) endpoint(t *testing.T, service, port string) string {
	t.Helper()
	urls := c.endpoints(t, service, "http", port)
	if len(urls) != 1 {
		t.Fatalf("the Service %s leads to %v, want one Deployment", service, urls)
	}
	return slices.Collect(maps.Values(urls))[0]
}

// route returns where the Ingresses send a request, or "". The longest prefix of whole path elements wins.
func (c *cluster) route(t *testing.T, host, path string) string {
	t.Helper()
	var matches []ingressPath
	for _, ingress := range c.objects.ofKind("Ingress") {
		for _, rule := range ingress.Spec.Rules {
			for _, p := range rule.HTTP.Paths {
				if rule.Host == host && strings.HasPrefix(path+"/", p.Path+"/") {
					matches = append(matches, p)
				}
			}
		}
	}
	if matches == nil {
		return ""
	}
	longest := slices.MaxFunc(matches, func(a, b ingressPath) int { return cmp.Compare(len(a.Path), len(b.Path)) })
	return c.endpoint(t, longest.Backend.Service.Name, longest.Backend.Service.Port.Name) + path
}

// scrape returns the metrics that a ServiceMonitor collects, by the name of the Deployment.
func (c *cluster) scrape(t *testing.T, monitor string) map[string]string {
	t.Helper()
	m := c.objects.named(t, "ServiceMonitor", monitor)
	endpoint := m.Spec.Endpoints[0]
	metrics := make(map[string]string)
	for _, service := range c.objects.ofKind("Service") {
		if !m.selects(service.Metadata.Labels) {
			continue
		}
		for name, url := range c.endpoints(t, service.Metadata.Name, endpoint.Scheme, endpoint.Port) {
			token := c.secret(t, endpoint.Authorization.Credentials)
			status, text := request(t, http.MethodGet, url+endpoint.Path, "", "Authorization", "Bearer "+token)
			if status != http.StatusOK {
				t.Fatalf("the scrape of %s = %d %s", name, status, text)
			}
			metrics[name] = text
		}
	}
	return metrics
}

// request returns the response's status, or 0 if there is none. header has names and values in turns.
func request(t *testing.T, method, url, body string, header ...string) (status int, text string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Via", "1.1 cluster") // inboxd must not treat it as a request from its own machine
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	response, err := (&http.Client{Timeout: patience}).Do(r)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	content, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(content)
}

// patience limits waits for something that never happens. It is far more than a busy machine needs.
const patience = 3 * time.Minute

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	for deadline := time.Now().Add(patience); !holds(); <-poll.C {
		if time.Now().After(deadline) {
			t.Fatalf("not within %s: %s", patience, what)
		}
	}
}
