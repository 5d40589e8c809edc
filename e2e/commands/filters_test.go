//go:build system

package commands_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/program"
)

// filterPlace is a list or a bulk action. It must apply each filter that openapi.yaml gives its operation.
type filterPlace struct {
	stage   string // the state of the messages in which it is tried
	path    string
	body    string // of a dry run; empty for a list
	command string // does the same; empty if there is none
	refuses string // the filters that make no sense here
}

const (
	ofLastAttempt = "last_error_class last_response_status"
	ofAttempts    = ofLastAttempt + " error_class response_status"
	ofDeliveries  = ofAttempts + " handler delivered_from delivered_to"
)

var filterPlaces = []filterPlace{
	{"unrouted", "/quarantine", "", "quarantine list", ""},
	{"unrouted", "/quarantine/reasons", "", "quarantine reasons", ""},
	{"unrouted", "/quarantine/verify", `{}`, "quarantine verify", ""},
	{"unrouted", "/jobs", `{"action":"replay","filter":{"status":"UNROUTED"}}`, "replay --status UNROUTED", ofDeliveries},
	{
		"unrouted", "/jobs", `{"action":"replay","to_handler":"both","filter":{"missed":true}}`,
		"replay --missed --to-handler both", ofDeliveries,
	},
	{"parked", "/tail?since=2000-01-01T00:00:00Z", "", "tail --since 1h", ""},
	{"parked", "/attempts", "", "", ""},
	{"parked", "/parked", "", "parked causes", ""},
	{"parked", "/deliveries", "", "deliveries list", ""},
	{"parked", "/deliveries?status=MANUAL_REQUIRED", "", "parked list", ""},
	{"parked", "/jobs", `{"action":"retry"}`, "parked retry", ""},
	{"parked", "/jobs", `{"action":"done"}`, "parked done", ""},
	{"parked", "/jobs", `{"action":"discard"}`, "parked discard", ""},
	{"parked", "/jobs", `{"action":"retry","filter":{"failed":true}}`, "deliveries retry", ""},
	{"parked", "/jobs", `{"action":"replay","filter":{"failed":true}}`, "replay --failed", "delivered_from delivered_to"},
	{"parked", "/jobs", `{"action":"retry","handlers":["*"]}`, "messages retry", ofAttempts},
	{"parked", "/jobs", `{"action":"discard","handlers":["*"]}`, "messages discard", ofAttempts},
	{"delivered", "/messages", "", "messages list", ""},
	{"delivered", "/export/messages", "", "messages export", ""},
	{"delivered", "/deliveries", "", "deliveries list", ""},
	{"delivered", "/outcomes?result=DONE", "", "", ""},
	{
		"delivered", "/jobs", `{"action":"replay","all_handlers":true,"filter":{"status":"DONE"}}`,
		"replay --all-handlers --status DONE", ofLastAttempt,
	},
	{
		"delivered", "/jobs", `{"action":"replay","all_handlers":true,"handlers":["*"]}`,
		"messages replay --all-handlers", ofAttempts,
	},
	{"delivered", "/erasures", `{}`, "messages erase", ""},
}

// notFilterPlaces have parameters with the names of filters, but select no messages, deliveries or requests. The
// key of /lookup is its search term.
var notFilterPlaces = []string{"/audit", "/incidents", "/stats/history", "/deliveries/{id}/request", "/lookup"}

// filterWorld has the messages alpha and omega, which differ in everything. Each gives its name to its source, handler,
// type and keys, so any output shows which of them were selected.
type filterWorld struct {
	*rig.World
	*rig.Instance
	doc     *openapi3.T
	filter  filters.Filter
	order   []string // in which the messages pass each stage
	numbers map[string]string
	between map[string]time.Time // by stage: after the first message has reached it, and before the second
	fixed   atomic.Bool          // the handlers accept deliveries
}

