package console_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/console"
)

func get(t *testing.T, path string, header ...string) *httptest.ResponseRecorder {
	t.Helper()
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	console.Below("").ServeHTTP(w, r)
	return w
}

func TestFiles(t *testing.T) {
	t.Parallel()
	for path, mediaType := range map[string]string{
		"/console/":             "text/html; charset=utf-8",
		"/console/messages/123": "text/html; charset=utf-8", // the script selects the page
		"/console/main.js":      "text/javascript; charset=utf-8",
		"/console/style.css":    "text/css; charset=utf-8",
		"/console/icon.svg":     "image/svg+xml",
	} {
		plain := get(t, path)
		if plain.Code != http.StatusOK || plain.Header().Get("Content-Type") != mediaType {
			t.Errorf("%s: %d, %s, want 200, %s", path, plain.Code, plain.Header().Get("Content-Type"), mediaType)
		}
		if policy := plain.Header().Get("Content-Security-Policy"); !strings.HasPrefix(policy, "default-src 'none';") {
			t.Errorf("%s has the policy %q", path, policy)
		}
		small := get(t, path, "Accept-Encoding", "gzip, br")
		unpacked, err := gzip.NewReader(small.Body)
		if err != nil {
			t.Fatal(err)
		}
		want, _ := io.ReadAll(plain.Body)
		if got, err := io.ReadAll(unpacked); err != nil || string(got) != string(want) {
			t.Errorf("%s: its two encodings differ, %v", path, err)
		}
		if again := get(t, path, "If-None-Match", plain.Header().Get("ETag")); again.Code != http.StatusNotModified {
			t.Errorf("%s: %d for whoever has it, want 304", path, again.Code)
		}
	}
}

// TestSize limits what a browser loads for the first page to 100 KB, and what it loads on demand to 20 KB.
func TestSize(t *testing.T) {
	t.Parallel()
	first := []string{"main.js", "style.css"}
	onDemand := []string{}
	imports := regexp.MustCompile(`(import\()?"\./([\w-]+\.js)"`)
	for _, match := range imports.FindAllStringSubmatch(get(t, "/console/main.js").Body.String(), -1) {
		if match[1] == "" {
			first = append(first, match[2])
		} else if !slices.Contains(onDemand, match[2]) {
			onDemand = append(onDemand, match[2])
		}
	}
	for limit, names := range map[int][]string{100 << 10: first, 20 << 10: onDemand} {
		sum := 0
		for _, name := range names {
			sum += get(t, "/console/"+name, "Accept-Encoding", "gzip").Body.Len()
		}
		if sum == 0 || sum > limit {
			t.Errorf("%v have %d bytes, gzipped; want at most %d", names, sum, limit)
		}
	}
}
