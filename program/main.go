// Package program implements the inboxd command line.
//
// To run handlers in the same process, build your own binary. It has all of inboxd's commands:
//
//	func main() {
//		program.Main(map[string]program.HandlerFunc{"books": recordPayment})
//	}
//
// A handler with the URL func:books then calls recordPayment instead of sending an HTTP request.
//
// Importing it registers no flag, and no route on http.DefaultServeMux except /debug/vars of the standard package
// expvar. It registers the database/sql drivers mysql, pgx, pgx/v5 and postgres.
package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"
	"syscall"
	"time"

	"github.com/alecthomas/kong"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/bench"
	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/providers/saved"
)

// Main runs inboxd with the arguments of the process, and then exits. functions maps names to in-process handlers,
// see HandlerFunc. It may be nil.
func Main(functions map[string]HandlerFunc) {
	zerolog.TimeFieldFormat = "2006-01-02T15:04:05.000Z07:00"
	tuneGC()
	os.Exit(runProcess(functions))
}

// commands is the root of the command line. Each group is a section of the help page. `inboxd --help` lists only
// the commands with the tag everyday.
type commands struct {
	Version versionFlag `env:"-" help:"Print the version."`
	Output  string      `short:"o" env:"-" hidden:"" help:"Output format: json."`

	Dev     devCommand     `cmd:"" everyday:"" group:"Run inboxd" help:"Try inboxd on this machine, with a private PostgreSQL server and a demo."`
	Setup   setupCommand   `cmd:"" everyday:"" group:"Run inboxd" help:"Make this machine ready for production: the database, a key, a spool, a token, alerts and the settings file."`
	Serve   serveCommand   `cmd:"" everyday:"" group:"Run inboxd" help:"Run the server that receives and delivers webhooks."`
	Migrate migrateCommand `cmd:"" group:"Run inboxd" help:"Apply or list migrations of the database schema."`
	Check   checkCommand   `cmd:"" group:"Run inboxd" help:"Check the stored data for inconsistencies. Exits with status 1 if it finds any."`
	Copy    copyCommand    `cmd:"" group:"Run inboxd" help:"Hold a copy of the database, for a drill or staging."`

	Login    loginCommand    `cmd:"" everyday:"" group:"Sign in" help:"Store the URL of an installation and a token as a profile, which other commands then use."`
	Logout   logoutCommand   `cmd:"" group:"Sign in" help:"Delete a stored profile."`
	Profiles profilesCommand `cmd:"" group:"Sign in" help:"List the stored profiles, and choose the default."`

	Connect   connectCommand   `cmd:"" everyday:"" group:"Connect" help:"Put inboxd between a provider and your app: create a source and its handler with safe settings."`
	Sources   sourcesCommand   `cmd:"" everyday:"" group:"Connect" help:"Manage sources, through which inboxd receives messages."`
	Handlers  handlersCommand  `cmd:"" everyday:"" group:"Connect" help:"Manage handlers, the services to which inboxd delivers messages."`
	Providers providersCommand `cmd:"" group:"Connect" help:"List the supported webhook providers, and test your own provider definitions."`
	Send      sendCommand      `cmd:"" everyday:"" group:"Connect" help:"Send correctly signed test messages to a source."`
	Listen    listenCommand    `cmd:"" everyday:"" group:"Connect" help:"Forward real events to a service on this machine, without a tunnel."`
	Listeners listenersCommand `cmd:"" group:"Connect" help:"List the running listen commands of all users."`

	Apply  applyCommand  `cmd:"" everyday:"" group:"Configure from files" help:"Make sources and handlers match a YAML file."`
	Export exportCommand `cmd:"" group:"Configure from files" help:"Print all sources and handlers as YAML."`
	Schema schemaCommand `cmd:"" group:"Configure from files" help:"Print these files' JSON Schema, or a service's SQL."`

	Messages   messagesCommand   `cmd:"" everyday:"" group:"See what happened" help:"List, show and erase received messages."`
	Deliveries deliveriesCommand `cmd:"" everyday:"" group:"See what happened" help:"List, show and retry deliveries. A delivery is one message sent to one handler."`
	Lookup     lookupCommand     `cmd:"" everyday:"" group:"See what happened" help:"Find messages by a key, such as an order number, or by the provider's message ID."`
	Tail       tailCommand       `cmd:"" everyday:"" group:"See what happened" help:"Stream new messages and delivery results until interrupted."`
	Stats      statsCommand      `cmd:"" group:"See what happened" help:"Show message rates, delivery backlog and latency."`
	System     systemCommand     `cmd:"" group:"See what happened" help:"Show versions, running instances, the current leader and table sizes."`
	Incidents  incidentsCommand  `cmd:"" group:"See what happened" help:"List incidents, which are problems that have lasted."`
	Audit      auditCommand      `cmd:"" group:"See what happened" help:"Show the audit log of operators' actions."`

	Doctor     doctorCommand     `cmd:"" everyday:"" group:"Fix failures" help:"Diagnose the installation, and print each problem with the commands that fix it. Exits with status 1 if there are problems."`
	Parked     parkedCommand     `cmd:"" everyday:"" group:"Fix failures" help:"Manage parked deliveries, which inboxd no longer retries automatically."`
	Replay     replayCommand     `cmd:"" everyday:"" group:"Fix failures" help:"Send stored messages to handlers again, or to a handler that never received them."`
	Jobs       jobsCommand       `cmd:"" group:"Fix failures" help:"Monitor or cancel jobs, which retry, replay or discard many deliveries in the background."`
	Erasures   erasuresCommand   `cmd:"" group:"Fix failures" help:"Monitor or cancel erasures, which inboxd messages erase starts."`
	Quarantine quarantineCommand `cmd:"" group:"Fix failures" help:"Inspect incoming requests that inboxd refused, and verify them again."`
	Gaps       gapsCommand       `cmd:"" group:"Fix failures" help:"Find events that never arrived, by comparing providers' event lists with the inbox."`

	Tokens  tokensCommand  `cmd:"" group:"Administer" help:"Manage API tokens, as a signed-in admin or with the database's URL."`
	Secrets secretsCommand `cmd:"" group:"Administer" help:"Manage the keys that encrypt stored secrets."`
	Spool   spoolCommand   `cmd:"" group:"Administer" help:"Show the spool, and handle the requests in it that wait for an operator."`
	Archive archiveCommand `cmd:"" group:"Administer" help:"List and restore archived messages."`

	Help       helpCommand       `cmd:"" group:"Help" help:"List all commands, or show a command's flags and examples."`
	PrintOwn   versionCommand    `cmd:"" name:"version" group:"Help" help:"Print the version."`
	Completion completionCommand `cmd:"" group:"Help" help:"Print a shell completion script."`
	Complete   completeCommand   `cmd:"" hidden:"" help:"Print the completions of a word. The shell completion scripts call this command."`

	Bench bench.Command `cmd:"" group:"Benchmarks" help:"Run benchmarks of inboxd on this machine."`
}

