package root

import (
	"cmp"
	"context"
	"reflect"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/bench"
	"github.com/inboxd/inboxd/internal/cli/usage"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// NewParser returns the command-line parser. It calls exit when a flag such as --help has done all the work.
func NewParser(ctx context.Context, c *cli.IO, exit func(status int), args []string) (*kong.Kong, error) {
	return kong.New(&commands{}, onlyNamedCommand(args),
		kong.Name("inboxd"),
		kong.Description("inboxd verifies webhooks, stores them in PostgreSQL and delivers them to your services."),
		kong.DefaultEnvars("INBOXD"),
		kong.PostBuild(cli.RestrictEnvFlags),
		kong.PostBuild(usage.WatchRepeats),
		kong.Help(func(_ kong.HelpOptions, k *kong.Context) error {
			return usage.WriteShortHelp(c.Out, cli.Selected(k))
		}),
		kong.Resolvers(kong.ResolverFunc(c.DevDatabase)),
		kong.Writers(c.Out, c.Err),
		kong.Exit(exit),
		kong.TypeMapper(reflect.TypeFor[*time.Time](), &c.Times),
		kong.TypeMapper(reflect.TypeFor[*client.Status](), cli.StatusFlag),
		kong.TypeMapper(reflect.TypeFor[*client.DeliveryStatus](), cli.StatusFlag),
		kong.TypeMapper(reflect.TypeFor[*client.JobFilterStatus](), cli.StatusFlag),
		kong.NamedMapper("url", cleaningMapper(saved.URL)),
		kong.NamedMapper("value", cleaningMapper(saved.Unquoted)),
		kong.BindTo(ctx, (*context.Context)(nil)),
		kong.Bind(c),
		kong.Bind(&bench.Program{Out: c.Out, Err: c.Err, Parse: parseCommand, Config: c.DefaultConfig}),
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
		text = read(text)
		if target.Kind() == reflect.Pointer {
			target.Set(reflect.ValueOf(&text))
			return nil
		}
		target.SetString(text)
		return nil
	}
}
