//go:build linux

package main

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/inboxd/inboxd/e2e/chaos/internal/checker"
)

const (
	maxSenders    = 900 // below maxconn in haproxy.cfg
	keysPerSender = 4   // few, so that messages often wait behind others of their key
	orderedEvery  = 4   // one message in this many goes to the handler that keeps order
	senderTimeout = 10 * time.Second
	resendDelay   = 250 * time.Millisecond
)

// The handlers' names, which are also the types of their messages.
const (
	ordered   = "ordered"
	unordered = "unordered"
)

var filler = strings.Repeat("The quick brown fox jumps over the lazy dog. ", 20)

// appendBody appends a message's body, in the form of a Stripe event. The handlers build it again to compare it.
func appendBody(body []byte, number int, m checker.Message) []byte {
	return fmt.Appendf(body, `{"id":"evt_%d","type":"%s","data":{"object":{"id":"key_%d","description":"%s"}}}`,
		number, m.Handler, m.Key, filler)
}

// senders act as a provider. Each sends one message at a time.
type senders struct {
	repeat   bool // whether a message is repeated until it gets a 200
	clock    func() time.Duration
	stopping atomic.Bool // set to send no new messages

	mu           sync.Mutex // guards the fields below
	messages     []checker.Message
	acknowledged int
	served       []time.Duration // when each sender sent its latest request that got a 200 from the database
	spooled      []time.Duration // the same for the spool
}

func newSenders(count int, repeat bool, clock func() time.Duration) *senders {
	return &senders{
		repeat: repeat, clock: clock, served: make([]time.Duration, count), spooled: make([]time.Duration, count),
	}
}

// run sends new messages until stopping is set, and returns when all of them are finished or ctx is done.
func (s *senders) run(ctx context.Context, url, secret string, perSecond int) {
	count := len(s.served)
	// If an instance closes a connection without a response, HAProxy logs that only for a client's first request.
	transport := &http.Transport{MaxIdleConnsPerHost: count, DisableCompression: true, DisableKeepAlives: !s.repeat}
	client := &http.Client{Transport: transport, Timeout: senderTimeout}
	defer client.CloseIdleConnections()
	limiter := rate.NewLimiter(rate.Limit(perSecond), count)
	var wg sync.WaitGroup
	for sender := range count {
		wg.Go(func() {
			for turn := sender; limiter.Wait(ctx) == nil && !s.stopping.Load(); turn++ {
				m := checker.Message{Handler: unordered}
				if turn%orderedEvery == 0 {
					// A key belongs to one sender, so the order of its messages is known.
					m.Handler = ordered
					m.Key = 1 + sender*keysPerSender + turn/orderedEvery%keysPerSender
				}
				s.send(ctx, sender, m, func(number int, body []byte) answer {
					return post(ctx, client, url, secret, number, body)
				})
			}
		})
	}
	wg.Wait()
}

func (s *senders) send(ctx context.Context, sender int, m checker.Message, post func(number int, body []byte) answer) {
	m.Sent = s.clock()
	s.mu.Lock()
	number := len(s.messages)
	s.messages = append(s.messages, m)
	s.mu.Unlock()
	body := appendBody(make([]byte, 0, len(filler)+128), number, m)
	for {
		m.Requests++
		requested := s.clock()
		a := post(number, body)
		m.Status = a.status
		m.Ended = s.clock()
		s.mu.Lock()
		if a.status == http.StatusOK {
			m.Acknowledged = m.Ended
			m.ID = a.id
			m.Spooled = a.spooled
			s.acknowledged++
			if a.spooled {
				s.spooled[sender] = requested
			} else {
				s.served[sender] = requested
			}
		}
		s.messages[number] = m
		s.mu.Unlock()
		if a.status == http.StatusOK || !s.repeat || pause(ctx, resendDelay) != nil {
			return
		}
	}
}

// answer is what a sender learns from a request.
type answer struct {
	status  int    // 0 if there was no response
	id      string // the webhook-id that the response announces
	spooled bool
}

// post sends one request.
func post(ctx context.Context, client *http.Client, url, secret string, number int, body []byte) (a answer) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return a
	}
	now := strconv.FormatInt(time.Now().Unix(), 10)
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(now + "."))
	mac.Write(body)
	request.Header.Set("Stripe-Signature", "t="+now+",v1="+hex.EncodeToString(mac.Sum(nil)))
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Chaos-Message", strconv.Itoa(number)) // for HAProxy's log
	response, err := client.Do(request)
	if err != nil {
		return a
	}
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, response.Body) // a provider acts on the status alone
	if number := response.Header.Get("Inbox-Message"); number != "" {
		a.id = "msg_" + number
	}
	a.status = response.StatusCode
	a.spooled = response.Header.Get("Inbox-Spooled") == "true"
	return a
}

// message returns a message that has been sent.
func (s *senders) message(number int) (m checker.Message, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if number < 0 || number >= len(s.messages) {
		return m, false
	}
	return s.messages[number], true
}

func (s *senders) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.acknowledged
}

// servedSince returns nil if the database has stored a request that was sent after the given time, for every sender.
func (s *senders) servedSince(since time.Duration) error {
	return s.allAfter(s.served, since, "database")
}

// spooledSince is like servedSince, for the spool.
func (s *senders) spooledSince(since time.Duration) error {
	return s.allAfter(s.spooled, since, "spool")
}

func (s *senders) allAfter(times []time.Duration, since time.Duration, store string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	waiting := 0
	for _, at := range times {
		if at <= since {
			waiting++
		}
	}
	if waiting > 0 {
		return fmt.Errorf("%d of %d senders get no 200 from the %s", waiting, len(times), store)
	}
	return nil
}
