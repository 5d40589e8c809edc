package bench

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"
	"time"

	"github.com/inboxd/inboxd/providers"
)

// TestEventGenerator: the events have the size and the ordering keys that docs/benchmarks.md states.
func TestEventGenerator(t *testing.T) {
	t.Parallel()
	const count = 2000
	var (
		generator eventGenerator
		size      int
		keys      = make(map[string]bool)
	)
	for range count {
		body, err := generator.next("evt_1")
		if err != nil {
			t.Fatal(err)
		}
		var event struct {
			ID   string
			Data struct{ Object struct{ ID string } }
		}
		if err := json.Unmarshal(body, &event); err != nil || event.ID != "evt_1" || bytes.Contains(body, []byte("$")) {
			t.Fatalf("%v in the event %s", err, body)
		}
		keys[event.Data.Object.ID] = true
		size += len(body)
	}
	if repeated := count - len(keys); repeated == 0 || repeated > count/20 {
		t.Errorf("%d of %d events repeat an ordering key, want about 1 %%", repeated, count)
	}
	if mean := size / count; mean < 4200 || mean > 4800 {
		t.Errorf("the mean size is %d bytes, want about 4500", mean)
	}
}

// TestOneKey: the updates of one object share a key in the bare variant, and in the default one.
func TestOneKey(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	catalog, err := providers.Embedded()
	must(err)
	for _, variant := range []string{"v1", catalog.DefaultVariant("stripe")} {
		source, err := catalog.Mock("stripe", variant)
		must(err)
		verifier, err := catalog.Configure(source)
		must(err)
		generator := eventGenerator{oneKey: true}
		nextKey := func() string {
			body, err := generator.next(newID())
			must(err)
			request, err := verifier.Sign(providers.Draft{Body: body, Now: time.Now()})
			must(err)
			items, err := verifier.Verify(request)
			must(err)
			return items[0].OrderingKey
		}
		if first, second := nextKey(), nextKey(); first == "" || first != second {
			t.Errorf("the variant %q gives the keys %q and %q, want one", variant, first, second)
		}
	}
}

func TestBareSheetHasNoLookupKeys(t *testing.T) {
	t.Parallel()
	folder, err := writeBareSheet()
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(folder)
	catalog, err := providers.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	stripe, _ := catalog.Provider("stripe")
	for _, v := range stripe.Variants {
		if len(v.LookupKeys) > 0 {
			t.Errorf("the variant %s has the lookup keys %q", v.Name, v.LookupKeys)
		}
	}
}