// value returns the value of the filter that selects alpha and not omega.
func (w *filterWorld) value(t *testing.T, p filterPlace) any {
	switch w.filter.API {
	case "source", "handler":
		return "alpha"
	case "message_type", "message_id", "biz_key", "ordering_key", "tenant", "text":
		return "alpha." + w.filter.API
	case "key":
		return []string{"alpha.biz_key"}
	case "expression":
		return `body.text == "alpha.text"`
	case "messages":
		return []string{w.numbers["alpha"], "999999"}
	case "except":
		return []string{w.numbers["omega"], "999999"}
	case "notices":
		return false
	case "error_class", "last_error_class":
		return "status"
	case "response_status", "last_response_status":
		if p.stage == "delivered" {
			return http.StatusCreated
		}
		return http.StatusInternalServerError
	case "from", "to":
		if p.route() == "/attempts" || p.route() == "/outcomes" { // they filter by the time of their own rows
			return w.between[p.stage]
		}
		return w.between["unrouted"]
	case "delivered_from", "delivered_to":
		return w.between[p.stage]
	}
	t.Fatalf("the filter %s needs a value that tells alpha from omega", w.filter.API)
	return nil
}

// want returns what the filter selects in a stage.
func (w *filterWorld) want(stage string) string {
	if (stage == "parked" && strings.HasPrefix(w.filter.API, "delivered_")) ||
		(stage == "delivered" && strings.HasPrefix(w.filter.API, "last_")) {
		return ""
	}
	return "alpha"
}

func TestEveryFilterInEveryPlace(t *testing.T) {
	t.Parallel()
	doc, err := openapi3.NewLoader().LoadFromData(inboxd.OpenAPI)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range filters.Table {
		for route := range doc.Paths.Map() {
			tried := slices.ContainsFunc(filterPlaces, func(p filterPlace) bool { return p.route() == route })
			if takesFilter(doc, route, f) && !tried && !slices.Contains(notFilterPlaces, route) {
				t.Errorf("%s takes the filter %s, but isn't in filterPlaces", route, f.API)
			}
		}
		t.Run(f.API, func(t *testing.T) {
			t.Parallel()
			w := newFilterWorld(t, doc, f)
			w.tryPlaces(t, "unrouted")

			w.advance(t, "parked", func(name string) {
				w.Call(t, "POST", "/messages/"+w.numbers[name]+"/replay", map[string]any{"handlers": []string{name}}, nil)
			})
			w.tryPlaces(t, "parked")
			if w.want("delivered") == "" {
				w.runJob(t, filterPlace{stage: "parked", path: "/jobs", body: `{"action":"retry"}`})
			}

			w.fixed.Store(true)
			w.advance(t, "delivered", func(name string) {
				if name == "alpha" && f.API == "source" {
					w.tryStatus(t)
				}
				w.Command(t, 0, "deliveries", "retry", w.numbers[name])
			})
			w.tryPlaces(t, "delivered")
			if w.want("delivered") != "" {
				w.runJob(t, filterPlace{stage: "delivered", path: "/jobs", body: `{"action":"replay","filter":{"status":"DONE"}}`})
			}
			if takesFilter(doc, "/erasures", f) {
				w.runErasure(t)
			}
		})
	}
}

func (p filterPlace) route() string { return strings.Split(p.path, "?")[0] }

func takesFilter(doc *openapi3.T, route string, f filters.Filter) bool {
	for _, operation := range doc.Paths.Value(route).Operations() {
		if operation.Parameters.GetByInAndName("query", f.API) != nil {
			return true
		}
		if operation.RequestBody == nil {
			continue
		}
		for _, content := range operation.RequestBody.Value.Content {
			if filter := content.Schema.Value.Properties["filter"]; filter != nil && filter.Value.Properties[f.API] != nil {
				return true
			}
		}
	}
	return false
}

