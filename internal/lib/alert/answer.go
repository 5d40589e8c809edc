package alert

import (
	"net/http"
	"time"

	"github.com/inboxd/inboxd/internal/lib/retryafter"
)

// Answer is the meaning of a service's response.
type Answer struct {
	Status    int           // the response's status, or the one that its body reports instead
	Permanent bool          // the same request would be refused again
	Wait      time.Duration // how long the webhook accepts no request; it can be set after a success too
	Advice    string        // why the request failed and what to do; it contains nothing from the response
}

// Accepted reports whether the service has accepted the request.
func (a Answer) Accepted() bool { return a.Status >= 200 && a.Status <= 299 }

// Limited reports whether the request was refused only because of the service's rate limit.
func (a Answer) Limited() bool { return a.Status == http.StatusTooManyRequests }

const (
	// defaultWait follows a 429 that names no time. PagerDuty's don't, and it counts requests over 60 seconds.
	defaultWait = time.Minute
	maxWait     = time.Hour
)

// Judge interprets a response. body may be only its beginning. now is needed for a Retry-After that is a date.
func (s *Service) Judge(status int, header http.Header, body []byte, now time.Time) Answer {
	a := Answer{Status: status}
	if s.inspect != nil {
		s.inspect(&a, header, body)
	}
	if a.Advice != "" { // the body has named the cause, so the status adds nothing
		return a
	}

	switch a.Status {
	case http.StatusTooManyRequests:
		asked := retryafter.Parse(header.Get("Retry-After"), now)
		a.Wait = max(a.Wait, min(asked, maxWait))
		if a.Wait == 0 {
			a.Wait = defaultWait
		}
		a.Advice = s.Name + " limits the rate, so notices wait for " + a.Wait.Round(time.Millisecond).String()
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge:
		a.Permanent = true
		a.Advice = s.Name + " refused the notice. Check the handler's format and its URL or key"
	case http.StatusNotFound, http.StatusGone: // Discord blocks the address of a client that keeps trying
		a.Permanent = true
		a.Advice = s.Name + " no longer has this webhook or its channel. " + replaceURL
	case http.StatusUnauthorized, http.StatusForbidden:
		a.Advice = s.Name + " doesn't allow this webhook to post. " + replaceURL
	}
	return a
}

const replaceURL = "Create a new webhook, and make it the handler's URL"

// seconds reads another field that has seconds, as Retry-After does. It returns at most maxWait.
func seconds(text string) time.Duration { return min(retryafter.Parse(text, time.Now()), maxWait) }
