package validation

import (
	"net/url"

	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Checker has the rules of the parts that use a source or handler. Its errors must not contain secrets.
type Checker interface {
	// CheckSource refuses a source that couldn't verify requests, because of an unknown provider, variant or setting,
	// or a missing or blank secret.
	CheckSource(*inbox.Source) error
	// CheckHandler refuses a handler whose secrets or credentials can't be used. It returns an InvalidError if a
	// specific field is wrong.
	CheckHandler(*inbox.Handler) error
	// CheckHost refuses a host that the egress rules never allow, regardless of the address that it resolves to.
	CheckHost(host string) error
}

func invalid(field, detail string) error { return &inbox.InvalidError{Field: field, Detail: detail} }

// URL refuses a well-formed URL with a host that the egress rules never allow.
func URL(checker Checker, field, text string) error {
	for _, host := range hostsOf(text) {
		if err := checker.CheckHost(host); err != nil {
			return invalid(field, err.Error())
		}
	}
	return nil
}

// hostsOf returns the hosts in a URL. A function URL has no host, and a queue URL can have several.
func hostsOf(text string) (hosts []string) {
	if address, ok := sqsurl.Of(text); ok {
		hosts = []string{address.Endpoint.Hostname()}
	} else if q := inbox.QueueURLOf(text); q != nil && q.Scheme == sqsurl.Scheme {
		return nil // the driver says what is wrong with it
	} else if q != nil {
		for _, host := range q.Hosts {
			hosts = append(hosts, (&url.URL{Host: host}).Hostname())
		}
	} else if u, err := url.Parse(text); err == nil && u.Hostname() != "" {
		hosts = []string{u.Hostname()}
	}
	return hosts
}
