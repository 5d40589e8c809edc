//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/inboxd/inboxd/e2e/chaos/internal/judge"
)

// oncall is an alert handler and the service that watches the heartbeat.
type oncall struct {
	*test
	down         atomic.Bool // the alert handler answers 503
	unknownCheck atomic.Bool // the service doesn't know the heartbeat's URL

	mu         sync.Mutex
	seen       map[string]bool // notices by their id
	alerts     []judge.Alert
	heartbeats []judge.Time
	malformed  []string
	alarmed    bool // an unstored alarm has arrived since the installation's last incident opened
}

type notice struct{ ID, Type, Incident, Severity, Source, Handler, Text string }

// unstoredIncident is what instances report during an outage, besides the stored incident that the judge sees.
const unstoredIncident = "database"

var (
	changes = map[string]judge.Change{
		"incident.opened": judge.Opened, "incident.updated": judge.Updated, "incident.closed": judge.Closed,
	}
	severities = map[string]judge.Severity{"warning": judge.Warning, "critical": judge.Critical}

	// events are notices that belong to no incident.
	events = []string{"database.recovered", "partition.missing", "snapshot.held"}

	messageNumber = regexp.MustCompile(`\d+$`)
	newFindings   = regexp.MustCompile(`^There is another problem \((.+?)\)`)
)

func newOncall(t *test) *oncall {
	return &oncall{test: t, seen: map[string]bool{}}
}

func (o *oncall) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if o.down.Load() {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	var n notice
	if json.NewDecoder(r.Body).Decode(&n) != nil {
		panic(http.ErrAbortHandler) // the instance was stopped while it sent the body
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.alarmed = o.alarmed || (n.Incident == unstoredIncident && changes[n.Type] == judge.Opened)
	if o.seen[n.ID] || slices.Contains(events, n.Type) || n.Incident == unstoredIncident {
		return
	}
	o.seen[n.ID] = true
	number, err := strconv.ParseInt(messageNumber.FindString(r.Header.Get("Webhook-Id")), 10, 64)
	change, known := changes[n.Type]
	a := judge.Alert{
		Number: number, At: o.now(), Change: change, Incident: n.Incident, Severity: severities[n.Severity],
		Subject: judge.Subject{Source: n.Source, Handler: n.Handler}, Text: n.Text,
	}
	if change == judge.Opened && a.Subject == (judge.Subject{}) {
		a.FollowsAlarm = o.alarmed
		o.alarmed = false
	}
	if added := newFindings.FindStringSubmatch(n.Text); added != nil {
		a.Findings = strings.Split(added[1], ", ")
	}
	if err != nil || !known || n.ID == "" || n.Incident == "" || a.Severity == judge.None || n.Text == "" {
		o.malformed = append(o.malformed, fmt.Sprintf("%+v", n))
	} else {
		o.alerts = append(o.alerts, a)
	}
}

func (o *oncall) beat(w http.ResponseWriter, _ *http.Request) {
	if o.unknownCheck.Load() {
		fmt.Fprint(w, "OK (not found)")
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.heartbeats = append(o.heartbeats, o.now())
}

// received returns the alerts about the subjects, the heartbeats, and the notices that break the documented format.
func (o *oncall) received(subjects []judge.Subject) ([]judge.Alert, []judge.Time, []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	other := func(a judge.Alert) bool { return !slices.Contains(subjects, a.Subject) }
	return slices.DeleteFunc(slices.Clone(o.alerts), other), o.heartbeats, o.malformed
}
