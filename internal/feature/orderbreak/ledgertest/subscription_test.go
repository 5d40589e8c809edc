package ledgertest_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

// shop has a Stripe source, a handler that keeps order, and a leader.
type shop struct {
	*storetest.Fixture
	t         *testing.T
	snapshots *postgres.Snapshots
	catalog   *providers.Catalog
	leader    *orderbreak.Search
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
	s.leader = orderbreak.NewSearch(s.DB.Pool(), catalog, s.snapshots.Current)
	return s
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
// A status may follow, as in "updated@3=canceled".
func (s *shop) event(name string) inbox.Message {
	short, second, _ := strings.Cut(name, "@")
	second, status, _ := strings.Cut(second, "=")
	after, err := time.ParseDuration(second + "s")
	s.must(nil, err)

	m := s.Ordered(fmt.Sprint(len(s.names), s.key, name), s.key)
	m.MessageType = "customer.subscription." + short
	object := fmt.Sprintf(`"object": "subscription", "id": %q, "status": %q`, s.key, status)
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

// claim returns the next delivery.
func (s *shop) claim() (c inbox.Claim, found bool) {
	for _, c := range s.MustClaim(s.t, 1) {
		return c, true
	}
	return c, false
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

func (s *shop) turn() { s.must(s.leader.Turn(s.t.Context())) }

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

// want runs the leader, and compares what is reported. The handler must get nothing by that.
func (s *shop) want(told string) {
	s.t.Helper()
	for range 2 {
		s.turn()
		if got := s.accept(); got != "" || s.told() != told {
			s.t.Fatalf("the handler got %q and the operator %q, want nothing and %q", got, s.told(), told)
		}
	}
	s.must(nil, s.CheckColumns(s.t.Context()))
	s.CheckClean(s.t)
}

// advise returns what the operator's repair would send.
func (s *shop) advise(types string) orderbreak.Advice {
	sources := s.snapshots.Current().Sources
	advice, err := orderbreak.ToResend(s.t.Context(), s.DB.Pool(), orderbreak.SheetsOf(s.catalog, sources),
		orderbreak.Request{
			Handler: s.HandlerID, Repeats: orderbreak.RepeatsOf(s.catalog, sources), Types: strings.Fields(types),
		})
	s.must(nil, err)
	return advice
}

// startRepair runs the job of the operator's repair.
func (s *shop) startRepair(types string) {
	filter := orderbreak.RepairFilter(inbox.Filter{HandlerID: s.HandlerID}, s.advise(types).Messages)
	s.RunJob(s.t, s.MustCreateJob(s.t, inbox.Job{Action: inbox.JobReplay, Filter: filter}).ID, 10)
}

// resend runs the operator's repair, and returns what the handler gets.
func (s *shop) resend(types string) string {
	s.startRepair(types)
	return s.accept()
}
