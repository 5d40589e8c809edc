//go:build behavior

package behavior

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/feature/lanerepair"
	"github.com/inboxd/inboxd/providers"
)

const (
	release040 = "a4c716102eefc302063b545bc4e25f5e317d7be4"

	providerSecret = "whsec_Yx3kQ9mVb7Lr2TnW8cZd5HfJ"
)

// shops is an installation whose sources have tenant keys. Each has an ordered handler of the same name.
type shops struct {
	*testing.T
	*rig.World
	rounds int // of events; each has one for every object
	up     atomic.Bool

	mu       sync.Mutex
	accepted map[string][]int // the rounds of each object
}

// newShops lets a release set up the installation. The app is down.
func newShops(t *testing.T, release string) (*shops, *rig.Process) {
	s := &shops{T: t, World: rig.NewWorld(t), accepted: map[string][]int{}}
	s.Exec(t, `DROP SCHEMA public CASCADE; CREATE SCHEMA public`)
	s.Program = release
	s.local("migrate up")
	token, _ := s.local("tokens create admin --role admin")
	s.Token = strings.TrimSpace(token)
	old := s.serve()
	app := rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, body []byte) {
		var e struct {
			Of    string
			Round int
		}
		if json.Unmarshal(body, &e) != nil || !s.up.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.accepted[e.Of] = append(s.accepted[e.Of], e.Round)
	})
	for _, source := range [][3]string{
		{"stripe", "stripe", "{json:account}"},
		{"shops", "woocommerce", "{header:X-WC-Webhook-Source}"},
		{"rates", "woocommerce", "{json:customer_id}"},
	} {
		old.Call(t, http.MethodPost, "/sources", map[string]any{
			"name": source[0], "provider": source[1], "tenant_key": source[2], "secrets": []string{providerSecret},
		}, nil)
		rig.RegisterHandler(t, &old.Instance, source[0], app.URL, map[string]any{
			"sources": source[:1], "ordering": "key", "when_parked": "skip", "as_provider": true,
			"backoff_base": "2s", "backoff_cap": "2s", "max_retry_count": 100,
		})
	}
	return s, old
}

// local runs a command of the current version on the database.
func (s *shops) local(line string) (stdout, stderr string) {
	s.Helper()
	var out, errOut strings.Builder
	command := exec.CommandContext(s.Context(), s.Program, append(strings.Fields(line), "--database-url", s.URL)...)
	command.Stdout = &out
	command.Stderr = &errOut
	if err := command.Run(); err != nil {
		s.Fatalf("inboxd %s: %v\n%s", line, err, &errOut)
	}
	return out.String(), errOut.String()
}

func (s *shops) serve(flags ...string) *rig.Process {
	at := rig.FreeAddresses(s.T, 2)
	return s.StartProcess(s.T, at[0], at[1], append(flags, "--drain-delay", "0s", "--commit-timeout", "1m")...)
}

func stop(p *rig.Process) {
	p.Signal(syscall.SIGTERM)
	<-p.Exited
}

const objectsPerSource = 6

// send posts a round of events to each of the instances. Some of Stripe's lack the account, two shops have the same
// order numbers, and an order's customer changes.
func (s *shops) send(want int, instances ...*rig.Process) {
	s.Helper()
	for _, p := range instances {
		s.rounds++
		for n := range objectsPerSource {
			stripe := fmt.Sprintf(`"id": "evt_%d_%d", "type": "invoice.updated", "data": {"object": {"id": "in_%[1]d"}}`,
				n, s.rounds)
			if s.rounds%3 != 0 {
				stripe += `, "account": "acct_1"`
			}
			for source, fields := range map[string]string{
				"stripe": stripe, "shops": fmt.Sprintf(`"id": %d`, n/2),
				"rates": fmt.Sprintf(`"id": %d, "customer_id": %d`, n, s.rounds%2),
			} {
				body := fmt.Appendf(nil, `{"of": "%s %d", "round": %d, %s}`, source, n, s.rounds, fields)
				if status := p.PostSigned(s.T, signedEvent(source, n%2, body)); status != want {
					s.Fatalf("%s got %d, want %d", body, status, want)
				}
			}
		}
	}
}

