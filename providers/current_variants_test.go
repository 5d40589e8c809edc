package providers_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// What users see of a sheet names no replaced variant, not even in a note.
func TestReplacedVariantsAreHidden(t *testing.T) {
	t.Parallel()
	catalog := embedded(t)
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		shown, err := json.Marshal(p.Current())
		if err != nil {
			t.Fatal(err)
		}
		_, refusal := catalog.Configure(&inbox.Source{Provider: name, Variant: "unknown"})
		_, choices, _ := strings.Cut(refusal.Error(), "variants are: ")

		for _, v := range p.Variants {
			isListed := slices.Contains(p.Current().VariantNames(), v.Name)
			isOffered := slices.Contains(strings.Split(choices, ", "), v.Name)
			if isCurrent := v.ReplacedBy == ""; isListed != isCurrent || isOffered != isCurrent {
				t.Errorf("%s: %q is listed: %t, and offered by an error: %t", name, v.Name, isListed, isOffered)
			}
			if v.ReplacedBy == "" {
				continue
			}

			// A name such as "events" is also a word, unless it follows "variant".
			before := `[Vv]ariants? ([\w-]+(,| and| or) )*`
			if strings.Contains(v.Name, "-by-") {
				before = `[ "]`
			}
			mention := regexp.MustCompile(before + regexp.QuoteMeta(v.Name) + `[^\w-].{0,40}`)
			if found := mention.FindAll(shown, -1); found != nil {
				t.Errorf("%s names the replaced variant %s: %q", name, v.Name, found)
			}
		}
	}
}

func TestASourceSeesItsOwnVariant(t *testing.T) {
	t.Parallel()
	p, _ := embedded(t).Provider("mercadopago")
	for stored, want := range map[string]string{"": "actions", "actions": "actions", "topics": "topics"} {
		shown := p.CurrentWith(stored)
		own, _ := shown.Variant(want)
		if len(shown.Variants) != len(p.Current().Variants)+1 || own.ReplacedBy != p.Default {
			t.Errorf("CurrentWith(%q) has %q, and %s is replaced by %q", stored, shown.VariantNames(), want, own.ReplacedBy)
		}
	}

	for name, want := range map[string]string{
		"actions": "message_id message_type parent_key event_time", "topics": "parent_key", p.Default: "",
	} {
		if v, _ := p.Variant(name); strings.Join(v.Alters, " ") != want {
			t.Errorf("a change from %s alters %q, want %q", name, v.Alters, want)
		}
	}
}
