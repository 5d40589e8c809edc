//go:build system

package commands_test

import (
	"bytes"
	"net/http"
	"path/filepath"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/program"
)

// TestArchive: a message past its days leaves the database and comes back from the archive, to its handler, byte for
// byte.
func TestArchive(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	var (
		mu  sync.Mutex
		got [][]byte
	)
	books := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		if path := r.Header.Get("Inbox-Path"); path != "/P1" {
			t.Errorf("the handler got the path %q", path)
		}
		mu.Lock()
		defer mu.Unlock()
		got = append(got, body)
	})
	received := func(n int) bool { mu.Lock(); defer mu.Unlock(); return len(got) == n }
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", books.URL, nil)
	body := []byte("{\"name\": \"J\xe9r\u00f4me\"}\r\n\x00")
	i.Expect(t, 0, "sources change shop --keep-path")
	request := rig.ShopRequest(t.Context(), i.Public, "old", body)
	request.URL.Path += "/P1"
	answer, err := http.DefaultClient.Do(request)
	if err != nil || answer.Body.Close() != nil || answer.StatusCode != http.StatusOK {
		t.Fatal(answer, err)
	}
	rig.Eventually(t, "it is delivered", func() bool {
		return received(1) && w.Count(t, `SELECT count(*) FROM outcome`) == 1
	})
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}

	w.Exec(t, `SELECT make_partition(p, (now() AT TIME ZONE 'UTC')::date - d) FROM unnest(ARRAY ['inbox_message',
	       'outcome']) AS p, generate_series(40, 41) AS d`)
	for _, change := range []string{
		`UPDATE inbox_message SET received_at = received_at - interval '40 days'`,
		`UPDATE inbox_key SET received_at = received_at - interval '40 days'`,
		`UPDATE outcome SET received_at = received_at - interval '40 days', finished_at = finished_at - interval '40 days'`,
		`UPDATE source SET created_at = created_at - interval '40 days'`,
	} {
		w.Exec(t, change)
	}
	var day string
	if err := w.Pool.QueryRow(t.Context(),
		`SELECT to_char(received_at AT TIME ZONE 'UTC', 'YYYY-MM-DD') FROM inbox_message`).Scan(&day); err != nil {
		t.Fatal(err)
	}
	place := "file://" + filepath.ToSlash(t.TempDir())
	i = w.Start(t, func(cfg *gateway.Config) { cfg.Settings.Archive = place })
	rig.Eventually(t, "all that is past its days is gone", func() bool {
		return w.Count(t, `SELECT count(*) FROM pg_class WHERE relkind = 'r' AND relname ~ '_[0-9]{8}$'
		  AND to_date(right(relname, 8), 'YYYYMMDD') < current_date - 35`) == 0
	})

	command := func(want int, args ...string) string {
		t.Helper()
		var out bytes.Buffer
		if status := program.Run(t.Context(), append([]string{"archive"}, args...), &out, &out, nil); status != want {
			t.Fatalf("inboxd archive %v = %d, want %d: %s", args, status, want, &out)
		}
		return out.String()
	}
	if out := command(0, "list", "--archive", place); !bytes.Contains([]byte(out), []byte(day+"  1 ")) {
		t.Errorf("the archive has\n%s", out)
	}
	database := []string{"--archive", place, "--database-url", w.URL}
	command(1, append([]string{"restore", day, "--message", "other"}, database...)...)
	command(0, append([]string{"replay", day, "--message", "old", "--source", "shop", "--to-handler", "books", "--wait"},
		database...)...)
	if w.Count(t, `SELECT count(*) FROM audit WHERE after -> 'filter' ->> 'source' = 'shop'
		AND after ->> 'to_handler' = 'books'`) != 1 {
		t.Error("the audit log doesn't show the source and the handler of the replay")
	}
	if !received(2) {
		t.Fatal("--wait ended before it was delivered again")
	}
	if !bytes.Equal(got[1], body) {
		t.Errorf("the handler got %q from the archive, want %q", got[1], body)
	}
	rig.Eventually(t, "that is recorded", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })

	rig.RegisterHandler(t, i, "ledger", books.URL, nil)
	i.Expect(t, 0, "replay old --to-handler ledger --wait")
	rig.WantTexts(t, "a replay to both handlers", command(1, append([]string{"replay", day}, database...)...),
		"1 to books, 1 to ledger", "--all-handlers")
	command(0, append([]string{"replay", day, "--all-handlers", "--wait"}, database...)...)
	w.CheckClean(t)
}