func newFilterWorld(t *testing.T, doc *openapi3.T, f filters.Filter) *filterWorld {
	w := &filterWorld{
		World: rig.NewWorld(t), doc: doc, filter: f, order: []string{"omega", "alpha"},
		numbers: make(map[string]string), between: make(map[string]time.Time),
	}
	if f.IsTime() && strings.HasSuffix(f.API, "to") {
		slices.Reverse(w.order)
	}
	w.Instance = w.Start(t)
	w.advance(t, "unrouted", func(name string) {
		w.receive(t, name)
		w.Quarantined(t, len(w.numbers)) // a slow insert makes a refused request's time later
	})
	handler, _ := rig.Answers(t, func(id string) int {
		if w.fixed.Load() {
			return map[string]int{"alpha.message_id": 201, "omega.message_id": 200}[id]
		}
		return map[string]int{"alpha.message_id": 500, "omega.message_id": 302}[id]
	})
	for name, types := range map[string]string{"alpha": "alpha.*", "omega": "omega.*", "both": "*.message_type"} {
		rig.RegisterHandler(t, w.Instance, name, handler, map[string]any{
			"sources": []string{"*", inbox.OwnSource}, "max_retry_count": 0,
			"message_types": []string{types, "incident.closed"}, // if it named no notice, it would get all incidents
		})
	}
	if f.API == "notices" { // omega becomes a notice
		for _, table := range []string{"inbox_message", "outcome"} {
			w.Exec(t, `UPDATE `+table+` SET source_id = (SELECT id FROM source WHERE name = $1) WHERE id::text = $2`,
				inbox.OwnSource, w.numbers["omega"])
		}
	}
	return w
}

// receive creates a source, and posts a request that is quarantined and then the message.
func (w *filterWorld) receive(t *testing.T, name string) {
	w.Call(t, "POST", "/sources", map[string]any{
		"name": name, "provider": "hmac", "secrets": []string{rig.ShopSecret}, "tenant_key": "{json:name}.tenant",
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": "{json:name}.message_id",
			"message_type": "{json:name}.message_type", "ordering_key": "{json:name}.ordering_key",
			"biz_key": map[string]any{"types": []string{"*"}, "from": "{json:name}.biz_key"},
		},
	}, nil)
	for _, want := range []int{http.StatusUnauthorized, http.StatusOK} {
		request := rig.ShopRequest(t.Context(), w.Public, name, fmt.Appendf(nil, `{"name":%q,"text":"%[1]s.text"}`, name))
		request.URL.Path = "/in/" + name
		if want != http.StatusOK {
			request.Header.Set("X-Signature", "00")
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil || response.Body.Close() != nil || response.StatusCode != want {
			t.Fatalf("POST %s = %+v, %v; want %d", name, response, err, want)
		}
		w.numbers[name] = response.Header.Get("Inbox-Message")
	}
}

// advance brings the messages to a stage, one after the other.
func (w *filterWorld) advance(t *testing.T, stage string, move func(name string)) {
	for _, name := range w.order {
		w.between[stage] = time.Now().UTC()
		move(name)
		w.settle(t)
	}
}

func (w *filterWorld) settle(t *testing.T) {
	rig.Eventually(t, "all jobs and attempts have ended", func() bool {
		return w.Count(t, `SELECT (SELECT count(*) FROM delivery WHERE status <> 'MANUAL_REQUIRED')
			+ (SELECT count(*) FROM job WHERE status = 'running')`) == 0
	})
}

func (w *filterWorld) tryPlaces(t *testing.T, stage string) {
	for _, p := range filterPlaces {
		if p.stage != stage || !takesFilter(w.doc, p.route(), w.filter) {
			continue
		}
		// The test would prove nothing if omega were missing anyway.
		var everything map[string]any
		if p.body != "" {
			everything = map[string]any{"from": "2000-01-01T00:00:00Z"}
		}
		_, output := w.request(t, p, everything, true)
		if w.filter.API != "notices" || !strings.Contains(p.body, "missed") { // a notice never counts as missed
			wantSelected(t, "without the filter, "+p.path+p.body, output, "alpha omega")
		}

		value := w.value(t, p)
		want := w.want(stage)
		refused := slices.Contains(strings.Fields(p.refuses), w.filter.API)
		status, output := w.request(t, p, map[string]any{w.filter.API: value}, true)
		if (refused && status != http.StatusUnprocessableEntity) || (!refused && status != http.StatusOK) {
			t.Errorf("%s%s answers %d, want a refusal: %t\n%s", p.path, p.body, status, refused, output)
		} else if !refused {
			wantSelected(t, p.path+p.body, output, want)
		}
		if p.command == "" {
			continue
		}
		if p.body != "" {
			p.command += " --dry-run"
		}
		status, output = w.run(t, p.command, "--"+w.filter.Flag+"="+filters.Format(value, ","))
		if (status != 0) != refused {
			t.Errorf("%s ends with %d, want a refusal: %t\n%s", p.command, status, refused, output)
		} else if !refused {
			wantSelected(t, p.command, output, want)
		}
	}
}

