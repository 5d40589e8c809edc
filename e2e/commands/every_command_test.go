//go:build system

package commands_test

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/alecthomas/kong"
	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/cli"      //nolint:depguard // only the parser knows all commands
	"github.com/inboxd/inboxd/internal/cli/root" //nolint:depguard // the same
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// The arguments name either a new object, or one of a group: a source, a handler and a token with one name, and what
// belongs to them. All else in the installation is a bystander.
const named, fresh = "named", "fresh"

// bookkeeping are the tables that an instance writes by itself. Any other table is watched, also a new one.
var bookkeeping = []string{
	"instance", "leader", "snapshot_version", "sequence_guard", "traffic", "source_traffic", "tally", "health",
	"handler_activity", "incident", "order_sweep", "spool",
}

// mustAct are commands that prove that the arguments and the variables reach the installation.
var mustAct = []string{"handlers pause", "quarantine delete", "send", "tokens revoke"}

// endless has the commands that run until they are stopped, and tells when each has begun its work.
var endless = map[string]func(f *filled, output string) bool{
	"serve":      func(_ *filled, output string) bool { return strings.Contains(output, `"running"`) },
	"tail":       func(f *filled, _ string) bool { return f.streams.Load() > 0 },
	"bench sink": func(_ *filled, output string) bool { return output != "" },
}

// TestCommandsChangeOnlyWhatTheyName runs every command with its fewest arguments, in an installation's environment.
func TestCommandsChangeOnlyWhatTheyName(t *testing.T) {
	t.Parallel()
	parser, err := root.NewParser(t.Context(), &cli.IO{Out: io.Discard, Err: io.Discard}, func(int) {}, nil)
	if err != nil {
		t.Fatal(err)
	}

	var f *filled // it serves until a command has changed it
	try := func(command *kong.Node, withID bool) {
		name := strings.TrimPrefix(cli.CommandLineOf(command), "inboxd ")
		if f == nil {
			f = fill(t)
		}
		var changed []row
		t.Run(name, func(t *testing.T) {
			args := f.fewestArguments(command, withID)
			output := f.run(t, name, args)
			changed = f.changes(t)
			if found := trespasses(changed, name, args); len(found) > 0 {
				t.Errorf("inboxd %s %s changed what it doesn't name: %s\n%s", name, args, strings.Join(found, ", "), output)
			}
			lacksID := !withID && slices.ContainsFunc(command.Positional, isOptionalID)
			if slices.Contains(mustAct, name) && !lacksID && len(changed) == 0 {
				t.Errorf("inboxd %s %s changed nothing:\n%s", name, args, output)
			}
		})
		if len(changed) > 0 {
			f.close(t)
			f = nil
		}
	}
	for _, command := range parser.Model.Leaves(false) {
		try(command, false)
		if slices.ContainsFunc(command.Positional, isOptionalID) {
			try(command, true)
		}
	}
}

// isOptionalID reports whether a command takes this argument instead of filters, and so refuses to run without it.
func isOptionalID(argument *kong.Value) bool {
	return !argument.Required && (argument.Name == "id" || argument.Name == "message")
}

