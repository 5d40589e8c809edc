package providers_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// longSettings have a list in place of %s. Each element has its number in place of #.
var longSettings = map[string]struct{ settings, element string }{
	"fields":       {`{"ordering_key": [%s"{json:id}"]}`, `"{json:f#}",`},
	"elements":     {`{"ordering_key": [%s"{json:id}"]}`, `"{json:list[#]}",`},
	"levels":       {`{"ordering_key": "{json:%sid}"}`, `f#.`},
	"headers":      {`{"ordering_key": [%s"{json:id}"]}`, `"{header:X-A-Long-Name-Of-A-Header-#}",`},
	"parameters":   {`{"ordering_key": [%s"{json:id}"]}`, `"{query:a_long_name_of_a_parameter_#}",`},
	"secrets":      {`{"ordering_key": [%s"{json:id}"]}`, `"{trim:header:Authorization|H#}",`},
	"unknown keys": {`{%s"url_check": true}`, `"k#": 1,`},
}

func withLongSettings(name string, n int) *inbox.Source {
	var list strings.Builder
	for i := range n {
		list.WriteString(strings.ReplaceAll(longSettings[name].element, "#", fmt.Sprint(i)))
	}
	return &inbox.Source{
		Provider: "stripe", Secrets: []inbox.Secret{"whsec_test"},
		Settings: fmt.Appendf(nil, longSettings[name].settings, list.String()),
	}
}

// saveSource does with a source what the API does.
func saveSource(catalog *providers.Catalog, source *inbox.Source) {
	_, _ = catalog.Configure(source)
	_ = catalog.CheckSecretPlaces(source)
	catalog.Warnings(source)
	catalog.Objects(source)
}

func allocatedBy(do func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc)
}

func TestLongSettingsAllocateLinearly(t *testing.T) {
	catalog, err := parsed()
	if err != nil {
		t.Fatal(err)
	}
	for name := range longSettings {
		short := withLongSettings(name, 250)
		long := withLongSettings(name, 2000)
		saveSource(catalog, short)
		few := allocatedBy(func() { saveSource(catalog, short) })
		if many := allocatedBy(func() { saveSource(catalog, long) }); many > 16*few {
			t.Errorf("%s: 8 times as many allocate %d times as much, want at most 16", name, many/few)
		}
	}
}

// TestLastOfManyAlternatives: a scan plan finds the children of a wide node in another way than those of a narrow one.
func TestLastOfManyAlternatives(t *testing.T) {
	catalog, err := parsed()
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ settings, members, want string }{
		{"fields", `"f0": "first", "f99": "last"`, "first"},
		{"fields", `"f99": "last"`, "last"},
		{"fields", `"\u006699": "escaped"`, "escaped"},
		{"fields", `"f99": 1, "f99": 2, "f99": 3`, ""},
		{"elements", `"list": [` + strings.Repeat("null,", 99) + `"last"]`, "last"},
		{"elements", `"list": {"": "a member"}`, "evt_1"},
	} {
		v, err := catalog.Configure(withLongSettings(test.settings, 100))
		if err != nil {
			t.Fatal(err)
		}
		r, err := v.Sign(providers.Draft{Now: now, Body: []byte(`{"id": "evt_1", ` + test.members + `}`)})
		if err != nil {
			t.Fatal(err)
		}
		if items, _ := v.Verify(r); items[0].OrderingKey != test.want {
			t.Errorf("the key of %s = %q, want %q", test.members, items[0].OrderingKey, test.want)
		}
	}
}

// BenchmarkLongSettings should take ten times as long for ten times the length.
func BenchmarkLongSettings(b *testing.B) {
	catalog, err := parsed()
	if err != nil {
		b.Fatal(err)
	}
	for name := range longSettings {
		for _, n := range []int{2000, 20_000} {
			source := withLongSettings(name, n)
			b.Run(fmt.Sprint(name, "/", n), func(b *testing.B) {
				for b.Loop() {
					saveSource(catalog, source)
				}
			})
		}
	}
}
