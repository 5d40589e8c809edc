//go:build behavior

package behavior

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// run is one installation that the script works on. The script writes $NAME for whatever differs between runs, so
// that a step has the same name in each of them.
type run struct {
	*testing.T
	program   string // the version that the next steps use
	folder    string // the commands' working directory
	facts     facts
	steps     map[string]int    // how often each step has run
	variables map[string]string // those in addresses are also replaced in what inboxd returns
	addresses []string
	stop      func() // stops the server

	environment string // of the commands, separated by white space

	handlers *handlers
	brokers  *brokers
}

func newRun(t *testing.T, name string, seen facts) *run {
	r := &run{T: t, folder: t.TempDir(), facts: seen, steps: map[string]int{}, variables: map[string]string{}}
	r.variables["DATABASE"], r.variables["CALLS"] = r.emptyDatabase(), t.TempDir()
	r.environment = `CALLS=$CALLS INBOXD_DATABASE_URL=$DATABASE INBOXD_API=http://$ADMIN INBOXD_TOKEN=$TOKEN
		INBOXD_SECRET_KEYS=$KEY INBOXD_CONFIG_DIR=.`
	for _, listener := range []string{"PUBLIC", "ADMIN"} {
		address, err := loopback.Free()
		r.must(err)
		r.setAddress(listener, address.String())
	}
	r.handlers, r.brokers = newHandlers(r), newBrokers(r, name)
	return r
}

// emptyDatabase returns the URL of a database without tables, because each version migrates itself.
func (r *run) emptyDatabase() string {
	url := pgtest.New(r.T).URL
	r.sql(url, `DROP SCHEMA public CASCADE; CREATE SCHEMA public`)
	return url
}

func (r *run) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *run) sql(url, statements string) {
	r.Helper()
	conn, err := pgx.Connect(r.Context(), url)
	r.must(err)
	_, err = conn.Exec(r.Context(), statements)
	r.must(errors.Join(err, conn.Close(r.Context())))
}

func (r *run) setAddress(name, address string) {
	r.variables[name], r.addresses = address, append(r.addresses, name)
}

func (r *run) expand(text string) string {
	return os.Expand(text, func(name string) string { return r.variables[name] })
}

// general replaces the run's addresses with their variables.
func (r *run) general(text []byte) []byte {
	for _, name := range r.addresses {
		text = bytes.ReplaceAll(text, []byte(r.variables[name]), []byte("$"+name))
	}
	return text
}

func (r *run) file(name, content string) {
	r.must(os.WriteFile(filepath.Join(r.folder, name), []byte(r.expand(content)), 0o600))
}

// step returns a unique name for a step's facts.
func (r *run) step(name string) string {
	r.steps[name]++
	if r.steps[name] > 1 {
		return name + " #" + strconv.Itoa(r.steps[name])
	}
	return name
}

// await polls until the condition is true. Its limit is only for a version in which that never happens.
func (r *run) await(what string, holds func() bool) {
	r.Helper()
	for start := time.Now(); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Since(start) > 3*time.Minute {
			r.Fatalf("not yet: %s", what)
		}
	}
}

func (r *run) command(line string) *exec.Cmd {
	command := exec.CommandContext(r.Context(), r.program, strings.Fields(r.expand(line))...)
	command.Dir = r.folder
	command.Env = strings.Fields(r.expand(r.environment))
	return command
}

// result is what a command or a request has returned.
type result struct {
	step   string
	status int
	text   string
	value  any // nil unless text is JSON
}

// at returns the member at a path such as items.0.id, or nil.
func (res result) at(path string) any {
	value := res.value
	for name := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		list, _ := value.([]any)
		value = object[name]
		if i, err := strconv.Atoi(name); err == nil && i < len(list) {
			value = list[i]
		}
	}
	return value
}

func (res result) get(path string) string { return fmt.Sprint(cmp.Or(res.at(path), "")) }

func (res result) items() (items []result) {
	list, _ := res.at("items").([]any)
	for _, item := range list {
		items = append(items, result{value: item})
	}
	return items
}

