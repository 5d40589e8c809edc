package api_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
)

// TestLookUpNamesIndexing: a lookup says which sources may lack older matches, but only of the token's own.
func TestLookUpNamesIndexing(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	for _, source := range []string{"shop", "foreign-bank"} {
		g.must(t, 200, "PATCH", "/api/v1/sources/"+source, `{"lookup_keys": ["{json:order}"]}`)
	}
	found := into[api.FoundList](t, mine.must(t, 200, "GET", "/api/v1/lookup?key=m1", ""))
	if !slices.Equal(found.Indexing, []string{"shop"}) || found.Items[0].Message.Match.In != "message_id" {
		t.Errorf("the lookup has the sources %q and the match %+v, want shop and message_id", found.Indexing,
			found.Items[0].Message.Match)
	}
	p := g.refused(t, api.ProblemInvalid, "PATCH", "/api/v1/sources/shop", `{"lookup_keys": ["{json:a}", "order"]}`)
	if fields(p) != "lookup_keys[1]" {
		t.Errorf("a key without a place is refused for %q, want lookup_keys[1]", fields(p))
	}
}

// TestLookUpSeveralKeys: at any page size, the list has each message with one of the keys once, newest first.
func TestLookUpSeveralKeys(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	g.store(t, "a", "a, b & c", "b", "m9")
	// "order m1" is the business key of m1, so two keys find that message.
	keys := url.Values{"key": {"m1"}, "other_key": {"m9", "foreign-1", "order m1", "a, b & c", "foreign-3", "none", "m1"}}

	for name, c := range map[string]struct {
		as   *gateway
		want []string
	}{
		"an admin":       {g, []string{"m9", "a, b & c", "foreign-3", "foreign-1", "m1"}},
		"a scoped token": {mine, []string{"m9", "a, b & c", "m1"}},
	} {
		for _, limit := range []int{1, 2, 50} {
			var got []string
			for cursor := ""; len(got) <= len(c.want); {
				path := fmt.Sprintf("/api/v1/lookup?%s&limit=%d%s", keys.Encode(), limit, cursor)
				page := into[api.FoundList](t, c.as.must(t, 200, "GET", path, ""))
				for _, found := range page.Items {
					got = append(got, found.Message.Match.Text)
				}
				if page.Next == nil {
					break
				}
				cursor = "&cursor=" + *page.Next
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s finds %q in pages of %d, want %q", name, got, limit, c.want)
			}
		}
	}

	first := into[api.FoundList](t, g.must(t, 200, "GET", "/api/v1/lookup?limit=1&"+keys.Encode(), ""))
	g.refused(t, api.ProblemBadRequest, "GET", "/api/v1/lookup?key=m1&cursor="+*first.Next, "")
}

