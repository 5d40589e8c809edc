package erasure_test

import (
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Requests with the same id and body but another query are other events, and inboxd may have their only copies.
func TestEraseSparesOtherQueries(t *testing.T) {
	t.Parallel()
	const paid = `{"event":"paid"}`
	for name, named := range map[string]int{"the first": 0, "an accepted one": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			payment := func(number string) *inbox.Message {
				m := withBody(f.NewMessage("m"), paid)
				m.Headers = inbox.NewHeaders(inbox.Notes{Query: "id=" + number, QueryHash: "0" + number}, nil, nil)
				return &m
			}
			ids := []int64{f.MustInsert(t, *payment("101"))[0].ID}
			ids = append(ids, f.MustInsert(t, payment("102").Apart(ids[0]))[0].ID)
			f.deliverAll(t)
			for query, body := range map[string]string{
				"id=103": paid, "": paid, "id=104": "[" + paid + "]", "id=101": `{"event":"changed"}`,
			} {
				err := f.QuarantineDifferent(t.Context(), inbox.Quarantined{
					SourceID: f.SourceID, RefusedFor: inbox.DifferentBody, Query: query, Body: []byte(body),
					Differences: []inbox.Difference{{From: ids[0], MessageID: "m", OwnID: "m~" + query}},
				})
				if err != nil {
					t.Fatal(err)
				}
			}
			f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "no_signature", Query: "id=***", Body: []byte(paid)})

			want := []string{"", "id=101", "id=103", "id=104"}
			if named == 0 {
				want = slices.Delete(want, 1, 2) // another body under the erased message's id
			}
			for range 2 { // the second erasure no longer has the body to compare
				f.erase(t, ids[named], false)
				if got := f.Texts(t, `SELECT query FROM quarantine ORDER BY 1`); !slices.Equal(got, want) {
					t.Errorf("the quarantine has the queries %q, want %q", got, want)
				}
				if got := f.Value(t, `SELECT count(*) FROM erased_message`); got != 1 {
					t.Errorf("%d messages are erased, want 1", got)
				}
			}
		})
	}
}

// With a blank body, the path is all that a request says, so a request with another path is another event.
func TestEraseSparesOtherPaths(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	m := withBody(f.NewMessage("m"), "{}")
	m.Headers = inbox.NewHeaders(inbox.Notes{Path: "/101", QueryHash: "0101"}, nil, nil)
	id := f.MustInsert(t, m)[0].ID
	f.deliverAll(t)
	f.MustQuarantine(t, inbox.Quarantined{
		RefusedFor: "no_signature", Headers: inbox.NewHeaders(inbox.Notes{Path: "/102"}, nil, nil), Body: m.Body,
	})
	f.erase(t, id, false)
	if f.Value(t, `SELECT count(*) FROM quarantine`) != 1 {
		t.Error("the request with another path was removed")
	}
}
