package delivery_test

import (
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestRecordTwoClaimsOfOneDelivery: an instance that has stalled can claim a delivery again before it has recorded the
// result of its expired claim. If both results are in one batch, the old one is still stale.
func TestRecordTwoClaimsOfOneDelivery(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("m1"))
	expired := f.MustClaim(t, 1)[0]
	f.Expire(t, expired)
	f.MustReclaim(t)
	f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
	current := f.MustClaim(t, 1)[0]

	want := []inbox.Recorded{{Stale: true}, {Status: inbox.Done}}
	for _, call := range []string{"first", "repeated"} {
		if got := f.MustRecord(t, storetest.Failed(expired), storetest.Done(current)); !slices.Equal(got, want) {
			t.Errorf("the %s Record = %+v, want %+v", call, got, want)
		}
		if got := f.ReadRow(t, current.DeliveryID); got.Status != "DONE" || got.Stale != 1 {
			t.Errorf("after the %s Record, the delivery is %+v, want DONE with one stale attempt", call, got)
		}
	}
	f.CheckClean(t)
}

// TestAFormerClaimFinishesNoDeliveryInOrder: a handler that detects late arrivals has a statement of its own.
func TestAFormerClaimFinishesNoDeliveryInOrder(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("m1"))
	former := f.MustClaim(t, 1)[0]
	f.MustRecord(t, storetest.Release(former))
	f.MustClaim(t, 1)

	done := storetest.Done(former)
	done.InOrder = inbox.InOrder{Key: "cart 1", EventTime: storetest.Hour(1)}
	recorded := f.MustRecord(t, done)[0]
	if got := f.ReadRow(t, former.DeliveryID); !recorded.Stale || got.Status != "PROCESSING" {
		t.Errorf("Record = %+v, and the delivery is %+v; want a stale result and PROCESSING", recorded, got)
	}
}
