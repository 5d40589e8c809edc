package receiver

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/pulled"
)

// This file calls the three operations for workers. It doesn't use package client, which has many more dependencies.

const (
	pollWait       = 20 * time.Second
	requestTimeout = pollWait + 40*time.Second // detects a connection that died without being closed

	maxReason   = 1024            // bytes of a reason that inboxd stores
	maxRequest  = 900 << 10       // bytes after which a batch of results is complete; inboxd accepts 1 MiB
	maxResponse = 2 * maxDelivery // bodies are in base64
)

type result struct {
	pulled.Claim
	Result     string `json:"result"`
	RetryAfter string `json:"retry_after,omitempty"`
	Reason     string `json:"reason,omitempty"`
}

// maxSize is an upper bound for the result's size in JSON, where a byte can become an escape of six bytes.
func (r *result) maxSize() int { return 200 + 6*len(r.Reason) }

func truncate(reason string) string {
	return strings.ToValidUTF8(reason[:min(len(reason), maxReason)], "")
}

type lostClaims struct {
	Lost    []string `json:"lost"`
	Refused []struct {
		ID     string       `json:"id"`
		Errors []fieldError `json:"errors"`
	} `json:"refused"`
}

func (l *lostClaims) decode(text []byte) error { return json.Unmarshal(text, l) }

type fieldError struct{ Field, Detail string }

// refusal describes the items that inboxd found invalid. It returns nil if there are none.
func (l *lostClaims) refusal(operation string) error {
	if len(l.Refused) == 0 {
		return nil
	}
	return fmt.Errorf("receiver: %s: inboxd refused %d items, such as that of delivery %s%s",
		operation, len(l.Refused), l.Refused[0].ID, firstError(l.Refused[0].Errors))
}

func firstError(list []fieldError) string {
	if len(list) == 0 {
		return ""
	}
	return ": " + list[0].Field + " " + list[0].Detail
}

// statusError is a response outside 2xx.
type statusError struct {
	status int
	detail string // from inboxd's problem document; "" if the response is none
}

func (e *statusError) Error() string {
	return fmt.Sprintf("status %d: %s", e.status, cmp.Or(e.detail, "the response is not from inboxd's API"))
}

// isRefusal reports whether inboxd would refuse the request again. 404 and 409 are not refusals: an operator can
// create or fix the handler while the worker runs.
func isRefusal(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	if !ok || e.detail == "" {
		return false
	}
	switch e.status {
	case http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden, http.StatusRequestEntityTooLarge,
		http.StatusUnprocessableEntity:
		return true
	}
	return false
}

func (w *Worker) check() error {
	u, err := url.Parse(w.URL)
	switch {
	case err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "":
		return errors.New("receiver: Worker.URL must be the http or https URL of inboxd's operators' listener")
	case strings.TrimSpace(w.Token) == "" || w.Handler == "":
		return errors.New("receiver: Worker.Token and Worker.Handler must be set")
	case w.Concurrency < 0 || w.Timeout < 0:
		return errors.New("receiver: Worker.Concurrency and Worker.Timeout must not be negative")
	}
	return nil
}

// defaultClient sends the token to the configured URL only.
var defaultClient = &http.Client{
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// post calls one of the handler's operations and passes the response to decode.
func (w *Worker) post(ctx context.Context, operation string, in any, decode func([]byte) error) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("receiver: %s: %w", operation, err)
		}
	}()
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	to := strings.TrimSuffix(w.URL, "/") + "/api/v1/handlers/" + url.PathEscape(w.Handler) + "/" + operation
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(w.Token))
	request.Header.Set("Content-Type", "application/json")
	// One invalid item must not cost the other items their results.
	request.Header.Set("Prefer", "handling=lenient")
	response, err := cmp.Or(w.Client, defaultClient).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return &statusError{response.StatusCode, problemDetail(text)}
	}
	return decode(text)
}

// problemDetail returns the text of a problem document (RFC 9457), or "" if the body is none.
func problemDetail(body []byte) string {
	var problem struct {
		Title, Detail string
		Errors        []fieldError
	}
	if json.Unmarshal(body, &problem) != nil {
		return ""
	}
	return cmp.Or(problem.Detail, problem.Title) + firstError(problem.Errors)
}

// backoff spaces out the retries of a failed request. The zero value starts with the shortest delay.
type backoff struct{ delay time.Duration }

func (b *backoff) wait(ctx context.Context) {
	b.delay = min(max(2*b.delay, 200*time.Millisecond), 5*time.Second)
	select {
	case <-ctx.Done():
	case <-time.After(b.delay/2 + rand.N(b.delay/2)):
	}
}
