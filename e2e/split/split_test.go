//go:build split

package split_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestKillsAndMove moves buckets with the guide's commands, while one old installation has a backlog in its database
// and the other in its spool. Then each kind of process is killed. Shops send all the time.
func TestKillsAndMove(t *testing.T) {
	t.Parallel()
	stayAtA := shopsIn(86, 128, 200, 254)
	leaveA := shopsIn(0, 30, 60, 84)
	stayAtB := shopsIn(85, 129, 201, 255)
	leaveB := shopsIn(1, 31, 61, 83)
	all := slices.Concat(stayAtA, leaveA, leaveB, stayAtB)
	moved := slices.Concat(leaveA, leaveB)
	app := httptest.NewServer(all)
	t.Cleanup(app.Close)
	p, installations := startInstallations(t, 3, shipped(t, "buckets.map"), app.URL)
	a, b, c := installations[0], installations[1], installations[2]
	moveStep := guideMove(t, p, installations)

	sending, cancel := context.WithCancel(t.Context())
	var senders sync.WaitGroup
	stop := func() { cancel(); senders.Wait() }
	defer stop()
	for _, s := range all {
		senders.Go(func() { s.send(sending, p) })
	}
	all.awaitNewDeliveries(t)

	t.Log("a is killed during a delivery, whose key then waits for the lease")
	leaveA[0].hang.Store(true)
	rig.Eventually(t, "the app hangs", leaveA[0].hanging.Load)
	a.process.Kill()
	for _, s := range slices.Concat(stayAtA, leaveA) {
		accepted, refused := s.accepted.Load()+1, s.refused.Load() // one answer may be on its way
		rig.Eventually(t, s.domain+" is refused", func() bool {
			if s.accepted.Load() > accepted {
				t.Fatalf("%s gets 200 while its installation is down", s.domain)
			}
			return s.refused.Load() >= refused+3
		})
	}
	slices.Concat(leaveB, stayAtB).awaitNewDeliveries(t)
	a.start(t)
	all.awaitNewAnswers(t)

	t.Log("the buckets move while b's database is down")
	refused := all.refused()
	restart := b.killDatabase(t)
	all.awaitNewAnswers(t)
	moveStep(1)
	moveStep(2)
	all.awaitNewAnswers(t)
	restart()
	moveStep(3)
	moveStep(4)
	all.awaitNewDeliveries(t)

	t.Log("a's database is killed, and b and c keep delivering")
	restart = a.killDatabase(t)
	stayAtA.awaitNewAnswers(t)
	slices.Concat(moved, stayAtB).awaitNewDeliveries(t)
	if n := all.refused() - refused; n > 0 {
		t.Errorf("%d requests were refused during the move and the databases' outages", n)
	}

	t.Log("HAProxy and c are killed, and so is a with requests in its spool")
	p.kill()
	c.process.Kill()
	a.process.Kill()
	p.start(t)
	c.start(t)
	a.start(t)
	all.awaitNewAnswers(t)
	restart()
	stop()
	all.awaitDeliveries(t)

	stayAtA.check(t, "a")
	leaveA.check(t, "a", "c")
	leaveB.check(t, "b", "c")
	stayAtB.check(t, "b")
	checkResending(t, p, stayAtB[0], leaveB[0], b)
	for _, i := range installations {
		i.CheckClean(t)
	}
}

// checkResending: an event from before the move is repeated only if its shop has moved.
func checkResending(t *testing.T, p *proxy, stayed, moved *shop, old *installation) {
	t.Helper()
	const copies = `SELECT count(*) FROM inbox_message WHERE message_id = $1`
	for _, s := range []*shop{stayed, moved} {
		rig.Eventually(t, "the first event is accepted again", func() bool {
			return p.post(t.Context(), event{shop: s.domain, order: s.order, version: 1}) == http.StatusOK
		})
	}
	rig.Eventually(t, "c repeats the event", func() bool { return slices.Contains(moved.received(), delivery{1, "c"}) })
	if n := old.Count(t, copies, event{stayed.domain, stayed.order, 1}.id()); n != 1 {
		t.Errorf("the first event of %s is stored %d times, want once", stayed.domain, n)
	}
}

// guideMove returns a function that runs one of the four steps of the guide's section "Move buckets".
func guideMove(t *testing.T, p *proxy, installations []*installation) func(step int) {
	t.Helper()
	_, section, _ := strings.Cut(string(rig.ReadFile(t, "../../docs/guides/split-a-source.md")), "\n## Move buckets\n")
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1)
	if len(blocks) != 4 {
		t.Fatalf("the guide's move has %d steps, want 4", len(blocks))
	}
	operator := rig.NewDeveloper(t).With("HOME=" + p.dir)
	operator.Dir = p.dir
	for _, i := range installations {
		operator.With("INBOXD_TOKEN="+i.Token).Expect(t, 0, "inboxd login http://"+i.admin+" --profile "+i.name)
	}
	return func(step int) {
		operator.Expect(t, 0, "set -e\n"+strings.ReplaceAll(blocks[step-1][1], "/run/haproxy", p.dir))
	}
}

type shops []*shop

func shopsIn(buckets ...int) (group shops) {
	for _, bucket := range buckets {
		group = append(group, &shop{domain: shopIn(bucket), order: 1000 + bucket})
	}
	return group
}

func (group shops) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	for _, s := range group {
		if s.domain == r.Header.Get("X-Shopify-Shop-Domain") {
			s.receive(w, r)
		}
	}
}

func (group shops) refused() (n int64) {
	for _, s := range group {
		n += s.refused.Load()
	}
	return n
}

// awaitNewAnswers waits until twenty more events of each shop are accepted. That spans several of HAProxy's checks.
func (group shops) awaitNewAnswers(t *testing.T) {
	t.Helper()
	var want []int64
	for _, s := range group {
		want = append(want, s.accepted.Load()+20)
	}
	for n, s := range group {
		rig.Eventually(t, "more events of "+s.domain+" are accepted", func() bool { return s.accepted.Load() >= want[n] })
	}
}

// awaitDeliveries waits until the app has the latest accepted event of each shop.
func (group shops) awaitDeliveries(t *testing.T) {
	t.Helper()
	for _, s := range group {
		want := s.accepted.Load()
		rig.Eventually(t, "the events of "+s.domain+" are delivered", func() bool { return s.newest() >= want })
	}
}

func (group shops) awaitNewDeliveries(t *testing.T) {
	t.Helper()
	group.awaitNewAnswers(t)
	group.awaitDeliveries(t)
}

// check verifies that the app got each shop's events in order and without a gap, from these installations in turn. A
// kill may repeat the latest event.
func (group shops) check(t *testing.T, want ...string) {
	t.Helper()
	for _, s := range group {
		var from []string
		latest := 0
		for _, d := range s.received() {
			if d.version != latest && d.version != latest+1 {
				t.Fatalf("%s: %s delivered version %d after %d", s.domain, d.installation, d.version, latest)
			}
			latest, from = d.version, append(from, d.installation)
		}
		from = slices.Compact(from)
		if !slices.Equal(from, want) {
			t.Errorf("%s was delivered by %v, want %v", s.domain, from, want)
		}
	}
}
