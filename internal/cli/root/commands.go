package root

import (
	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/apply"
	"github.com/inboxd/inboxd/internal/cli/bench"
	"github.com/inboxd/inboxd/internal/cli/listen"
	"github.com/inboxd/inboxd/internal/cli/login"
	"github.com/inboxd/inboxd/internal/cli/messages"
	"github.com/inboxd/inboxd/internal/cli/registry"
	"github.com/inboxd/inboxd/internal/cli/server"
	"github.com/inboxd/inboxd/internal/cli/setup"
	"github.com/inboxd/inboxd/internal/cli/sheets"
	"github.com/inboxd/inboxd/internal/cli/status"
	"github.com/inboxd/inboxd/internal/cli/usage"
)

// commands is the root of the command line. Each group is a section of the help page. `inboxd --help` lists only
// the commands with the tag everyday.
type commands struct {
	Version usage.VersionFlag `env:"-" help:"Print the version."`
	Output  string            `short:"o" env:"-" hidden:"" help:"Output format: json."`

	Dev     server.DevCommand     `cmd:"" everyday:"" group:"Run inboxd" help:"Try inboxd on this machine, with a private PostgreSQL server and a demo."`
	Setup   setup.Command         `cmd:"" everyday:"" group:"Run inboxd" help:"Make this machine ready for production: the database, a key, a spool, a token, alerts and the settings file."`
	Serve   server.ServeCommand   `cmd:"" everyday:"" group:"Run inboxd" help:"Run the server that receives and delivers webhooks."`
	Migrate server.MigrateCommand `cmd:"" group:"Run inboxd" help:"Apply or list migrations of the database schema."`
	Check   server.CheckCommand   `cmd:"" group:"Run inboxd" help:"Check the stored data for inconsistencies. Exits with status 1 if it finds any."`
	Copy    server.CopyCommand    `cmd:"" group:"Run inboxd" help:"Hold a copy of the database, for a drill or staging."`

	Login    login.Command         `cmd:"" everyday:"" group:"Sign in" help:"Store the URL of an installation and a token as a profile, which other commands then use."`
	Logout   login.LogoutCommand   `cmd:"" group:"Sign in" help:"Delete a stored profile."`
	Profiles login.ProfilesCommand `cmd:"" group:"Sign in" help:"List the stored profiles, and choose the default."`

	Connect   registry.ConnectCommand  `cmd:"" everyday:"" group:"Connect" help:"Put inboxd between a provider and your app: create a source and its handler with safe settings."`
	Sources   registry.SourcesCommand  `cmd:"" everyday:"" group:"Connect" help:"Manage sources, through which inboxd receives messages."`
	Handlers  registry.HandlersCommand `cmd:"" everyday:"" group:"Connect" help:"Manage handlers, the services to which inboxd delivers messages."`
	Providers sheets.Command           `cmd:"" group:"Connect" help:"List the supported webhook providers, and test your own provider definitions."`
	Send      registry.SendCommand     `cmd:"" everyday:"" group:"Connect" help:"Send correctly signed test messages to a source."`
	Listen    listen.Command           `cmd:"" everyday:"" group:"Connect" help:"Forward real events to a service on this machine, without a tunnel."`
	Listeners listen.ListenersCommand  `cmd:"" group:"Connect" help:"List the running listen commands of all users."`

	Apply    apply.Command         `cmd:"" everyday:"" group:"Configure from files" help:"Make sources and handlers match a YAML file."`
	Validate apply.ValidateCommand `cmd:"" group:"Configure from files" help:"Check a YAML file without a server, a token or secrets."`
	Export   apply.ExportCommand   `cmd:"" group:"Configure from files" help:"Print all sources and handlers as YAML."`
	Schema   apply.SchemaCommand   `cmd:"" group:"Configure from files" help:"Print these files' JSON Schema, or a service's SQL."`

	Messages   messages.Command           `cmd:"" everyday:"" group:"See what happened" help:"List, show and erase received messages."`
	Deliveries messages.DeliveriesCommand `cmd:"" everyday:"" group:"See what happened" help:"List, show and discard deliveries. A delivery is one message sent to one handler."`
	Lookup     messages.LookupCommand     `cmd:"" everyday:"" group:"See what happened" help:"Find messages by a key, such as an order number, or by the provider's message ID."`
	Tail       messages.TailCommand       `cmd:"" everyday:"" group:"See what happened" help:"Stream new messages and delivery results until interrupted."`
	Stats      status.StatsCommand        `cmd:"" group:"See what happened" help:"Show message rates, delivery backlog and latency."`
	System     status.SystemCommand       `cmd:"" group:"See what happened" help:"Show versions, running instances, the current leader and table sizes."`
	Incidents  status.IncidentsCommand    `cmd:"" group:"See what happened" help:"List incidents, which are problems that have lasted."`
	Audit      status.AuditCommand        `cmd:"" group:"See what happened" help:"Show the audit log of operators' actions."`

	Doctor     status.DoctorCommand       `cmd:"" everyday:"" group:"Fix failures" help:"Diagnose the installation, and print each problem with the commands that fix it. Exits with status 1 if there are problems."`
	Replay     messages.ReplayCommand     `cmd:"" everyday:"" group:"Fix failures" help:"Send messages again: with --failed after a failure, or with --delivered-from after a bug."`
	Parked     messages.ParkedCommand     `cmd:"" everyday:"" group:"Fix failures" help:"Manage parked deliveries, which inboxd no longer retries automatically."`
	Jobs       messages.JobsCommand       `cmd:"" group:"Fix failures" help:"Monitor or cancel jobs, which retry, replay or discard many deliveries in the background."`
	Erasures   messages.ErasuresCommand   `cmd:"" group:"Fix failures" help:"Monitor or cancel erasures, which inboxd messages erase starts."`
	Quarantine messages.QuarantineCommand `cmd:"" group:"Fix failures" help:"Inspect incoming requests that inboxd refused, and verify them again."`
	Gaps       messages.GapsCommand       `cmd:"" group:"Fix failures" help:"Find events that never arrived, by comparing providers' event lists with the inbox."`

	Tokens  login.TokensCommand   `cmd:"" group:"Administer" help:"Manage API tokens, as a signed-in admin or with the database's URL."`
	Secrets server.SecretsCommand `cmd:"" group:"Administer" help:"Manage the keys that encrypt stored secrets."`
	Spool   server.SpoolCommand   `cmd:"" group:"Administer" help:"Show the spool, and handle the requests in it that wait for an operator."`
	Archive server.ArchiveCommand `cmd:"" group:"Administer" help:"List and restore archived messages."`

	Help       usage.HelpCommand       `cmd:"" group:"Help" help:"List all commands, or show a command's flags and examples."`
	PrintOwn   usage.VersionCommand    `cmd:"" name:"version" group:"Help" help:"Print the version."`
	Completion usage.CompletionCommand `cmd:"" group:"Help" help:"Print a shell completion script."`
	Complete   usage.CompleteCommand   `cmd:"" hidden:"" help:"Print the completions of a word. The shell completion scripts call this command."`

	Bench bench.Command `cmd:"" group:"Benchmarks" help:"Run benchmarks of inboxd on this machine."`
}

// BeforeReset is called before kong reads the environment.
func (*commands) BeforeReset(k *kong.Context, c *cli.IO) error { return c.LoadEnvFile(k) }