func signedEvent(source string, shop int, body []byte) *providers.Request {
	r := &providers.Request{Method: http.MethodPost, Path: "/in/" + source, Header: http.Header{}, Body: body}
	r.Header.Set("Content-Type", "application/json")
	if source == "stripe" {
		r.Header.Set("Stripe-Signature", rig.StripeSignature(providerSecret, time.Now(), body))
		return r
	}
	mac := hmac.New(sha256.New, []byte(providerSecret))
	mac.Write(body)
	r.Header.Set("X-WC-Webhook-Signature", base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	r.Header.Set("X-WC-Webhook-Source", fmt.Sprintf("https://shop%d.example/", shop))
	r.Header.Set("X-WC-Webhook-Topic", "order.updated")
	r.Header.Set("X-WC-Webhook-Resource", "order")
	r.Header.Set("X-WC-Webhook-ID", "1")
	r.Header.Set("X-WC-Webhook-Delivery-ID", fmt.Sprintf("%x", mac.Sum(nil)))
	return r
}

func (s *shops) awaitNoDelivery(condition string) {
	s.Helper()
	rig.Eventually(s.T, "no delivery has "+condition, func() bool {
		return s.Count(s.T, `SELECT count(*) FROM delivery WHERE `+condition) == 0
	})
}

func (s *shops) wantAllInOrder() {
	s.Helper()
	s.awaitNoDelivery(`status <> 'MANUAL_REQUIRED'`)
	s.CheckClean(s.T)
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.accepted) != 3*objectsPerSource {
		s.Errorf("the app got events of %d objects", len(s.accepted))
	}
	for object, rounds := range s.accepted {
		rounds = slices.Compact(rounds)
		if len(rounds) != s.rounds || !slices.IsSorted(rounds) {
			s.Errorf("%s got %v, want 1 to %d", object, rounds, s.rounds)
		}
	}
}

// TestRollingUpgrade: order holds beside an instance of the last release, after a rollback to it, and if it stops
// first.
func TestRollingUpgrade(t *testing.T) {
	current := build(t, *newVersion)
	release := build(t, *oldVersion)
	t.Run("beside", func(t *testing.T) {
		t.Parallel()
		s, old := newShops(t, release)
		s.send(http.StatusOK, old, old, old, old)
		s.Program = current
		s.local("migrate up")

		upgraded := s.serve()
		s.send(http.StatusOK, upgraded, old, old, upgraded)
		s.awaitNoDelivery(`status = 'PROCESSING'`)
		s.up.Store(true)
		s.send(http.StatusOK, old, upgraded, upgraded, old, upgraded, old)
		stop(old)
		s.send(http.StatusOK, upgraded, upgraded)
		s.wantAllInOrder()
	})
	t.Run("back", func(t *testing.T) {
		t.Parallel()
		s, old := newShops(t, release)
		s.send(http.StatusOK, old, old)
		s.Program = current
		upgraded := s.serve("--migrate")
		stop(old)
		s.send(http.StatusOK, upgraded, upgraded)
		stop(upgraded)

		s.Program = release
		old = s.serve()
		s.send(http.StatusOK, old, old)
		s.up.Store(true)
		s.wantAllInOrder()
	})
	t.Run("after", func(t *testing.T) {
		t.Parallel()
		s, old := newShops(t, release)
		s.send(http.StatusOK, old, old, old, old)
		stop(old)

		s.Program = current
		s.up.Store(true)
		upgraded := s.serve("--migrate")
		s.send(http.StatusOK, upgraded, upgraded)
		s.wantAllInOrder()
	})
}

// TestUpgradeRepairs: the new leader puts in order what the quarantine of 0.4.0 has left outside the lanes.
func TestUpgradeRepairs(t *testing.T) {
	current := build(t, *newVersion)
	s, old := newShops(t, build(t, release040))
	s.Stranded = true
	names := []string{"stripe", "shops", "rates"}
	setSecret := func(secret string) {
		for _, name := range names {
			old.Call(t, http.MethodPatch, "/sources/"+name, map[string]any{"secrets": []string{secret}, "tenant_key": ""}, nil)
		}
	}
	setSecret(providerSecret + "wrong")
	s.send(http.StatusUnauthorized, old, old, old)
	rig.Eventually(t, "all requests are quarantined", func() bool {
		return s.Count(t, `SELECT count(*) FROM quarantine`) == s.rounds*len(names)*objectsPerSource
	})
	setSecret(providerSecret)
	for _, name := range names {
		old.Expect(t, 0, "handlers pause "+name)
		old.Expect(t, 0, "quarantine verify --source "+name)
	}
	s.send(http.StatusOK, old, old)
	stop(old)

	s.Program = current
	s.up.Store(true)
	upgraded := s.serve("--migrate")
	rig.Eventually(t, "the repair is logged", func() bool { return strings.Contains(upgraded.Log(), lanerepair.Repaired) })
	for _, name := range names {
		upgraded.Expect(t, 0, "handlers resume "+name)
	}
	s.wantAllInOrder()
}
