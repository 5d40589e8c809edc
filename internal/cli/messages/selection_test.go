package messages

import (
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/core/filters"
)

// TestEveryFilterReachesEveryRequest sets all flags. filters.To panics if a request has no place for one.
func TestEveryFilterReachesEveryRequest(t *testing.T) {
	t.Parallel()
	var (
		flags filters.Set
		names []string
	)
	for _, field := range reflect.VisibleFields(reflect.TypeOf(flags)) {
		if field.Type.Kind() == reflect.Pointer {
			reflect.ValueOf(&flags).Elem().FieldByIndex(field.Index).Set(reflect.New(field.Type.Elem()))
		}
		if !field.Anonymous {
			names = append(names, field.Name)
		}
	}
	flags.Messages = []string{"1", "2"}
	flags.Except = []string{"3"}
	flags.Key = []string{"k"}
	filters.To[client.ExportMessagesParams](flags.Common)
	filters.To[client.ErasureFilter](flags.Common)
	if got := filters.To[client.ListMessagesParams](flags.Common); *got.Messages != "1,2" {
		t.Errorf("a list selects the messages %q, want 1,2", *got.Messages)
	}
	want := filters.To[client.ListDeliveriesParams](flags)
	if got := filters.To[client.ListDeliveriesParams](jobFilter(flags)); !reflect.DeepEqual(got, want) {
		t.Errorf("a job's filter lists %+v, want %+v", got, want)
	}
	if got := filterArguments(jobFilter(flags)); strings.Count(got, " --") != len(names) {
		t.Errorf("a hint has the flags%s, want one for each of %v", got, names)
	}
	if got := filterArguments(client.JobFilter{Key: []string{"a,b", "c"}}); got != " --key 'a,b' --key c" {
		t.Errorf("a hint has the flags%s, want one for each key", got)
	}
	if got := filterArguments(client.JobFilter{Tenant: new("-100"), Notices: new(true)}); got != " --tenant=-100" {
		t.Errorf("a hint has the flags%s, want --tenant=-100", got)
	}
}

func TestCopyExport(t *testing.T) {
	t.Parallel()
	const line = `{"message":{}}` + "\n"
	for _, test := range []struct {
		name, export string
		complete     bool
	}{
		{"complete", line + `{"end":{"messages":1}}` + "\n", true},
		{"a proxy ends it after a line", line, false},
		{"it ends within a line", line + line[:5], false},
		{"a line is missing", line + `{"end":{"messages":2}}` + "\n", false},
	} {
		var out strings.Builder
		err := copyExport(&out, io.Discard, strings.NewReader(test.export))
		if (err == nil) != test.complete || out.String() != line {
			t.Errorf("%s: copyExport prints %q and returns %v", test.name, out.String(), err)
		}
	}
}
