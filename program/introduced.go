package program

import (
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/inboxd/inboxd/client"
)

// introduced checks that the server is inboxd's API before it sends the token or a body, which may contain a
// provider's secret. Users mistake --url for a handler's URL, because the API calls that field url.
type introduced struct {
	client client.HttpRequestDoer
	url    string

	mu    sync.Mutex
	known bool
}

func (i *introduced) Do(request *http.Request) (*http.Response, error) {
	if err := i.ask(request); err != nil {
		return nil, err
	}
	return i.client.Do(request)
}

// realm is the WWW-Authenticate challenge of inboxd's API.
const realm = `Bearer realm="inboxd"`

// ask identifies the server with one unauthenticated request, unless that has already succeeded.
func (i *introduced) ask(first *http.Request) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.known {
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
	i.known = answer.StatusCode == http.StatusUnauthorized &&
		strings.HasPrefix(answer.Header.Get("WWW-Authenticate"), realm)
	if !i.known {
		return &strangerError{i.url, answer.Status}
	}
	return nil
}

// strangerError reports that the server at the API's URL is not inboxd's API.
type strangerError struct{ url, status string }

func (e *strangerError) Error() string {
	return fmt.Sprintf("%s responds with %s and isn't inboxd's API, so neither the token nor any data was sent.\n"+
		"--api (or --url) is the URL of inboxd's operators' listener; use --to for a handler's URL", e.url, e.status)
}
