//go:build system

package sources_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/queue"
)

const shopsSecret = "whsec_Tq4nV8mKx2Lb7RcW9dHs5YfZ"

// connectedShop is an app behind `inboxd connect stripe --name shop`.
type connectedShop struct {
	*rig.Instance
	world *rig.World
	app   *rig.Downstream
}

func newConnectedShop(t *testing.T, flags string) *connectedShop {
	t.Helper()
	w := rig.NewWorld(t)
	s := &connectedShop{Instance: w.Start(t), world: w, app: rig.NewDownstream(t, nil)}
	s.Expect(t, 0, "connect stripe --name shop --to "+s.app.URL+secretFlag(t)+flags)
	return s
}

func secretFlag(t *testing.T) string { return " --secret-file " + rig.TempFile(t, shopsSecret) }

func paymentEvent(id string, padding int) []byte {
	return fmt.Appendf(nil, `{"id": %q, "type": "payment_intent.succeeded",
		"data": {"object": {"id": "pi_1", "object": "payment_intent", "description": %q}}}`, id, strings.Repeat("x", padding))
}

func (s *connectedShop) post(t *testing.T, body []byte, want int) {
	t.Helper()
	if status, _ := rig.PostStripe(t, s.Instance, "shop", shopsSecret, body); status != want {
		t.Fatalf("%.40s got %d, want %d", body, status, want)
	}
}

func (s *connectedShop) wantDelivered(t *testing.T, n int) {
	t.Helper()
	rig.Eventually(t, "all are sent", func() bool { return s.world.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	if got := s.app.Distinct(); got != n {
		t.Fatalf("the app got %d messages, want %d", got, n)
	}
}

func TestASheetRaisesTheBodyLimit(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	i.Expect(t, 0, "sources create gitlab --provider gitlab --variant secret-token --mock")
	i.Expect(t, 0, "sources get gitlab --json", `"body_limit": 26214400`)
}

// during returns a fault in which the event gets a status between a change and the command that undoes it.
func during(change, undo string, status int) func(*testing.T, *connectedShop) {
	return func(t *testing.T, s *connectedShop) {
		s.Expect(t, 0, change)
		s.post(t, paymentEvent("missed", 1000), status)
		s.Expect(t, 0, undo)
	}
}

// waysToMiss are those of docs/health.md, each with the command and the text that show it afterwards.
var waysToMiss = map[string]struct {
	fault         func(*testing.T, *connectedShop)
	command, text string
}{
	"too large": {
		during("sources change shop --body-limit 900", "sources get shop", 413),
		"doctor", "inboxd sources change shop --body-limit",
	},
	"above the rate": {func(t *testing.T, s *connectedShop) {
		s.Expect(t, 0, "sources change shop --rate-limit 0.001")
		s.post(t, paymentEvent("allowed", 0), http.StatusOK)
		s.post(t, paymentEvent("missed", 0), http.StatusServiceUnavailable)
		s.Expect(t, 0, "sources change shop --rate-limit 0")
	}, "doctor", `"rate_limited"`},
	"cut off": {func(t *testing.T, s *connectedShop) {
		conn, err := net.Dial("tcp", strings.TrimPrefix(s.Public, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		fmt.Fprint(conn, "POST /in/shop HTTP/1.1\r\nHost: a\r\nStripe-Signature: t=1\r\nContent-Length: 9\r\n\r\n{")
		_ = conn.(*net.TCPConn).CloseWrite()
		bufio.NewScanner(conn).Scan()
	}, "doctor", `"body_incomplete"`},
	"not committed": {func(t *testing.T, s *connectedShop) {
		s.world.Exec(t, `ALTER TABLE inbox_key RENAME TO away`)
		s.post(t, paymentEvent("missed", 0), http.StatusServiceUnavailable)
		s.world.Exec(t, `ALTER TABLE away RENAME TO inbox_key`)
	}, "doctor", `"database_unavailable"`},
	"no usable secret": {func(t *testing.T, s *connectedShop) {
		s.world.Exec(t, `UPDATE source SET secrets = '{env:NO_SUCH_SECRET}' WHERE name = 'shop'`)
		during("handlers resume shop", "sources change shop"+secretFlag(t), 503)(t, s)
	}, "doctor", `"misconfigured"`},
	"another secret": {func(t *testing.T, s *connectedShop) {
		rig.PostStripe(t, s.Instance, "shop", shopsSecret+"x", paymentEvent("missed", 0))
	}, "quarantine list", "signature_mismatch"},
	"another address": {
		during("sources change shop --from 192.0.2.0/24", "sources change shop --from 127.0.0.0/8", 403),
		"quarantine list", "address",
	},
	"disabled": {
		during("sources change shop --no-enabled", "sources change shop --enabled", 404), "doctor", "while it was disabled",
	},
	"another path token": {func(t *testing.T, s *connectedShop) {
		s.Expect(t, 0, "sources change shop --new-path-token")
		s.post(t, paymentEvent("missed", 0), http.StatusNotFound)
		s.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"access": map[string]any{"path_token": ""}}, nil)
	}, "doctor", `"path_token"`},
	"another path": {func(t *testing.T, s *connectedShop) {
		rig.PostStripe(t, s.Instance, "shops", shopsSecret, paymentEvent("missed", 0))
	}, "sources unregistered", "/in/shops"},
	"a known id": {func(t *testing.T, s *connectedShop) {
		s.Expect(t, 0, `sources change shop --settings {"duplicate":false}`)
		s.post(t, paymentEvent("before", 1), http.StatusOK)
	}, "doctor", "with a known id and another body"},
	"no handler for its type": {
		during("handlers change shop --type refund.*", "handlers change shop --type *", 200),
		"messages list --status UNROUTED", "missed",
	},
	"a failing expression": {
		during("handlers change shop --expression body.livemode", "handlers change shop --expression true", 200),
		"doctor", "expression",
	},
	"parked": {func(t *testing.T, s *connectedShop) {
		s.Expect(t, 0, "handlers create books --source shop --to http://127.0.0.1:9 --max-retry-count 0")
		s.post(t, paymentEvent("missed", 0), http.StatusOK)
	}, "messages list --status parked", "missed"},
}

// The trace of a genuine event outlasts the next good request, a stranger's refusal, and most of a day.
func TestAMissedEventLeavesATrace(t *testing.T) {
	t.Parallel()
	for name, way := range waysToMiss {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newConnectedShop(t, "")
			s.post(t, paymentEvent("before", 0), http.StatusOK)
			way.fault(t, s)
			s.post(t, paymentEvent("after", 0), http.StatusOK)
			s.ageTallies(t, 23*time.Hour)
			if way.command == "doctor" {
				rig.PostStripe(t, s.Instance, "shop", "a forgery", paymentEvent("forged", 0))
			}
			s.post(t, paymentEvent("later", 0), http.StatusOK)
			s.ageTallies(t, time.Minute)
			s.Reported(t, way.command+" shows "+way.text, func() bool {
				_, out, _ := rig.Run(t, append(strings.Fields(way.command), "--json", "--api", s.Admin, "--token", s.Token)...)
				return strings.Contains(out, way.text)
			})
		})
	}
}

