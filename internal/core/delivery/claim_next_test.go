package delivery_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestTheNextClaimSurvivesARetry: the statement for a stale result follows the commit, and fails once.
func TestTheNextClaimSurvivesARetry(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	f.KeepOrder(t, inbox.WhenParkedSkip)
	f.MustInsert(t, f.Ordered("first", "a"), f.Ordered("second", "a"), f.Ordered("stale", "b"))
	claims := f.MustClaim(t, 10)
	done := storetest.Done(claims[0])
	stale := storetest.Done(claims[1])
	done.Next = &inbox.Hold{Owner: storetest.Owner, Token: inbox.Token{1}, Lease: storetest.Lease}
	stale.Token = inbox.Token{2}
	f.Exec(t, `
CREATE SEQUENCE tries;
CREATE FUNCTION fail_once() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF nextval('tries') = 1 THEN RAISE deadlock_detected; END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER fail_once BEFORE INSERT ON attempt EXECUTE FUNCTION fail_once()`)
	if got := f.MustRecord(t, done, stale); got[0].Next == nil || !got[1].Stale {
		t.Errorf("the results have the effects %+v", got)
	}
}

func TestAResultClaimsTheNextDelivery(t *testing.T) {
	t.Parallel()
	hold := &inbox.Hold{Owner: storetest.Owner, Token: inbox.Token{1}, Lease: storetest.Lease}
	for name, test := range map[string]struct {
		next              *inbox.Hold
		prepare           string
		claims, noneReady bool
	}{
		"it asks":        {hold, ``, true, true},
		"it doesn't ask": {nil, ``, false, false},
		"nothing waits":  {nil, `DELETE FROM delivery WHERE status = 'WAITING'`, false, true},
		"the next is delayed": {
			hold, `UPDATE delivery SET not_before = now() + '1 h' WHERE status = 'WAITING'`, false, false,
		},
		"its claim is lost": {
			hold, `UPDATE delivery SET claim_token = gen_random_uuid() WHERE status = 'PROCESSING'`, false, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := storetest.New(t)
			f.KeepOrder(t, inbox.WhenParkedSkip)
			stored := f.MustInsert(t, f.Ordered("first", "a"), f.Ordered("second", "a"), f.Ordered("third", "a"))
			done := storetest.Done(f.MustClaim(t, 10)[0])
			done.Next = test.next
			f.Exec(t, test.prepare)
			got := f.MustRecord(t, done)[0]
			if got.Next != nil != test.claims || got.NoneReady != test.noneReady {
				t.Fatalf("the result's effect is %+v", got)
			}
			if !test.claims {
				return
			}
			if others := f.MustClaim(t, 10); got.Next.Message != stored[1].ID || len(others) > 0 {
				t.Errorf("it has claimed %s, and a claim then gets %v", got.Next.DeliveryID, others)
			}
			if next := f.MustRecord(t, storetest.Done(*got.Next))[0]; next.Status != inbox.Done {
				t.Errorf("the result of that claim has the effect %+v", next)
			}
			f.CheckClean(t)
		})
	}
}
