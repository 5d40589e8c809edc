//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/loopback"
)

const (
	// connections is each instance's --connections.
	connections = 8

	// role owns all databases and is no superuser. A right that is revoked in one database remains in the others.
	role = "gateway"

	// template is the database that every installation copies.
	template = "migrated"

	// rolePassword is needed only if PostgreSQL listens on a port. The server lives as long as the test.
	rolePassword = "health"
)

// client doesn't use the environment's proxy.
var client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 32, IdleConnTimeout: 20 * time.Second}}

// installation is one database with its instances and its alert handler.
type installation struct {
	*test
	name      string // also of the database
	instances []*instance
	oncall    *oncall

	// mux serves the alert handler, the heartbeat and the handlers of all scenarios.
	mux    *http.ServeMux
	server *httptest.Server

	stopProbes func()
}

// instance is one inboxd process.
type instance struct {
	log         string
	public, api string // addresses
	flags       []string
	process     *exec.Cmd
	ready       atomic.Bool // the latest result of /readyz
}

func newInstallation(t *test, name string, instances int) *installation {
	in := &installation{test: t, name: name, mux: http.NewServeMux(), oncall: newOncall(t)}
	for n := 1; n <= instances; n++ {
		in.instances = append(in.instances, &instance{log: filepath.Join(t.dir, fmt.Sprintf("%s.%d.log", name, n))})
	}
	in.mux.Handle("POST /oncall", in.oncall)
	in.mux.HandleFunc("GET /heartbeat", in.oncall.beat)
	in.server = httptest.NewServer(in.mux)
	return in
}

// createTemplate creates the role, and a migrated database with a token, which every installation copies.
func (t *test) createTemplate(ctx context.Context) (err error) {
	for _, sql := range []string{
		"CREATE ROLE " + role + " LOGIN PASSWORD '" + rolePassword + "'", "CREATE DATABASE " + template + " OWNER " + role,
	} {
		if _, err := t.admin.Exec(ctx, sql); err != nil {
			return fmt.Errorf("create the template: %w", err)
		}
	}
	if _, err := output(t.command(ctx, template, "migrate", "up")); err != nil {
		return err
	}
	if t.token, err = output(t.command(ctx, template, "tokens", "create", "health", "--role=admin")); err != nil {
		return err
	}
	t.key, err = output(t.command(ctx, template, "secrets", "key"))
	return err
}

func (in *installation) start(ctx context.Context) error {
	if _, err := in.admin.Exec(ctx, "CREATE DATABASE "+in.identifier()+" TEMPLATE "+template+" OWNER "+role); err != nil {
		return fmt.Errorf("create the database %s: %w", in.name, err)
	}
	for _, i := range in.instances {
		public, publicErr := loopback.Free()
		api, apiErr := loopback.Free()
		i.public = public.String()
		i.api = api.String()
		if err := errors.Join(publicErr, apiErr); err != nil {
			return err
		}
		if err := in.serve(ctx, i, in.key, "/readyz"); err != nil {
			return err
		}
	}
	probing, cancel := context.WithCancel(ctx)
	var probes sync.WaitGroup
	in.stopProbes = func() { cancel(); probes.Wait() }
	for _, i := range in.instances {
		i.ready.Store(true)
		probes.Go(func() {
			for len(in.instances) > 1 && in.wait(probing, 2) {
				i.ready.Store(i.probe(probing, "/readyz") == nil)
			}
		})
	}
	return in.createAlertHandler(ctx, "oncall")
}

// createAlertHandler creates a handler for notices, which calls the path with its name.
func (in *installation) createAlertHandler(ctx context.Context, name string) error {
	args := []string{"handlers", "create", name, "--source=inboxd", "--to=" + in.server.URL + "/" + name}
	_, err := in.inboxd(ctx, "", append(args, "--backoff-cap=15s")...)
	return err
}

