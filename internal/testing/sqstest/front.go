package sqstest

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
)

// Front stands before a server, and adds what only AWS does: it checks signatures, and refuses calls on cue.
type Front struct {
	Endpoint       string
	CutConnections func() // the answers to the calls in flight are lost

	mu    sync.Mutex
	calls []Call
	hook  Hook
}

// Call is a request to a Front.
type Call struct {
	Action string // such as SendMessageBatch
	Header http.Header
	Body   []byte
}

// Hook reports whether it has answered a call. If it hasn't, the server does.
type Hook func(http.ResponseWriter, Call) bool

// Front starts a Front. It accepts any key id with Secret.
func (s *Server) Front(t testing.TB) *Front {
	target, err := url.Parse(s.Endpoint)
	check(t, err)
	f := &Front{}
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = &http.Transport{MaxIdleConnsPerHost: 64, IdleConnTimeout: 10 * time.Second}
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return // the client has gone
		}
		call := Call{strings.TrimPrefix(r.Header.Get("X-Amz-Target"), "AmazonSQS."), r.Header.Clone(), body}
		f.mu.Lock()
		f.calls = append(f.calls, call)
		hook := f.hook
		f.mu.Unlock()
		if !isSigned(r, body) {
			Refuse(w, http.StatusForbidden, "SignatureDoesNotMatch")
		} else if hook == nil || !hook(w, call) {
			r.Body = io.NopCloser(bytes.NewReader(body))
			proxy.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	f.Endpoint = server.URL
	f.CutConnections = server.CloseClientConnections
	return f
}

var authorization = regexp.MustCompile(`Credential=(\w+)/.*SignedHeaders=([^,]+)`)

func isSigned(r *http.Request, body []byte) bool {
	given := authorization.FindStringSubmatch(r.Header.Get("Authorization"))
	at, err := time.Parse("20060102T150405Z", r.Header.Get("X-Amz-Date"))
	if given == nil || err != nil {
		return false
	}
	again := r.Clone(r.Context())
	maps.DeleteFunc(again.Header, func(name string, _ []string) bool {
		return !slices.Contains(strings.Split(given[2], ";"), strings.ToLower(name))
	})
	key := aws.Credentials{AccessKeyID: given[1], SecretAccessKey: Secret}
	hash := sha256.Sum256(body)
	err = v4.NewSigner().SignHTTP(r.Context(), key, again, hex.EncodeToString(hash[:]), "sqs", Region, at)
	return err == nil && again.Header.Get("Authorization") == r.Header.Get("Authorization")
}

// Set replaces the hook. nil removes it.
func (f *Front) Set(hook Hook) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hook = hook
}

// Refuse makes the Front refuse the calls whose action begins with a prefix.
func (f *Front) Refuse(prefix string, status int, code string) {
	f.Set(func(w http.ResponseWriter, c Call) bool {
		if !strings.HasPrefix(c.Action, prefix) {
			return false
		}
		Refuse(w, status, code)
		return true
	})
}

// Calls returns the calls so far whose action begins with a prefix.
func (f *Front) Calls(prefix string) []Call {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(f.calls), func(c Call) bool { return !strings.HasPrefix(c.Action, prefix) })
}

// Refuse answers with an error in the form of SQS. Its message has Secret, because that of SQS can quote a token.
func Refuse(w http.ResponseWriter, status int, code string) {
	w.Header().Set("Content-Type", "application/x-amz-json-1.0")
	w.Header().Set("X-Amzn-Query-Error", code+";Sender")
	w.WriteHeader(status)
	fmt.Fprintf(w, `{"__type": "com.amazonaws.sqs#%s", "message": "The request had %s."}`, code, Secret)
}
