package ledgertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/migrations"
)

// withOldRepair returns a shop in which a repair of message 1 waits, as 0.5.0 creates it.
func withOldRepair(t *testing.T) *shop {
	t.Helper()
	s := newShop(t)
	s.change(`UPDATE handler SET pass_rejected = true, when_parked = 'block', repair_states = true`)
	s.deliver("updated@1 created@0")
	s.must(s.Replay(t.Context(), storetest.Operator, 1, nil))
	s.Exec(t, `
UPDATE delivery SET repair = true, max_retry_count = 0, requested = false;
INSERT INTO repair (id, handler_id, replay_no, source_id, received_at, claim_seq)
SELECT id, handler_id, replay_no, source_id, received_at, claim_seq FROM delivery`)
	return s
}

func (s *shop) migrate() {
	migration, err := migrations.FS.ReadFile("00102_no_repair.sql")
	s.must(nil, err)
	s.Exec(s.t, string(migration))
}

func TestAnOldRepairHoldsUpNothing(t *testing.T) {
	t.Parallel()
	endWith := func(result func(inbox.Claim) inbox.Result) func(*shop) {
		return func(s *shop) { s.MustRecord(s.t, result(s.mustClaim("updated@1"))) }
	}
	for name, end := range map[string]func(*shop){
		"the migration": (*shop).migrate,
		"a release":     endWith(storetest.Release),
		"a failure":     endWith(storetest.Failed),
		"a refusal":     endWith(storetest.Permanent),
		"a claim during the migration, which expires": func(s *shop) {
			c := s.mustClaim("updated@1")
			s.migrate()
			s.mustClaim("") // the key waits for the attempt in flight
			s.Expire(s.t, c)
			s.MustReclaim(s.t)
		},
	} {
		for _, behind := range []string{"", "invoice.paid@2 invoice.paid@3"} {
			t.Run(name+" "+behind, func(t *testing.T) {
				s := withOldRepair(t)
				s.receive(behind)
				end(s)
				s.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'PENDING'`)
				if got := s.accept(); got != behind {
					t.Errorf("the handler got %q, want %q", got, behind)
				}
				s.want("note")
				if left := s.Value(t, `SELECT (SELECT count(*) FROM lane) + (SELECT count(*) FROM attempt)`); left != 0 {
					t.Errorf("%d lanes and failed attempts are left", left)
				}
				s.wantInTimeline("the repair")

				// A receiver may have stored the repair's id.
				s.startRepair(states)
				if replay := s.mustClaim("updated@1"); replay.ReplayNo != 2 || replay.Repair {
					t.Errorf("the operator's replay is %+v, want the number 2 and no repair", replay)
				}
			})
		}
	}
}

func TestTheMigrationTurnsRepairsOff(t *testing.T) {
	s := withOldRepair(t)
	s.migrate()
	if on := s.Value(t, `SELECT count(*) FROM handler WHERE repair_states`); on != 0 {
		t.Errorf("%d handlers still have repair_states", on)
	}
}

func (s *shop) wantInTimeline(text string) {
	s.t.Helper()
	timeline, err := s.Timeline(s.t.Context(), 1)
	s.must(nil, err)
	hasText := func(e inbox.Event) bool { return strings.Contains(e.Detail+e.Actor.Reason, text) }
	if !slices.ContainsFunc(timeline.Events, hasText) {
		s.t.Errorf("the timeline lacks %q: %+v", text, timeline.Events)
	}
}

func TestTheFindingOfAnOldRepairStays(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*shop){
		"until a replay": func(s *shop) {
			s.must(s.Replay(s.t.Context(), storetest.Operator, 3, nil))
			s.accept()
		},
		"until a dismissal": func(s *shop) {
			h := s.snapshots.Current().Handler(s.HandlerID)
			s.must(orderbreak.Dismiss(s.t.Context(), s.DB.Pool(), storetest.Operator, nil, h, time.Time{}))
		},
		"for a week": func(s *shop) {
			s.Exec(s.t, `
UPDATE repair SET broken_at = broken_at - interval '8 days';
UPDATE outcome SET result = 'DISCARDED', claim_token = NULL WHERE id = 3`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := withOldRepair(t)
			s.subscribeAgain()
			s.deliver("updated@5")
			s.Exec(t, `UPDATE repair SET result = 'accepted', ended_at = now(), broken_at = now(), resend = '{3,3}'`)
			s.want("finding")
			s.wantInTimeline("repair: inboxd has sent")

			if advice := s.advise(""); len(advice.Withheld) != 1 || !slices.Equal(advice.Withheld[0].Messages, []int64{3}) {
				t.Errorf("ToResend = %+v, want message 3 withheld", advice)
			}
			end(s)
			s.want("")
		})
	}
}