// trespasses counts the changed rows that a command hasn't named, as in "inbox_message -3".
func trespasses(changed []row, command string, args []string) (texts []string) {
	counts := make(map[string]int)
	for _, r := range changed {
		switch {
		case r.Named && len(args) > 0:
		case r.added && r.Table == "audit":
		case r.added && r.Table == "token" && command == "setup": // it signs the operator in
		case r.added:
			counts[r.Table+" +"]++
		default:
			counts[r.Table+" -"]++
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		texts = append(texts, fmt.Sprint(kind, counts[kind]))
	}
	return texts
}

// filled is an installation with deliveries in each lasting status, and the environment of its operator.
type filled struct {
	*rig.World
	instance *rig.Instance
	app      string            // the URL of the handlers
	ids      map[string]string // of the named group's objects, by the first word of their commands
	streams  atomic.Int64      // how many the API has opened
	api      string            // the URL of the API, behind countStreams
	before   map[row]bool
}

func fill(t *testing.T) *filled {
	t.Helper()
	f := &filled{World: rig.NewWorld(t)}
	i := f.Start(t)
	f.instance = i
	f.app = rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, _ []byte) {
		if r.URL.Path == "/refuses" {
			w.WriteHeader(http.StatusUnprocessableEntity)
		}
	}).URL

	rig.RegisterShop(t, i)
	i.Say(t, 0, "sources", "create", named, "--provider", "stripe", "--mock")
	shop := []string{"shop"}
	parks := []int{http.StatusUnprocessableEntity}
	rig.RegisterHandler(t, i, "mail", f.app, map[string]any{"sources": shop})
	rig.RegisterHandler(t, i, "tax", f.app, map[string]any{"sources": shop, "paused": true})
	rig.RegisterHandler(t, i, "books", f.app+"/refuses", map[string]any{"sources": shop, "permanent_statuses": parks})
	rig.RegisterHandler(t, i, named, f.app+"/refuses",
		map[string]any{"sources": []string{named}, "permanent_statuses": parks})
	rig.CreateToken(t, i, map[string]any{"name": named, "role": "read"})

	i.Post(t, "evt_1", "evt_2", "evt_3")
	i.Say(t, 0, "send", named)
	rig.PostStripe(t, i, "shop", "a wrong secret", []byte("{}"))
	i.Quarantined(t, 1)
	i.Say(t, 0, "send", named, "--forge")
	refused := i.Quarantined(t, 2)[0].ID
	f.settle(t)

	const ofNamed = `FROM delivery WHERE handler_id = (SELECT id FROM handler WHERE name = $1)`
	message := f.Count(t, `SELECT id `+ofNamed, named)
	delivery := fmt.Sprintf("%d.%d", message, f.Count(t, `SELECT handler_id `+ofNamed, named))
	f.ids = map[string]string{
		"messages": fmt.Sprint(message), "replay": fmt.Sprint(message), "deliveries": delivery, "parked": delivery,
		"quarantine": refused,
	}
	f.api = f.countStreams(t)
	f.awaitListener(t)
	f.before = f.rows(t)
	return f
}

// countStreams returns the URL of a proxy for the API, because inboxd tail prints nothing when it has connected.
func (f *filled) countStreams(t *testing.T) string {
	target, _ := url.Parse(f.instance.Admin)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(response *http.Response) error {
		if strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
			f.streams.Add(1)
		}
		return nil
	}
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	return server.URL
}

