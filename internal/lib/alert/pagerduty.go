package alert

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"
)

// pagerDuty sends alert events to the Events API v2. The handler's URL carries the routing key as a parameter, so that
// the key is stored like the other services' secrets. https://developer.pagerduty.com/docs/events-api-v2-overview
var pagerDuty = Service{
	Name: "PagerDuty", hosts: []string{"pagerduty.com"}, prepare: preparePagerDuty, send: sendPagerDuty,
}

// PagerDutyOrigin is where PagerDuty receives events, except for accounts in the EU.
const PagerDutyOrigin = "https://events.pagerduty.com"

const (
	pagerDutyPath = "/v2/enqueue"
	maxSummary    = 1024
	maxDedupKey   = 255
	maxDetails    = 8000
)

var routingKey = regexp.MustCompile(`^[0-9A-Za-z]{32}$`)

// IsRoutingKey reports whether text has the form of PagerDuty's integration keys.
func IsRoutingKey(text string) bool { return routingKey.MatchString(text) }

// PagerDutyURL returns the URL of a handler that sends events with a routing key.
func PagerDutyURL(origin, key string) string { return origin + pagerDutyPath + "?routing_key=" + key }

func preparePagerDuty(w *Webhook) error {
	query := w.URL.Query()
	w.routingKey = query.Get("routing_key")
	if !IsRoutingKey(w.routingKey) || (w.owns(w.URL.Hostname()) && w.URL.Path != pagerDutyPath) {
		return errors.New("must be " + PagerDutyURL(PagerDutyOrigin, "KEY") +
			", where KEY is the integration key of 32 letters and digits")
	}
	query.Del("routing_key")
	w.URL.RawQuery = query.Encode()
	return nil
}

// incident is a problem that a recovery resolves. Its notices have the same subject in their ids.
type incident struct {
	problems []string // the first names the incident
	recovery string
	// severities, if set, each have their own dedup key. PagerDuty adds a trigger to the open alert with its key and
	// pages nobody, so an open warning would otherwise absorb the page.
	severities []string
}

func (i incident) has(noticeType string) bool {
	return noticeType == i.recovery || slices.Contains(i.problems, noticeType)
}

// ownIncident is an incident that inboxd itself opens and closes. The subject in its notices' ids is the incident's id.
var ownIncident = incident{
	problems: []string{incidentOpened, incidentUpdated}, recovery: incidentClosed,
	severities: []string{critical, warning},
}

// incidents joins the notices that report one problem, so that it pages once. All but the first are for the notices
// that 0.5.0 has stored, such as during an upgrade.
var incidents = []incident{
	ownIncident,
	{problems: []string{"handler.failing", "handler.paused"}, recovery: "handler.recovered"},
	{problems: []string{"breaker.opened"}, recovery: "breaker.closed"},
	{problems: []string{"source.stalled", "source.refusing", "queue.waiting"}, recovery: "source.recovered"},
	{problems: []string{"source.unrouted"}, recovery: "source.recovered"},
}

func sendPagerDuty(w *Webhook, d *Delivery) error {
	n, found := &d.Notice, false
	for _, i := range incidents {
		if i.has(n.Type) {
			found = true
			if err := w.reconcile(d, i); err != nil {
				return err
			}
		}
	}
	if found {
		return nil
	}
	// No notice resolves this incident. Repeats are added to it until a person does.
	key := d.dedupKey(n.Type, n.name())
	if err := d.post(w.trigger(d, n, key)); err != nil || n.Type != TypeTest {
		return err
	}
	return d.post(w.resolve(key))
}

// reconcile brings an incident to the state of its latest notice, which may be newer than the one being delivered.
// Retries and replays reorder notices: an old problem must not reopen an incident, and an old recovery must not
// resolve a new one. A newer notice can also overtake a request in flight, so the check is repeated afterwards.
func (w *Webhook) reconcile(d *Delivery, i incident) error {
	_, rest, _ := strings.Cut(d.Notice.ID, "/")
	subject, _, _ := strings.Cut(rest, "/")
	for sent := (*Notice)(nil); ; {
		latest, err := d.Latest(append(slices.Clip(i.problems), i.recovery), subject)
		if err != nil {
			return err
		}
		latest = cmp.Or(latest, &d.Notice)
		if sent != nil && sent.ID == latest.ID {
			return nil
		}
		for _, event := range w.events(d, i, subject, latest) {
			if err := d.post(event); err != nil {
				return err
			}
		}
		sent = latest
	}
}

// events returns the events that put an incident into the state of a notice. A trigger comes first, so that the
// incident stays open at PagerDuty if a later request fails.
func (w *Webhook) events(d *Delivery, i incident, subject string, n *Notice) (events []object) {
	add := func(key string, open bool) {
		if open {
			events = slices.Insert(events, 0, w.trigger(d, n, key))
		} else {
			events = append(events, w.resolve(key))
		}
	}
	isOpen := n.Type != i.recovery // a recovery that needs action has the severity of a warning, but must not trigger one
	if i.severities == nil {
		add(d.dedupKey(i.problems[0], subject), isOpen)
	}
	for _, severity := range i.severities {
		add(d.dedupKey("incident", subject+"/"+severity), isOpen && severity == n.kind().severity)
	}
	return events
}

func (d *Delivery) dedupKey(problem, subject string) string {
	return fit(strings.Join([]string{"inboxd", d.Sender, strings.ReplaceAll(problem, ".", "-"), subject}, "/"),
		maxDedupKey, nil)
}

func (w *Webhook) resolve(key string) object {
	return object{"routing_key": w.routingKey, "event_action": "resolve", "dedup_key": key}
}

func (w *Webhook) trigger(d *Delivery, n *Notice, key string) object {
	payload := object{
		"summary":  fit(n.title()+". "+n.Text, maxSummary, nil),
		"source":   "inboxd",
		"severity": n.kind().severity, "class": n.Type, "timestamp": n.At.UTC().Format(time.RFC3339),
		"custom_details": object{"text": fit(n.Text, maxDetails, nil)},
	}
	if n.name() != "" {
		payload["component"] = fit(n.name(), maxTitle, nil)
	}
	event := object{
		"routing_key": w.routingKey, "event_action": "trigger", "dedup_key": key, "payload": payload, "client": "inboxd",
	}
	if link := d.link(n); link != "" {
		event["client_url"] = link
		event["links"] = []object{{"href": link, "text": linkText}}
	}
	return event
}
