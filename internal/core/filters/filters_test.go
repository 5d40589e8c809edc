package filters_test

import (
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

func TestConsoleHasTheTable(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("../../../console/ui/messages/filter-table.ts")
	if err != nil {
		t.Fatal(err)
	}
	got := make(map[string]string)
	want := make(map[string]string)
	for _, row := range regexp.MustCompile(`(\w+): \{\s+flag: '(.*?)'`).FindAllStringSubmatch(string(source), -1) {
		got[row[1]] = row[2]
	}
	for _, f := range filters.Table {
		want[f.API] = f.Flag
	}
	if !maps.Equal(got, want) {
		t.Errorf("filter-table.ts has the filters and flags\n%v, want\n%v", got, want)
	}
}

func TestOpenAPIHasTheTable(t *testing.T) {
	t.Parallel()
	doc, err := openapi3.NewLoader().LoadFromData(inboxd.OpenAPI)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name  string // a path or a schema
		takes any
		own   string // what the operation reads itself
	}{
		{"/messages", filters.Common{}, "status job response_status order cursor limit"},
		{"/export/messages", filters.Common{}, "status job response_status format end_line field"},
		{"/deliveries", filters.Set{}, "status job skipped cursor limit"},
		{"JobFilter", filters.Set{}, "status message_status failed waiting missed out_of_order all"},
		{"ErasureFilter", filters.Common{}, "status"},
	} {
		var got []string
		if schema := doc.Components.Schemas[c.name]; schema != nil {
			got = slices.Collect(maps.Keys(schema.Value.Properties))
		} else {
			for _, p := range doc.Paths.Value(c.name).Get.Parameters {
				got = append(got, p.Value.Name)
			}
		}
		want := strings.Fields(c.own)
		for _, f := range filters.Table {
			if _, ok := reflect.TypeOf(c.takes).FieldByName(f.Name); ok {
				want = append(want, f.API)
			}
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("%s in openapi.yaml has\n%v, want\n%v", c.name, got, want)
		}
	}
}

// TestReleasedFormats reads a stored filter, and expects the audit entry that releases write for it.
func TestReleasedFormats(t *testing.T) {
	t.Parallel()
	const stored = `{"Status":"MANUAL_REQUIRED","Also":["FAILED"],"MessageType":"a.*","MessageID":"m","BizKey":"b",
		"OrderingKey":"o","Tenant":"t","From":"2026-01-01T02:00:00.5+02:00","To":"0001-01-01T00:00:00Z","Messages":[1,2],
		"ErrorClass":"status","ResponseStatus":500,"LastClass":"tls","LastResponseStatus":-1,"Missed":true,
		"DeliveredTo":"2026-01-02T00:00:00Z","NoNotices":true}`
	j := inbox.Job{Source: "shop", Search: inbox.JobSearch{Text: "personal", By: []string{"expression", "text"}}}
	if err := json.Unmarshal([]byte(stored), &j.Filter); err != nil {
		t.Fatal(err)
	}
	want := map[string]string{
		"status": "MANUAL_REQUIRED FAILED", "source": "shop", "message_type": "a.*", "message_id": "m", "biz_key": "b",
		"ordering_key": "o", "tenant": "t", "from": "2026-01-01T00:00:00.5Z", "messages": "1 2", "error_class": "status",
		"response_status": "500", "last_error_class": "tls", "last_response_status": "0", "missed": "true",
		"delivered_to": "2026-01-02T00:00:00Z", "notices": "false", "searched_by": "expression text",
	}
	if got := filters.Audited(&j); !maps.Equal(got, want) {
		t.Errorf("Audited = %v, want %v", got, want)
	}
	personal := filters.Personal(&inbox.ErasureFilter{})
	for _, name := range []string{"text", "expression", "message_id", "biz_key", "ordering_key"} {
		if personal[name] == nil {
			t.Errorf("Personal lacks %s, which stored erasures have", name)
		}
	}
}
