package usage

import (
	"context"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/profile"
)

// CompletionCommand prints a shell completion script. The script asks the inboxd binary for candidates, so it stays
// valid after an upgrade.
type CompletionCommand struct {
	Shell string `arg:"" enum:"bash,zsh,fish" help:"Shell for which to print the script: bash, zsh or fish."`
}

// Run prints the shell's script.
func (cmd *CompletionCommand) Run(c *cli.IO) error {
	_, err := fmt.Fprint(c.Out, completionScripts[cmd.Shell])
	return err
}

// completionScripts call "inboxd complete -- WORD…" with the words up to the cursor; the last word may be empty. Each
// output line is a candidate, a tab and its help text. Without candidates, the scripts complete file names.
var completionScripts = map[string]string{
	"bash": `# To enable in the current shell: source <(inboxd completion bash)
# To install permanently, save this script as ~/.local/share/bash-completion/completions/inboxd
_inboxd() {
    local line
    COMPREPLY=()
    while IFS= read -r line; do
        COMPREPLY+=("${line%%$'\t'*}")
    done < <("${COMP_WORDS[0]}" complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _inboxd inboxd
`,
	"zsh": `#compdef inboxd
# To enable in the current shell: source <(inboxd completion zsh)
# To install permanently, save this script as _inboxd in a directory of $fpath.
_inboxd() {
    local -a found
    local line
    while IFS= read -r line; do
        found+=("${${line%%$'\t'*}//:/\\:}:${line#*$'\t'}")
    done < <("${words[1]}" complete -- "${(@)words[2,CURRENT]}" 2>/dev/null)
    if (( ${#found} )); then
        _describe inboxd found
    else
        _files
    fi
}
if [[ $funcstack[1] == _inboxd ]]; then
    _inboxd "$@"
else
    compdef _inboxd inboxd
fi
`,
	"fish": `# To enable in the current shell: inboxd completion fish | source
# To install permanently, save this script as ~/.config/fish/completions/inboxd.fish
function __inboxd_complete
    set -l words (commandline -opc)
    set -l found ($words[1] complete -- $words[2..-1] (commandline -ct) 2>/dev/null)
    if test (count $found) -gt 0
        printf '%s\n' $found
    else
        __fish_complete_path (commandline -ct)
    end
end
complete -c inboxd -f -a '(__inboxd_complete)'
`,
}

// CompleteCommand is `inboxd complete`.
type CompleteCommand struct {
	Words   []string      `arg:"" optional:"" allowempty:""` // the last one is empty at the start of a word
	Timeout time.Duration `name:"completion-timeout" default:"2s" help:"How long to wait for names from the server."`
}

// Run prints the candidates for the last word.
func (cmd *CompleteCommand) Run(ctx context.Context, k *kong.Kong, c *cli.IO) error {
	ctx, cancel := context.WithTimeout(ctx, cmd.Timeout)
	defer cancel()
	for _, word := range complete(ctx, k.Model.Node, cmd.Words) {
		if _, err := fmt.Fprintf(c.Out, "%s\t%s\n", word.text, word.help); err != nil {
			return err
		}
	}
	return nil
}

type completion struct{ text, help string }

// objectKind returns the kind of object that a flag or argument names: "source", "handler", "provider", or "".
func objectKind(node *kong.Node, v *kong.Value) string {
	name := v.Name
	if v.Flag == nil && name == "name" && node.Name != "create" {
		path := strings.Fields(node.Path())
		name = strings.TrimSuffix(path[0], "s")
	}
	switch name {
	case "source", "handler", "provider":
		return name
	case "to-handler":
		return "handler"
	case "pull":
		if !v.IsBool() {
			return "handler"
		}
	}
	return ""
}

