package usage_test

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/root"
	"github.com/inboxd/inboxd/internal/cli/usage"
	"github.com/inboxd/inboxd/internal/core/filters"
)

// completed returns the words that inboxd offers for the last of the words.
func completed(t *testing.T, words ...string) (offered []string) {
	t.Helper()
	var out bytes.Buffer
	args := append([]string{"complete", "--"}, words...)
	if status := root.Run(t.Context(), &cli.IO{Out: &out, Err: &out}, args); status != 0 {
		t.Fatalf("complete %q ended with %d: %s", words, status, out.String())
	}
	for line := range strings.Lines(out.String()) {
		word, _, _ := strings.Cut(line, "\t")
		offered = append(offered, word)
	}
	return offered
}

func TestComplete(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		words string // the last one is what follows the last space
		want  string
	}{
		{"messag", "messages"},
		{"handlers p", "pause ping"},
		{"handlers pause --re", "--reason"},
		{"handlers update --ti", "--timeout"},
		{"messages list --status P", "PROCESSING PENDING"},
		{"messages list --status=DI", "--status=DISCARDED"},
		{"messages list --status = DI", "DISCARDED"},
		{"deliveries list --status U", ""},
		{"deliveries list --error-class t", "timeout tls token"},
		{"parked retry --error-class t", "timeout tls token"},
		{"parked retry --last-error-class u", "unroutable unknown"},
		{"messages list --source --status", ""},
		{"messages list --source shop --sta", "--status"},
		{"messages list --json --sta", "--status"},
		{"replay --status D", "DONE DISCARDED DUPLICATE"},
		{"jobs list --status ", "running done cancelled failed"},
		{"completion ", "bash zsh fish"},
		{"completion bash ", ""},
		{"messages get 12 ", ""},
		{"messages get -- --js", ""},
		{"tail --status=par", "--status=parked"},
		{"--hel", "--help"},
		{"nonsense ", strings.Join(completed(t, ""), " ")},
		{"compl", "completion"}, // what only shells call is left out
	} {
		if got := strings.Join(completed(t, strings.Split(test.words, " ")...), " "); got != test.want {
			t.Errorf("inboxd %s⇥ offers %q, want %q", test.words, got, test.want)
		}
	}
	// What is offered for a type is what the API knows.
	for kind, values := range usage.ChoicesOf {
		for _, f := range filters.Table {
			if inAPI, _ := reflect.TypeFor[client.JobFilter]().FieldByName(f.Name); f.Type.Elem() == kind {
				kind = inAPI.Type.Elem()
			}
		}
		for _, value := range values {
			v := reflect.New(kind).Elem()
			v.SetString(value)
			if value == "parked" {
				v.SetString(filters.SpellStatuses(value))
			}
			if valid, ok := reflect.TypeAssert[interface{ Valid() bool }](v); !ok || !valid.Valid() {
				t.Errorf("%q is offered for a %s", value, kind)
			}
		}
	}
}
