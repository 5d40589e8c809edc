package erasure_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/core/counted"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// count runs a dry run until it has at least so many messages or ends, and returns its selection.
func (f *fixture) count(t *testing.T, filter inbox.ErasureFilter, discard bool, enough int) string {
	t.Helper()
	var pages []string
	for cursor := new(inbox.ErasureCursor); cursor != nil && enough > 0; {
		page, err := f.PlanErasure(t.Context(), filter, discard, *cursor)
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, page.Selection)
		enough -= len(page.Messages)
		cursor = page.Next
	}
	return strings.Join(pages, ",")
}

func (f *fixture) confirm(t *testing.T, filter inbox.ErasureFilter, discard bool, selection string) inbox.Erasure {
	t.Helper()
	e := inbox.Erasure{Filter: filter, Discard: discard, Selection: selection}
	if err := f.CreateErasure(t.Context(), privacyOfficer, &e); err != nil {
		t.Fatal(err)
	}
	return f.runErasure(t, e.ID)
}

func TestBoundErasure(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	slow := f.MustInsert(t, f.personal("slow"))[0].ID
	inFlight := f.MustClaim(t, 1)[0]
	replayed := f.MustInsert(t, f.personal("replayed"), f.personal("counted"))[0].ID
	f.deliverAll(t)
	f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "malformed_body", Body: []byte("{" + customer)})
	filter := inbox.ErasureFilter{Text: customer}
	selection := f.count(t, filter, true, 100)

	// The dry run has promised to leave the first message, and to discard no delivery.
	f.MustRecord(t, storetest.Done(inFlight))
	later := f.MustInsert(t, f.personal("later"))[0].ID
	f.deliverAll(t)
	if _, err := f.Replay(t.Context(), storetest.Operator, replayed, nil); err != nil {
		t.Fatal(err)
	}
	f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "malformed_body", Body: []byte("[" + customer)})

	e := f.confirm(t, filter, true, selection)
	if got := f.erasedIDs(t); got != "counted" || e.Quarantined != 1 || e.Discarded != 0 {
		t.Errorf("%q is erased by %+v, want one message and one request", got, e)
	}
	if want := []int64{slow, replayed, later}; e.NewMatches != 4 || e.Skipped != 1 || !slices.Equal(e.NewMessages, want) {
		t.Errorf("the erasure is %+v, want one skipped, and a request and the messages %v as new matches", e, want)
	}

	// An earlier release doesn't know this key, and so refuses the erasure instead of taking all matches.
	if f.Value(t, `SELECT count(*) FROM erasure WHERE filter @> '{"Bound": true}'`) != 1 {
		t.Error("the erasure's filter doesn't say that it is bound")
	}
}

// TestLargeSelectionCountsEachSkippedMessageOnce has its two messages on either side of the end of a page.
func TestLargeSelectionCountsEachSkippedMessageOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	stored := f.MustInsert(t, f.personal("first"), f.personal("second"))
	f.deliverAll(t)

	set := counted.Set{Action: counted.Erase}
	for i := range int64(19_999) {
		set.Items = append(set.Items, counted.Item{ID: -1 - i})
	}
	for _, m := range stored {
		set.Items = append(set.Items, counted.Item{ID: m.ID}, counted.Item{ID: m.ID, Handler: 1})
	}

	if e := f.confirm(t, inbox.ErasureFilter{Text: "in no message"}, false, set.String()); e.Skipped != 2 {
		t.Errorf("the erasure has skipped %d messages, want 2", e.Skipped)
	}
}

func TestBoundErasureAfterAtLeast(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var batch []inbox.Message
	for n := range 250 {
		batch = append(batch, f.personal(fmt.Sprint("m", n)))
	}
	f.MustInsert(t, batch...)
	filter := inbox.ErasureFilter{Text: customer}
	selection := f.count(t, filter, true, 1)

	later := f.MustInsert(t, f.personal("later"))[0].ID
	if e := f.confirm(t, filter, true, selection); e.Erased != 250 || !slices.Equal(e.NewMessages, []int64{later}) {
		t.Errorf("the erasure is %+v, want 250 erased, and message %d as a new match", e, later)
	}
}

// TestEraseMessageAsksAgain: a copy of the message reaches the quarantine after the dry run.
func TestEraseMessageAsksAgain(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	m := f.personal("a")
	id := f.MustInsert(t, m)[0].ID
	f.deliverAll(t)
	count := func() *counted.Set {
		plan, err := f.PlanEraseMessage(t.Context(), id, false)
		set, malformed := counted.Parse(counted.Erase, plan.Selection)
		if err != nil || malformed != nil {
			t.Fatal(err, malformed)
		}
		return set
	}
	confirmed := count()
	f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "signature_mismatch", Body: m.Body})

	if _, err := f.EraseMessage(t.Context(), privacyOfficer, id, false, confirmed); !errors.Is(err, inbox.ErrConflict) {
		t.Errorf("EraseMessage = %v, want a conflict", err)
	}
	f.wantCustomerIn(t, "inbox_message", "quarantine")
	if _, err := f.EraseMessage(t.Context(), privacyOfficer, id, false, count()); err != nil {
		t.Errorf("after a new dry run, EraseMessage = %v", err)
	}
	f.wantCustomerIn(t)
}
