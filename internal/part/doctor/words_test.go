package doctor

import (
	"go/ast"
	"go/parser"
	"go/token"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/health"
)

// The console shows the sentences of findings and incidents as they are. These tests keep the words of the CLI and the
// API out of them. A command belongs in Commands or OtherCommands, and a reason's code in Cause.

var (
	quotedCommand = regexp.MustCompile("`|" + `\binboxd (apply|archive|connect|copy|deliveries|doctor|gaps|handlers|` +
		`incidents|jobs|messages|migrate|providers|quarantine|replay|secrets|serve|setup|sources|spool|system|tokens)\b`)
	flagOrCode = regexp.MustCompile(`\B--[a-z-]+|"?\b[a-z]+(_[a-z]+)+\b"?`)
	// rawAmount matches what %s makes of a time.Duration, and sizes in other units than the console's.
	rawAmount = regexp.MustCompile(`\b(\d+h)?(\d+m)?[\d.]+m?s\b|\b\d{4,} bytes|\d [kMGT]?B\b`)
)

// withoutLabel has the names that no page has a label for.
var withoutLabel = strings.Fields(`
	--connections --env-file --heartbeat-url --intake-bytes --roles --secret-keys --spool
	default_pool_size full_page_writes inbox_seen max_connections max_locks_per_transaction synchronous_commit`)

// foreignWords returns the commands, flags, fields and codes in a text. A quoted name is a key to type into the sheet
// settings, which are JSON.
func foreignWords(text string) []string {
	isAllowed := func(word string) bool { return strings.HasPrefix(word, `"`) || slices.Contains(withoutLabel, word) }
	names := slices.DeleteFunc(flagOrCode.FindAllString(text, -1), isAllowed)
	return append(names, quotedCommand.FindAllString(text, -1)...)
}

// TestAssessmentsUseThePagesWords finds what reaches a sentence through a variable.
func TestAssessmentsUseThePagesWords(t *testing.T) {
	t.Parallel()
	const storedFailure = "no answer within 30s" // a finding quotes an attempt's error as the attempt's page does
	wrong := map[string]string{}                 // one text for each kind
	check := func(kind, text string) {
		text = strings.ReplaceAll(text, storedFailure, "")
		if found := append(foreignWords(text), rawAmount.FindAllString(text, -1)...); len(found) > 0 {
			wrong[kind] = strings.Join(found, ", ") + " in: " + text
		}
	}
	for seed := range uint64(5_000) {
		r := rand.New(rand.NewPCG(seed, 0))
		j := randomJudge(r)
		addRealTexts(r, j)

		e := &examination{}
		e.instances(j.Vitals, j.Sources, j.Handlers)
		all := j.Vitals.Counts.Instances
		for _, p := range append(health.Installation(all, now), health.MissingRoles(all, j.Sources, j.Handlers, now)...) {
			check("the incident "+p.Kind, p.Summary)
		}
		for _, a := range j.Assess(nil) {
			e.found = append(e.found, a.Findings...)
			check("the incident "+a.Trouble.Kind, a.Trouble.Summary)
			if a.Trouble.Repair == nil {
				continue
			}
			for _, l := range a.Trouble.Repair.Leftovers {
				check("the leftover "+l.Kind, l.Text)
			}
		}
		for _, f := range e.found {
			check(f.Kind, f.Problem+" "+f.Effect)
			for _, other := range f.OtherCommands {
				check(f.Kind, other.Purpose)
			}
		}
	}
	for kind, text := range wrong {
		t.Errorf("%s has %s", kind, text)
	}
}

// TestSentencesUseThePagesWords reads the source, so it also covers the findings that no test causes.
func TestSentencesUseThePagesWords(t *testing.T) {
	t.Parallel()
	files, _ := filepath.Glob("*.go")
	ofHealth, _ := filepath.Glob("../../feature/health/*.go")
	ofSafeguards, _ := filepath.Glob("../../feature/connect/old_*.go")
	files = slices.Concat(files, ofHealth, ofSafeguards, []string{
		"../../inbox/refusal_advice.go", "../../feature/connect/installation.go",
		"../../feature/connect/refusal_advice.go", "../../feature/connect/review.go",
	})

	onlyForChats := []string{"hold_alarm.go", "monitor_notices.go", "steps.go"}
	sentences := 0
	for _, name := range files {
		writesOnlyToChats := slices.Contains(onlyForChats, filepath.Base(name))
		if strings.HasSuffix(name, "_test.go") || writesOnlyToChats {
			continue
		}
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			text, isText := textOf(node)
			if isText && isProse(text) {
				sentences++
				if found := foreignWords(text); len(found) > 0 {
					t.Errorf("%s has %q in: %s", positions.Position(node.Pos()), found, text)
				}
			}
			return !isText
		})
	}
	if sentences < 300 {
		t.Errorf("the source has %d sentences, want at least 300", sentences)
	}
}

var (
	threeWords = regexp.MustCompile(`(^| )[A-Za-z']+,? [a-z']+,? [a-z']+\b`)
	codeOrSQL  = regexp.MustCompile(`^(export|psql) |\b(SELECT|INSERT|UPDATE|DELETE|WHERE|AND|AS)\b`)
)

// isProse reports whether a string is a part of a sentence, as opposed to a command, its flags or SQL.
func isProse(text string) bool {
	start := quotedCommand.FindStringIndex(text)
	isCommand := start != nil && start[0] == 0 && text[0] != '`'
	hasWords := threeWords.MatchString(text) || strings.Contains(text, "`")
	return hasWords && !isCommand && !codeOrSQL.MatchString(text)
}

// textOf returns the value of a string literal, or of a concatenation that has one. X stands for its other operands.
func textOf(node ast.Node) (text string, ok bool) {
	switch node := node.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(node.Value); err == nil && node.Kind == token.STRING {
			return text, true
		}
	case *ast.BinaryExpr:
		left, hasLeft := textOf(node.X)
		right, hasRight := textOf(node.Y)
		return left + right, node.Op == token.ADD && (hasLeft || hasRight)
	}
	return "X", false
}
