package apply

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/providers"
)

// ValidateCommand is `inboxd validate`.
type ValidateCommand struct {
	gateway.CatalogSettings
	Path string `arg:"" name:"file" help:"YAML file, or a folder of them; - reads standard input."`
}

// Run checks the file with the server's rules, and prints the mistakes or the notes.
func (cmd *ValidateCommand) Run(ctx context.Context, c *cli.IO) error {
	catalog, err := cmd.Catalog()
	if err != nil {
		return err
	}
	unset := unsetVariables{}
	var notes []client.FieldError
	file, err := readConfiguration(cmd.Path, "", unset.getenv)
	if err == nil {
		file.spellProviders(catalog.Names)
		notes, err = file.validate(ctx, catalog)
	}
	if refusal, ok := errors.AsType[*fileError](err); ok {
		refusal.isCheck = true
		for i, line := range refusal.lines {
			refusal.lines[i] = unset.restore(line)
		}
	}
	if err != nil {
		return err
	}

	var said strings.Builder
	file.writeNotes(&said, client.Applied{Notes: notes})
	fmt.Fprint(c.Err, unset.restore(said.String()))
	if len(unset) > 0 {
		fmt.Fprintf(c.Err, "note: these variables are unset, so what depends on their values isn't checked: %s\n",
			strings.Join(slices.Sorted(maps.Keys(unset)), ", "))
	}
	_, err = fmt.Fprintf(c.Out, "valid: %s and %s\n", english.Plural(len(file.request.Sources), "source", ""),
		english.Plural(len(file.request.Handlers), "handler", ""))
	return err
}

// validate repeats the check while an unknown value is in the way, because an entry's first mistake hides its others.
func (f *configuration) validate(ctx context.Context, catalog *providers.Catalog) ([]client.FieldError, error) {
	unknown := newUnknownValues(f)
	for {
		notes, err := gateway.Validate(ctx, catalog, f.request)
		refusal, refused := errors.AsType[*client.Error](err)
		if !refused {
			return slices.DeleteFunc(notes, unknown.affects), err
		}
		if !unknown.setAside(refusal.Errors) {
			return nil, f.locate(refusal)
		}
	}
}
