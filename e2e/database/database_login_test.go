//go:build system

package database_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/program"
)

// loginServer is a PostgreSQL server on loopback at which the role app logs in with changing credentials.
type loginServer struct {
	*rig.World        // for the superuser
	appURL     string // without credentials
	files      string // the client's folder
	data       string // the server's folder
}

// newLoginServer starts a server that authenticates app with a method of pg_hba.conf.
func newLoginServer(t *testing.T, method string) *loginServer {
	t.Helper()
	// The path is too long for a Unix socket, so the server listens on TCP, where it offers TLS.
	dir := filepath.Join(rig.DevDir(t), strings.Repeat("d", 100))
	server, err := devpg.Start(t.Context(), devpg.Options{
		Dir: dir, Settings: map[string]string{"fsync": "off", "shared_buffers": "16MB"},
	})
	noError(t, err)
	t.Cleanup(func() { noError(t, errors.Join(server.Kill(), server.Stop(context.Background()))) })
	noError(t, postgres.Migrate(t.Context(), server.URL("")))
	at, err := url.Parse(server.URL(""))
	noError(t, err)
	s := &loginServer{
		World: rig.WorldAt(t, server.URL("")), files: t.TempDir(), data: filepath.Join(dir, "data"),
		appURL: "postgres://app@" + at.Host + at.Path + "?connect_timeout=60",
	}
	s.Exec(t, `CREATE ROLE app LOGIN SUPERUSER`)
	certificate, key := selfSigned(t, "server")
	s.writeData(t, "server.crt", certificate)
	s.writeData(t, "server.key", key)
	s.writeData(t, "clients.crt", certificate)
	s.writeData(t, "pg_hba.conf", "hostssl all app 127.0.0.1/32 "+method+"\nhost all postgres 127.0.0.1/32 trust\n")
	s.writeData(t, "postgresql.auto.conf", "ssl = on\nssl_ca_file = 'clients.crt'\n")
	noError(t, server.Restart(t.Context()))
	s.Pool.Reset()
	return s
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func selfSigned(t *testing.T, name string) (certificate, key string) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	noError(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().AddDate(0, 0, 1),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	noError(t, err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(private)
	noError(t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

// writeData writes a file that belongs to the server's user.
func (s *loginServer) writeData(t *testing.T, name, content string) {
	t.Helper()
	path, owner := filepath.Join(s.data, name), rig.OwnerOf(t, s.data)
	noError(t, os.WriteFile(path, []byte(content), 0o600))
	noError(t, os.Chown(path, int(owner.Uid), int(owner.Gid)))
}

func (s *loginServer) path(name string) string { return filepath.Join(s.files, name) }

// write replaces a file of the client atomically.
func (s *loginServer) write(t *testing.T, name, content string) {
	t.Helper()
	noError(t, os.WriteFile(s.path("new"), []byte(content), 0o600))
	noError(t, os.Rename(s.path("new"), s.path(name)))
}

// rotate makes the n-th credentials the only valid ones, stores them in every form, and ends app's sessions.
func (s *loginServer) rotate(t *testing.T, n int) {
	t.Helper()
	password := fmt.Sprint("s3cret-", n)
	certificate, key := selfSigned(t, "app")
	s.Exec(t, `ALTER ROLE app PASSWORD '`+password+`'`)
	s.writeData(t, "clients.crt", certificate)
	const loadTime = `SELECT (extract(epoch FROM pg_conf_load_time()) * 1e6)::bigint`
	loaded := s.Count(t, loadTime)
	s.Exec(t, `SELECT pg_reload_conf()`)
	rig.Eventually(t, "the server has the certificate", func() bool { return s.Count(t, loadTime) != loaded })
	s.write(t, "password", password+"\r\n")
	s.write(t, "passfile", "*:*:*:app:"+password+"\n")
	s.write(t, "client.pem", certificate+key)
	s.write(t, "url", s.appURL+"&password="+password)
	s.Exec(t, `SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'app'`)
}

// serve runs inboxd serve until the test ends.
func (s *loginServer) serve(t *testing.T, flags []string) *rig.Instance {
	t.Helper()
	addresses := rig.FreeAddresses(t, 2)
	log := &rig.LockedBuffer{}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		program.Run(t.Context(), append([]string{
			"serve", "--migrate", "--listen", addresses[0], "--admin-listen", addresses[1], "--secret-keys", rig.SecretKeys,
			"--drain-delay=0s",
		}, flags...), log, log, nil)
	}()
	t.Cleanup(func() {
		<-ended
		if t.Failed() || strings.Contains(log.String(), "s3cret") {
			t.Errorf("inboxd logged:\n%s", log)
		}
	})
	i := &rig.Instance{Public: "http://" + addresses[0], Admin: "http://" + addresses[1], Token: s.Token}
	rig.Eventually(t, "the instance is ready", func() bool { return i.Probe("/readyz") == http.StatusOK })
	return i
}

// TestRotatedCredentials: an instance, its outboxes and the commands log in with the credentials that are valid now.
func TestRotatedCredentials(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, method string
		flags        []string // URL and DIR are replaced
		outbox       string
	}{
		{"passfile", "scram-sha-256", []string{"URL&passfile=DIR/passfile"}, "URL&passfile=DIR/passfile"},
		{"file", "scram-sha-256", []string{"URL&password=old", "--database-password-file", "DIR/password"}, "file:DIR/url"},
		{"command", "scram-sha-256", []string{"URL", "--database-password-command", "cat <DIR/password"}, "file:DIR/url"},
		{
			"certificate", "cert",
			[]string{"URL&sslmode=require&sslcert=DIR/client.pem&sslkey=DIR/client.pem"},
			"URL&sslmode=require&sslcert=DIR/client.pem&sslkey=DIR/client.pem",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			s := newLoginServer(t, test.method)
			s.rotate(t, 1)
			fill := strings.NewReplacer("URL", s.appURL, "DIR", s.files).Replace
			flags := []string{"--database-url"}
			for _, flag := range test.flags {
				flags = append(flags, fill(flag))
			}
			for _, command := range [][]string{{"migrate", "up"}, {"migrate", "status"}, {"check"}, {"tokens", "list"}} {
				rig.Local(t, 0, append(command, flags...)...)
			}
			found := rig.Findings(t, append([]string{"--api", "http://" + rig.FreeAddresses(t, 1)[0]}, flags...)...)
			if !slices.Contains(rig.Kinds(found), "no_leader") {
				t.Errorf("doctor hasn't read the database: %+v", found)
			}

			shop := rig.OpenShop(t, s.URL)
			i := s.serve(t, flags)
			rig.RegisterShop(t, i)
			rig.RegisterOutbox(t, i, "orders", fill(test.outbox))
			i.Say(t, 0, "sources", "create", "mock", "--provider", "stripe", "--mock")
			rig.Local(t, 0, append([]string{"send", "mock", "--to", i.Public, "--secret-keys", rig.SecretKeys}, flags...)...)
			works := func(events int) {
				_, err := shop.Change(t.Context(), 1, func() {}, true)
				noError(t, err)
				rig.Eventually(t, "a webhook is stored", func() bool {
					status, _, _ := rig.PostShop(t.Context(), http.DefaultClient, i.Public, fmt.Sprint("m", events), []byte("{}"))
					return status == http.StatusOK
				})
				rig.Eventually(t, "the outbox is relayed", func() bool {
					return s.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'order.changed'`) == events
				})
				rig.Eventually(t, "the instance listens", func() bool {
					// A quiet listener's last statement is a ping. Its successor logs in, and shows its LISTEN.
					s.Exec(t, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app' AND query = '-- ping'`)
					return s.Count(t, `SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'LISTEN %'`) > 0
				})
			}
			works(1)
			s.rotate(t, 2)
			works(2)
			if found := rig.Kinds(i.Findings(t)); slices.Contains(found, "connections_refused") {
				t.Errorf("the instance finds %v", found)
			}
		})
	}
}