// tryStatus runs while alpha is parked and omega is delivered. The status isn't in the table.
func (w *filterWorld) tryStatus(t *testing.T) {
	for command, want := range map[string]string{
		"messages list --status parked":                   "alpha",
		"messages export --status parked":                 "alpha",
		"deliveries list --status parked":                 "alpha",
		"tail --since 1h --status parked":                 "alpha",
		"messages erase --dry-run --status DONE":          "omega",
		"messages retry --dry-run --all --status DONE":    "",
		"messages discard --dry-run --all --status DONE":  "",
		"messages replay --dry-run --all --status parked": "",
	} {
		status, output := w.run(t, command)
		wantSelected(t, command, output, want)
		if status != 0 {
			t.Errorf("%s ends with %d\n%s", command, status, output)
		}
	}
}

// runJob checks what a job changes, after the leader has read its filter from the database.
func (w *filterWorld) runJob(t *testing.T, p filterPlace) {
	id := w.create(t, p, "job.create", slices.Contains([]string{"text", "expression", "key"}, w.filter.API))
	w.settle(t)
	_, changed := w.request(t, filterPlace{path: "/deliveries?job=" + id}, nil, false)
	wantSelected(t, "the stored job", changed, "alpha")
}

func (w *filterWorld) runErasure(t *testing.T) {
	if w.filter.API == "delivered_to" { // the job has delivered alpha again, so omega must follow
		w.between["delivered"] = time.Now().UTC()
		w.Command(t, 0, "replay", w.numbers["omega"], "--to-handler", "omega")
		w.settle(t)
	}
	p := filterPlace{stage: "delivered", path: "/erasures", body: `{"reason":"a test"}`}
	w.create(t, p, "erasure.create", w.filter.Is("personal"))
	rig.Eventually(t, "the erasure has ended", func() bool {
		return w.Count(t, `SELECT count(*) FROM erasure WHERE status = 'running'`) == 0
	})
	for name, want := range map[string]int{"alpha": 1, "omega": 0} {
		if got := w.Count(t, `SELECT count(*) FROM erased_message WHERE id::text = $1`, w.numbers[name]); got != want {
			t.Errorf("the stored erasure has erased %d of %s, want %d", got, name, want)
		}
	}
	_, kept := w.request(t, filterPlace{path: "/quarantine?source=omega"}, nil, false)
	wantSelected(t, "after the erasure, the quarantine", kept, "omega")
}

// create starts a job or an erasure. The API and the audit log must show its filter, or only the name of a hidden one.
func (w *filterWorld) create(t *testing.T, p filterPlace, action string, hidden bool) (id string) {
	name, value := w.filter.API, w.value(t, p)
	filter := map[string]any{name: value}
	status, output := w.request(t, p, filter, false)
	if status != http.StatusCreated {
		t.Fatalf("%s%s answers %d\n%s", p.path, p.body, status, output)
	}
	id = rig.Read[struct{ ID string }](t, []byte(output)).ID
	var (
		shown json.RawMessage
		audit rig.List[struct{ After json.RawMessage }]
	)
	w.Call(t, "GET", p.path+"/"+id, nil, &shown)
	w.Call(t, "GET", "/audit?action="+action, nil, &audit)
	for _, record := range []json.RawMessage{shown, audit.Items[0].After} {
		got, has := rig.Read[struct{ Filter map[string]any }](t, record).Filter[name]
		if has == hidden || !strings.Contains(string(record), `"`+name+`"`) ||
			(has && strings.Trim(fmt.Sprint(got), "[]") != filters.Format(value, " ")) {
			t.Errorf("%s records %s, want %s = %v, hidden: %t", action, record, name, value, hidden)
		}
	}
	return id
}

