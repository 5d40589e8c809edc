package api_test

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"encoding/csv"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spreadsheet"
	"github.com/inboxd/inboxd/providers/keys"
)

// exportCSV returns the named columns of each row, separated by |.
func (g *gateway) exportCSV(t *testing.T, query string, columns ...string) (rows []string) {
	t.Helper()
	response := g.must(t, 200, "GET", "/api/v1/export/messages?format=csv&"+query, "")
	text, hasMark := strings.CutPrefix(response.text, "\ufeff")
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || !hasMark {
		t.Fatalf("the export %q has no byte order mark, or isn't CSV: %v", text, err)
	}
	for _, record := range records[1:] {
		var cells []string
		for _, column := range columns {
			cells = append(cells, record[slices.Index(records[0], column)])
		}
		rows = append(rows, strings.Join(cells, "|"))
	}
	return rows
}

func TestCSVHasTheRowsOfTheList(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	for _, as := range []*gateway{g, mine} {
		for _, query := range []string{
			"", "status=DONE", "handler=books&status=MANUAL_REQUIRED", "text=m2", "message_id=none",
		} {
			var want []string
			for _, m := range into[api.MessageList](t, as.must(t, 200, "GET", "/api/v1/messages?"+query, "")).Items {
				want = append(want, m.ID)
			}
			if got := as.exportCSV(t, query, "id"); !slices.Equal(got, want) {
				t.Errorf("with %q the export has the messages %q, want %q", query, got, want)
			}
		}
	}
}

func TestCSVHasTheStatusesOfTheList(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	check := func(as *gateway, query, want string) {
		t.Helper()
		if got := as.exportCSV(t, "message_id=m1&"+query, "status", "deliveries"); !slices.Equal(got, []string{want}) {
			t.Errorf("with %q the export has %q, want %q", query, got, want)
		}
	}
	check(g, "", "MANUAL_REQUIRED|DONE foreign-all, MANUAL_REQUIRED books")
	check(g, "handler=foreign-all", "DONE|DONE foreign-all")
	check(mine, "", "MANUAL_REQUIRED|MANUAL_REQUIRED books")

	const parkedAtBooks = "/api/v1/deliveries?handler=books&status=MANUAL_REQUIRED"
	parked := into[api.DeliveryList](t, g.must(t, 200, "GET", parkedAtBooks, ""))
	d := parked.Items[0]
	discard := fmt.Sprintf(`{"reason": "fraud", "claim_seq": %d}`, d.ClaimSeq)
	g.must(t, 200, "POST", "/api/v1/deliveries/"+d.ID+"/discard", discard)
	check(g, "", "PARTLY_DISCARDED|DONE foreign-all, DISCARDED books")
	check(g, "handler=books", "DISCARDED|DISCARDED books")
	check(mine, "", "DISCARDED|DISCARDED books")
}

// exec runs a statement that must succeed.
func (g *gateway) exec(t *testing.T, statement string, args ...any) {
	t.Helper()
	if _, err := g.pool.Exec(t.Context(), statement, args...); err != nil {
		t.Fatal(err)
	}
}

// TestCSVOfAnIncident: m1 has failed at books, and m2 at foreign-all. books has first accepted m2 with 202.
func TestCSVOfAnIncident(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	g.exec(t, `UPDATE outcome SET response_status = 202 WHERE id::text = $1`, g.numbers(t)["m2"])
	retry, _ := g.mustRunJob(t, `{"action": "retry", "filter": {"handler": "books"}}`)
	g.run(t, "books", inbox.VerdictDone)

	times := []string{"first_failed_at", "first_accepted_at"}
	firsts := g.exportCSV(t, "handler=books", times...)
	if len(firsts) != 2 || len(firsts[0]) != 28 || len(firsts[1]) != 55 || firsts[1][:27] >= firsts[1][28:] {
		t.Fatalf("the times are %q, want an acceptance for m2, and a failure before the acceptance for m1", firsts)
	}

	const replayAll = `{"action": "replay", "filter": {"handler": "books", "status": "DONE"}}`
	replay, _ := mine.mustRunJob(t, replayAll)
	g.run(t, "books", inbox.VerdictPermanent)
	g.mustRunJob(t, `{"action": "retry", "filter": {"handler": "books"}}`)
	g.run(t, "books", inbox.VerdictDone)
	g.mustRunJob(t, replayAll)
	g.run(t, "books", inbox.VerdictDone)
	if got := g.exportCSV(t, "job="+retry.ID, times...); !slices.Equal(got, firsts[1:]) {
		t.Errorf("after two replays the times are %q, want %q", got, firsts[1:])
	}

	const m1, m2 = "'m1|DONE|DONE books|'answered 500", "'m2|DONE|DONE books|'answered 500"
	for _, c := range []struct {
		as    *gateway
		query string
		want  []string
	}{
		{g, "job=" + retry.ID, []string{m1}},
		{g, "job=" + retry.ID + "&message_id=m2", nil},
		{g, "job=" + retry.ID + "&text=m", []string{m1}},
		{g, "job=" + retry.ID + "&handler=foreign-all", nil},
		{g, "job=" + replay.ID + "&status=DONE", []string{m2, m1}},
		{mine, "job=" + replay.ID, []string{m2, m1}},
		{g, "response_status=202", []string{m2}},
		{g, "response_status=503", nil},
		{mine, "response_status=500", []string{m2, m1}},
		{g, "response_status=500&source=shop", []string{
			"'m2|MANUAL_REQUIRED|MANUAL_REQUIRED foreign-all, DONE books|'answered 500 (foreign-all), answered 500 (books)",
			m1,
		}},
	} {
		got := c.as.exportCSV(t, c.query, "message_id", "status", "deliveries", "first_failure")
		listed := into[api.MessageList](t, c.as.must(t, 200, "GET", "/api/v1/messages?"+c.query, "")).Items
		if !slices.Equal(got, c.want) || len(listed) != len(c.want) {
			t.Errorf("with %s the list has %d messages and the export %q, want %q", c.query, len(listed), got, c.want)
		}
	}
	mine.refused(t, api.ProblemInvalid, "GET", "/api/v1/export/messages?job="+retry.ID, "")

	running := into[api.Job](t, g.must(t, 201, "POST", "/api/v1/jobs", replayAll))
	g.refused(t, api.ProblemConflict, "GET", "/api/v1/export/messages?job="+running.ID, "")
}