func (s *connectedShop) ageTallies(t *testing.T, by time.Duration) {
	t.Helper()
	if err := s.RunTask(t, "report"); err != nil {
		t.Fatal(err)
	}
	s.world.Exec(t, `UPDATE tally SET first_at = first_at - $1::interval, last_at = last_at - $1`, by)
}

func TestARefusalForSizeIsANoteForADay(t *testing.T) {
	t.Parallel()
	s := newConnectedShop(t, "")
	s.Expect(t, 0, "sources change shop --body-limit 900")
	for n := range 3 {
		s.post(t, paymentEvent("large", 1000), http.StatusRequestEntityTooLarge)
		s.post(t, paymentEvent(fmt.Sprint(n), 0), http.StatusOK)
		s.ageTallies(t, time.Hour)
	}
	if f := s.FindingWith(t, "requests_not_kept", "3 requests"); f.Severity != client.SeverityNote {
		t.Errorf("the finding has the severity %s", f.Severity)
	}
	s.Expect(t, 0, "sources get shop --json", `"state": "healthy"`)
	s.ageTallies(t, 23*time.Hour)
	s.AwaitNoFinding(t, "requests_not_kept")
}

func TestAWebhookThatHasWaitedInAQueue(t *testing.T) {
	t.Parallel()
	s := newConnectedShop(t, "")
	nats := rig.NewNATS(t)
	body := paymentEvent("bridged", 0)
	header := http.Header{"Stripe-Signature": {rig.StripeSignature(shopsSecret, time.Now().Add(-time.Hour), body)}}
	if err := nats.Writer(t, nats.ToIn).Write(t.Context(), &queue.Outgoing{Header: header, Body: body}); err != nil {
		t.Fatal(err)
	}
	s.Expect(t, 0, "handlers change shop --source *")
	s.Expect(t, 0, "sources create bridge --provider stripe --queue "+nats.Address+"/?stream=in"+
		secretFlag(t))
	f := s.Finding(t, "queue_held")
	rig.WantTexts(t, "the finding", f.Effect, `"tolerance" under "timestamp"`)
	s.Expect(t, 0, `sources change bridge --settings {"timestamp":{"tolerance":"72h"}}`)
	s.Shell(t, f.Commands[1])
	s.wantDelivered(t, 1)
}
