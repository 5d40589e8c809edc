package providers

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/retryafter"
)

const (
	listTimeout   = time.Minute // for one request, with its answer
	maxListAnswer = 64 << 20    // GitHub's payloads have up to 25 MiB
	maxErrorBody  = 4 << 10
	listRetries   = 3
	// maxListPause is the longest pause that the client waits for. It reports a longer one as an error.
	maxListPause = time.Minute
	// maxRetryAfter limits what a provider can ask for, so that one wrong header doesn't stop checks for years.
	maxRetryAfter = 24 * time.Hour
)

// eventsClient sends requests to one origin of a provider's API, at the sheet's rate.
type eventsClient struct {
	origin    *url.URL
	transport http.RoundTripper // used without an http.Client, so no redirect is followed
	header    http.Header
	auth      authenticator
	right     string
	interval  time.Duration

	notBefore time.Time       // the earliest time for the next request
	paused    *EventListError // the latest answer that asked for a pause
}

// apiAnswer is a successful answer, whose body is valid JSON.
type apiAnswer struct {
	body   []byte
	header http.Header
}

func newEventsClient(
	e *eventsSpec, origin *url.URL, config map[string]string, auth authenticator, transport http.RoundTripper,
) *eventsClient {
	header := http.Header{"Accept": {"application/json"}, "User-Agent": {"inboxd"}}
	maps.Copy(header, (&listValues{config: config}).headers(e.headers))
	return &eventsClient{
		origin: origin, transport: transport, header: header, auth: auth, right: e.facts.Right,
		interval: time.Second / time.Duration(e.facts.Rate),
	}
}

// do sends a request. The error is an *EventListError, or that of ctx.
func (c *eventsClient) do(ctx context.Context, r apiRequest) (apiAnswer, error) {
	return c.retry(ctx, r, c.auth)
}

// retry sends a request until it succeeds, fails for good, or has used up its retries.
func (c *eventsClient) retry(ctx context.Context, r apiRequest, auth authenticator) (apiAnswer, error) {
	backoff := c.interval
	for retries := 0; ; retries++ {
		credentials, err := auth.headers(ctx, c)
		if err != nil {
			return apiAnswer{}, err
		}
		if err := c.wait(ctx); err != nil {
			return apiAnswer{}, err
		}
		answer, failed := c.send(ctx, r, credentials)
		switch {
		case failed == nil:
			return answer, nil
		case ctx.Err() != nil:
			return apiAnswer{}, ctx.Err()
		case failed.Status == http.StatusUnauthorized && auth.renew():
			continue
		case failed.Kind != ListRateLimited && failed.Kind != ListUnavailable:
			return apiAnswer{}, failed
		}
		c.notBefore = time.Now().Add(max(failed.RetryAfter, backoff))
		c.paused = failed
		if retries >= listRetries || failed.RetryAfter > maxListPause {
			return apiAnswer{}, failed
		}
		backoff = min(4*backoff, maxListPause)
	}
}

// wait returns when the next request may be sent.
func (c *eventsClient) wait(ctx context.Context) error {
	pause := time.Until(c.notBefore)
	if pause > maxListPause {
		still := *c.paused
		still.RetryAfter = pause
		return &still
	}
	if pause > 0 {
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
	c.notBefore = time.Now().Add(c.interval)
	return ctx.Err()
}

// send makes one attempt.
func (c *eventsClient) send(ctx context.Context, r apiRequest, credentials http.Header) (apiAnswer, *EventListError) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, r.method, c.origin.String()+r.target, strings.NewReader(r.body))
	if err != nil || !isSameOrigin(req.URL, c.origin) {
		return apiAnswer{}, listError(ListMalformed, "a request's path is not valid, so it was not sent to %s", c.origin.Host)
	}
	req.Header = c.header.Clone()
	if r.body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	maps.Copy(req.Header, credentials)
	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		return apiAnswer{}, c.unreachable(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(io.LimitReader(resp.Body, maxErrorBody)) // the status is the error
		return apiAnswer{}, c.failure(resp, body)
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxListAnswer+1))
	switch {
	case err != nil:
		return apiAnswer{}, c.unreachable(err)
	case len(body) > maxListAnswer:
		return apiAnswer{}, listError(ListMalformed, "an answer of %s exceeds %d MiB", c.origin.Host, maxListAnswer>>20)
	case valueAt(body, nil).kind == valueMissing:
		return apiAnswer{}, listError(ListMalformed, "an answer of %s is not valid JSON", c.origin.Host)
	}
	return apiAnswer{body, resp.Header}, nil
}

