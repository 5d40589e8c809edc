//go:build system

package delivery_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestPullRefusesItemsOneByOne sends each kind of invalid item between two valid ones.
func TestPullRefusesItemsOneByOne(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	worker := registerWorker(t, i, nil)
	rig.PostToShop(t, i, "{}", "first", "bad", "last")
	pulled := worker.Pull(t, 3)
	post := func(operation, prefer, body string) (status int, answer client.LostClaims) {
		t.Helper()
		url := worker.URL + "/api/v1/handlers/worker/" + operation
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(body))
		request.Header = http.Header{
			"Authorization": {"Bearer " + worker.Token}, "Content-Type": {"application/json"}, "Prefer": {prefer},
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
			t.Fatal(err)
		}
		return response.StatusCode, answer
	}
	item := func(n int, more string) string {
		return fmt.Sprintf(`{"id": %q, "claim_token": %q%s}`, pulled[n].ID, pulled[n].ClaimToken, more)
	}
	list := func(items ...string) string { return `{"items": [` + strings.Join(items, ",") + `]}` }
	const done, lenient = `, "result": "done"`, "wait=5, handling=lenient"

	status, answer := post("extend", lenient, list(item(0, ""), item(1, done), `{"id": "1.99", "claim_token": "x"}`))
	if status != 200 || len(answer.Refused) != 2 || len(answer.Lost) != 0 {
		t.Errorf("extend = %d, %+v, want 200 with two refused items", status, answer)
	}

	items := []string{item(0, done)}
	want := []string(nil)
	for _, bad := range []struct{ item, field string }{
		{item(1, `, "result": "ok"`), ".result"},
		{item(1, ""), ".result"},
		{item(1, done+`, "retry_after": "1s"`), ".result"},
		{item(1, done+done), ".result"},
		{item(1, `, "result": "retry", "retry_after": 90`), ".retry_after"},
		{item(1, `, "result": "retry", "retry_after": "200h"`), ".retry_after"},
		{item(1, `, "result": "retry", "retry_at": "soon"`), ".retry_at"},
		{item(1, done+`, "reason": null`), ".reason"},
		{item(1, done+`, "response_status": 0`), ".response_status"},
		{item(1, done+`, "colour": "red"`), ".colour"},
		{item(0, done), ".id"},
		{strings.Replace(item(1, done), pulled[1].ID, "1.99", 1), ".id"},
		{strings.Replace(item(1, done), pulled[1].ClaimToken, "x", 1), ".claim_token"},
		{"null", ""},
		{"7", ""},
	} {
		if status, _ := post("results", "", list(item(0, done), bad.item)); status != 400 && status != 422 {
			t.Errorf("without the preference, a request with %s = %d, want 400 or 422", bad.item, status)
		}
		want = append(want, fmt.Sprintf("%d items[%[1]d]%s", len(items), bad.field))
		items = append(items, bad.item)
	}
	for _, body := range []string{
		list(), `{"items": [7], "more": 1}`, `{"items": [7], "items": [7]}`, list("7") + "{}",
		list(slices.Repeat([]string{"7"}, 501)...),
	} {
		if status, _ := post("results", lenient, body); status != 400 && status != 422 {
			t.Errorf("a lenient request with the body %.40s = %d, want 400 or 422", body, status)
		}
	}
	if status, answer := post("results", lenient, list("7")); status != 200 || len(answer.Refused) != 1 {
		t.Errorf("a lenient request without a valid item = %d, %+v, want 200 with one refused item", status, answer)
	}
	if n := w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'PROCESSING'`); n != 3 {
		t.Fatalf("%d deliveries are claimed after refused requests, want 3", n)
	}

	status, answer = post("results", lenient, list(append(items, item(2, done))...))
	var got []string
	for _, refused := range answer.Refused {
		got = append(got, fmt.Sprint(refused.Index, " ", refused.Errors[0].Field))
	}
	if status != 200 || !slices.Equal(got, want) || *answer.Refused[0].ID != pulled[1].ID {
		t.Fatalf("results = %d, and refuses\n%q, want 200 and\n%q", status, got, want)
	}
	if n := w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`); n != 2 {
		t.Errorf("%d deliveries are done, want those of the two valid items", n)
	}
	worker.Report(t, "done", pulled[1]) // the claim of a refused item is still valid
}