// TestUnusablePassword: the error names the flag and the cause, and never what the file or the command contains.
func TestUnusablePassword(t *testing.T) {
	t.Parallel()
	const file, command = "--database-password-file", "--database-password-command"
	database := rig.NewWorld(t).URL
	dir := t.TempDir()
	noError(t, os.WriteFile(filepath.Join(dir, "empty"), []byte("\n"), 0o600))
	for _, test := range []struct {
		flags  []string
		status int
		want   string
	}{
		{[]string{file, filepath.Join(dir, "missing")}, 1, file + " can't be read: no such file"},
		{[]string{file, filepath.Join(dir, "empty")}, 1, file + " gives no password"},
		{[]string{command, "echo s3cret; echo s3cret >&2; exit 3"}, 1, command + " failed (exit status 3)"},
		{[]string{command, "true"}, 1, command + " gives no password"},
		{[]string{command, "echo s3cret; echo more"}, 1, command + " gives several lines"},
		{[]string{command, "yes s3cret"}, 1, command + " gives more than"},
		{[]string{command, "echo s3cret", file, dir}, 2, "can't be used together"},
	} {
		said := rig.Local(t, test.status, append([]string{"check", "--database-url", database}, test.flags...)...)
		if !strings.Contains(said, test.want) || strings.Contains(said, "s3cret") {
			t.Errorf("%v: %q, want %q", test.flags, said, test.want)
		}
	}
}
