package ledgertest_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

// shop has a Stripe source, a handler that keeps order, a leader, and a processor's check.
type shop struct {
	*storetest.Fixture
	t         *testing.T
	snapshots *postgres.Snapshots
	catalog   *providers.Catalog
	leader    *orderbreak.Repairer
	checker   *orderbreak.Checker
	metrics   *prometheus.Registry
	notices   []inbox.Notice
	start     time.Time // the time of the event 0
	key       string    // of the next events
	customer  string    // of the next events; "" gives each key its own
	names     map[int64]string
}

func newShop(t *testing.T) *shop {
	t.Helper()
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	s := &shop{Fixture: storetest.New(t), t: t, catalog: catalog, key: "sub_1", names: map[int64]string{}}
	s.start = time.Now().Truncate(time.Second)
	s.snapshots = s.Snapshots()
	s.KeepOrder(t, inbox.WhenParkedSkip)
	s.change(`UPDATE source SET provider = 'stripe', variant = 'by-payment'`)
	s.checker = orderbreak.NewChecker(s.DB.Pool(), catalog, s.snapshots.Current)
	s.elect(0)
	return s
}

// elect replaces the leader by one that remembers nothing.
func (s *shop) elect(calm time.Duration) {
	s.metrics = prometheus.NewRegistry()
	s.leader = orderbreak.NewRepairer(orderbreak.Config{
		Pool: s.DB.Pool(), Catalog: s.catalog, Snapshot: s.snapshots.Current, Ready: func() {}, Registerer: s.metrics,
		Calm: calm, Tell: func(_ context.Context, n inbox.Notice) error {
			s.notices = append(s.notices, n)
			return nil
		},
	})
}

func (s *shop) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// change changes the source or the handler.
func (s *shop) change(sql string) {
	s.Exec(s.t, sql)
	s.ReadVersion(s.t)
	s.must(nil, s.snapshots.Refresh(s.t.Context()))
}

// event returns an event such as "updated@3", which happened 3 s after the start. A type with a dot is an invoice's.
func (s *shop) event(name string) inbox.Message {
	short, second, _ := strings.Cut(name, "@")
	after, err := time.ParseDuration(second + "s")
	s.must(nil, err)

	m := s.Ordered(fmt.Sprint(len(s.names), s.key, name), s.key)
	m.MessageType = "customer.subscription." + short
	object := fmt.Sprintf(`"object": "subscription", "id": %q`, s.key)
	if strings.Contains(short, ".") {
		m.MessageType = short
		object = fmt.Sprintf(`"object": "invoice", "id": "in_1", "subscription": %q`, s.key)
	}
	m.EventTime = s.start.Add(after)
	m.ContentType = "application/json"
	customer := cmp.Or(s.customer, "cus_"+s.key)
	m.Body = fmt.Appendf(nil, `{"data": {"object": {%s, "customer": %q}}}`, object, customer)
	m.LookupValues = []inbox.LookupValue{{Key: "{json:data.object.customer}", Value: customer}}
	return m
}

func (s *shop) receive(events string) {
	for name := range strings.FieldsSeq(events) {
		s.names[s.MustInsert(s.t, s.event(name))[0].ID] = name
	}
}

// claim returns the next delivery that a processor would send, and withdraws repairs as that does.
func (s *shop) claim() (c inbox.Claim, found bool) {
	for {
		claims := s.MustClaim(s.t, 1)
		if len(claims) == 0 {
			return c, false
		}
		if c = claims[0]; !c.Repair {
			return c, true
		}

		obstacle, err := s.checker.Obstacle(s.t.Context(), c)
		s.must(nil, err)
		if obstacle == "" {
			return c, true
		}
		s.MustRecord(s.t, inbox.Result{Claim: c, Verdict: inbox.VerdictWithdraw, Error: obstacle})
	}
}

func (s *shop) mustClaim(want string) inbox.Claim {
	s.t.Helper()
	c, _ := s.claim()
	if s.names[c.Message] != want {
		s.t.Fatalf("the handler gets %q, want %q", s.names[c.Message], want)
	}
	return c
}

// accept accepts all that is due, and returns that.
func (s *shop) accept() string {
	var names []string
	for c, found := s.claim(); found; c, found = s.claim() {
		s.MustRecord(s.t, storetest.Done(c))
		names = append(names, s.names[c.Message])
	}
	return strings.Join(names, " ")
}

func (s *shop) deliver(events string) {
	s.receive(events)
	s.accept()
}

// delay lets the handler accept an event after the others, which have arrived later.
func (s *shop) delay(late, others string) {
	s.receive(late)
	parked := s.Park(s.t)
	s.deliver(others)
	s.must(s.Retry(s.t.Context(), storetest.Operator, parked.DeliveryID, parked.ClaimSeq))
	s.accept()
}

// turn runs the leader's task after all pauses have passed.
func (s *shop) turn() {
	s.Exec(s.t, `UPDATE stale_key SET due_at = now(); UPDATE repair SET ended_at = ended_at - interval '1 min'`)
	s.must(s.leader.Turn(s.t.Context()))
}

// told returns what the operator is told: "finding", "note", both or "".
func (s *shop) told() string {
	breaks, err := orderbreak.Measure(s.t.Context(), s.DB.Pool(), nil)
	s.must(nil, err)
	swaps, err := orderbreak.MeasureSwaps(s.t.Context(), s.DB.Pool(), nil)
	s.must(nil, err)

	var told []string
	if breaks[s.HandlerID].Count > 0 {
		told = append(told, "finding")
	}
	if swaps[s.HandlerID].Count > 0 {
		told = append(told, "note")
	}
	return strings.Join(told, " ")
}

// want runs the leader and the handler until they rest. It compares what the handler has got, and what is reported.
func (s *shop) want(repeats, told string) {
	s.t.Helper()
	var got string
	for range 3 {
		s.turn()
		if told == "" && s.told() != "" {
			s.t.Errorf("the operator gets a %s for a while", s.told())
		}
		got = strings.TrimSpace(got + " " + s.accept())
	}
	if got != repeats || s.told() != told {
		s.t.Errorf("the handler got %q and the operator %q, want %q and %q", got, s.told(), repeats, told)
	}
	s.must(nil, s.CheckColumns(s.t.Context()))
	s.CheckClean(s.t)
}

// counted returns the values of the metric, such as "accepted=1".
func (s *shop) counted() string {
	families, err := s.metrics.Gather()
	s.must(nil, err)
	var counts []string
	for _, family := range families {
		for _, m := range family.GetMetric() {
			counts = append(counts, fmt.Sprint(m.GetLabel()[1].GetValue(), "=", m.GetCounter().GetValue()))
		}
	}
	return strings.Join(counts, " ")
}
