package client

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"
)

// Time is a timestamp in a request body.
type Time = time.Time

// Error is an error response from the API. It contains the problem document.
type Error struct {
	Problem
}

func (e *Error) Error() string {
	var text strings.Builder
	switch {
	case e.Detail == nil:
		text.WriteString(e.Title)
	case e.Type == ProblemConflict: // its title blames a state, but some input gets this type too
		text.WriteString(*e.Detail)
	default:
		text.WriteString(e.Title + ": " + *e.Detail)
	}
	for _, field := range e.Errors {
		fmt.Fprintf(&text, "\n  %s: %s", field.Field, field.Detail)
	}
	return text.String()
}

// maxResponseBytes is the maximum size of a response. It leaves room for the largest message body in base64.
const maxResponseBytes = 256 << 20

// New returns a client for the API. url is the address of an instance's operators' listener, without /api/v1.
func New(url, token string) (*Client, error) {
	return NewClient(strings.TrimSuffix(url, "/")+"/api/v1", WithHTTPClient(&http.Client{
		// Don't follow redirects, so that the token is sent only to the given URL.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}), WithRequestEditorFn(
		func(_ context.Context, request *http.Request) error {
			request.Header.Set("Authorization", "Bearer "+token)
			return nil
		}))
}

// DiscardUnfinished is an option of DeleteHandler and DeleteSource. If discard is set, they also delete a handler that
// has a backlog, or a source whose quarantine has authentic requests.
func DiscardUnfinished(discard bool) RequestEditorFn {
	return func(_ context.Context, request *http.Request) error {
		if discard {
			query := request.URL.Query()
			query.Set("discard_unfinished", "true")
			request.URL.RawQuery = query.Encode()
		}
		return nil
	}
}

// Read decodes the response of a call and closes its body. It returns an *Error for a problem response. Pass it the
// results of a Client method directly.
func Read[T any](response *http.Response, err error) (T, error) {
	var answer T
	if err != nil {
		return answer, err
	}
	defer response.Body.Close()
	body := json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes))
	if response.StatusCode/100 != 2 {
		kind, _, _ := mime.ParseMediaType(response.Header.Get("Content-Type"))
		problem := &Error{}
		if kind != "application/problem+json" || body.Decode(&problem.Problem) != nil {
			return answer, fmt.Errorf("the server responded with %s but no problem document; check that the URL points to "+
				"inboxd's operators' listener", response.Status)
		}
		return answer, problem
	}
	if response.StatusCode == http.StatusNoContent {
		return answer, nil
	}
	if err := body.Decode(&answer); err != nil {
		return answer, fmt.Errorf("read the response: %w", err)
	}
	return answer, nil
}
