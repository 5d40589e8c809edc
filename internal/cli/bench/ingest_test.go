package bench

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// TestLastingRefusalEndsTheRun isn't parallel, because it changes startPatience.
func TestLastingRefusalEndsTheRun(t *testing.T) {
	defer func(usual time.Duration) { startPatience = usual }(startPatience)
	startPatience = 0
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) < 100 { // a caller that never gives up fails the test, and doesn't hang
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer server.Close()
	address := server.Listener.Addr().String()

	_, err := sendRequests(t.Context(), address, 1, [][]byte{[]byte("GET / HTTP/1.1\r\nHost: a\r\n\r\n")}, 0, retry503)
	if err == nil || !strings.Contains(err.Error(), "503") {
		t.Errorf("sendRequests = %v, want an error that names the status", err)
	}
	if err := awaitReady(t.Context(), address); err == nil || !strings.Contains(err.Error(), "503") {
		t.Errorf("awaitReady = %v, want an error that names the status", err)
	}
}
