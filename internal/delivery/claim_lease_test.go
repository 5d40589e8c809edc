package delivery_test

import (
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/inbox"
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
