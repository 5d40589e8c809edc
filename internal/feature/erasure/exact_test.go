package erasure_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// planSpared returns the requests that a dry run would delete, and what it would spare.
func (f *fixture) planSpared(t *testing.T, filter inbox.ErasureFilter) (requests []int64, all inbox.Spared) {
	t.Helper()
	for cursor := new(inbox.ErasureCursor); cursor != nil; {
		page, err := f.PlanErasure(t.Context(), filter, true, *cursor)
		if err != nil {
			t.Fatal(err)
		}
		requests = append(requests, page.Quarantined...)
		all.PartialMessages = append(all.PartialMessages, page.PartialMessages...)
		all.PartialRequests = append(all.PartialRequests, page.PartialRequests...)
		all.LeftRequests = append(all.LeftRequests, page.LeftRequests...)
		cursor = page.Next
	}
	return requests, all
}

func (f *fixture) refuse(t *testing.T, body string) int64 {
	t.Helper()
	return f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "signature_mismatch", Body: []byte(body)})
}

func TestErasureSparesLongerWords(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	inQuery := f.NewMessage("query")
	inQuery.Headers = inbox.NewHeaders(inbox.Notes{Query: "text=Hello+" + customer}, nil, nil)
	stored := f.MustInsert(t, f.personal("ada"), inQuery,
		withBody(f.NewMessage("nada"), `{"email": "n`+customer+`"}`),
		withBody(f.NewMessage("both"), `{"to": "n`+customer+`", "text": "from\n`+customer+`"}`))
	own := f.refuse(t, `{"email": "`+customer+`"}`)
	other := f.refuse(t, `{"email": "`+customer+`.au"}`)
	filter := inbox.ErasureFilter{Text: customer}
	want := inbox.Spared{PartialMessages: []int64{stored[2].ID}, PartialRequests: []int64{other}}

	if requests, got := f.planSpared(t, filter); !slices.Equal(requests, []int64{own}) || !reflect.DeepEqual(got, want) {
		t.Errorf("the dry run deletes the requests %v and spares %+v, want %d and %+v", requests, got, own, want)
	}
	e := f.runErasure(t, f.createErasure(t, filter, true))
	if fmt.Sprint(e.Spared) != fmt.Sprint(want) || e.PartialMatches != 2 || e.Quarantined != 1 {
		t.Errorf("the erasure is %+v, want it to spare %+v", e, want)
	}
	if got := f.erasedIDs(t); got != "ada query both" {
		t.Errorf("erased %q, want all but nada", got)
	}
}

