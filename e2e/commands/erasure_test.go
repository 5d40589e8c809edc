//go:build system

package commands_test

import (
	"bytes"
	"compress/gzip"
	"encoding/hex"
	"fmt"
	"maps"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

var (
	dumpedTable = regexp.MustCompile(`(?s)\nCOPY public\.([a-z_]+?)(?:_\d{8})? \(.*?\n\\\.`)
	dumpedBytes = regexp.MustCompile(`\\\\x((?:[0-9a-f]{2})+)`)
)

// dumpedTables runs pg_dump, and returns the rows of each table in lower case. It decodes and decompresses bytes.
func dumpedTables(t *testing.T, w *rig.World) map[string]string {
	t.Helper()
	dump, err := exec.CommandContext(t.Context(), "pg_dump", "--data-only", "--dbname", w.URL).Output()
	if err != nil {
		t.Fatalf("pg_dump: %v", err)
	}
	tables := make(map[string]string)
	for _, table := range dumpedTable.FindAllSubmatch(dump, -1) {
		rows := dumpedBytes.ReplaceAllFunc(table[0], func(encoded []byte) []byte {
			decoded, _ := hex.DecodeString(string(encoded[len(`\\x`):]))
			decoded, _ = inbox.DecodeBody(decoded, inbox.MaxUnpacked)
			return decoded
		})
		tables[string(table[1])] += string(bytes.ToLower(rows))
	}
	return tables
}

// dumpedTablesWith returns the tables of a dump whose rows contain the text.
func dumpedTablesWith(t *testing.T, w *rig.World, text string) []string {
	t.Helper()
	tables := dumpedTables(t, w)
	maps.DeleteFunc(tables, func(_, rows string) bool { return !strings.Contains(rows, text) })
	return slices.Sorted(maps.Keys(tables))
}

// TestErasure spreads a marked text over the database as real traffic does, erases it, and searches a dump and the log.
func TestErasure(t *testing.T) {
	t.Parallel()
	installed.Program(t, "pg_dump")
	const marked = "ada.lovelace@example.com"
	var log bytes.Buffer
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Log = zerolog.New(zerolog.SyncWriter(&log)) })
	rig.RegisterShop(t, i)
	books := rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, body []byte) {
		if bytes.Contains(body, []byte("rejected")) {
			w.Header().Set("Inbox-Result", "permanent")
			w.Header().Set("Inbox-Reason", "no account for "+marked)
			http.Error(w, string(body), http.StatusUnprocessableEntity)
		}
	})
	rig.RegisterHandler(t, i, "books", books.URL, map[string]any{"sources": []string{"shop"}})
	quiet := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "crm", quiet.URL,
		map[string]any{"sources": []string{"shop"}, "transform": `{"event": body}`})
	rig.RegisterHandler(t, i, "pager", quiet.URL, map[string]any{
		"sources": []string{inbox.OwnSource}, "message_types": []string{"*", "delivery.parked"},
		"transform": `{"alert": body.text}`,
	})
	post := func(want int, id, body string, header ...string) {
		t.Helper()
		request := rig.ShopRequest(t.Context(), i.Public, id, []byte(body))
		if len(header) > 0 {
			request.Header.Set(header[0], header[1])
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil || response.Body.Close() != nil || response.StatusCode != want {
			t.Fatalf("POST %s = %+v, %v; want %d", id, response, err, want)
		}
	}
	order := func(state string) string { return fmt.Sprintf(`{"state": %q, "email": %q}`, state, marked) }
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	fmt.Fprint(packer, order(strings.Repeat("packed ", 100)))
	if err := packer.Close(); err != nil || bytes.Contains(packed.Bytes(), []byte(marked)) {
		t.Fatalf("the body isn't compressed: %v", err)
	}
	post(200, "single", order("new"))
	post(200, "1", `{"email": "someone@example.org"}`) // its id is the number of the first message
	post(200, "packed", packed.String())
	post(200, "header", `{}`, "X-Customer", strings.ToUpper(marked))
	post(200, "parked", order("rejected"))
	post(200, "single", order("changed"))
	post(401, "forged", order("forged"), "X-Signature", "00")
	settled := func(attempts int) {
		t.Helper()
		rig.Eventually(t, "one delivery is parked, and two requests are in the quarantine", func() bool {
			return w.Count(t, `SELECT count(*) FROM attempt`) == attempts && w.Count(t, `SELECT count(*) FROM delivery`) == 1 &&
				w.Count(t, `SELECT count(*) FROM quarantine`) == 2
		})
	}
	settled(1)
	i.Expect(t, 0, "parked retry --handler books")
	settled(2)
	want := []string{"attempt", "audit", "delivery", "inbox_message", "quarantine", "sent_body"}
	if got := dumpedTablesWith(t, w, marked); !slices.Equal(got, want) {
		t.Fatalf("before the erasure, the text is in the tables %q, want %q", got, want)
	}

	i.Expect(t, 2, "messages erase single", "--reason is required")
	i.Expect(t, 2, "messages erase --reason 4711", "either an id or filter flags")
	i.Say(t, 2, "messages", "erase", "", "--source", "shop", "--reason", "4711")
	i.Say(t, 2, "messages", "erase", "--text", "", "--source", "shop", "--reason", "4711")
	i.Expect(t, 2, "messages erase 1 --reason 4711", "write msg_1 or msg_2")
	i.Expect(t, 2, "messages erase --text "+marked+" --reason for:"+marked, "contains the text to be erased")
	i.Expect(t, 4, "messages erase parked --reason 4711", "delivery to books is parked")
	status, out := rig.RunInTerminal(t, "n\n", "messages", "erase", "single", "--reason", "4711", "--url", i.Admin,
		"--token", i.Token)
	if status != 1 || !strings.Contains(out, "Would erase 1 message") || !strings.Contains(out, "nothing was erased") {
		t.Errorf("after the answer no, the status is %d:\n%s", status, out)
	}
	i.Expect(t, 0, "messages erase single --reason ticket-4711", "Erased 1 message, 1 quarantined request")
	i.Expect(t, 0, "messages timeline single", "message.erase by ", ": ticket-4711")
	i.Expect(t, 0, "messages list", "DONE, erased")
	i.Expect(t, 1, "messages get single --body", "was erased")
	i.Expect(t, 4, "replay single", "was erased")
	i.Expect(t, 4, "deliveries request 1.1", "was erased")
	post(200, "single", order("resent"))

	i.Expect(t, 0, "messages erase --source shop --expression body.email=='"+marked+"' --dry-run",
		"Would erase 1 message, 1 quarantined request", "Would leave 1 message (5)", "The expression failed on 1")
	i.Expect(t, 1, "messages erase --source shop --text "+marked+" --reason 4711", "Not erased: 5.")
	i.Expect(t, 0, "messages erase --source shop --expression body.email=='"+marked+"' --discard-unfinished --reason 4711")
	i.Expect(t, 0, "erasures list", "done")
	i.Expect(t, 0, "audit --action erasure.create", "4711")
	i.Expect(t, 0, "messages get 2 --body", "someone@example.org")
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	if got := dumpedTablesWith(t, w, marked); got != nil || w.Count(t, `SELECT count(search) FROM erasure`) != 0 {
		t.Errorf("after the erasure, the text is in the tables %q, or an erasure has kept its search", got)
	}
	if !strings.Contains(log.String(), "an erasure is done") || strings.Contains(strings.ToLower(log.String()), marked) {
		t.Errorf("the log must report the erasure, but not the text:\n%s", &log)
	}
	if books.Distinct() != 5 {
		t.Errorf("the handler got %d messages, want 5", books.Distinct())
	}
	w.CheckClean(t)
}

