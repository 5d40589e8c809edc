//go:build system

package sources_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestAnEventArrivesOnceInEachAPIVersion(t *testing.T) {
	t.Parallel()
	const own = ` --settings {"ordering_key":"{json:id}"}`
	for name, stored := range map[string]bool{"after connect": false, "after the finding's commands": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newConnectedShop(t, own)
			if stored {
				s.Expect(t, 0, `sources change shop --settings {"ordering_key":"{json:id}","duplicate":false}`)
			}
			send := func(pending int, versions ...string) {
				for _, version := range versions {
					body := fmt.Appendf(nil, `{"id": "evt_1", "type": "payment_intent.succeeded", "api_version": %q,
						"pending_webhooks": %d, "data": {"object": {"id": "pi_1"}}}`, version, pending)
					status, _ := rig.PostStripe(t, s.Instance, "shop?version="+version, shopsSecret, body)
					if status != http.StatusOK {
						t.Fatalf("version %s got %d", version, status)
					}
				}
			}
			send(2, "old", "new")
			if stored {
				f := s.Finding(t, "different_bodies")
				if strings.Contains(fmt.Sprint(f.Commands), "--ignore") {
					t.Errorf("the finding's commands ignore the other version: %+v", f)
				}
				if !strings.Contains(fmt.Sprint(f.Actions), "This is intended") {
					t.Errorf("the finding can't be declared intended: %+v", f)
				}
				for _, command := range f.Commands {
					s.Shell(t, command)
				}
			}
			s.wantDelivered(t, 2)
			send(1, "new", "old") // retries
			s.post(t, []byte(`{"id": "evt_1", "type": "payment_intent.succeeded", "api_version": "new"}`), http.StatusOK)
			s.wantDelivered(t, 2)
			if n := s.world.Count(t, `SELECT count(*) FROM quarantine`); n != 1 {
				t.Errorf("%d requests are quarantined, want only the other body of a known version", n)
			}
			if n := s.world.Count(t, `SELECT count(*) FROM inbox_message WHERE ordering_key = 'evt_1'`); n != 2 {
				t.Errorf("%d messages have the source's own ordering key, want 2", n)
			}
		})
	}
}