func (c *eventsClient) unreachable(err error) *EventListError {
	// net/http quotes the bytes of an answer that it can't parse, and they may repeat the key.
	cause, _, _ := strings.Cut(err.Error(), `"`)
	if errors.Is(err, context.DeadlineExceeded) {
		cause = "it did not answer in time"
	}
	failed := listError(ListUnavailable, "%s is unreachable: %s", c.origin.Host, strings.TrimRight(cause, ": "))
	failed.cause = err
	return failed
}

func (c *eventsClient) keyRefused(status int) *EventListError {
	failed := listError(ListKeyRefused, "%s refused the API key with status %d: the key is wrong, has expired, is for "+
		"another environment or lacks a right. The least that it needs is %s", c.origin.Host, status, c.right)
	failed.Status = status
	return failed
}

// failure classifies an answer whose status is not 200.
func (c *eventsClient) failure(resp *http.Response, body []byte) *EventListError {
	status := resp.StatusCode
	host := c.origin.Host
	pause := requestedPause(resp.Header, time.Now())
	// GitHub answers 403 for its rate limits, too. If it names no pause, it asks for at least a minute.
	limited := status == http.StatusTooManyRequests
	if status == http.StatusForbidden && (pause > 0 || bytes.Contains(bytes.ToLower(body), []byte("rate limit"))) {
		limited = true
		pause = cmp.Or(pause, 2*time.Minute)
	}
	var failed *EventListError
	switch {
	case limited:
		failed = listError(ListRateLimited, "%s limits the rate of requests (status %d)", host, status)
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return c.keyRefused(status)
	case status >= 500, status == http.StatusRequestTimeout:
		failed = listError(ListUnavailable, "%s is unavailable (status %d)", host, status)
	case status >= 400:
		pause = 0
		failed = listError(ListRejected, "%s rejected the request with status %d: check the config of the API "+
			"key, the key's rights, and how far back the list goes", host, status)
	case status >= 300:
		pause = 0
		failed = listError(ListRejected, "%s redirected the request with status %d, and inboxd follows no "+
			"redirects: check the config of the API key, such as a name that has changed", host, status)
	default:
		pause = 0
		failed = listError(ListMalformed, "%s answered with status %d instead of 200", host, status)
	}
	failed.Status = status
	failed.RetryAfter = pause
	if pause > 0 {
		failed.Detail += " and asks for a pause of " + max(pause.Round(time.Second), time.Second).String()
	}
	return failed
}

// requestedPause returns how long an answer asks the client to wait, or 0.
func requestedPause(header http.Header, now time.Time) time.Duration {
	text := header.Get("Retry-After")
	for _, prefix := range []string{"X-Ratelimit-", "Ratelimit-"} {
		if text == "" && header.Get(prefix+"Remaining") == "0" {
			text = header.Get(prefix + "Reset")
		}
	}

	pause := retryafter.Parse(text, now)

	// GitHub's reset is a Unix time in seconds, and Apple's Retry-After is one in milliseconds.
	switch number, _ := strconv.ParseFloat(text, 64); {
	case number >= 1e12:
		pause = time.UnixMilli(int64(min(number, maxUnix*1000))).Sub(now)
	case number >= 1e9:
		pause = time.Unix(int64(min(number, maxUnix)), 0).Sub(now)
	}
	return min(max(pause, 0), maxRetryAfter)
}