// complete returns the candidates for the last word.
func complete(ctx context.Context, node *kong.Node, words []string) []completion {
	if len(words) == 0 {
		words = []string{""}
	}
	last := words[len(words)-1]
	var pending *kong.Flag // the flag whose value comes next
	arguments, flags := 0, true
	given := make(map[string]string) // values of flags
	values := func(v *kong.Value) (found []completion) {
		texts := choices(v)
		switch kind := objectKind(node, v); {
		case v.Name == "profile":
			texts = profile.UserStore().Names()
		case v.Name == "output":
			texts = []string{"json"}
		case kind != "":
			texts = listNames(ctx, kind, func(name string) string { return flagValue(node, name, given) })
		}
		for _, text := range texts {
			found = append(found, completion{text: text})
		}
		return found
	}
	for _, word := range words[:len(words)-1] {
		switch {
		case pending != nil && word == "=": // bash passes = as a separate word
		case pending != nil:
			given[pending.Name] = word
			pending = nil
		case flags && word == "--":
			flags = false
		case flags && strings.HasPrefix(word, "-"):
			name, value, valued := strings.Cut(word, "=")
			pending = cli.FindFlag(node, name)
			if pending != nil && (valued || pending.IsBool()) {
				given[pending.Name] = value
				pending = nil
			}
		default:
			switch child := cli.FindChild(node, word); {
			case child != nil && node.Parent == nil && child.Name == "help": // commands follow
			case child != nil:
				node = child
			default:
				arguments++
			}
		}
	}
	if pending != nil {
		last = strings.TrimPrefix(last, "=")
		return startingWith(last, listPrefix(pending, last), values(pending.Value))
	}
	if name, value, valued := strings.Cut(last, "="); valued && flags {
		pending = cli.FindFlag(node, name)
		if pending != nil {
			return startingWith(last, name+"="+listPrefix(pending, value), values(pending.Value))
		}
	}
	var found []completion
	switch {
	case flags && strings.HasPrefix(last, "-"):
		for _, flags := range node.AllFlags(true) {
			for _, flag := range flags {
				if flag.Name != "version" || node.Parent == nil {
					found = append(found, completion{"--" + flag.Name, flag.Help})
				}
			}
		}
	case len(node.Children) > 0:
		for _, child := range node.Children {
			if !child.Hidden {
				found = append(found, completion{child.Name, child.Help})
			}
		}
	case arguments < len(node.Positional):
		found = values(node.Positional[arguments])
	}
	return startingWith(last, "", found)
}

// flagValue returns the effective value of a flag: from the command line, the environment, a stored login, or else
// its default.
func flagValue(node *kong.Node, name string, given map[string]string) string {
	flag := cli.FindFlag(node, "--"+name)
	if flag != nil && (name == "api" || name == "token") {
		switch login, err := cli.FindLogin(node, given); {
		case err != nil:
			return ""
		case login == nil:
		case name == "api":
			return login.URL
		case login.Token != "":
			return login.Token
		}
	}
	if text, ok := given[name]; ok || flag == nil {
		return text
	}
	for _, variable := range flag.Tag.Envs {
		if text, ok := os.LookupEnv(variable); ok {
			return text
		}
	}
	return flag.Default
}

// listPrefix returns the part of a list flag's value before its last item.
func listPrefix(flag *kong.Flag, value string) string {
	if !flag.IsSlice() {
		return ""
	}
	return value[:strings.LastIndex(value, ",")+1]
}

func startingWith(prefix, before string, words []completion) (found []completion) {
	for _, word := range words {
		word.text = before + word.text
		if strings.HasPrefix(word.text, prefix) {
			found = append(found, word)
		}
	}
	return found
}

// choices returns the allowed values of a flag or argument, or nil if it is not an enum.
func choices(v *kong.Value) []string {
	if v.Enum != "" {
		return v.EnumSlice()
	}
	t := v.Target.Type()
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return choicesOf[t]
}

func statusChoices(statuses []inbox.Status) []string {
	return strings.Fields(asChoice.Replace(strings.Join(cli.Strings(statuses), " ")))
}

// asChoice spells a value as help and completion offer it.
var asChoice = strings.NewReplacer(string(inbox.ManualRequired), inbox.ManualRequired.Word())

// choicesOf lists the values of the API's enum types.
var choicesOf = map[reflect.Type][]string{
	reflect.TypeFor[client.Status](): statusChoices(inbox.Statuses()),
	reflect.TypeFor[client.DeliveryStatus](): statusChoices(slices.DeleteFunc(inbox.Statuses(),
		func(s inbox.Status) bool { return s == inbox.Duplicate || s == inbox.Unrouted })),
	reflect.TypeFor[client.JobFilterStatus](): {"FAILED", "parked", "DONE", "DISCARDED", "UNROUTED", "DUPLICATE"},
	reflect.TypeFor[client.JobStatus]():       {"running", "done", "cancelled", "failed"},
	reflect.TypeFor[inbox.Class]():            cli.Strings(filters.Classes),
	reflect.TypeFor[filters.LastClass]():      append(cli.Strings(filters.Classes), string(inbox.ClassUnknown)),
}
