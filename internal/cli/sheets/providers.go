package sheets

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/providers/vector"
)

// Command is `inboxd providers`.
type Command struct {
	List   providersList   `cmd:"" help:"List the webhook providers that inboxd can verify."`
	Show   providersShow   `cmd:"" help:"Show the secrets and settings that a provider needs, and its known pitfalls."`
	Check  providersCheck  `cmd:"" help:"Validate your own provider definitions (sheets), and sign a sample request with each."`
	Verify providersVerify `cmd:"" help:"Test provider definitions (sheets) against recorded requests. Exits with status 1 if a result differs from the expected one."`
}

type providersList struct {
	gateway.CatalogSettings
	cli.PrintFlags
	Markdown bool `help:"Print the reference of all providers as Markdown."`
}

func (cmd *providersList) Run(c *cli.IO) error {
	catalog, err := cmd.Catalog()
	if err != nil {
		return err
	}
	all := cli.List[*providers.Provider]{}
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		all.Items = append(all.Items, provider.Current())
	}
	if cmd.Markdown {
		return writeProvidersPage(c.Out, catalog, all.Items)
	}
	return cmd.Show(c, all, func(w io.Writer) {
		fmt.Fprintln(w, "NAME\tVENDOR\tCATEGORY\tVARIANTS\tCHECKED AGAINST VENDOR")
		for _, p := range all.Items {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n",
				p.Name, p.Facts.Vendor, p.Facts.Category, strings.Join(p.VariantNames(), ", "), p.Facts.Sure)
		}
	})
}

type providersShow struct {
	gateway.CatalogSettings
	cli.PrintFlags
	Name    string  `arg:""`
	Variant *string `placeholder:"V" help:"Also show the variant that a source has, to compare it with the current ones. For a source that names none, give the word unnamed."`
}

// shown returns the provider with the variants to show.
func (cmd *providersShow) shown(p *providers.Provider) (_ *providers.Provider, ok bool) {
	if cmd.Variant == nil {
		return p.Current(), true
	}

	_, exists := p.Variant(*cmd.Variant)
	if !exists && *cmd.Variant == "unnamed" {
		return p.CurrentWith(""), true
	}
	return p.CurrentWith(*cmd.Variant), exists
}

func (cmd *providersShow) Run(c *cli.IO) error {
	catalog, err := cmd.Catalog()
	if err != nil {
		return err
	}
	p, ok := catalog.Provider(cmd.Name)
	if !ok {
		fmt.Fprintf(c.Err, "inboxd: there is no provider %q; see inboxd providers list%s\n",
			cmd.Name, cli.DidYouMean(cmd.Name, catalog.Names()))
		return cli.ExitError(cli.ExitNotFound)
	}
	if p, ok = cmd.shown(p); !ok {
		fmt.Fprintf(c.Err, "inboxd: %s has no variant %q; see inboxd providers show %[1]s\n", p.Name, *cmd.Variant)
		return cli.ExitError(cli.ExitNotFound)
	}
	return cmd.Show(c, p, func(w io.Writer) {
		fmt.Fprintf(w, "%s (%s)\n%s\n", p.Facts.Vendor, p.Name, p.About)
		for _, v := range p.Variants {
			name := v.Name
			if name == p.Unnamed && v.ReplacedBy != "" {
				name += ", of stored sources that name none"
			}
			if v.Name == p.Default && name != "" {
				name += " (default)"
			}
			if v.ReplacedBy != "" {
				name = cmp.Or(name, "without a name") + "; replaced by " + v.ReplacedBy
			}
			if name != "" {
				fmt.Fprintf(w, "\nVariant %s\n", name)
			} else {
				fmt.Fprintln(w)
			}
			if len(v.Alters) > 0 {
				fmt.Fprintf(w, "  a change to %s alters\t%s\n", v.ReplacedBy, strings.Join(v.Alters, ", "))
			}
			for i, secret := range v.Secrets {
				if i == 0 {
					fmt.Fprintf(w, "  secret\t%s\n", secret.About)
				} else {
					fmt.Fprintf(w, "  secret %s=…\t%s\n", secret.Name, secret.About)
				}
			}
			for _, config := range v.Config {
				about := config.About
				if !config.Required {
					about += " (optional)"
				}
				fmt.Fprintf(w, "  config %s\t%s\n", config.Name, about)
			}
			bizKey := v.BizKey
			if bizKey != "" {
				bizKey += "; only for message types that the source declares as occurring once"
			}
			if len(v.BizKeyTypes) > 0 {
				bizKey += ", such as " + strings.Join(v.BizKeyTypes, ", ")
			}
			for _, part := range [][2]string{
				{"message_id", v.MessageID},
				{"message_type", v.MessageType},
				{"ordering_key", v.OrderingKey},
				{"parent_key", v.ParentKey},
				{"biz_key", bizKey},
				{"lookup keys", strings.Join(v.LookupKeys, " ")},
				{"same id, different body", v.Duplicate},
				{"tenant key", v.TenantKey},
				{"--as-provider", v.AsProvider},
			} {
				if part[1] != "" {
					fmt.Fprintf(w, "  %s\t%s\n", part[0], part[1])
				}
			}
			for _, object := range v.Objects {
				fmt.Fprintf(w, "  object, for --latest-only\t%s\n", object)
			}
			if v.Decisions != "" {
				fmt.Fprintf(w, "  warning\t%s\n", v.Decisions)
			}
			for _, warning := range v.Warnings {
				fmt.Fprintf(w, "  warning\t%s\n", warning)
			}
		}
		fmt.Fprintln(w)
		for _, fact := range [][2]string{
			{"Timeout", p.Facts.Timeout},
			{"Retries", p.Facts.Retries},
			{"Missed events", p.Facts.Missed},
			{"Checked against vendor", p.Facts.Sure},
			{"All notifications checked", checkedText(p.Facts)},
		} {
			if fact[1] != "" {
				fmt.Fprintf(w, "%s\t%s\n", fact[0], fact[1])
			}
		}
		for _, pitfall := range append(urlNotes(catalog, p), p.Facts.Notes()...) {
			fmt.Fprintf(w, "Note\t%s\n", pitfall)
		}
		showEventList(w, p.Events)
	})
}

