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
	f.Exec(t, `UPDATE handler SET url = $1`, "func:(upgrade)"+stored.URL) // as 0.4.7 writes it back
	if url := f.Texts(t, `SELECT url FROM handler`)[0]; url != strings.Repeat("func:(upgrade)", 6)+stored.URL {
		t.Errorf("after a change by 0.4.7, the URL is %s, want it hidden", url)
	}
	for _, change := range []string{`as_provider = true`, `transform = '{}'`, `body_form = 'item', check_answer = true`} {
		f.Exec(t, `UPDATE handler SET as_provider = false, transform = ''`)
		f.Exec(t, `UPDATE handler SET `+change)
		if url := f.Texts(t, `SELECT url FROM handler`)[0]; url != stored.URL {
			t.Errorf("with %s, 0.4.7 reads the URL %s, want %s", change, url, stored.URL)
		}
	}
}