// exit runs a command, whose arguments have no spaces. It records only the exit status.
func (r *run) exit(line string) result {
	r.Helper()
	command := r.command(line)
	var stderr bytes.Buffer
	command.Stderr = &stderr
	out, err := command.Output()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		r.must(err)
	}
	res := result{r.step("inboxd " + line), command.ProcessState.ExitCode(), string(out), decode(r.general(out))}
	r.facts.add(res.step+" exit status", res.status)
	if res.status != 0 {
		reason, _, _ := strings.Cut(stderr.String(), "\n")
		r.Logf("%s: exit status %d: %.200s", res.step, res.status, reason)
	}
	return res
}

// create registers a source or handler. A failure ends the run, because it would hide differences in later steps. Only
// a version that lacks one of the flags may refuse the command.
func (r *run) create(kind, nameAndFlags string) (name string, created result) {
	r.Helper()
	name, flags, _ := strings.Cut(nameAndFlags, " ")
	created = r.exit(kind + "s create " + name + " --json " + flags)
	r.facts.add(kind+" "+name, created.value)
	if created.status != 0 {
		help, err := r.command(kind + "s create --help").Output()
		r.must(err)
		lacks := func(word string) bool { return strings.HasPrefix(word, "--") && !strings.Contains(string(help), word) }
		if !slices.ContainsFunc(strings.Fields(flags), lacks) {
			r.Fatalf("can't create the %s %s", kind, name)
		}
	}
	return name, created
}

// cli is like exit, and also records the output if it is JSON. Tables are for people.
func (r *run) cli(line string) result {
	r.Helper()
	res := r.exit(line)
	if res.value != nil {
		r.facts.add(res.step+" output", res.value)
	}
	return res
}

// request sends a request with pairs of header names and values. The status is 0 if it has failed.
func (r *run) request(method, url, body string, header ...string) (result, http.Header) {
	r.Helper()
	request, err := http.NewRequestWithContext(r.Context(), method, r.expand(url), strings.NewReader(body))
	r.must(err)
	for i := 0; i < len(header); i += 2 {
		request.Header.Set(header[i], r.expand(header[i+1]))
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return result{}, nil
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	r.must(err)
	return result{status: response.StatusCode, text: string(text), value: decode(r.general(text))}, response.Header
}

// http sends a request, and records the response's status, JSON and headers.
func (r *run) http(name, method, url, body string, header ...string) result {
	r.Helper()
	res, got := r.request(method, url, body, header...)
	res.step = r.step(name)
	r.facts.add(res.step+" status", res.status)
	if res.value != nil {
		r.facts.add(res.step+" body", res.value)
	}
	for name := range got {
		if name == "Content-Type" || name == "Allow" || strings.HasPrefix(name, "Inbox-") {
			r.facts.add(res.step+" header "+name, got.Get(name))
		}
	}
	return res
}

// api sends a call such as "GET /sources" to the operators' API, and records the response.
func (r *run) api(call, body string) result { return r.apiAs("$TOKEN", call, body) }

func (r *run) apiAs(token, call, body string) result {
	r.Helper()
	method, path, _ := strings.Cut(call, " ")
	return r.http(strings.TrimPrefix(token+" "+call, "$TOKEN "), method, "http://$ADMIN/api/v1"+path, r.expand(body),
		"Authorization", "Bearer "+token, "Content-Type", "application/json")
}

// peek reads from the API without recording anything, for a state that is still changing.
func (r *run) peek(path string) result {
	res, _ := r.request(http.MethodGet, "http://$ADMIN/api/v1"+path, "", "Authorization", "Bearer $TOKEN")
	return res
}

// serve starts the server, and waits until it answers.
func (r *run) serve(flags string) {
	r.Helper()
	line := "serve --listen $PUBLIC --admin-listen $ADMIN --drain-delay 0s --log-level error " + flags
	server := r.command(line)
	exited := make(chan struct{})
	server.Stdout, server.Stderr = r.Output(), r.Output()
	r.must(server.Start())
	go func() {
		defer close(exited)
		_ = server.Wait() // stop records the exit status
	}()
	r.Cleanup(func() { <-exited }) // the test's context has killed it
	r.stop = func() {
		r.must(server.Process.Signal(syscall.SIGTERM))
		<-exited
		r.facts.add(r.step("inboxd serve")+" exit status", server.ProcessState.ExitCode())
	}
	r.await("the server answers", func() bool {
		select {
		case <-exited:
			r.Fatalf("inboxd %s has exited", line)
		default:
		}
		return r.peek("/sources").status == http.StatusOK
	})
}
