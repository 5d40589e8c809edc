//go:build release && linux

package packages

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/x509"
	"debug/buildinfo"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/receiver"
)

// sandbox runs programs inside a root folder, as one user and with only the given variables.
type sandbox struct {
	root string
	user syscall.Credential
	env  []string
}

// command needs the absolute path that the program has inside the root.
func (s sandbox) command(ctx context.Context, argv ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir = "/"
	cmd.Env = s.env
	cmd.SysProcAttr = &syscall.SysProcAttr{Chroot: s.root, Credential: &s.user}
	return cmd
}

func (s sandbox) shell(t *testing.T, script string) string {
	t.Helper()
	return output(t, s.command(t.Context(), "/bin/sh", "-ec", script))
}

// relay returns the database's URL for programs in the sandbox. The server's socket is outside the root and only for
// its owner, so a socket in the given folder of the sandbox forwards to it.
func (s sandbox) relay(t *testing.T, db *pgtest.DB, folder string) string {
	t.Helper()
	u, err := url.Parse(db.URL)
	must(t, err)
	query := u.Query()
	if !filepath.IsAbs(query.Get("host")) {
		return db.URL // TCP
	}
	name := "/.s.PGSQL." + cmp.Or(query.Get("port"), "5432")
	socket := query.Get("host") + name
	listener, err := net.Listen("unix", s.root+folder+name)
	must(t, err)
	var relays sync.WaitGroup
	t.Cleanup(func() { _ = listener.Close(); relays.Wait() })
	must(t, os.Chmod(s.root+folder+name, 0o666))
	forward := func(to, from net.Conn) { _, _ = io.Copy(to, from); _ = to.Close() }
	relays.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("unix", socket)
			if err != nil {
				t.Error(errors.Join(err, client.Close()))
				continue
			}
			relays.Go(func() { forward(client, server) })
			relays.Go(func() { forward(server, client) })
		}
	})
	query.Set("host", folder)
	u.RawQuery = dsn.Query(query)
	return u.String()
}

// privateMount returns an empty file system that only this goroutine and its child processes can see.
func privateMount(t *testing.T) string {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Fatal("this test needs root, to mount file systems and to change the user")
	}
	folder := t.TempDir()
	runtime.LockOSThread() // never unlocked, so that no other goroutine gets the thread's namespace
	must(t, syscall.Unshare(syscall.CLONE_NEWNS))
	must(t, syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""))
	must(t, syscall.Mount("tmpfs", folder, "tmpfs", 0, "mode=755"))
	t.Cleanup(func() { must(t, syscall.Unmount(folder, syscall.MNT_DETACH)) })
	return folder
}