// Run is like Main, but does not exit the process. It parses the arguments, runs the command until it ends or ctx is
// done, and returns the exit status.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer, functions map[string]HandlerFunc) int {
	status := -1
	c := &commandIO{out: stdout, err: stderr, functions: functions}
	parser, err := newParser(ctx, c, func(code int) { status = code }, onlyNamedCommand(args))
	if err != nil {
		fmt.Fprintln(stderr, "inboxd:", err)
		return 2
	}
	command, err := parser.Parse(args)
	if status >= 0 { // --help has printed and "exited"
		return status
	}
	c.times.warnOfUnknownZone(stderr) // the zone may be why a time was refused
	if wrong, ok := errors.AsType[*kong.ParseError](err); ok {
		if reportUnknownCommand(ctx, c, args) {
			return exitUsage
		}
		return reportUsageError(stderr, selected(wrong.Context), err)
	}
	if err := applyOutputFlag(selected(command)); err != nil {
		return reportUsageError(stderr, selected(command), err)
	}
	if err := checkEnums(selected(command)); err != nil {
		return reportUsageError(stderr, selected(command), err)
	}
	c.warnOfMistakes(selected(command))
	if err := checkArguments(command, stderr); err != nil {
		return reportUsageError(stderr, selected(command), err)
	}
	if err := c.useStoredLogin(command); err != nil {
		return reportUsageError(stderr, selected(command), err)
	}
	if ctx, err = withDatabasePassword(ctx, flagValues(selected(command))); err != nil {
		return reportUsageError(stderr, selected(command), err)
	}
	command.BindTo(ctx, (*context.Context)(nil))
	c.times.printInterpreted(stderr)
	err = command.Run()
	if exit, ok := errors.AsType[exitError](err); ok {
		return int(exit)
	}
	if errors.Is(context.Cause(ctx), syscall.EPIPE) { // as in "inboxd messages list | head", which is no failure
		return exitBrokenPipe
	}
	if wrong, ok := errors.AsType[usageError](err); ok {
		return reportUsageError(stderr, selected(command), wrong)
	}
	if err != nil {
		hint := suggestName(ctx, selected(command), err) + c.login.hint(err)
		fmt.Fprintf(plainText{stderr}, "inboxd: %v%s\n", err, hint)
		if refusal, ok := errors.AsType[*client.Error](err); ok {
			return remoteStatus(refusal)
		}
		return 1
	}
	return 0
}

