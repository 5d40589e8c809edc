//go:build system

package access_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// hiddenWord is part of each secret that a team must not be able to read.
const hiddenWord = "Zq7hiddenZq7hidden42"

// payTeam returns the instance as the admin of the names pay-* sees it.
func payTeam(t *testing.T, i *rig.Instance) *rig.Instance {
	t.Helper()
	var made struct{ Secret string }
	i.Call(t, http.MethodPost, "/tokens", json.RawMessage(
		`{"name": "pay", "role": "admin", "sources": ["pay-*"], "handlers": ["pay-*"]}`), &made)
	return &rig.Instance{Public: i.Public, Admin: i.Admin, Token: made.Secret}
}

// askAPI calls the API with a JSON body, and returns the response. The response must not contain hiddenWord.
func askAPI(t *testing.T, i *rig.Instance, want int, method, path, body string) string {
	t.Helper()
	status, answer := exchange(t, method, i.Admin+"/api/v1"+path, body,
		"Authorization", "Bearer "+i.Token, "Content-Type", "application/json")
	if status != want {
		t.Errorf("%s %s %s = %d %s, want %d", method, path, body, status, answer, want)
	}
	if strings.Contains(answer, hiddenWord) {
		t.Errorf("%s %s shows a secret: %s", method, path, answer)
	}
	return answer
}

// exchange sends a request with headers, given as pairs of name and value.
func exchange(t *testing.T, method, url, body string, headers ...string) (status int, answer string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for n := 0; n < len(headers); n += 2 {
		request.Header.Set(headers[n], headers[n+1])
		if headers[n] == "Host" {
			request.Host = headers[n+1]
		}
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

func TestSourceSecretsStayIn(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	team := payTeam(t, i)
	const secrets = `"secrets": ["` + hiddenWord + `"]`
	for _, source := range []string{
		`"name": "pay-hub", "provider": "github", ` + secrets,
		`"name": "pay-lab", "provider": "gitlab", "variant": "secret-token", ` + secrets,
		`"name": "pay-graph", "provider": "microsoft-graph", ` + secrets,
		`"name": "pay-dhl", "provider": "dhl", ` + secrets,
		`"name": "pay-ups", "provider": "ups-track-alert", "variant": "bearer", ` + secrets,
		`"name": "pay-ref", "provider": "github", "secrets": ["env:PATH"]`,
		`"name": "pay-open", "provider": "none",
		 "access": {"path_token": "` + hiddenWord + `", "username": "me", "password": "` + hiddenWord + `"}`,
		`"name": "pay-outbox", "provider": "outbox", "enabled": false,
		 "secrets": ["postgres://me:` + hiddenWord + `@127.0.0.1:1/none"]`,
		`"name": "pay-queue", "provider": "queue", "enabled": false, "queue": "amqp://127.0.0.1:1/?queue=a"`,
	} {
		askAPI(t, i, http.StatusCreated, http.MethodPost, "/sources", "{"+source+"}")
	}

	const open = `"access": {"path_token": ""}`
	for _, tt := range []struct {
		by             *rig.Instance
		source, change string
		want           int
	}{
		{team, "pay-hub", `{"provider": "microsoft-graph", ` + open + `}`, 422},
		{i, "pay-hub", `{"provider": "microsoft-graph", ` + open + `}`, 422},
		{team, "pay-dhl", `{"settings": {"signature": {"in": "json:shipments[0].status.statusCode"}}}`, 422},
		{team, "pay-dhl", `{"settings": {"signature": {"in": "header:Content-Type"}}}`, 422},
		{team, "pay-ref", `{"provider": "bitbucket"}`, 422},
		{team, "pay-lab", `{"settings": {"ordering_key": ["{header:x-gitlab-token}"]}}`, 422},
		{team, "pay-open", `{"settings": {"message_type": "{header:Authorization}"}}`, 422},
		{team, "pay-outbox", `{"provider": "github"}`, 403},
		{team, "pay-queue", `{"provider": "none", "queue": ""}`, 403},
		{i, "pay-outbox", `{"provider": "github"}`, 422},

		{team, "pay-hub", `{"provider": "bitbucket"}`, 200},
		{team, "pay-hub", `{"provider": "microsoft-graph", "secrets": ["the team's own text"], ` + open + `}`, 200},
		{team, "pay-dhl", `{"settings": {"signature": {"in": "header:X-Other"}}}`, 200},
		{team, "pay-open", `{"settings": {"sample": {"body": "$path"}}}`, 200},
	} {
		askAPI(t, tt.by, tt.want, http.MethodPatch, "/sources/"+tt.source, tt.change)
	}

	// An earlier release took these settings. The source still works.
	w.Exec(t, `UPDATE source SET settings = '{"ordering_key": "{header:X-Gitlab-Token}"}' WHERE name = 'pay-lab'`)
	askAPI(t, team, http.StatusOK, http.MethodPatch, "/sources/pay-lab", `{"body_limit": 100000}`)
	status, answer := exchange(t, http.MethodPost, i.Public+"/in/pay-lab", `{"object_kind": "push"}`,
		"X-Gitlab-Token", hiddenWord, "Idempotency-Key", "1", "Content-Type", "application/json")
	if status != http.StatusOK {
		t.Errorf("a request to a stored source = %d %s", status, answer)
	}

	for _, source := range []string{"pay-lab", "pay-graph", "pay-open", "pay-dhl", "pay-ups"} {
		answer := askAPI(t, team, http.StatusOK, http.MethodPost, "/sources/"+source+"/test", `{}`)
		if !strings.Contains(answer, `"stored"`) {
			t.Errorf("the test event of %s = %s", source, answer)
		}
	}
	if n := w.Count(t, `
SELECT count(*) FROM inbox_message AS m
WHERE strpos(m::text || encode(body, 'escape') || encode(headers, 'escape'), $1) > 0`, hiddenWord); n > 0 {
		t.Errorf("%d stored messages hold a secret", n)
	}

	// A client of the team's own gets a token that works, and isn't the secret.
	askAPI(t, team, http.StatusCreated, http.MethodPost, "/sources/pay-ups/secrets", `{"secret": "client=me:mine"}`)
	status, answer = exchange(t, http.MethodPost, i.Public+"/in/pay-ups", "grant_type=client_credentials",
		"Authorization", "Basic bWU6bWluZQ==", "Content-Type", "application/x-www-form-urlencoded")
	if status != http.StatusOK || strings.Contains(answer, hiddenWord) {
		t.Errorf("the token endpoint = %d %s", status, answer)
	}
}
