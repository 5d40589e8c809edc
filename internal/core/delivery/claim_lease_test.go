package delivery_test

import (
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// A worker that has lost its claim must not keep the next worker's claim from expiring.
func TestExtendLeasesWithStaleToken(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("pulled"))
	stale := f.MustClaim(t, 1)[0]
	f.Expire(t, stale)
	f.MustReclaim(t)
	f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
	current := f.MustClaim(t, 1)[0]

	for _, test := range []struct {
		name     string
		claim    inbox.Claim
		lost     []inbox.DeliveryID
		extended int64
	}{
		{"stale token", stale, []inbox.DeliveryID{stale.DeliveryID}, 0},
		{"current token", current, nil, 1},
	} {
		refs := []inbox.ClaimRef{{DeliveryID: test.claim.DeliveryID, Token: test.claim.Token}}
		lost, err := f.ExtendLeases(t.Context(), refs, 48*time.Hour)
		if err != nil || !slices.Equal(lost, test.lost) {
			t.Errorf("%s: ExtendLeases = %v, %v, want %v", test.name, lost, err, test.lost)
		}
		if n := f.Value(t, `SELECT count(*) FROM delivery WHERE lease_until > now() + '24 hours'`); n != test.extended {
			t.Errorf("%s: %d leases were extended, want %d", test.name, n, test.extended)
		}
	}
}

// A worker reports with its token. A former token must find its own ended claim, and never a later one.
func TestClaimsAreFoundByTheirTokens(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("pulled"))
	released := f.MustClaim(t, 1)[0]
	f.MustRecord(t, storetest.Release(released))
	failed := f.MustClaim(t, 1)[0]
	f.MustRecord(t, storetest.Failed(failed))
	f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
	last := f.MustClaim(t, 1)[0]

	check := func(statusOfLast inbox.Status) {
		t.Helper()
		for token, want := range map[inbox.Token]inbox.Status{
			released.Token: "", failed.Token: inbox.Failed, last.Token: statusOfLast,
		} {
			found, _, err := f.Claims(t.Context(), []inbox.ClaimRef{{DeliveryID: last.DeliveryID, Token: token}})
			if got := found[last.DeliveryID].Status; err != nil || got != want {
				t.Errorf("while the delivery is %s, Claims = %q, %v, want %q", statusOfLast, got, err, want)
			}
		}
	}
	check(inbox.Processing)
	f.MustRecord(t, storetest.Done(last))
	check(inbox.Done)
}

// An insert that has returned an error may have claimed deliveries. Only those are released.
func TestAFailedClaimReleasesOnlyItsOwn(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("in flight"), f.NewMessage("never sent"))
	f.MustClaim(t, 1)
	unknown := f.MustClaim(t, 1)[0]

	again := f.NewMessage("again")
	again.Routes[0].Hold = &inbox.Hold{Owner: storetest.Owner, Token: unknown.Token, Lease: storetest.Lease}
	store := &delivery.Store{Pool: f.DB.Pool()}
	store.ReleaseLater([]inbox.Message{again})
	wants := []inbox.Want{{HandlerID: f.HandlerID, Free: 2, Lease: storetest.Lease}}
	claims, _, err := store.Claim(t.Context(), storetest.Owner, storetest.NewToken(), wants)
	if err != nil || len(claims) != 1 || claims[0].DeliveryID != unknown.DeliveryID {
		t.Errorf("Claim = %v, %v, want only %s", claims, err, unknown.DeliveryID)
	}
}