// TestErasureReadsTheKeysOfRequests has a source that splits its requests, and has lost its secrets.
func TestErasureReadsTheKeysOfRequests(t *testing.T) {
	t.Parallel()
	const settings = `{"signature": {"in": "header:X-Signature"}, "items": "json:events",
		"message_id": "{json:id}", "message_type": "{json:type}", "ordering_key": "{json:order}",
		"biz_key": {"types": ["*"], "from": "{json:payment}"}}`
	key := inbox.JoinKeys([]string{"nobody", customer})
	idAsKey := inbox.JoinKeys([]string{"#evt_1"})
	bodies := map[string]string{
		"keyed": `{"events": [{"id": "other"}, {"id": "evt_1", "type": "paid", "email": "Ada@Example.com",
			"order": "o_1", "payment": "p_1", "shop": "s_1"}]}`,
		"mentioned":  `{"events": [{"id": "evt_2", "text": "ask ada@example.com about evt_1, o_1, p_1 and s_1"}]}`,
		"malformed":  `{"events": [{"email": "ada@example.com", "text": "evt_1 o_1 p_1 s_1`,
		"look-alike": `{"events": [{"id": "evt_11", "email": "nada@example.com", "text": "o_11 p_11 s_11"}]}`,
		"unrelated":  `{"events": [{"id": "evt_3", "email": "grace@example.com"}]}`,
	}
	for name, c := range map[string]struct {
		filter        inbox.Filter
		text          string
		deleted, left string
	}{
		"a lookup key":        {inbox.Filter{Key: key}, "", "[keyed]", "[malformed mentioned]"},
		"a lookup of an id":   {inbox.Filter{Key: idAsKey}, "", "[keyed]", "[malformed mentioned]"},
		"an id":               {inbox.Filter{MessageID: "evt_1"}, "", "[keyed]", "[malformed mentioned]"},
		"an ordering key":     {inbox.Filter{OrderingKey: "o_1"}, "", "[keyed]", "[malformed mentioned]"},
		"a business key":      {inbox.Filter{BizKey: "p_1"}, "", "[keyed]", "[malformed mentioned]"},
		"a tenant":            {inbox.Filter{Tenant: "s_1"}, "", "[keyed]", "[malformed mentioned]"},
		"a key and a status":  {inbox.Filter{Key: key, Status: inbox.Done}, "", "[]", "[keyed malformed mentioned]"},
		"a text and a status": {inbox.Filter{Status: inbox.Done}, customer, "[]", "[keyed malformed mentioned]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.Exec(t, `UPDATE source SET provider = 'hmac', settings = $2, lookup_keys = '{"{lower:json:email}"}',
				tenant_key = '{json:shop}' WHERE id = $1`, f.SourceID, settings)
			f.Exec(t, `UPDATE lookup_indexing SET finished_at = now()`)
			names := make(map[int64]string)
			for name, body := range bodies {
				names[f.refuse(t, body)] = name
			}
			named := func(ids []int64) string {
				var list []string
				for _, id := range ids {
					list = append(list, names[id])
				}
				slices.Sort(list)
				return fmt.Sprint(list)
			}

			filter := inbox.ErasureFilter{Filter: c.filter, Text: c.text}
			deleted, planned := f.planSpared(t, filter)
			e := f.runErasure(t, f.createErasure(t, filter, true))
			for _, got := range []inbox.Spared{planned, e.Spared} {
				if named(got.LeftRequests) != c.left || named(got.PartialRequests) != "[look-alike]" {
					t.Errorf("left %s and the partial %s, want %s and the look-alike", named(got.LeftRequests),
						named(got.PartialRequests), c.left)
				}
			}
			kept := f.Value(t, `SELECT count(*) FROM quarantine`)
			if named(deleted) != c.deleted || int(kept) != len(bodies)-len(deleted) {
				t.Errorf("the dry run deletes %s, want %s; %d requests are kept", named(deleted), c.deleted, kept)
			}
		})
	}
}

func TestErasureByKeyWaitsForIndexing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	m := f.MustInsert(t, f.personal("a"))[0].ID
	f.Exec(t, `UPDATE source SET lookup_keys = '{"{json:email}"}' WHERE id = $1`, f.SourceID)
	id := f.createErasure(t, inbox.ErasureFilter{Key: inbox.JoinKeys([]string{customer})}, true)
	for range 5 { // more steps than this database needs
		if e, err := f.AdvanceErasure(t.Context(), id); err != nil || e.Status != inbox.JobRunning {
			t.Fatalf("AdvanceErasure = %+v, %v, want it to wait", e, err)
		}
	}

	f.Exec(t, `INSERT INTO lookup_value (id, received_at, source_id, value, lookup_key)
		SELECT id, received_at, source_id, $2, '{json:email}' FROM inbox_message WHERE id = $1`, m, customer)
	f.Exec(t, `UPDATE lookup_indexing SET finished_at = now()`)
	f.runErasure(t, id)
	f.wantCustomerIn(t)
}

// The quarantine is searched first, so a request can be reported before it is deleted as the copy of a message.
func TestDeletedCopyIsNotLeft(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	m := f.personal("a")
	m.OrderingKey = customer
	f.MustInsert(t, m)
	f.refuse(t, string(m.Body))

	e := f.runErasure(t, f.createErasure(t, inbox.ErasureFilter{OrderingKey: customer}, true))
	if e.Quarantined != 1 || len(e.LeftRequests) != 0 {
		t.Errorf("the erasure is %+v, want 1 request deleted and none left", e)
	}
}

func TestExceptedMessageStays(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	first := f.MustInsert(t, f.personal("a"), f.personal("b"))[0].ID
	changed := withBody(f.personal("a"), customer)
	relative := f.MustInsert(t, changed.Apart(first))[0].ID
	f.refuse(t, "{"+customer)

	filter := inbox.ErasureFilter{Except: []int64{relative}, Text: customer}
	e := f.runErasure(t, f.createErasure(t, filter, true))
	if got := f.erasedIDs(t); got != "a b" || e.Quarantined != 1 {
		t.Errorf("erased %q and %d requests, want a, b and 1", got, e.Quarantined)
	}
}

// 0.5.0 fails a job or an erasure whose filter has a key that it doesn't know.
func TestEarlierLeaderFailsAnExactErasure(t *testing.T) {
	t.Parallel()
	const unknown = `SELECT count(*) FROM erasure, jsonb_object_keys(filter) AS k WHERE id = $1 AND k <> ALL ($2::text[])`
	known := []string{
		"Status", "Also", "SourceID", "HandlerID", "MessageType", "MessageID", "BizKey", "OrderingKey", "From", "To",
		"Messages", "Within", "OldestFirst", "ErrorClass", "ResponseStatus", "LastClass", "LastResponseStatus", "Missed",
		"DeliveredFrom", "DeliveredTo", "NoNotices", "Tenant", "Bound",
	}
	f := newFixture(t)
	for name, filter := range map[string]inbox.ErasureFilter{
		"text":         {Text: customer},
		"expression":   {Expression: "true"},
		"key":          {Key: inbox.JoinKeys([]string{customer})},
		"ordering key": {OrderingKey: customer},
		"except":       {SourceID: f.SourceID, Except: []int64{1}},
		"source":       {SourceID: f.SourceID},
	} {
		keys := f.Value(t, unknown, f.createErasure(t, filter, false), known)
		if (keys == 0) != (name == "source") {
			t.Errorf("an erasure by %s has %d new keys", name, keys)
		}
	}
}
