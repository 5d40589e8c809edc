//go:build system

package plans_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	secret = "whsec_plans"

	// The size of a backlog.
	objects = 400
	events  = 3 * objects
)

// makeComingDays creates the 14 days of partitions that the leader wants, and one more in case midnight passes. The
// leader would otherwise add a day every few seconds, and each new partition discards the cached plans.
const makeComingDays = `
SELECT make_partition(p, (now() AT TIME ZONE 'UTC')::date + day)
FROM unnest('{inbox_message, outcome, attempt}'::text[]) AS p, generate_series(1, 15) AS day`

// shop is an instance with the source and the handler of `inboxd connect stripe`.
type shop struct {
	*rig.Instance
	t       *testing.T
	world   *rig.World
	app     string      // the URL
	rejects atomic.Bool // whether the app rejects the events of the backlog
	sent    atomic.Int64
}

func newShop(t *testing.T, world *rig.World, i *rig.Instance) *shop {
	s := &shop{Instance: i, t: t, world: world}
	s.exec(makeComingDays)
	s.app = rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, body []byte) {
		if s.rejects.Load() && bytes.Contains(body, []byte("backlog")) {
			w.WriteHeader(http.StatusBadRequest)
		}
	}).URL
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Say(t, 0, "connect", "stripe", "--to", s.app, "--secret-file", file)
	return s
}

func (s *shop) run(command string) {
	s.t.Helper()
	s.Say(s.t, 0, strings.Fields(command)...)
}

func (s *shop) exec(sql string) {
	s.t.Helper()
	s.world.Exec(s.t, byTest+sql)
}

// awaitNone waits until a FROM clause has no rows.
func (s *shop) awaitNone(from string) {
	s.t.Helper()
	rig.Eventually(s.t, "no rows are in "+from, func() bool {
		return s.world.Count(s.t, byTest+"SELECT count(*) FROM "+from) == 0
	})
}

func (s *shop) event(object, eventType string) []byte {
	n := s.sent.Add(1)
	return fmt.Appendf(nil, `{"id": "evt_%d", "type": %q, "created": %d, "account": "acct_1",
		"data": {"object": {"id": %q, "object": "payment_intent", "metadata": {"order_id": "order-%[1]d"}}}}`,
		n, eventType, time.Now().Unix(), object)
}

func (s *shop) post(body []byte) {
	if status, _ := rig.PostStripe(s.t, s.Instance, "stripe", secret, body); status != http.StatusOK {
		s.t.Errorf("an event was answered %d, want 200", status)
	}
}

// postPayments posts the events of n payments one by one, with each kind of duplicate.
func (s *shop) postPayments(n int) {
	for range n {
		object := fmt.Sprint("pi_", s.sent.Load())
		created := s.event(object, "payment_intent.created")
		s.post(created)
		s.post(created)
		s.post(s.event(object, "payment_intent.succeeded"))
		s.post(s.event(object, "payment_intent.succeeded"))
	}
}

func (s *shop) postBacklog() {
	const senders = 50
	var wg sync.WaitGroup
	for first := range senders {
		wg.Go(func() {
			for n := first; n < events; n += senders {
				eventType := []string{"created", "processing", "succeeded"}[n/objects]
				s.post(s.event(fmt.Sprint("pi_backlog", n%objects), "payment_intent."+eventType))
			}
		})
	}
	wg.Wait()
}

var notRun = []string{
	"incidents",       // it follows each run of health
	"partitions",      // a new partition would discard the cached plans
	"quarantine_trim", // it is a step of ingest
}

var taskName = regexp.MustCompile(`inboxd_task_timestamp_seconds\{event="last_success",task="(.+)"\}`)

// runTasks runs each background task that the instance reports, so a new task is tested too.
func (s *shop) runTasks() {
	s.t.Helper()
	names := []string{"health", "jobs", "retention"} // these wait until the leader's tasks have started
	for _, name := range names {
		s.runTask(name)
	}
	found := taskName.FindAllStringSubmatch(rig.Scrape(s.t, s.Instance), -1)
	if len(found) < len(names) {
		s.t.Fatalf("the metrics list only the tasks %q", found)
	}
	for _, match := range found {
		if name := match[1]; !slices.Contains(notRun, name) {
			s.runTask(name)
		}
	}
}

// runTask repeats a run that has met the task's timeout, as the instance does. The server logs no plan of a canceled
// statement, and a busy machine must not decide this test.
func (s *shop) runTask(name string) {
	s.t.Helper()
	var err error
	rig.Eventually(s.t, "the task "+name+" ends before its timeout", func() bool {
		err = s.RunTask(s.t, name)
		return !errors.Is(err, context.DeadlineExceeded)
	})
	if err != nil && !errors.Is(err, periodic.ErrSkipped) {
		s.t.Errorf("the task %s: %v", name, err)
	}
}
