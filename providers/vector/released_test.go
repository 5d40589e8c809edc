package vector

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/providers"
)

// To renew the file, copy this test and testdata into a checkout of the latest release, and run it there with -update.
// Never renew it with unreleased sheets.
var update = flag.Bool("update", false, "write "+released+" from the sheets of this checkout")

// released has a line for each accepted vector and each variant that accepts it, and one for each sheet's default.
// The columns are the provider, the variant, the vector's name and the result. Commit 46d30728c97e wrote it.
// It also has the defaults of earlier releases.
const released = "testdata/released.tsv"

// defaultRow stands in place of a vector's name in the line of a sheet's default.
const defaultRow = "(default)"

// Stored sources keep the ids, types, keys and event times that the latest release gave their messages.
func TestReleasedVariants(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	got := results(t, catalog)
	text, err := os.ReadFile(released)
	if err != nil {
		t.Fatal(err)
	}
	if *update {
		lines := slices.DeleteFunc(slices.Collect(strings.Lines(string(text))), func(line string) bool {
			return !strings.Contains(line, defaultRow)
		})
		for row, result := range got {
			lines = append(lines, strings.Join(append(row[:], result), "\t")+"\n")
		}
		slices.Sort(lines)
		text = []byte(strings.Join(slices.Compact(lines), ""))
		if err := os.WriteFile(released, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for line := range strings.Lines(string(text)) {
		columns := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		row := [3]string(columns)
		want := columns[3]
		if row[2] == defaultRow {
			checkFormerDefault(t, catalog, row[0], want)
		} else if got[row] != want {
			t.Errorf("%s, variant %q, vector %q:\n got %s\nwant %s", row[0], row[1], row[2], got[row], want)
		}
	}
}

// checkFormerDefault checks that a source which was stored with a default's name keeps it when an update names no
// variant. That needs a chain of replaces from it to today's default.
func checkFormerDefault(t *testing.T, catalog *providers.Catalog, provider, former string) {
	t.Helper()
	p, ok := catalog.Provider(provider)
	if !ok {
		t.Fatalf("the sheet %s is gone", provider)
	}
	if former == `""` || former == fmt.Sprintf("%q", p.Unnamed) {
		return
	}
	for name := strings.Trim(former, `"`); name != p.Default; {
		v, _ := p.Variant(name)
		name = v.ReplacedBy
		if name == "" {
			t.Errorf("%s: the default %s must replace the former default %s", provider, p.Default, former)
			return
		}
	}
}

// results returns what each variant makes of each accepted vector. Sources stored without one have the variant "".
func results(t *testing.T, catalog *providers.Catalog) map[[3]string]string {
	all := map[[3]string]string{}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		all[[3]string{name, "", defaultRow}] = fmt.Sprintf("%q", p.Default)
		for _, v := range vectorsOf(t, name) {
			if v.Expect != "accept" || v.Kind == "handshake" {
				continue
			}
			for _, variant := range append(p.VariantNames(), "") {
				whole := v.result(t, catalog, variant, false)
				if whole == "" {
					continue
				}
				all[[3]string{name, variant, v.Name}] = whole
				if split := v.result(t, catalog, variant, true); split != "" && split != whole {
					all[[3]string{name, variant, v.Name + " (split)"}] = split
				}
			}
		}
	}
	return all
}

// result describes the messages of a source that has business keys for all types, or is "" if it refuses the request.
func (v *Vector) result(t *testing.T, catalog *providers.Catalog, name string, split bool) string {
	p, _ := catalog.Provider(v.Provider)
	variant, ok := p.Variant(cmp.Or(name, p.Unnamed))
	source, err := v.sourceOf(variant)
	if !ok || err != nil {
		return ""
	}
	var settings map[string]any
	if err := json.Unmarshal(source.Settings, &settings); err != nil {
		t.Fatal(err)
	}
	if variant.BizKey != "" {
		settings["biz_key"] = map[string]any{"types": []string{"*"}}
	}
	if split {
		settings["items"] = map[string]any{"split": true}
	}
	source.Variant = name
	if source.Settings, err = json.Marshal(settings); err != nil {
		t.Fatal(err)
	}
	verifier, err := catalog.Configure(source)
	if err != nil {
		return ""
	}
	request, err := v.request()
	if err != nil {
		t.Fatal(err)
	}
	if v.Config["now"] == nil { // an event time in the future would be dropped
		request.Now = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)
	}
	items, _ := verifier.Verify(request)
	again, _ := verifier.Verify(request)
	var messages []string
	for i, item := range items {
		if item.MessageID != again[i].MessageID {
			item.MessageID = "(fresh)"
		}
		at := ""
		if !item.EventTime.IsZero() {
			at = item.EventTime.UTC().Format(time.RFC3339Nano)
		}
		messages = append(messages, fmt.Sprintf("id=%q type=%q ordering_key=%q biz_key=%q time=%q",
			item.MessageID, item.MessageType, item.OrderingKey, item.BizKey, at))
	}
	return strings.Join(messages, "; ")
}

// A vector that must be refused is refused by every variant that an operator could get in place of the one it names.
func TestSuccessorsRefuse(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		for _, v := range vectorsOf(t, name) {
			if v.Expect != "reject" {
				continue
			}
			variant, _ := p.Variant(cmp.Or(v.text("variant")+v.text("mode"), p.Unnamed))
			for ; variant.ReplacedBy != ""; variant, _ = p.Variant(variant.ReplacedBy) {
				if _, err := v.sourceOf(variant); err != nil || v.check(catalog, p, []string{variant.Name}) != nil {
					continue // the vector is for another variant
				}
				if err := v.check(catalog, p, []string{variant.ReplacedBy}); err != nil {
					t.Errorf("%s, variant %s, vector %q: %v", name, variant.ReplacedBy, v.Name, err)
				}
			}
		}
	}
}

func vectorsOf(t *testing.T, provider string) []Vector {
	vectors, err := Read(filepath.Join("testdata", provider+".json"))
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	return vectors
}
