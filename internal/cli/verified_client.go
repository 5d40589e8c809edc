package cli

import (
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/inboxd/inboxd/client"
)

// verifiedClient checks that the server is inboxd's API before it sends the token or a body, which may contain a
// provider's secret. Users mistake --url for a handler's URL, because the API calls that field url.
type verifiedClient struct {
	client client.HttpRequestDoer
	url    string

	mu       sync.Mutex
	verified bool
}

func (i *verifiedClient) Do(request *http.Request) (*http.Response, error) {
	if err := i.verify(request); err != nil {
		return nil, err
	}
	return i.client.Do(request)
}

// realm is the WWW-Authenticate challenge of inboxd's API.
const realm = `Bearer realm="inboxd"`

// verify identifies the server with one unauthenticated request, unless that has already succeeded.
func (i *verifiedClient) verify(first *http.Request) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.verified {
		return nil
	}
	url := strings.TrimSuffix(i.url, "/") + "/api/v1/system"
	request, err := http.NewRequestWithContext(first.Context(), http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	answer, err := i.client.Do(request)
	if err != nil {
		return err
	}
	_ = answer.Body.Close()
	i.verified = answer.StatusCode == http.StatusUnauthorized &&
		strings.HasPrefix(answer.Header.Get("WWW-Authenticate"), realm)
	if !i.verified {
		return &WrongServerError{i.url, answer.Status}
	}
	return nil
}

// WrongServerError reports that the server at the API's URL is not inboxd's API.
type WrongServerError struct{ URL, Status string }

func (e *WrongServerError) Error() string {
	return fmt.Sprintf("%s responds with %s and isn't inboxd's API, so neither the token nor any data was sent.\n"+
		"--api (or --url) is the URL of inboxd's operators' listener; use --to for a handler's URL", e.URL, e.Status)
}
