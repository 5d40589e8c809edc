//go:build behavior

package behavior

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

// 0.4.3 knows neither keep_path nor check_answer. It leaves such handlers' deliveries waiting, and keeps the paths of
// the requests that it takes from the spool, also if it quarantines them.
func TestRollbackKeepsPaths(t *testing.T) {
	var (
		before, after = build(t, release043), build(t, *newVersion)
		s             = &shops{T: t, World: rig.NewWorld(t)}
		spool         = []string{"--spool", "file://" + t.TempDir()}
		mu            sync.Mutex
		called        []string
	)
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		mu.Lock()
		defer mu.Unlock()
		called = append(called, r.URL.Path)
	})
	wantCalls := func(want ...string) {
		t.Helper()
		rig.Eventually(t, "the app has answered", func() bool {
			return s.Count(t, `SELECT count(*) FROM outcome`) >= len(want)
		})
		mu.Lock()
		defer mu.Unlock()
		slices.Sort(called)
		if !slices.Equal(called, want) {
			t.Fatalf("the app was called at %q, want %q", called, want)
		}
	}

	s.Program = after
	p := s.serve(spool...)
	p.Expect(t, 0, `sources create shop --provider none --settings {"message_id":"{json:id}"}`)
	p.Expect(t, 0, "handlers create shop --source shop --as-provider --to "+app.URL+"/hook")
	p.Expect(t, 0, "sources change shop --keep-path")
	p.Expect(t, 0, "sources create other --provider none")
	p.Expect(t, 0, "handlers create checks --source other --as-provider --check-answer --to "+app.URL+"/checks")
	p.Expect(t, 0, "handlers create plain --source other --to "+app.URL+"/plain")
	s.Exec(t, `ALTER TABLE inbox_key RENAME TO away`)
	for path := range strings.FieldsSeq("/in/shop/P1 /in/shop/P2 /in/other") {
		r := &providers.Request{Method: http.MethodPost, Path: path, Header: http.Header{}, Body: []byte(`{"id": "1"}`)}
		if status := p.PostSigned(t, r); status != http.StatusOK {
			t.Fatalf("%s got %d", path, status)
		}
	}
	stop(p)
	s.Exec(t, `ALTER TABLE away RENAME TO inbox_key`)

	s.Program = before
	p = s.serve(spool...)
	p.Quarantined(t, 1)
	wantCalls("/plain")
	stop(p)
	if n := s.Count(t, `SELECT count(*) FROM delivery WHERE claim_seq = 0`); n != 2 {
		t.Fatalf("0.4.3 has left %d deliveries alone, want 2", n)
	}

	s.Program = after
	p = s.serve(spool...)
	p.Verify(t, map[string]any{"filter": map[string]any{"refused_for": "different_body"}})
	wantCalls("/checks", "/hook/P1", "/hook/P2", "/plain")
}