// checkedText says when the sheet was read against all of the vendor's notifications, or "" if it never was.
func checkedText(facts providers.Facts) string {
	if facts.Checked == "" {
		return ""
	}
	return "on " + facts.Checked + ", against " + strings.Join(facts.CheckedAgainst, "; ")
}

type providersCheck struct {
	File []string `arg:"" help:"Provider definitions to check, each named NAME.yaml."`
}

func (cmd *providersCheck) Run(c *cli.IO) error {
	var errs []error
	warnings := 0
	for _, file := range cmd.File {
		errs = append(errs, providers.Check(file))
		found, _ := providers.CheckWarnings(file) // Check has reported a sheet that can't be read
		for _, warning := range found {
			fmt.Fprintf(c.Err, "Warning: %s\n", cli.Untrusted(warning))
		}
		warnings += len(found)
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	summary := fmt.Sprintf("%d checked, no mistakes", len(cmd.File))
	if warnings > 0 {
		summary += fmt.Sprintf(", warnings: %d", warnings)
	}
	_, err := fmt.Fprintln(c.Out, summary)
	return err
}

type providersVerify struct {
	gateway.CatalogSettings
	cli.PrintFlags
	Path []string `arg:"" help:"JSON files of recorded requests (test vectors), each named after its provider, or directories of such files."`
}

// difference is a test vector for which the sheet's result differs from the expected one.
type difference struct {
	Provider   string `json:"provider"`
	Name       string `json:"name"`
	Difference string `json:"difference"`
	Why        string `json:"why"`
}

func (cmd *providersVerify) Run(c *cli.IO) error {
	catalog, err := cmd.Catalog()
	if err != nil {
		return err
	}
	result := struct {
		Vectors     int          `json:"vectors"`
		Differences []difference `json:"differences"`
	}{Differences: []difference{}}
	for _, path := range cmd.Path {
		err := filepath.WalkDir(path, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || filepath.Ext(path) != ".json" {
				return err
			}
			vectors, err := vector.Read(path)
			if err != nil {
				return err
			}
			for _, v := range vectors {
				result.Vectors++
				if err := v.Check(catalog); err != nil {
					result.Differences = append(result.Differences, difference{v.Provider, v.Name, err.Error(), v.Why})
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	err = cmd.Show(c, result, func(w io.Writer) {
		for _, d := range result.Differences {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", d.Provider, d.Name, d.Difference, d.Why)
		}
		fmt.Fprintf(w, "%d vectors, %d differences\n", result.Vectors, len(result.Differences))
	})
	if err == nil && (len(result.Differences) > 0 || result.Vectors == 0) {
		return cli.ExitError(1)
	}
	return err
}
