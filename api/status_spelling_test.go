package api_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// TestStatusSpellings: each spelling gets the response of the status that it stands for. The requests bypass the check
// against openapi.yaml, whose schemas have only the usual spelling.
func TestStatusSpellings(t *testing.T) {
	t.Parallel()
	g, _ := partlyFailed(t)
	g.store(t, "evt_2", "evt_3")
	send := func(text, status string) (int, string) {
		path, body, _ := strings.Cut(strings.ReplaceAll(text, "$", status), " ")
		method := http.MethodGet
		if body != "" {
			method = http.MethodPost
		}
		request, err := http.NewRequestWithContext(t.Context(), method, g.url+"/api/v1"+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+g.token)
		request.Header.Set("Content-Type", "application/json")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		got, err := io.ReadAll(response.Body)
		if err != nil {
			t.Fatal(err)
		}
		return response.StatusCode, string(got)
	}
	both := map[string]string{"failed": "FAILED", "Parked": "MANUAL_REQUIRED", "manual_required": "MANUAL_REQUIRED"}
	const dryRun = `"dry_run": true, "reason": "test", "filter": {"source": "shop", `
	for request, spellings := range map[string]map[string]string{
		"/deliveries?status=$":            both,
		"/messages?handler=mail&status=$": both,
		"/messages?limit=1&status=$":      {"failed,PARKED,pending": "FAILED,MANUAL_REQUIRED,PENDING"}, // with a cursor
		"/export/messages?status=$":       both,
		"/outcomes?result=$":              {"done": "DONE"},

		`/jobs {"action": "replay", ` + dryRun + `"status": "$"}}`:                             both,
		`/jobs {"action": "discard", ` + dryRun + `"status": "$"}}`:                            {"parked": "MANUAL_REQUIRED"},
		`/jobs {"action": "retry", "handlers": ["*"], ` + dryRun + `"message_status": ["$"]}}`: both,
		`/erasures {` + dryRun + `"status": ["DONE", "$"]}}`:                                   both,
	} {
		for given, usual := range spellings {
			_, want := send(request, usual)
			if code, got := send(request, given); code != http.StatusOK || got != want {
				t.Errorf("%s with %s = %d %s, want %s", request, given, code, got, want)
			}
		}
	}
}