// copyOfMachine returns this machine's root file system, with all changes going to memory. Its systemctl is
// fakeSystemctl, and no policy keeps packages from starting services.
func copyOfMachine(t *testing.T) sandbox {
	t.Helper()
	folder := privateMount(t)
	for _, name := range []string{"root", "changes", "work"} {
		must(t, os.Mkdir(filepath.Join(folder, name), 0o755))
	}
	root := filepath.Join(folder, "root")
	must(t, syscall.Mount("overlay", root, "overlay", 0,
		fmt.Sprintf("lowerdir=/,upperdir=%s/changes,workdir=%[1]s/work", folder)))
	must(t, syscall.Mount("/dev", root+"/dev", "", syscall.MS_BIND, ""))
	must(t, syscall.Mount("proc", root+"/proc", "proc", 0, ""))
	must(t, syscall.Mount("tmpfs", root+"/run", "tmpfs", 0, "mode=755"))
	must(t, os.MkdirAll(root+"/run/systemd/system", 0o755))
	must(t, os.Rename(root+"/usr/bin/systemctl", root+"/usr/bin/systemctl.real"))
	must(t, os.WriteFile(root+"/usr/bin/systemctl", []byte(fakeSystemctl), 0o755))
	must(t, os.RemoveAll(root+"/usr/sbin/policy-rc.d"))
	return sandbox{root: root, env: []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin"}}
}

// TestPackage installs each package, runs the service as its unit describes it, upgrades it, and removes it.
func TestPackage(t *testing.T) {
	t.Parallel()
	for _, format := range []struct{ name, install, upgrade, remove, zsh string }{
		// Debian's slim images exclude the manuals.
		{"deb", "dpkg --path-include='*' --install", "dpkg --install", "dpkg --purge", "vendor-completions"},
		// On Debian, rpm doesn't know what is installed.
		{"rpm", "rpm --nodeps --install", "rpm --nodeps --upgrade --replacepkgs", "rpm --erase", "site-functions"},
	} {
		t.Run(format.name, func(t *testing.T) {
			t.Parallel()
			db := pgtest.New(t)
			machine := copyOfMachine(t)
			file := "/run/inboxd." + format.name
			run(t, "cp", systemFile("."+format.name), machine.root+file)
			machine.change(t, format.install+" "+file, "disabled, stopped")

			checkManual(t, machine.root+"/usr/share/doc/inboxd")
			checkNotices(t, machine.root+"/usr/share/doc/inboxd", machine.root+"/usr/bin/inboxd")
			machine.shell(t, "cd /usr/share; ls bash-completion/completions/inboxd "+
				"fish/vendor_completions.d/inboxd.fish zsh/"+format.zsh+"/_inboxd")
			problems := machine.shell(t, "systemd-analyze verify inboxd.service 2>&1")
			if strings.Contains(problems, "inboxd") {
				t.Errorf("systemd-analyze verify: %s", problems)
			}
			unit := variables(readFile(t, machine.root+"/usr/lib/systemd/system/inboxd.service"))
			settings := unit["EnvironmentFile"]
			if got, want := machine.shell(t, "stat --format '%U %a' "+settings), "root 600"; got != want {
				t.Errorf("the owner and mode of %s = %s, want %s", settings, got, want)
			}
			if database := machine.relay(t, db, "/run"); format.name == "deb" {
				setUp(t, machine, database)
			} else { // the service must also work without inboxd setup
				machine.shell(t, "echo 'INBOXD_DATABASE_URL="+database+"' >>"+settings)
			}
			edited := readFile(t, machine.root+settings)

			service := sandbox{root: machine.root}
			_, err := fmt.Sscan(machine.shell(t, "id -u "+unit["User"]+"; id -g "+unit["User"]),
				&service.user.Uid, &service.user.Gid)
			must(t, err)
			for name, value := range variables(edited) {
				service.env = append(service.env, name+"="+value)
			}
			machine.shell(t, fmt.Sprintf("install -d -o %s -g %[1]s -m %s /var/lib/%s",
				unit["User"], unit["StateDirectoryMode"], unit["StateDirectory"]))
			deliverWebhook(t, service, strings.Fields(unit["ExecStart"]))

			machine.change(t, "systemctl enable --now inboxd.service", "enabled, started")
			machine.change(t, format.upgrade+" "+file, "enabled, restarted")
			if readFile(t, machine.root+settings) != edited {
				t.Errorf("an upgrade replaces %s", settings)
			}
			machine.change(t, format.remove+" inboxd", "disabled, stopped")
			for _, path := range []string{"/usr/bin/inboxd", "/usr/share/doc/inboxd", settings} {
				if _, err := os.Stat(machine.root + path); !errors.Is(err, fs.ErrNotExist) {
					t.Errorf("%s remains after the removal", path)
				}
			}
			if _, err := os.Stat(machine.root + variables(edited)["INBOXD_SECRET_KEYS_FILE"]); err != nil {
				t.Errorf("the key for secrets must remain after the removal: %v", err)
			}
		})
	}
}

// setUp runs inboxd setup as root, and again with a key that root has copied. The service must own its whole folder.
func setUp(t *testing.T, machine sandbox, database string) {
	t.Helper()
	for _, before := range []string{":", "chown root:root /var/lib/inboxd/secret-keys"} {
		printed := machine.shell(t, before+"; HOME=/run/home inboxd setup --database-url '"+database+"'")
		if !strings.Contains(printed, "systemctl restart inboxd") {
			t.Errorf("setup doesn't say how to start the service:\n%s", printed)
		}
		got := machine.shell(t, "cd /var/lib/inboxd; test -d spool; find . ! -user inboxd; "+
			"stat --printf '%U %a,' /etc/inboxd/env . secret-keys")
		if want := "root 600,inboxd 700,inboxd 600,"; got != want {
			t.Errorf("the owners and modes of the settings, the folder and the key = %s, want %s", got, want)
		}
	}
}

// variables returns the lines of the form NAME=VALUE or NAME="VALUE".
func variables(text string) map[string]string {
	found := make(map[string]string)
	for _, match := range regexp.MustCompile(`(?m)^(\w+)=(.*)$`).FindAllStringSubmatch(text, -1) {
		found[match[1]] = strings.Trim(match[2], `"`)
	}
	return found
}

// TestImage unpacks the image for each architecture that has a package. It runs the one for this machine as the
// image's user, with only the image's files.
func TestImage(t *testing.T) {
	t.Parallel()
	db := pgtest.New(t)
	folder := privateMount(t)
	prefix := filepath.Join(*dist, "inboxd_"+*version)
	debs, err := filepath.Glob(prefix + "_linux_*.deb")
	must(t, err)
	if !slices.Contains(debs, systemFile(".deb")) {
		t.Fatalf("the release wasn't built for %s", runtime.GOARCH)
	}
	for _, deb := range debs {
		arch := strings.TrimSuffix(strings.TrimPrefix(deb, prefix+"_linux_"), ".deb")
		root := filepath.Join(folder, arch)
		config := unpackImage(t, prefix+"_image.tar", arch, root)
		container := sandbox{root: root, env: config.Env}
		_, err := fmt.Sscanf(config.User, "%d:%d", &container.user.Uid, &container.user.Gid)
		must(t, err)
		checkCertificates(t, root+"/etc/ssl/certs/ca-certificates.crt")

		argv := slices.Concat(config.Entrypoint, config.Cmd, []string{"--migrate"})
		for _, path := range filepath.SplitList(variables(strings.Join(config.Env, "\n"))["PATH"]) {
			if _, err := os.Stat(filepath.Join(root, path, argv[0])); err == nil {
				argv[0] = filepath.Join(path, argv[0])
				break
			}
		}
		checkNotices(t, root+"/usr/share/doc/inboxd", filepath.Join(root, argv[0]))
		info, err := buildinfo.ReadFile(filepath.Join(root, argv[0]))
		must(t, err)
		if !slices.Contains(info.Settings, debug.BuildSetting{Key: "GOARCH", Value: arch}) {
			t.Errorf("the image for %s has a program with the settings %v", arch, info.Settings)
		}
		if arch == runtime.GOARCH {
			container.env = append(container.env, "INBOXD_DATABASE_URL="+container.relay(t, db, "/tmp"),
				"INBOXD_SECRET_KEYS_FILE=/var/lib/inboxd/secret-keys")
			deliverWebhook(t, container, argv)
		}
	}
}

// imageConfig is how an image wants to be run.
type imageConfig struct {
	User                 string
	Env, Entrypoint, Cmd []string
}

// unpackImage reads the image with skopeo, which verifies its digests and shares no code with what wrote it.
func unpackImage(t *testing.T, archive, arch, root string) imageConfig {
	t.Helper()
	blobs := root + "-blobs"
	run(t, "skopeo", "--override-arch", arch, "copy", "oci-archive:"+archive+":"+*version, "dir:"+blobs)
	type blob struct{ Digest string }
	path := func(b blob) string { return filepath.Join(blobs, strings.TrimPrefix(b.Digest, "sha256:")) }
	var manifest struct {
		Config blob
		Layers []blob
	}
	must(t, json.Unmarshal([]byte(readFile(t, blobs+"/manifest.json")), &manifest))
	must(t, os.Mkdir(root, 0o755))
	for _, layer := range manifest.Layers {
		run(t, "tar", "--extract", "--numeric-owner", "--file", path(layer), "--directory", root)
	}
	var image struct{ Config imageConfig }
	must(t, json.Unmarshal([]byte(readFile(t, path(manifest.Config))), &image))
	return image.Config
}

func checkCertificates(t *testing.T, path string) {
	t.Helper()
	var names []string
	for block, rest := pem.Decode([]byte(readFile(t, path))); block != nil; block, rest = pem.Decode(rest) {
		certificate, err := x509.ParseCertificate(block.Bytes)
		must(t, err)
		names = append(names, certificate.Subject.CommonName)
	}
	if !slices.Contains(names, "ISRG Root X1") {
		t.Errorf("the image lacks the root certificate of Let's Encrypt; it has %q", names)
	}
}

// deliverWebhook starts the server with argv, registers a source and a handler, and posts a webhook with Stripe's
// signature. The handler must get it with inboxd's signature, and the server must then stop cleanly on SIGTERM.
func deliverWebhook(t *testing.T, s sandbox, argv []string) {
	t.Helper()
	if s.user.Uid == 0 || s.user.Gid == 0 {
		t.Fatalf("inboxd would run as %d:%d, want a user and a group other than root", s.user.Uid, s.user.Gid)
	}
	public, err := loopback.Free()
	must(t, err)
	admin, err := loopback.Free()
	must(t, err)
	s.env = append(s.env, "INBOXD_LISTEN="+public.String(), "INBOXD_ADMIN_LISTEN="+admin.String(),
		"INBOXD_API=http://"+admin.String(), "INBOXD_DRAIN_DELAY=0s")

	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	server := s.command(ctx, argv...)
	server.Stderr = t.Output()
	var exit error
	exited := make(chan struct{}) // closed once exit is set
	defer cancel()
	must(t, server.Start())
	go func() { exit = server.Wait(); close(exited) }()
	defer func() { cancel(); <-exited }()

	// await repeats a request until it gets a 200, as a provider does.
	await := func(method, address string, header http.Header, body []byte) {
		t.Helper()
		for poll := time.Tick(50 * time.Millisecond); ; {
			request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
			must(t, err)
			request.Header = header
			response, err := http.DefaultClient.Do(request)
			if err == nil {
				must(t, response.Body.Close())
				if response.StatusCode == http.StatusOK {
					return
				}
				if err = errors.New(response.Status); response.StatusCode != http.StatusServiceUnavailable {
					t.Fatalf("%s %s: %v", method, address, err)
				}
			}
			select {
			case <-poll:
			case <-exited:
				t.Fatalf("%s %s: %v; the server has ended: %v", method, address, err, exit)
			}
		}
	}
	await(http.MethodGet, "http://"+admin.String()+"/readyz", nil, nil)

	type delivery struct {
		header http.Header
		body   []byte
	}
	deliveries := make(chan delivery, 1)
	handler := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a partial body fails the comparison below
		select {
		case deliveries <- delivery{r.Header, body}:
		default:
		}
	}))
	defer handler.Close()
	inboxd := func(stdin string, args ...string) string {
		t.Helper()
		cmd := s.command(ctx, append([]string{argv[0]}, args...)...)
		cmd.Stdin = strings.NewReader(stdin)
		return output(t, cmd)
	}
	const stripeSecret = "whsec_7Qm2vXc9LpR4tZb8NwK3yHd6FgJ5sAe1"
	s.env = append(s.env, "INBOXD_TOKEN="+inboxd("", "tokens", "create", "me", "--role", "admin"))
	inboxd(stripeSecret, "sources", "create", "shop", "--provider", "stripe", "--secret-file", "-")
	created := inboxd("", "handlers", "create", "books", "--to", handler.URL, "--source", "shop")
	handlerSecret := regexp.MustCompile(`whsec_\S+`).FindString(created)

	event := []byte(`{"id":"evt_1","object":"event","type":"charge.succeeded","data":{"object":{"id":"ch_1"}}}`)
	now := time.Now().Unix()
	mac := hmac.New(sha256.New, []byte(stripeSecret))
	fmt.Fprintf(mac, "%d.%s", now, event)
	await(http.MethodPost, "http://"+public.String()+"/in/shop", http.Header{
		"Content-Type":     {"application/json"},
		"Stripe-Signature": {fmt.Sprintf("t=%d,v1=%x", now, mac.Sum(nil))},
	}, event)
	select {
	case d := <-deliveries:
		if err := receiver.Verify(d.header, d.body, handlerSecret); err != nil || !bytes.Equal(d.body, event) {
			t.Errorf("the handler got %s, want %s; Verify = %v", d.body, event, err)
		}
	case <-exited:
		t.Fatalf("the handler got nothing, and the server has ended: %v", exit)
	}

	must(t, server.Process.Signal(syscall.SIGTERM))
	<-exited
	if exit != nil {
		t.Errorf("after SIGTERM, the server ends with %v", exit)
	}
}