func TestLookUpAddsRelatedMessages(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	g.store(t, "refund", "other-tenant")
	g.exec(t, `UPDATE inbox_message SET ordering_key = 'pi_1', tenant = nullif(message_id, 'refund')
		WHERE message_id IN ('refund', 'other-tenant')`)
	g.exec(t, `UPDATE inbox_message SET ordering_key = 'pi_1' WHERE message_id IN ('m1', 'm2', 'foreign-1')`)
	check := func(as *gateway, query, want string) api.FoundList {
		t.Helper()
		page := into[api.FoundList](t, as.must(t, 200, "GET", "/api/v1/lookup?"+query, ""))
		var got []string
		for _, f := range page.Related {
			got = append(got, fmt.Sprint(f.Message.MessageID, ":", len(f.Deliveries)))
			if m := f.Message.Match; m.In != "related" || m.Text != "pi_1" {
				t.Errorf("%s is marked with %+v, want related and pi_1", f.Message.MessageID, m)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s adds %q with their numbers of deliveries, want %q", query, got, want)
		}
		return page
	}
	check(g, "key=m1", "refund:2 m2:2")
	check(mine, "key=m1", "refund:1 m2:1")
	check(mine, "key=foreign-1", "")
	check(g, "key=m3", "") // it has no ordering key
	check(g, "key=m1&other_key=m2&limit=1", "refund:2")
	check(g, "key=pi_1&limit=1", "")

	const erasure = `{"dry_run": true, "filter": {"key": ["m1"]}}`
	erased := into[api.ErasureReport](t, g.must(t, 200, "POST", "/api/v1/erasures", erasure))
	if len(erased.Messages) != 1 {
		t.Errorf("the erasure selects %+v, want only the match", erased.Messages)
	}

	var many, newest []string
	for n := range 50 {
		many = append(many, fmt.Sprint("scan", n))
		newest = append(newest, fmt.Sprint("scan", 49-n, ":2"))
	}
	g.store(t, many...)
	g.exec(t, `UPDATE inbox_message SET ordering_key = 'pi_1' WHERE message_id LIKE 'scan%'`)
	if !check(g, "key=m1", strings.Join(newest, " ")).MoreRelated {
		t.Error("the lookup doesn't say that older related messages are missing")
	}

	g.exec(t, `UPDATE source SET provider = 'github', variant = '' WHERE name = 'shop'`) // its key spans a repository
	check(g, "key=m1", "")
}

// TestExportAndErasureSelectTheTimeline has more rows than a page of the lookup, and of the export.
func TestExportAndErasureSelectTheTimeline(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	ids := make([]string, 780)
	for n := range ids {
		ids[n] = fmt.Sprint("m", n)
	}
	numbers := g.store(t, ids...)
	const setKeys = `UPDATE inbox_message SET ordering_key = (ARRAY ['#1001', E'PP 7,\n1002', '1002'])[id % 3 + 1]`
	if _, err := g.pool.Exec(t.Context(), setKeys); err != nil {
		t.Fatal(err)
	}
	// m1 and m4 have the third ordering key, and m2 the first. m7 has the third too, but a plain number doesn't find it.
	keys := []string{"1001", "PP 7,\n1002", "m1", "m2", fmt.Sprint("msg_", numbers[4]), fmt.Sprint(numbers[7])}

	var shown []string
	for query := (url.Values{"key": keys[:1], "other_key": keys[1:]}); ; {
		page := into[api.FoundList](t, g.must(t, 200, "GET", "/api/v1/lookup?"+query.Encode(), ""))
		for _, found := range page.Items {
			shown = append(shown, found.Message.ID)
		}
		if page.Next == nil {
			break
		}
		query.Set("cursor", *page.Next)
	}
	if len(shown) != 522 {
		t.Fatalf("the timeline has %d messages, want two thirds of 780 and two more", len(shown))
	}

	if got := g.exportCSV(t, url.Values{"key": keys}.Encode(), "id"); !slices.Equal(got, shown) {
		t.Errorf("the export has %q, want %q", got, shown)
	}

	list, err := json.Marshal(keys)
	if err != nil {
		t.Fatal(err)
	}
	var erased []string
	for cursor := ""; ; {
		body := fmt.Sprintf(`{"dry_run": true, "filter": {"key": %s}%s}`, list, cursor)
		page := into[api.ErasureReport](t, g.must(t, 200, "POST", "/api/v1/erasures", body))
		for _, m := range page.Messages {
			erased = append(erased, m.ID)
		}
		if page.Next == nil {
			break
		}
		cursor = fmt.Sprintf(`, "cursor": %q`, *page.Next)
	}
	slices.Reverse(erased)
	if !slices.Equal(erased, shown) {
		t.Errorf("the erasure selects %q, want %q", erased, shown)
	}
}

// TestKeysThatSelectNothing: a filter without a usable key is refused, because it would otherwise select all messages.
func TestKeysThatSelectNothing(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	tooMany := `["k"` + strings.Repeat(`, "k"`, 21) + `]`
	for _, keys := range []string{`[]`, `[""]`, `["k", ""]`, tooMany} {
		body := `{"dry_run": true, "filter": {"message_type": "*", "key": ` + keys + `}}`
		p := g.refused(t, api.ProblemInvalid, "POST", "/api/v1/erasures", body)
		if !strings.HasPrefix(fields(p), "filter.key") {
			t.Errorf("the keys %s are refused for %q, want filter.key", keys, fields(p))
		}
	}
	for _, query := range []string{"key=", "key=k&key=", strings.Repeat("key=k&", 22)} {
		p := g.refused(t, api.ProblemInvalid, "GET", "/api/v1/messages?"+query, "")
		if !strings.HasPrefix(fields(p), "key") {
			t.Errorf("the query %s is refused for %q, want key", query, fields(p))
		}
	}
}

// TestLookUpAWebhookID: the id finds its message, unless it is of another installation or beyond the token's reach.
func TestLookUpAWebhookID(t *testing.T) {
	t.Parallel()
	g, mine := twoTenants(t)
	if _, err := g.pool.Exec(t.Context(), `UPDATE snapshot_version SET installation = 'eu'`); err != nil {
		t.Fatal(err)
	}
	find := func(as *gateway, key string) []api.Found {
		return into[api.FoundList](t, as.must(t, 200, "GET", "/api/v1/lookup?key="+url.QueryEscape(key), "")).Items
	}
	own := find(g, "m1")[0].Message.ID
	foreign := find(g, "foreign-1")[0].Message.ID

	for _, key := range []string{"msg_" + own, "msg_eu_" + own, " msg_eu_" + own + "#2 "} {
		found := find(mine, key)
		if len(found) != 1 || found[0].Message.ID != own || found[0].Message.Match.In != "webhook_id" {
			t.Errorf("%q finds %+v, want message %s by its webhook_id", key, found, own)
		}
	}
	for _, key := range []string{own, "msg_us_" + own, "msg_" + foreign, "msg_999999", "msg_9223372036854775807"} {
		if found := find(mine, key); len(found) > 0 {
			t.Errorf("%q finds %+v, want nothing", key, found)
		}
	}
}