// TestErasureIsExact erases one customer by text, one by key and one by expression. Each has a look-alike.
func TestErasureIsExact(t *testing.T) {
	t.Parallel()
	installed.Program(t, "pg_dump")
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{rig.ShopSecret}, "lookup_keys": []string{"{json:email}"},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "items": "json:events",
			"message_id": "{json:id}",
		},
	}, nil)
	sent := 0
	post := func(want int, field, address string) {
		t.Helper()
		sent++
		body := fmt.Appendf(nil, `{"events": [{"id": "evt_%d", %q: %q}]}`, sent, field, address)
		request := rig.ShopRequest(t.Context(), i.Public, "unused", body)
		if want != http.StatusOK {
			request.Header.Set("X-Signature", "00")
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil || response.Body.Close() != nil || response.StatusCode != want {
			t.Fatalf("POST %s = %+v, %v; want %d", body, response, err, want)
		}
	}
	customers := []string{"ann@example.org", "ada@example.org", "eva@example.org"}
	for _, customer := range customers {
		for _, status := range []int{http.StatusOK, http.StatusUnauthorized} {
			post(status, "email", customer)
			post(status, "email", "jo"+customer)
		}
	}
	post(http.StatusUnauthorized, "cc", "ada@example.org")
	i.Quarantined(t, 7)
	number := func(query string) string { return fmt.Sprint(w.Count(t, query)) }
	joann := number(`SELECT id FROM inbox_message WHERE message_id = 'evt_2'`)
	copied := number(`SELECT id FROM quarantine WHERE position('"cc"' IN body) > 0`)

	const (
		byText       = "messages erase --text ann@example.org "
		byKey        = "messages erase --key ada@example.org "
		byExpression = "messages erase --expression body.email=='eva@example.org' "
		partial      = "2 matches in which the text is only a part"
	)
	i.Expect(t, 0, byText+"--dry-run", "Would erase 1 message, 1 quarantined request", "Would leave "+partial)
	i.Expect(t, 0, byText+"--reason 4711", "Not erased: "+partial, "inboxd messages list --messages "+joann+"\n")
	i.Expect(t, 0, "messages list --messages "+joann, "evt_2")

	i.Expect(t, 2, byKey+"--reason for:ada@example.org", "contains the key")
	i.Expect(t, 0, byKey+"--dry-run", "Would erase 1 message, 1 quarantined request", "Would leave 1 quarantined request")
	i.Expect(t, 1, byKey+"--reason 4711", "Not erased: 1 quarantined request", "Quarantined: "+copied+".")
	i.Expect(t, 0, "quarantine get "+copied+" --body", `"cc"`)
	i.Expect(t, 0, "quarantine delete "+copied)
	i.Expect(t, 0, byKey+"--reason 4711")

	i.Expect(t, 2, byExpression+"--reason for:eva@example.org", "contains a value from the expression")
	post(http.StatusUnauthorized, "cc", "eva@example.org")
	i.Quarantined(t, 5)
	copied = number(`SELECT id FROM quarantine WHERE position('"cc"' IN body) > 0`)
	i.Expect(t, 1, byExpression+"--reason 4711", "Not erased: 1 quarantined request", "Quarantined: "+copied+".",
		"the quarantine may have other requests")
	i.Expect(t, 0, "quarantine delete "+copied)
	i.Expect(t, 0, byExpression+"--reason 4711")
	i.Expect(t, 0, "messages erase --expression body.kind=='events' --reason 4711") // every request has that word

	// Each address is left only as the end of its look-alike's.
	dump := dumpedTables(t, w)
	for _, customer := range customers {
		var whole []string
		for _, table := range slices.Sorted(maps.Keys(dump)) {
			other := strings.Count(dump[table], "jo"+customer)
			if strings.Count(dump[table], customer) != other {
				t.Errorf("after the erasure, %s is in the table %s", customer, table)
			}
			if other > 0 {
				whole = append(whole, table)
			}
		}
		if want := []string{"inbox_message", "lookup_value", "quarantine"}; !slices.Equal(whole, want) {
			t.Errorf("jo%s is in the tables %q, want %q", customer, whole, want)
		}
	}
}