// request calls a place's operation with more filters.
func (w *filterWorld) request(t *testing.T, p filterPlace, filter map[string]any, dry bool) (int, string) {
	if p.body != "" {
		body := rig.Read[map[string]any](t, []byte(p.body))
		own, _ := body["filter"].(map[string]any)
		maps.Copy(filter, own)
		if filter["notices"] != nil || filter["except"] != nil { // alone, they don't count as a condition
			filter["message_type"] = "*"
		}
		body["filter"], body["dry_run"] = filter, dry
		operators := rig.Operators{URL: w.Admin, Token: w.Instance.Token}
		for pages := ""; ; {
			var page json.RawMessage
			status, err := operators.Call(t.Context(), "POST", p.path, body, &page)
			if err != nil {
				return status, err.Error()
			}
			pages += string(page)
			body["cursor"] = rig.Read[map[string]any](t, page)["next"]
			if body["cursor"] == nil {
				return status, pages
			}
		}
	}
	output, ctx := newFilterOutput(t, p.route() == "/tail")
	request, err := http.NewRequestWithContext(ctx, "GET", w.Admin+"/api/v1"+p.path, nil)
	if err != nil {
		t.Fatal(err)
	}
	for name, value := range filter {
		request.URL.RawQuery += "&" + name + "=" + url.QueryEscape(filters.Format(value, ","))
	}
	request.Header.Set("Authorization", "Bearer "+w.Instance.Token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if _, err := io.Copy(output, response.Body); err != nil && ctx.Err() == nil {
		t.Fatal(err)
	}
	// On a busy machine, a page can end before it has found anything.
	if page := (struct{ Next string }{}); json.Unmarshal([]byte(output.text), &page) == nil && page.Next != "" {
		next := map[string]any{}
		maps.Copy(next, filter)
		next["cursor"] = page.Next
		status, rest := w.request(t, p, next, dry)
		return status, output.text + rest
	}
	return response.StatusCode, output.text
}

// run returns a command's exit status, and its output or else its error.
func (w *filterWorld) run(t *testing.T, command string, flags ...string) (int, string) {
	if w.filter.API == "notices" || w.filter.API == "except" { // as in request
		flags = append(flags, "--type=*")
	}
	flags = append(flags, "--json", "--url", w.Admin, "--token", w.Instance.Token)
	args := append(strings.Fields(command), flags...)
	output, ctx := newFilterOutput(t, args[0] == "tail")
	var stderr strings.Builder
	if status := program.Run(ctx, args, output, &stderr, nil); status != 0 {
		return status, stderr.String()
	}
	return 0, output.text
}

// filterOutput collects a response or a command's output. It ends a stream at alpha, which omega would precede.
type filterOutput struct {
	text   string
	stream bool
	end    func()
}

func newFilterOutput(t *testing.T, stream bool) (*filterOutput, context.Context) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	return &filterOutput{stream: stream, end: cancel}, ctx
}

func (o *filterOutput) Write(text []byte) (int, error) {
	o.text += string(text)
	if o.stream && strings.Contains(o.text, "alpha") {
		o.end()
	}
	return len(text), nil
}

// leftOut is the field in which a replay names handlers that it has not selected.
var leftOut = regexp.MustCompile(`"failed_handlers":\s*\[[^]]*]`)

func wantSelected(t *testing.T, place, output, want string) {
	t.Helper()
	output = leftOut.ReplaceAllString(output, "")
	got := slices.DeleteFunc([]string{"alpha", "omega"}, func(name string) bool { return !strings.Contains(output, name) })
	if strings.Join(got, " ") != want {
		t.Errorf("%s selects %v, want [%s]\n%.600s", place, got, want, output)
	}
}
