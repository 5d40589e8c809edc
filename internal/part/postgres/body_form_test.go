package postgres_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// 0.4.7 would send a bare item to a handler that expects a batch. It must still serve all other new handlers.
func TestHandlerOfBatchesIsHiddenFromEarlierReleases(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	stored, err := f.Handler(t.Context(), "books")
	if err != nil {
		t.Fatal(err)
	}

	want := func(hidden bool, provider, variant, settings string) {
		t.Helper()
		f.Exec(t, `UPDATE source SET provider = 'none', variant = '', settings = '{}'`)
		f.Exec(t, `UPDATE handler SET body_form = 'provider', sources = ARRAY(SELECT name FROM source)`)
		f.Exec(t, `UPDATE source SET provider = $1, variant = $2, settings = $3`, provider, variant, settings)
		url := f.Texts(t, `SELECT url FROM handler`)[0]
		if got := strings.HasPrefix(url, strings.Repeat("func:(upgrade)", 6)); got != hidden {
			t.Errorf("with %s, the variant %q and %s, hidden = %t, want %t", provider, variant, settings, got, hidden)
		}
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		for _, variant := range append(p.VariantNames(), "") {
			scheme, _ := catalog.ResignScheme(&inbox.Source{Provider: p.Name, Variant: variant})
			want(scheme.Splits, p.Name, variant, "{}")
		}
	}
	want(false, "gocardless", "", `{"items": {"split": false}}`)
	want(true, "hmac", "", `{"items": {"split": true}}`)

	if h, err := f.Handler(t.Context(), "books"); err != nil || h.URL != stored.URL {
		t.Errorf("this release reads %+v, %v; want the URL %s", h, err, stored.URL)
	}
	f.Exec(t, `UPDATE handler SET body_form = 'item'`)
	if url := f.Texts(t, `SELECT url FROM handler`)[0]; url != stored.URL {
		t.Errorf("with body_form item, earlier releases read the URL %s, want %s", url, stored.URL)
	}
}
