package rig

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/contract"
)

// OperatorsWorld is a running inboxd whose API exchanges are all checked against openapi.yaml.
type OperatorsWorld struct {
	*World
	*Instance
	Contract *contract.Contract
	client   *http.Client
	ByID     map[string]contract.Operation

	mu   sync.Mutex
	last contract.Exchange
	Seen map[string][]int // the statuses that each operation has answered
}

// NewOperatorsWorld starts an instance and reads its OpenAPI document.
func NewOperatorsWorld(t *testing.T, change ...func(*gateway.Config)) *OperatorsWorld {
	t.Helper()
	w := &OperatorsWorld{World: NewWorld(t), ByID: make(map[string]contract.Operation), Seen: make(map[string][]int)}
	w.Instance = w.Start(t, change...)
	response, err := http.Get(w.Admin + "/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	document, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	if w.Contract, err = contract.Parse(document); err != nil {
		t.Fatal(err)
	}
	for _, o := range w.Contract.Operations() {
		w.ByID[o.ID] = o
	}
	w.client = &http.Client{Transport: w.Contract.Transport(http.DefaultTransport, func(e contract.Exchange, err error) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.last = e
		w.Seen[e.Operation] = append(w.Seen[e.Operation], e.Status)
		if err != nil {
			t.Error(err)
		}
	})}
	return w
}

// Do calls an operation at a path below its server's and returns the status and the body.
func (w *OperatorsWorld) Do(t *testing.T, id, path string, change func(*http.Request), body string) (int, []byte) {
	t.Helper()
	o, ok := w.ByID[id]
	if !ok {
		t.Fatalf("openapi.yaml has no operation %s", id)
	}
	request, err := http.NewRequestWithContext(t.Context(), o.Method, w.Admin+"/api/v1"+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+w.World.Token)
	if body != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	if change != nil {
		change(request)
	}
	response, err := w.client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	all := io.Reader(response.Body)
	if response.Header.Get("Content-Type") == "text/event-stream" {
		all = io.LimitReader(all, 10) // for a stream that doesn't end
	}
	text, err := io.ReadAll(all)
	if err != nil {
		t.Fatal(err)
	}
	if w.last.Operation != id {
		t.Fatalf("%s %s is the operation %q, want %s", o.Method, path, w.last.Operation, id)
	}
	return response.StatusCode, text
}

// Must calls an operation that has to answer with the status.
func (w *OperatorsWorld) Must(t *testing.T, status int, id, path, body string) []byte {
	t.Helper()
	got, text := w.Do(t, id, path, nil, body)
	if got != status {
		t.Fatalf("%s %s %s = %d %s, want %d", id, path, body, got, text, status)
	}
	return text
}

// Read decodes JSON.
func Read[T any](t *testing.T, text []byte) T {
	t.Helper()
	var v T
	if err := json.Unmarshal(text, &v); err != nil {
		t.Fatalf("read %s: %v", text, err)
	}
	return v
}

// Operators calls the operators' API with any body, wrong ones too.
type Operators struct{ URL, Token string }

// Call sends in and decodes the response into out. Either may be nil. A status of 400 or more is an error.
func (o Operators) Call(ctx context.Context, method, path string, in, out any) (status int, err error) {
	var body io.Reader
	if in != nil {
		text, err := json.Marshal(in)
		if err != nil {
			return 0, err
		}
		body = bytes.NewReader(text)
	}
	request, err := http.NewRequestWithContext(ctx, method, o.URL+"/api/v1"+path, body)
	if err != nil {
		return 0, err
	}
	request.Header.Set("Authorization", "Bearer "+o.Token)
	if in != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return response.StatusCode, err
	}
	if response.StatusCode >= 400 {
		return response.StatusCode, fmt.Errorf("%s %s: %s", method, path, text)
	}
	if out != nil {
		err = json.Unmarshal(text, out)
	}
	return response.StatusCode, err
}

// OrEmpty returns the text of an optional field of the API.
func OrEmpty(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}

// OpenURL is the access of a source that takes requests at /in/NAME, although anybody could feed it.
var OpenURL = map[string]any{"path_token": ""}

// CreateToken creates a token through the API, and returns its value.
func CreateToken(t *testing.T, i *Instance, token map[string]any) string {
	t.Helper()
	var created struct{ Secret string }
	i.Call(t, http.MethodPost, "/tokens", token, &created)
	return created.Secret
}

// Quarantined waits until n requests are in quarantine, and returns them, the newest first.
func (i *Instance) Quarantined(t *testing.T, n int) (found []client.Quarantined) {
	t.Helper()
	Eventually(t, fmt.Sprintf("%d requests are in quarantine", n), func() bool {
		var list client.QuarantineList
		i.Call(t, http.MethodGet, "/quarantine?limit=500", nil, &list)
		found = list.Items
		return len(found) == n
	})
	return found
}

// Verify has quarantined requests verified again.
func (i *Instance) Verify(t *testing.T, body map[string]any) []client.Verified {
	t.Helper()
	var list client.VerifiedList
	i.Call(t, http.MethodPost, "/quarantine/verify", body, &list)
	return list.Items
}
