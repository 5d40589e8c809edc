//go:build system

package health_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/program"
)

// healthCase is a state in which messages don't get through, and its repair.
type healthCase struct {
	name    string // also of its source and its handler
	handler bool   // the handler is sick, not the source
	state   client.HealthState
	kind    string // of the finding
	// cause brings the state about. Its repair gets the finding.
	cause func(p *patient) (repair func(client.Finding))
	// With roles, the case gets its own installation. Otherwise it shares one with other cases.
	roles []string
}

// TestHealth: in each state the API, the CLI, doctor, the metric and the notices all report the problem. After the fix
// they all report that it is healthy.
func TestHealth(t *testing.T) {
	t.Parallel()
	shared := newClinic(t, nil)
	// The cases mostly wait for the leader, so they all run concurrently, regardless of -parallel.
	var cases sync.WaitGroup
	for _, c := range healthCases {
		cases.Go(func() {
			t.Run(c.name, func(t *testing.T) {
				p := &patient{T: t, clinic: shared, healthCase: c}
				if c.roles != nil {
					p.clinic = newClinic(t, c.roles)
				}
				p.check()
			})
		})
	}
	cases.Wait()
}

// clinic is an installation with a handler for notices.
type clinic struct {
	w *rig.World
	i *rig.Instance

	mu      sync.Mutex
	notices []inbox.Notice
}

func newClinic(t *testing.T, roles []string) *clinic {
	c := &clinic{w: rig.NewWorld(t)}
	c.i = c.w.Start(t, rig.Healthy, withRoles(roles))
	pager := rig.NewDownstream(t, func(_ http.ResponseWriter, _ *http.Request, body []byte) {
		var notice inbox.Notice
		if err := json.Unmarshal(body, &notice); err != nil {
			t.Errorf("the pager got %s: %v", body, err)
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if !slices.ContainsFunc(c.notices, func(n inbox.Notice) bool { return n.ID == notice.ID }) {
			c.notices = append(c.notices, notice)
		}
	})
	// It has the types of 0.5.0, and so gets incidents.
	c.i.Expect(t, 0, "handlers create pager --source inboxd --type handler.*,source.* --to "+pager.URL)
	c.i.FindingWith(t, "handler_type_doubtful", "The handler pager gets incident.opened")
	return c
}

// patient is the source or the handler of one case.
type patient struct {
	*testing.T
	*clinic
	healthCase
}

func (p *patient) check() {
	repair := p.cause(p)
	var found client.Finding
	p.until("the API finds "+p.kind, func() bool {
		p.letTimePass()
		health := p.health()
		at := slices.IndexFunc(health.Findings, func(f client.Finding) bool { return f.Kind == p.kind })
		if at >= 0 {
			found = health.Findings[at]
		}
		return at >= 0 && health.State == p.state
	})
	p.allSay(p.state)
	p.isAnnounced(inbox.NoticeIncidentOpened)

	repair(found)
	p.allSay(client.HealthHealthy)
	p.isAnnounced(inbox.NoticeIncidentClosed)
	got := slices.DeleteFunc(p.announced(), func(t inbox.NoticeType) bool { return t == inbox.NoticeIncidentUpdated })
	if want := []inbox.NoticeType{inbox.NoticeIncidentOpened, inbox.NoticeIncidentClosed}; !slices.Equal(got, want) {
		p.Errorf("its notices are %v, want %v", got, want)
	}
}

// until is like eventually, and shows the health if it fails.
func (p *patient) until(what string, holds func() bool) {
	p.Helper()
	held := false
	defer func() {
		if !held {
			p.Logf("its health is %+v, and its notices are %v", p.health(), p.announced())
		}
	}()
	p.i.Reported(p.T, what, holds)
	held = true
}

func (p *patient) noun() string {
	if p.handler {
		return "handler"
	}
	return "source"
}

func (p *patient) health() client.Health {
	var shown struct{ Health client.Health }
	p.i.Call(p.T, http.MethodGet, "/"+p.noun()+"s/"+p.name, nil, &shown)
	return shown.Health
}

// record selects the patient's row in the table health.
func (p *patient) record() string {
	return fmt.Sprintf(`%[1]s_id = (SELECT id FROM %[1]s WHERE name = '%[2]s')`, p.noun(), p.name)
}

// letTimePass spares the minute for which nothing has to move.
func (p *patient) letTimePass() {
	if !strings.HasSuffix(p.kind, "_stalled") && !strings.HasSuffix(p.kind, "_unmeasured") {
		return
	}
	const before = `now() - interval '2 min'`
	p.w.Exec(p.T, `UPDATE health SET wait_since = `+before+` WHERE wait_since > now() - interval '1 min' AND `+p.record())
	if p.w.Count(p.T, `SELECT count(*) FROM `+p.noun()+` WHERE name = $1 AND updated_at > `+before, p.name) > 0 {
		p.w.Exec(p.T, `UPDATE `+p.noun()+` SET updated_at = `+before+` WHERE name = $1`, p.name)
	}
}

// allSay waits until the API, the CLI, doctor and the metric agree on a state.
func (p *patient) allSay(state client.HealthState) {
	p.Helper()
	source, handler := p.name, ""
	if p.handler {
		source, handler = "", p.name
	}
	p.until("the metric says "+string(state), func() bool {
		series := fmt.Sprintf("inboxd_health{handler=%q,source=%q,state=%q}", handler, source, state)
		return p.i.Metric(p.T, series) == 1
	})
	p.until("the API says "+string(state), func() bool {
		health := p.health()
		return health.State == state && health.Since != nil
	})
	row := regexp.MustCompile(`(?m)^` + p.name + ` .* ` + string(state) + ` +(.*)$`)
	p.until("the CLI says "+string(state), func() bool {
		columns := row.FindStringSubmatch(p.i.Command(p.T, 0, p.noun()+"s", "list"))
		return columns != nil && (columns[1] == "-") == (state == client.HealthHealthy)
	})
	p.until("doctor agrees that it is "+string(state), func() bool {
		var out bytes.Buffer
		program.Run(p.Context(), []string{"doctor", "--json", "--api", p.i.Admin, "--token", p.i.Token}, &out, &out, nil)
		var found client.FindingList
		if err := json.Unmarshal(out.Bytes(), &found); err != nil {
			p.Fatalf("inboxd doctor: %v\n%s", err, &out)
		}
		return (state != client.HealthHealthy) == slices.ContainsFunc(found.Items, func(f client.Finding) bool {
			about := f.Source
			if p.handler {
				about = f.Handler
			}
			return about != nil && *about == p.name && f.Severity != client.SeverityNote && f.Kind != "url_unreachable"
		})
	})
}

func (p *patient) announced() (types []inbox.NoticeType) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, n := range p.notices {
		if (p.handler && n.Handler == p.name) || (!p.handler && n.Source == p.name) {
			types = append(types, n.Type)
		}
	}
	return types
}

func (p *patient) isAnnounced(notice inbox.NoticeType) {
	p.Helper()
	p.until("the pager gets "+string(notice), func() bool { return slices.Contains(p.announced(), notice) })
}

// press sends an action of a finding, as the console's button does.
func (p *patient) press(f client.Finding, label string) {
	p.Helper()
	at := slices.IndexFunc(f.Actions, func(a client.FindingAction) bool { return a.Label == label })
	if at < 0 {
		p.Fatalf("the finding has no action %q: %+v", label, f)
	}
	var body any
	if f.Actions[at].Body != nil {
		body = f.Actions[at].Body
	}
	p.i.Call(p.T, f.Actions[at].Method, f.Actions[at].Path, body, nil)
}
