package vector_test

import (
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/providers/vector"
)

// TestVectors checks the embedded sheets against every request in testdata.
func TestVectors(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob("testdata/*.json")
	if err != nil {
		t.Fatal(err)
	}
	missing := catalog.Names()
	for _, file := range files {
		vectors, err := vector.Read(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range vectors {
			missing = slices.DeleteFunc(missing, func(name string) bool { return name == v.Provider })
			t.Run(v.Provider+"/"+v.Name, func(t *testing.T) {
				if err := v.Check(catalog); err != nil {
					t.Fatalf("%v; %s", err, v.Why)
				}
				checkOnOtherDates(t, catalog, v)
			})
		}
	}
	// These two depend on the source's settings.
	missing = slices.DeleteFunc(missing, func(name string) bool {
		return name == "hmac" || name == "none" || name == inbox.ProviderQueue
	})
	if len(missing) > 0 {
		t.Errorf("these sheets have no vectors in testdata: %q", missing)
	}
}

// A vector without config.now is checked by the real clock, so its verdict must be the same on any date.
func checkOnOtherDates(t *testing.T, catalog *providers.Catalog, v vector.Vector) {
	t.Helper()
	own := v.Config
	if own["now"] != nil {
		return
	}
	for _, now := range []string{"2000-01-01T00:00:00Z", "2100-01-01T00:00:00Z"} {
		v.Config = map[string]any{"now": now}
		maps.Copy(v.Config, own)
		if err := v.Check(catalog); err != nil {
			t.Errorf("the vector needs config.now, because at %s: %v", now, err)
		}
	}
}