// serve starts an instance, and waits until it answers the path with 200.
func (in *installation) serve(ctx context.Context, i *instance, key, path string) error {
	log, err := os.OpenFile(i.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close() // the process has its own copy
	cmd := in.command(ctx, in.name, "serve", "--listen", i.public, "--admin-listen", i.api, "--drain-delay=0s",
		"--connections", strconv.Itoa(connections), "--heartbeat-url", in.server.URL+"/heartbeat")
	cmd.Args = append(cmd.Args, i.flags...)
	cmd.Env = append(cmd.Env, "INBOXD_SECRET_KEYS="+key)
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return err
	}
	i.process = cmd
	if err := in.await(ctx, 120, func() error { return i.probe(ctx, path) }); err != nil {
		return fmt.Errorf("start the instance with the log %s: %w", i.log, err)
	}
	return nil
}

func (in *installation) stop() {
	if in.stopProbes != nil {
		in.stopProbes()
	}
	for _, i := range in.instances {
		i.stop(syscall.SIGKILL)
	}
	in.server.Close()
}

func (i *instance) stop(signal syscall.Signal) {
	if i.process != nil {
		_ = i.process.Process.Signal(signal) // it may have exited
		_ = i.process.Wait()
		i.process = nil
	}
}

func (i *instance) probe(ctx context.Context, path string) error {
	status, _, err := fetch(ctx, 5*time.Second, http.MethodGet, "http://"+i.api+path, nil, nil)
	if err == nil && status != http.StatusOK {
		return fmt.Errorf("%s answers %d", path, status)
	}
	return err
}

// balance returns the instance for the n-th request, as a load balancer would: a ready one if there is any.
func (in *installation) balance(n int) *instance {
	for step := range in.instances {
		if i := in.instances[(n+step)%len(in.instances)]; i.ready.Load() {
			return i
		}
	}
	return in.instances[n%len(in.instances)]
}

func (in *installation) identifier() string { return pgx.Identifier{in.name}.Sanitize() }

// command returns a command of inboxd that knows the database and nothing of the user's environment.
func (t *test) command(ctx context.Context, database string, args ...string) *exec.Cmd {
	u, _ := url.Parse(t.postgres.URL(database)) // it was made from a url.URL
	u.User = url.UserPassword(role, rolePassword)
	cmd := exec.CommandContext(ctx, t.Inboxd, args...)
	cmd.Dir = t.dir
	cmd.Env = []string{"INBOXD_DATABASE_URL=" + u.String(), "HOME=" + filepath.Join(t.dir, "home")}
	return cmd
}

// inboxd runs a command as an operator.
func (in *installation) inboxd(ctx context.Context, stdin string, args ...string) (string, error) {
	cmd := in.command(ctx, in.name, args...)
	cmd.Stdin = strings.NewReader(stdin)
	cmd.Env = append(cmd.Env, "INBOXD_API=http://"+in.balance(0).api, "INBOXD_TOKEN="+in.token)
	return output(cmd)
}

// call sends a request to the operators' API, and decodes the answer into result unless that is nil.
func (in *installation) call(ctx context.Context, method, path string, body, result any) (err error) {
	var encoded []byte
	if body != nil {
		if encoded, err = json.Marshal(body); err != nil {
			return err
		}
	}
	header := http.Header{"Authorization": {"Bearer " + in.token}, "Content-Type": {"application/json"}}
	status, answer, err := fetch(ctx, 20*time.Second, method, "http://"+in.balance(0).api+"/api/v1"+path, header, encoded)
	switch {
	case err != nil:
		return err
	case status/100 != 2:
		return fmt.Errorf("%s %s: status %d: %s", method, path, status, bytes.TrimSpace(answer))
	case result == nil:
		return nil
	}
	return json.Unmarshal(answer, result)
}

func fetch(ctx context.Context, timeout time.Duration, method, url string, header http.Header, body []byte) (
	status int, answer []byte, err error,
) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	if header != nil {
		request.Header = header
	}
	response, err := client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	answer, err = io.ReadAll(response.Body)
	return response.StatusCode, answer, err
}