// checkArguments refuses or warns of the arguments that would otherwise be ignored.
func checkArguments(k *kong.Context, stderr io.Writer) error {
	return cmp.Or(checkRepeats(k, stderr), checkEmptyValues(k, stderr), checkLists(selected(k), stderr))
}

// newParser returns the command-line parser. It calls exit when a flag such as --help has done all the work.
func newParser(ctx context.Context, c *commandIO, exit func(status int), only kong.Option) (*kong.Kong, error) {
	return kong.New(&commands{}, only,
		kong.Name("inboxd"),
		kong.Description("inboxd verifies webhooks, stores them in PostgreSQL and delivers them to your services."),
		kong.DefaultEnvars("INBOXD"),
		kong.PostBuild(restrictEnvFlags),
		kong.PostBuild(watchRepeats),
		kong.Help(func(_ kong.HelpOptions, k *kong.Context) error { return writeShortHelp(c.out, selected(k)) }),
		kong.Resolvers(kong.ResolverFunc(c.devDatabase)),
		kong.Writers(c.out, c.err),
		kong.Exit(exit),
		kong.TypeMapper(reflect.TypeFor[*time.Time](), &c.times),
		kong.TypeMapper(reflect.TypeFor[*client.Status](), statusFlag),
		kong.TypeMapper(reflect.TypeFor[*client.DeliveryStatus](), statusFlag),
		kong.TypeMapper(reflect.TypeFor[*client.JobFilterStatus](), statusFlag),
		kong.NamedMapper("url", cleaningMapper(saved.URL)),
		kong.NamedMapper("value", cleaningMapper(saved.Unquoted)),
		kong.BindTo(ctx, (*context.Context)(nil)),
		kong.Bind(c),
		kong.Bind(&bench.Program{Out: c.out, Err: c.err, Parse: parseCommand, Config: defaultConfig}),
	)
}

// onlyNamedCommand omits all commands except the one named by the first argument, because building the flags of all
// commands takes longer than most commands run. Help, completion and the error for an unknown command need them all.
func onlyNamedCommand(args []string) kong.Option {
	all := kong.IgnoreFields()
	if len(args) == 0 || args[0] == "help" || args[0] == "complete" {
		return all
	}
	var others []string
	known := false
	for field := range reflect.TypeFor[commands]().Fields() {
		if _, isCommand := field.Tag.Lookup("cmd"); !isCommand {
			continue
		}
		if args[0] == cmp.Or(field.Tag.Get("name"), strings.ToLower(field.Name)) {
			known = true
		} else {
			others = append(others, field.Name)
		}
	}
	if !known {
		return all
	}
	return kong.IgnoreFields(`^commands\.(` + strings.Join(others, "|") + `)$`)
}

// parseCommand parses args into commands, and returns the selected command.
func parseCommand(commands any, args []string) (any, error) {
	parser, err := kong.New(commands)
	if err != nil {
		return nil, err
	}
	parsed, err := parser.Parse(args)
	if err != nil {
		return nil, err
	}
	return parsed.Selected().Target.Addr().Interface(), nil
}

// cleaningMapper decodes a flag whose value often comes from a file or the environment. read removes what surrounds the
// value there, such as quotes and white space.
func cleaningMapper(read func(string) string) kong.MapperFunc {
	return func(ctx *kong.DecodeContext, target reflect.Value) error {
		var text string
		if err := ctx.Scan.PopValueInto("text", &text); err != nil {
			return err
		}
		if text = read(text); target.Kind() == reflect.Pointer {
			target.Set(reflect.ValueOf(&text))
			return nil
		}
		target.SetString(text)
		return nil
	}
}

// selected returns the command that the arguments name, or the root if they name none.
func selected(k *kong.Context) *kong.Node {
	if node := k.Selected(); node != nil {
		return node
	}
	return k.Model.Node
}

// reportUsageError prints a usage error and returns its exit status. If only the subcommand is missing, it prints the
// available subcommands instead.
func reportUsageError(stderr io.Writer, node *kong.Node, err error) int {
	text := err.Error()
	wrong, parsing := errors.AsType[*kong.ParseError](err)
	choice := checkEnums(node)
	switch {
	case parsing && wrong.Context.Error == nil && len(node.Children) > 0:
		_ = writeShortHelp(stderr, node)
		return exitUsage
	case strings.HasPrefix(text, "missing flags: "), strings.HasPrefix(text, "missing positional "),
		strings.HasPrefix(text, `expected "<`):
		text = missing(node)
	case choice != nil && strings.Contains(text, " must be one of "):
		text = choice.Error()
	}
	fmt.Fprintf(stderr, "inboxd: %s\nTry: inboxd help%s\n", text, strings.TrimPrefix(commandLineOf(node), "inboxd"))
	return exitUsage
}
