// Package alert turns notices into requests for Slack, Microsoft Teams, Discord and PagerDuty, and interprets the
// responses. It opens no connections itself.
//
// A notice's text can quote a handler's response or a provider's request, so all of it is treated as a stranger's
// text: it goes only into fields that the service shows literally, and it is defused first.
package alert

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Service is a service that shows alerts to people.
type Service struct {
	Name string // as its vendor writes it

	hosts     []string // the domains of its webhooks
	userAgent string   // a format for inboxd's version; "" for the usual User-Agent
	// prepare checks the URL and changes it into the one to call. It may be nil.
	prepare func(*Webhook) error
	send    func(*Webhook, *Delivery) error
	// inspect reads what only this service puts into a response. It may be nil.
	inspect func(*Answer, http.Header, []byte)
}

// services has the services by the name of their format.
var services = map[string]*Service{
	"slack": &slack, "teams": &teams, "discord": &discord, "pagerduty": &pagerDuty,
}

// Webhook is a checked URL of a service. Its fields contain secrets.
type Webhook struct {
	*Service
	URL *url.URL // the URL to call
	// Secrets are the parts of the URL that must be masked if a response repeats them, longest first.
	Secrets []string

	routingKey string
}

// ErrFormat is returned by Parse for the name of a format that doesn't exist.
var ErrFormat = errors.New("must be slack, teams, discord or pagerduty")

// Parse checks that text can be a webhook URL for a format. The error contains no part of the URL.
func Parse(format, text string) (*Webhook, error) {
	service := services[format]
	if service == nil {
		return nil, ErrFormat
	}
	u, err := url.Parse(text)
	if err != nil || (u.Scheme != "https" && u.Scheme != "http") || u.Hostname() == "" {
		return nil, fmt.Errorf("must be an http or https URL for the format %s", format)
	}
	// Unknown hosts are allowed, because proxies and compatible services exist.
	for name, other := range services {
		switch {
		case !other.owns(u.Hostname()):
		case other != service:
			return nil, fmt.Errorf("is a URL of %s, so the format must be %s", other.Name, name)
		case u.Scheme != "https":
			return nil, errors.New("must begin with https://, because http would reveal its secret")
		}
	}
	w := &Webhook{Service: service, URL: u, Secrets: secretsOf(u)}
	if service.prepare != nil {
		if err := service.prepare(w); err != nil {
			return nil, err
		}
	}
	return w, nil
}

// FormatOf returns the format of the service that a URL belongs to, or "".
func FormatOf(text string) string {
	for name, service := range services {
		if u, err := url.Parse(text); err == nil && service.owns(u.Hostname()) {
			return name
		}
	}
	return ""
}

func (s *Service) owns(host string) bool {
	for _, domain := range s.hosts {
		if strings.HasSuffix("."+strings.ToLower(host), "."+domain) {
			return true
		}
	}
	return false
}

// minSecretPart is the length from which any part of a URL counts as a secret. Shorter parts are mostly words, such as
// "workflows", that an error message also uses.
const minSecretPart = 12

func secretsOf(u *url.URL) []string {
	segments := strings.Split(strings.Trim(u.Path, "/"), "/")
	secrets := []string{u.Path, u.RawQuery}
	for i, segment := range segments {
		if len(segment) >= minSecretPart || i == len(segments)-1 {
			secrets = append(secrets, segment)
		}
	}
	for _, values := range u.Query() {
		for _, value := range values {
			if len(value) >= minSecretPart {
				secrets = append(secrets, value)
			}
		}
	}
	return secrets
}

// UserAgent returns the User-Agent header for a version of inboxd.
func (s *Service) UserAgent(version string) string {
	if s.userAgent == "" {
		return "inboxd/" + version
	}
	return fmt.Sprintf(s.userAgent, version)
}

// Delivery is one attempt to send a notice.
type Delivery struct {
	Notice  Notice
	Console string // the URL of the console, without a trailing slash; "" if it is unknown

	// Sender distinguishes the incidents of installations that share a routing key. It must be the same for all notices
	// that one handler gets.
	Sender string
	// Latest returns the newest notice after this one that has one of the types and the subject, and that the handler
	// subscribes to. It returns nil if there is none. A subject is the second part of a notice's id.
	Latest func(types []string, subject string) (*Notice, error)
	// Post sends a JSON body to the webhook. It returns an error unless the service has accepted it.
	Post func(body []byte) error
}

// Send makes the requests for a notice. It stops at the first error of d.Post or d.Latest, and returns it. It is safe
// to call again after an error.
func (w *Webhook) Send(d *Delivery) error { return w.send(w, d) }

// object is a JSON object.
type object = map[string]any

func (d *Delivery) post(body object) error {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(body); err != nil {
		return err
	}
	return d.Post(bytes.TrimSpace(text.Bytes()))
}

// footer returns the last line of a chat message. It has the notice's time, because a retry can come much later.
func (d *Delivery) footer() string {
	text := d.Notice.At.UTC().Format(time.DateTime) + " UTC"
	if d.Console == "" {
		text += " · Set --admin-url to get a link to the console"
	}
	return text
}

const linkText = "Open in the console"
