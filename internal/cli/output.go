package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/lib/safejson"
)

// PrintFlags selects the output format.
type PrintFlags struct {
	JSON bool `help:"Print the result as JSON."`
}

// ApplyOutputFlag treats -o json as --json. The root has that flag, so every command with --json has both.
func ApplyOutputFlag(node *kong.Node) error {
	output := FindFlag(node, "--output")
	asJSON := FindFlag(node, "--json")
	switch format := strings.TrimPrefix(output.Target.String(), "="); {
	case format == "":
	case format != "json":
		return fmt.Errorf("-o must be json, not %q. To write a file, redirect the output with >", format)
	case asJSON == nil:
		return errors.New("this command has no JSON output")
	default:
		asJSON.Target.SetBool(true)
	}
	return nil
}

// Show prints document as JSON if --json is set. Otherwise it calls table, and aligns the tab-separated columns.
func (f *PrintFlags) Show(c *IO, document any, table func(w io.Writer)) error {
	if f.JSON {
		encoder := json.NewEncoder(safejson.Escaping(c.Out))
		encoder.SetIndent("", "  ")
		encoder.SetEscapeHTML(false)
		return encoder.Encode(document)
	}
	var tables strings.Builder
	table(&tables)
	w := tabwriter.NewWriter(PlainText{c.Out}, 0, 0, 2, ' ', 0)
	if _, err := io.WriteString(w, tables.String()); err != nil {
		return err
	}
	return w.Flush()
}

// PageFlags limit the length of a list.
type PageFlags struct {
	Limit int  `default:"50" help:"Maximum number of items to list."`
	All   bool `help:"List all items, ignoring --limit."`
}

// List is the JSON output of a list command.
type List[T any] struct {
	Items []T `json:"items"`
}

// MaxPage is the API's maximum page size.
const MaxPage = 500

// progressDelay is how long a list may take before a progress line appears on the terminal.
const progressDelay = time.Second

// Collect fetches pages until it has enough items or the list ends. A filter with few matches can take many pages.
func Collect[T any](
	c *IO, f PageFlags, page func(cursor *string, limit int) ([]T, *string, error),
) (List[T], error) {
	found := List[T]{Items: []T{}}
	if f.Limit < 1 {
		return found, errors.New("--limit must be 1 or more")
	}
	var cursor *string
	started := time.Now()
	shown := false
	defer func() {
		if shown {
			fmt.Fprint(c.Err, "\r\x1b[K")
		}
	}()
	for f.All || len(found.Items) < f.Limit {
		limit := MaxPage
		if !f.All {
			limit = min(MaxPage, f.Limit-len(found.Items))
		}
		items, next, err := page(cursor, limit)
		if err != nil {
			return found, err
		}
		found.Items = append(found.Items, items...)
		if next == nil {
			break
		}
		cursor = next
		shown = shown || (time.Since(started) > progressDelay && IsTerminal(c.Err))
		if shown {
			fmt.Fprintf(c.Err, "\rSearching older entries: %s elapsed, %d found",
				time.Since(started).Round(time.Second), len(found.Items))
		}
	}
	return found, nil
}
