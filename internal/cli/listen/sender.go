package listen

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	localRetryDelay    = 500 * time.Millisecond
	maxLocalRetryDelay = 15 * time.Second
	// localBlockTime is how long an event that reaches the service and fails may block later events. The service may be
	// restarting behind a proxy, or this event may crash it.
	localBlockTime = 10 * time.Second

	maxLocalResponse  = 64 << 10    // bytes of a response that are kept
	localResponseTime = time.Second // to read a response's body after its headers
)

// restartStatuses are what a proxy, such as that of a development server, responds while the service is restarting.
var restartStatuses = []int{http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout}

// sender sends the deliveries of a queue to the local service, one at a time.
type sender struct {
	url     *url.URL
	key     []byte      // the decoded signing secret
	header  http.Header // from --header
	timeout time.Duration
	client  *http.Client
	queue   *eventQueue
	output  output

	provider *providerSigner // nil without --as-provider
}

// localClient returns a client that behaves as inboxd does towards handlers: it follows no redirects, asks for no
// compression, and ignores the proxy variables.
func localClient(skipVerify bool) *http.Client {
	return &http.Client{
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			DisableCompression: true, ForceAttemptHTTP2: true, IdleConnTimeout: time.Second,
			TLSClientConfig: &tls.Config{InsecureSkipVerify: skipVerify}, DialContext: localDialer{}.dial,
		},
	}
}

// localLookupTime limits the lookup of a name under localhost, because it must also work without a network.
const localLookupTime = time.Second

// localDialer connects names under localhost to this machine, as browsers do (RFC 6761, section 6.3). A name that the
// system resolves keeps its address, such as a container's.
type localDialer struct {
	resolver *net.Resolver // nil is the system's
}

func (d localDialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, _ := net.SplitHostPort(address)
	if strings.HasSuffix(strings.ToLower(strings.TrimSuffix(host, ".")), ".localhost") {
		lookup, cancel := context.WithTimeout(ctx, localLookupTime)
		defer cancel()
		if _, err := d.resolver.LookupHost(lookup, host); err != nil {
			address = net.JoinHostPort("localhost", port)
		}
	}
	return (&net.Dialer{Resolver: d.resolver}).DialContext(ctx, network, address)
}

// attempt is one request to the local service, with its result. It is immutable.
type attempt struct {
	event          *event
	replay, number int
	url            *url.URL
	header         http.Header
	body           []byte

	status         int // 0 if there was no response
	responseHeader http.Header
	responseBody   []byte
	duration       time.Duration
	err            error // why there was no response

	connected bool // false if the service was unreachable, so nothing was sent
	retry     bool // the event stays in the queue
}

// succeeded applies the rule of production, where the header inbox-result overrides the status.
func (a *attempt) succeeded() bool {
	if result := a.responseHeader.Get("Inbox-Result"); result != "" {
		return result == "done"
	}
	return a.status/100 == 2
}

// run sends deliveries until ctx is done.
func (s *sender) run(ctx context.Context) error {
	defer s.client.CloseIdleConnections()
	for {
		d := s.queue.next(ctx)
		if d == nil {
			return nil
		}
		a, err := s.send(ctx, d)
		if err != nil || (ctx.Err() != nil && a.status == 0) {
			return err
		}
		s.schedule(d, a)
		s.output.attempted(a)
	}
}

// schedule finishes a delivery, or sets the time of its next attempt.
func (s *sender) schedule(d *delivery, a *attempt) {
	if !a.retry {
		s.queue.remove(d, false)
		return
	}
	d.due = time.Now().Add(localRetryDelay)
	if !a.connected {
		return
	}
	d.attempts++
	if d.attempts == 1 {
		d.failingSince = time.Now()
	}
	failing := time.Since(d.failingSince)
	d.due = time.Now().Add(min(max(failing/4, localRetryDelay), maxLocalRetryDelay))
	if failing > localBlockTime {
		s.queue.remove(d, true)
	}
}

// send makes one attempt. It signs the request now, because the event may have waited for hours.
func (s *sender) send(ctx context.Context, d *delivery) (*attempt, error) {
	e := d.event
	a := &attempt{event: e, replay: d.replay, number: d.attempts + 1, url: s.url, header: http.Header{}}
	headers, body := e.Headers, e.Body
	if s.provider != nil {
		signed, err := s.provider.request(ctx, s.url, e.ID, d.attempts+d.replay)
		if err != nil {
			a.err = err
			a.retry = !isFinal(err)
			return a, nil
		}
		target, err := url.Parse(signed.URL)
		if err != nil {
			return nil, errors.New("the server has signed the request for an invalid URL")
		}
		to := *s.url
		to.Path = target.Path
		to.RawPath = target.RawPath
		to.RawQuery = target.RawQuery
		a.url = &to
		headers = signed.Headers
		body = signed.Body
	}
	a.body = body
	for _, h := range headers {
		if h.ValueBase64 != nil {
			h.Value = string(h.ValueBase64)
		}
		a.header[h.Name] = append(a.header[h.Name], h.Value) // keeps the spelling of the name
	}
	a.header.Set("Inbox-Attempt", strconv.Itoa(a.number))
	a.header.Set("Inbox-Replay", strconv.Itoa(d.replay))
	a.header.Set("Inbox-Fence", strconv.FormatInt(e.fence.Load()+1, 10))
	if a.header.Get("Webhook-Id") != "" && a.header.Get("Webhook-Signature") == "" { // unless they are the provider's
		s.sign(a.header, body)
	}
	if s.url.User != nil {
		a.header.Del("Authorization") // the password in the URL replaces the masked one of the provider
	}
	maps.Copy(a.header, s.header)

	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	request, err := http.NewRequestWithContext(
		httptrace.WithClientTrace(ctx, trace), http.MethodPost, s.url.String(), bytes.NewReader(body))
	if err != nil {
		return a, fmt.Errorf("create the request: %w", err)
	}
	request.URL = a.url
	request.Header = a.header.Clone()
	request.Host = s.header.Get("Host")

	started := time.Now()
	response, err := s.client.Do(request)
	a.duration = time.Since(started)
	a.connected = connected.Load()
	if a.connected {
		e.fence.Add(1)
	}
	switch {
	case err == nil:
		defer response.Body.Close()
		defer time.AfterFunc(localResponseTime, cancel).Stop()
		a.status = response.StatusCode
		a.responseHeader = response.Header
		a.responseBody, _ = io.ReadAll(io.LimitReader(response.Body, maxLocalResponse))
		a.retry = slices.Contains(restartStatuses, a.status) && a.responseHeader.Get("Inbox-Result") == ""
	case a.connected && errors.Is(err, context.DeadlineExceeded):
		// The service may be paused in a debugger, and still process the request.
		a.err = fmt.Errorf("no response within %s; see --timeout", s.timeout)
	default:
		a.err = connectionFailure(err)
		a.retry = true
	}
	return a, nil
}

// sign adds a signature as specified by Standard Webhooks.
func (s *sender) sign(header http.Header, body []byte) {
	timestamp := strconv.FormatInt(time.Now().Unix(), 10)
	mac := hmac.New(sha256.New, s.key)
	mac.Write([]byte(header.Get("Webhook-Id") + "." + timestamp + "."))
	mac.Write(body)
	header.Set("Webhook-Timestamp", timestamp)
	header.Set("Webhook-Signature", "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
}
