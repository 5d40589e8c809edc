//go:build behavior

package behavior

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// delivery is what a handler, a worker or a queue's consumer has received.
type delivery struct {
	header map[string][]any // by the exact name
	body   []byte
	more   map[string]any // such as a record's key
}

func fromHTTP(header http.Header, body []byte) delivery {
	d := delivery{header: map[string][]any{}, body: body}
	for name, values := range header {
		for _, value := range values {
			d.header[name] = append(d.header[name], value)
		}
	}
	return d
}

// get finds a header in any spelling.
func (d delivery) get(name string) string {
	for spelled, values := range d.header {
		if strings.EqualFold(spelled, name) {
			return fmt.Sprint(values[0])
		}
	}
	return ""
}

// isSigned verifies the signature as Standard Webhooks specifies.
func (d delivery) isSigned(secret string) bool {
	key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
	mac := hmac.New(sha256.New, key)
	fmt.Fprintf(mac, "%s.%s.%s", d.get("webhook-id"), d.get("webhook-timestamp"), d.body)
	return strings.Contains(d.get("webhook-signature"), "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
}

// received records a handler's deliveries. They are named by message, because their order is not promised.
func (r *run) received(handler string, deliveries []delivery) {
	r.facts.add("handler "+handler+" deliveries", len(deliveries))
	for _, d := range deliveries {
		name := r.step(fmt.Sprintf("handler %s got %s/%s", handler, d.get("inbox-source"), d.get("inbox-message-id")))
		r.facts.add(name+" bytes", string(d.body))
		r.facts.add(name+" is signed", d.isSigned(r.variables["SECRET_"+handler]))
		for header, values := range d.header {
			for i, value := range values {
				if text, ok := value.(string); ok {
					values[i] = string(r.general([]byte(text)))
				}
			}
			r.facts.add(name+" header "+header, values)
		}
		for part, value := range d.more {
			r.facts.add(name+" "+part, value)
		}
	}
}

// handlers is the server of the HTTP handlers and of the alerts' services.
type handlers struct {
	mu       sync.Mutex
	requests map[string][]delivery // by the path's first segment
}

func newHandlers(r *run) *handlers {
	h := &handlers{requests: map[string][]delivery{}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		body, _ := io.ReadAll(request.Body)
		d := fromHTTP(request.Header, body)
		name := strings.Split(request.URL.Path, "/")[1]
		d.more = map[string]any{"request": request.Method + " " + request.RequestURI}
		h.mu.Lock()
		defer h.mu.Unlock()
		h.requests[name] = append(h.requests[name], d)
		switch name {
		case "refusing":
			http.Error(w, "unknown customer", http.StatusUnprocessableEntity)
		case "teams", "pagerduty":
			w.WriteHeader(http.StatusAccepted)
		default:
			fmt.Fprint(w, "ok")
		}
	}))
	r.Cleanup(server.Close)
	r.setAddress("HANDLERS", server.Listener.Addr().String())
	return h
}

func (h *handlers) at(name string) []delivery {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.requests[name]
}

// functionCalls records the arguments with which the embedding program's function was called.
func (r *run) functionCalls() {
	files, err := filepath.Glob(r.expand("$CALLS/*"))
	r.must(err)
	r.facts.add("handler function deliveries", len(files))
	for _, file := range files {
		text, err := os.ReadFile(file)
		r.must(err)
		call := result{value: decode(r.general(text))}
		r.facts.add(r.step("handler function got "+call.get("Source")+"/"+call.get("MessageID")), call.value)
	}
}