// erasureCases are the cases of TestContractOfEveryOperation for erasures. They erase a test event of the source mock.
func erasureCases(t *testing.T, w *rig.OperatorsWorld) {
	t.Helper()
	type identified struct{ ID string }
	type page struct {
		Items []identified
		Next  string
	}
	message := "/messages/" + rig.Read[page](t, w.Must(t, 200, "ListMessages", "/messages?source=mock", "")).Items[0].ID
	w.Must(t, 200, "EraseMessage", message+"/erase", `{"dry_run": true}`)
	w.Must(t, 422, "EraseMessage", message+"/erase", `{"reason": " "}`)
	w.Must(t, 404, "EraseMessage", "/messages/999999/erase", `{"reason": "a test"}`)
	w.Must(t, 409, "EraseMessage", message+"/erase", `{"reason": "a test"}`)
	rig.Eventually(t, "no attempt is in flight, and the message is erased", func() bool {
		const discard = `{"reason": "a test", "note": "n", "discard_unfinished": true}`
		status, _ := w.Do(t, "EraseMessage", message+"/erase", nil, discard)
		return status == 200
	})
	w.Must(t, 200, "GetMessage", message, "")
	w.Must(t, 409, "GetMessageBody", message+"/body", "")

	w.Must(t, 200, "CreateErasure", "/erasures", `{"filter": {"source": "shop"}, "dry_run": true}`)
	w.Must(t, 400, "CreateErasure", "/erasures", `{"filter": {"source": "shop"}, "dry_run": true, "cursor": "x"}`)
	for _, filter := range []string{
		`{}`, `{"text": " a "}`, `{"expression": "1 +"}`, `{"source": "nobody"}`, `{"messages": ["x"]}`,
		`{"status": []}`,
	} {
		w.Must(t, 422, "CreateErasure", "/erasures", `{"reason": "a test", "filter": `+filter+`}`)
	}
	const nothing = `{"reason": "a test", "note": "n", "filter": {"text": "nobody", "status": ["DONE", "FAILED"],
		"source": "shop", "handler": "books", "messages": ["999999"], "from": "2020-01-01T00:00:00Z"}}`
	w.Must(t, 201, "CreateErasure", "/erasures", nothing)
	var erasure string
	rig.Eventually(t, "an erasure is cancelled before it ends", func() bool {
		erasure = "/erasures/" + rig.Read[identified](t, w.Must(t, 201, "CreateErasure", "/erasures", nothing)).ID
		status, _ := w.Do(t, "CancelErasure", erasure+"/cancel", nil, `{"reason": "a test"}`)
		return status == 200
	})
	w.Must(t, 409, "CancelErasure", erasure+"/cancel", "")
	w.Must(t, 404, "CancelErasure", "/erasures/999999/cancel", "")
	w.Must(t, 200, "GetErasure", erasure, "")
	w.Must(t, 404, "GetErasure", "/erasures/999999", "")
	next := rig.Read[page](t, w.Must(t, 200, "ListErasures", "/erasures?limit=1", "")).Next
	w.Must(t, 200, "ListErasures", "/erasures?cursor="+next, "")
}
