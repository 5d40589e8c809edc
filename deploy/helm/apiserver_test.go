//go:build system

package helm

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/loopback"
)

// apiServer is a Kubernetes control plane on loopback: etcd, the API server and the controller of autoscalers. It has
// no nodes, so no pod runs.
type apiServer struct{ dir, kubeconfig string }

func startAPIServer(t *testing.T) *apiServer {
	t.Helper()
	s := &apiServer{dir: t.TempDir()}
	file := func(name, text string) string {
		path := filepath.Join(s.dir, name)
		writeFile(t, path, text)
		return path
	}
	etcd := "http://" + freeAddress(t)
	peer := "http://" + freeAddress(t)
	address := freeAddress(t)
	host, port, _ := net.SplitHostPort(address)
	token := rand.Text()
	key := file("key.pem", newKey(t))
	s.kubeconfig = file("kubeconfig", fmt.Sprintf(`{
"apiVersion": "v1", "kind": "Config", "current-context": "test",
"clusters": [{"name": "test", "cluster": {"server": "https://%s", "certificate-authority": "apiserver.crt"}}],
"users": [{"name": "test", "user": {"token": %q}}],
"contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}`, address, token))

	s.start(t, "etcd", "--data-dir="+filepath.Join(s.dir, "data"), "--listen-client-urls="+etcd,
		"--advertise-client-urls="+etcd, "--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer,
		"--initial-cluster=default="+peer)
	s.start(t, "kube-apiserver", "--etcd-servers="+etcd, "--bind-address="+host, "--advertise-address="+host,
		"--secure-port="+port, "--cert-dir="+s.dir, "--endpoint-reconciler-type=none",
		"--token-auth-file="+file("tokens", token+",test,test,system:masters\n"),
		"--service-cluster-ip-range=192.0.2.0/24", "--service-account-issuer=test",
		"--service-account-key-file="+key, "--service-account-signing-key-file="+key)
	s.await(t, "ok", "get", "--raw=/readyz")
	s.start(t, "kube-controller-manager", "--kubeconfig="+s.kubeconfig, "--secure-port=0", "--leader-elect=false",
		"--controllers=horizontalpodautoscaling", "--horizontal-pod-autoscaler-sync-period=200ms")
	return s
}

func freeAddress(t *testing.T) string {
	t.Helper()
	address, err := loopback.Free()
	if err != nil {
		t.Fatal(err)
	}
	return address.String()
}

func newKey(t *testing.T) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}))
}

// start runs a server until the test ends, and shows the end of its log if the test fails.
func (s *apiServer) start(t *testing.T, name string, args ...string) {
	t.Helper()
	// The shell kills the server when its input ends. So the server doesn't outlive a test binary that crashes.
	server := tool(t, name, args...)
	if server.Err != nil {
		t.Fatal(server.Err)
	}
	cmd := exec.Command("sh", append([]string{"-c", `"$@" & read _; kill -9 $!; wait`, "sh"}, server.Args...)...)
	input, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	log, err := os.Create(filepath.Join(s.dir, name+".log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd.Env = append(os.Environ(), lessGC)
	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_, _ = input.Close(), cmd.Wait() // the server's status says only that it was killed
		if text := readFile(t, log.Name()); t.Failed() {
			t.Logf("%s: %s", name, text[max(len(text)-1000, 0):])
		}
	})
}

// run runs helm or kubectl against the server, and returns its output.
func (s *apiServer) run(t *testing.T, name string, args ...string) (string, error) {
	t.Helper()
	cmd := tool(t, name, args...)
	cmd.Env = []string{"KUBECONFIG=" + s.kubeconfig, "HOME=" + s.dir, lessGC}
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// await repeats a kubectl command until it prints want.
func (s *apiServer) await(t *testing.T, want string, args ...string) {
	t.Helper()
	eventually(t, fmt.Sprintf("kubectl %s prints %q", args, want), func() bool {
		got, err := s.run(t, "kubectl", args...)
		return err == nil && got == want
	})
}

// upgrade installs or upgrades a release. It runs no migration, because that needs a node.
func (s *apiServer) upgrade(t *testing.T, release, values string, args ...string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "values.yaml")
	writeFile(t, file, values)
	if out, err := s.run(t, "helm", slices.Concat([]string{
		"upgrade", "--install", release, "./inboxd", "--no-hooks", "--values", file,
		"--set", "image.repository=inboxd,image.tag=test",
	}, args)...); err != nil {
		t.Fatalf("helm upgrade with %s: %v: %s", values, err, out)
	}
}

// TestUpgrades needs a real API server, because it decides who owns a Deployment's replicas.
func TestUpgrades(t *testing.T) {
	t.Parallel()
	s := startAPIServer(t)
	for release, flag := range map[string]string{"server": "--server-side=true", "client": "--server-side=false"} {
		t.Run("autoscaling with "+flag, func(t *testing.T) {
			t.Parallel()
			get := []string{"get", "deployment", release + "-inboxd", "--output=jsonpath={.spec.replicas}"}
			for _, step := range []struct {
				values, want string
				later        bool // the autoscaler makes the change
			}{
				{`{replicas: 4}`, "4", false},
				// The autoscaler would undo a drop to 1 only as far as its minimum.
				{`{autoscaling: {enabled: true, maxReplicas: 6}}`, "4", false},
				{`{autoscaling: {enabled: true, maxReplicas: 7}}`, "4", false},
				{`{autoscaling: {enabled: true, minReplicas: 5, maxReplicas: 7}}`, "5", true},
				{`{autoscaling: {enabled: true, maxReplicas: 7}}`, "5", false},
				{`{replicas: 3}`, "3", true},
				{`{replicas: 3}`, "3", false},
				// The autoscaler is gone, but still owns the field.
				{`{replicas: 4}`, "4", true},
				{`{replicas: 4}`, "4", false},
			} {
				s.upgrade(t, release, "deployment: "+step.values, flag)
				if step.later {
					s.await(t, step.want, get...)
				} else if got, _ := s.run(t, "kubectl", get...); got != step.want {
					t.Fatalf("after %s there are %s replicas, want %s", step.values, got, step.want)
				}
			}
			s.await(t, "", "get", "hpa", release+"-inboxd", "--ignore-not-found")
		})
	}
	t.Run("another autoscaler", func(t *testing.T) {
		t.Parallel()
		s.upgrade(t, "other", "{}")
		out, err := s.run(t, "kubectl", "autoscale", "deployment/other-inboxd", "--name=own", "--min=3", "--max=3")
		if err != nil {
			t.Fatal(out)
		}
		s.await(t, "3", "get", "deployment/other-inboxd", "--output=jsonpath={.spec.replicas}")
		s.upgrade(t, "other", "{}", "--force-conflicts")
		if out, err := s.run(t, "kubectl", "get", "hpa/other-inboxd", "--ignore-not-found"); out != "" || err != nil {
			t.Errorf("the chart has added a second autoscaler: %s", out)
		}
	})
	t.Run("options", func(t *testing.T) {
		t.Parallel()
		s.upgrade(t, "options", "{}")
		s.upgrade(t, "options", allOptions)
		s.upgrade(t, "options", "{}", "--reset-values")
	})
}