// awaitListener waits until inboxd send finds the instance, so that it doesn't post to its default address.
func (f *filled) awaitListener(t *testing.T) {
	t.Helper()
	db, err := postgres.Open(t.Context(), f.URL, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	rig.Eventually(t, "the instance has reported its listener", func() bool {
		urls, _ := db.Listeners(t.Context(), gateway.Hostname())
		return len(urls) > 0
	})
}

// settle waits for the work that the instance does after a command has ended.
func (f *filled) settle(t *testing.T) {
	t.Helper()
	rig.Eventually(t, "the instance is idle", func() bool {
		return f.Count(t, `SELECT (SELECT count(*) FROM job WHERE status = 'running')
			+ (SELECT count(*) FROM erasure WHERE status = 'running')
			+ (SELECT count(*) FROM delivery d JOIN handler h ON h.id = d.handler_id
			   WHERE d.status <> 'MANUAL_REQUIRED' AND h.name <> 'tax')`) == 0
	})
}

func (f *filled) close(t *testing.T) {
	t.Helper()
	if err := f.instance.Stop(); err != nil {
		t.Error(err)
	}
	f.Pool.Close()
}

// fewestArguments returns the required arguments of a command, and the required flags that no variable sets.
func (f *filled) fewestArguments(command *kong.Node, withID bool) (args []string) {
	for _, argument := range command.Positional {
		if argument.Required || (withID && isOptionalID(argument)) {
			args = append(args, f.value(command, argument))
		}
	}
	for _, flag := range command.Flags {
		if flag.Required && !slices.Contains(flag.Envs, "INBOXD_DATABASE_URL") {
			args = append(args, "--"+flag.Name+"="+f.value(command, flag.Value))
		}
	}
	return args
}

func (f *filled) value(command *kong.Node, v *kong.Value) string {
	id, hasID := f.ids[strings.Fields(cli.CommandLineOf(command))[1]]
	switch {
	case v.Enum != "":
		return v.EnumSlice()[0]
	case v.Target.Kind() == reflect.Int, v.Target.Kind() == reflect.Int64:
		return "1"
	case v.Name == "provider":
		return "stripe"
	case v.Name == "url":
		return f.api
	case v.Name == "to":
		return f.app
	case v.Name == "name" && command.Name == "create":
		return fresh
	case hasID:
		return id
	}
	return named
}

// run runs a command as a process until it ends, has begun its endless work, or has done harm. It returns the output.
func (f *filled) run(t *testing.T, name string, args []string) string {
	t.Helper()
	home := t.TempDir()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var output rig.LockedBuffer
	cmd := exec.CommandContext(ctx, os.Args[0], append(strings.Fields(name), args...)...)
	cmd.Dir = home
	cmd.Stdout = &output
	cmd.Stderr = &output
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = rig.Patience
	cmd.Env = append(os.Environ(), rig.AsInboxd+"=1", "HOME="+home, "INBOXD_CONFIG_DIR="+home,
		"INBOXD_DATABASE_URL="+f.URL, "INBOXD_API="+f.api, "INBOXD_TOKEN="+f.Token, "INBOXD_SECRET_KEYS="+rig.SecretKeys,
		"INBOXD_SPOOL=file://"+t.TempDir(), "INBOXD_ARCHIVE=file://"+t.TempDir(), "INBOXD_DRAIN_DELAY=0s",
		"INBOXD_LISTEN=127.0.0.1:0", "INBOXD_ADMIN_LISTEN=127.0.0.1:0",
		"INBOXD_ENV_FILE="+rig.YAMLFile(t, "env", ""), // or else setup could write this machine's file
		// A benchmark that leaves the installation alone starts its own server, for minutes. Without a folder, it can't.
		"TMPDIR="+filepath.Join(home, "missing"))
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // many commands refuse so few arguments
		close(ended)
	}()
	defer func() { stop(); <-ended }()

	limit := time.After(rig.Patience)
	for running := true; running; {
		select {
		case <-ended:
			running = false
		case <-limit:
			t.Fatalf("the command doesn't end; if it isn't meant to, add it to endless:\n%s", output.String())
		case <-time.After(500 * time.Millisecond): // most commands end before the first check
			if len(trespasses(f.changes(t), name, args)) > 0 {
				return output.String()
			}
			if hasBegun := endless[name]; hasBegun != nil && hasBegun(f, output.String()) {
				stop()
			}
		}
	}
	f.settle(t)
	return output.String()
}

// row is a row of a table, as JSON.
type row struct {
	Table, JSON string
	Named       bool // it belongs to the named group, or to a new object that the arguments name

	added bool
}

// selectRows reads the table %[1]s. inboxd's own notices are bookkeeping too.
const selectRows = `
SELECT '%[1]s', r::text, coalesce(
	r->>'name' = ANY ($1)
	OR r->>'source_id' IN (SELECT id::text FROM source WHERE name = ANY ($1))
	OR r->>'handler_id' IN (SELECT id::text FROM handler WHERE name = ANY ($1)), false)
FROM (SELECT to_jsonb(t) FROM %[1]s t) AS rows (r)
WHERE NOT EXISTS (SELECT FROM source WHERE name = 'inboxd' AND id::text = r->>'source_id')`

// rows returns the content of all tables except the bookkeeping.
func (f *filled) rows(t *testing.T) map[row]bool {
	t.Helper()
	listed, _ := f.Pool.Query(t.Context(), `SELECT relname::text FROM pg_class
		WHERE relnamespace = current_schema()::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition
		  AND relname <> ALL ($1) ORDER BY 1`, bookkeeping)
	tables, err := pgx.CollectRows(listed, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	var statements []string
	for _, table := range tables {
		statements = append(statements, fmt.Sprintf(selectRows, table))
	}

	found := make(map[row]bool)
	var r row
	names := []string{named, fresh, "stripe"} // connect names its source after the provider
	rows, _ := f.Pool.Query(t.Context(), strings.Join(statements, " UNION ALL "), names)
	_, err = pgx.ForEachRow(rows, []any{&r.Table, &r.JSON, &r.Named}, func() error {
		found[r] = true
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// changes returns the rows that were added or removed since the installation was filled. A changed row is both.
func (f *filled) changes(t *testing.T) (changed []row) {
	t.Helper()
	now := f.rows(t)
	for r := range f.before {
		if !now[r] {
			changed = append(changed, r)
		}
	}
	for r := range now {
		if !f.before[r] {
			r.added = true
			changed = append(changed, r)
		}
	}
	return changed
}