func TestCSVHasFieldsAndLookupValues(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", `{"name": "shop", "provider": "hmac", "secrets": ["`+planted+`"],
		"settings": {"signature": {"in": "header:X-Proof"}, "message_id": "{json:id}"}}`)
	number := g.store(t, "m1")[0]
	long := strings.Repeat("x", 600)
	g.exec(t, `UPDATE inbox_message SET body = $1, headers = $2`,
		[]byte(`{"due": 1099, "paid": 1099, "name": "=1+1", "long": "`+long+`"}`),
		[]byte("X-Proof: "+planted+"\r\n"))
	g.exec(t, `INSERT INTO lookup_value SELECT id, received_at, source_id, v, v
		FROM inbox_message, unnest('{=1042, cus_1}'::text[]) AS v`)

	templates := []string{
		"{json:due}", "{json:paid}", "{json:name}", "{json:long}", "{json:none}", "{header:X-Proof}", "{payload:a}",
	}
	columns := []string{"lookup_values"}
	for _, template := range templates {
		columns = append(columns, "'"+template)
	}
	check := func(want string) {
		t.Helper()
		if got := g.exportCSV(t, url.Values{"field": templates}.Encode(), columns...); !slices.Equal(got, []string{want}) {
			t.Errorf("the export has %q, want %q", got, want)
		}
	}
	check("'=1042, cus_1|1099|1099|'=1+1|" + long + "|||")
	g.must(t, 200, "POST", fmt.Sprintf("/api/v1/messages/%d/erase", number), `{"reason": "asked"}`)
	check("|||||||")

	for _, query := range []string{
		"field={json:due}", "format=csv&field=due", "format=csv&field={json:due", "format=csv&field={secret:secret}",
		"format=csv&field={header:Authorization}",
	} {
		if p := g.refused(t, api.ProblemInvalid, "GET", "/api/v1/export/messages?"+query, ""); fields(p) != "field" {
			t.Errorf("%s is refused for %q, want field", query, fields(p))
		}
	}
}

func TestCSVDecryptsOnlyForAnAdmin(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	const key, nonce = "0123456789abcdef0123456789abcdef", "0123456789ab"
	g.must(t, 201, "POST", "/api/v1/sources", fmt.Sprintf(
		`{"name": "shop", "provider": "wechatpay", "secrets": [%q, "apiv3_key=%s"]}`, keys.Mock(keys.RS256), key))
	g.store(t, "m1")

	block, err := aes.NewCipher([]byte(key))
	if err != nil {
		t.Fatal(err)
	}
	gcm, err := cipher.NewGCM(block)
	if err != nil {
		t.Fatal(err)
	}
	sealed := base64.StdEncoding.EncodeToString(gcm.Seal(nil, []byte(nonce), []byte(`{"payer": "ada"}`), nil))
	g.exec(t, `UPDATE inbox_message SET body = $1`,
		fmt.Appendf(nil, `{"resource": {"algorithm": "AEAD_AES_256_GCM", "nonce": %q, "ciphertext": %q}}`, nonce, sealed))

	operate := g.as(t, inbox.OperatorToken{Name: "operate", Role: inbox.RoleOperate, Scope: inbox.Everything()})
	for as, want := range map[*gateway]string{g: "ada", operate: ""} {
		if got := as.exportCSV(t, "field={opened:payer}", "'{opened:payer}"); !slices.Equal(got, []string{want}) {
			t.Errorf("the export has %q, want %q", got, want)
		}
	}
}

func TestCSVKeepsWhatSendersChoseAsText(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.store(t, "=1")
	const change = `UPDATE inbox_message SET (message_type, biz_key, ordering_key, tenant, content_type) =
		('=2', '=3', '=4', '=5', '=6')`
	if _, err := g.pool.Exec(t.Context(), change); err != nil {
		t.Fatal(err)
	}
	got := g.exportCSV(t, "", "message_id", "message_type", "biz_key", "ordering_key", "tenant", "content_type")
	if want := []string{"'=1|'=2|'=3|'=4|'=5|'=6"}; !slices.Equal(got, want) {
		t.Errorf("the export has %q, want %q", got, want)
	}
}

func TestCSVSaysThatItBrokeOff(t *testing.T) {
	t.Parallel()
	text, err := exportWhileRevoked(t, "format=csv")
	rows, isMarked := strings.CutSuffix(string(text), spreadsheet.IncompleteRow)
	if lines := strings.Count(rows, "\n"); err == nil || !isMarked || lines != 501 {
		t.Errorf("the export has %d lines, the mark: %t, and the error %v; want a page, the mark and an error",
			lines, isMarked, err)
	}
}
