package api_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/contract"
)

func TestOperate(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	id := g.store(t, "first")[0]
	g.run(t, "books", inbox.VerdictPermanent)
	parked := into[api.DeliveryList](t, g.must(t, 200, "GET", "/api/v1/deliveries?status=MANUAL_REQUIRED", "")).Items[0]
	path := "/api/v1/deliveries/" + parked.ID
	seen := fmt.Sprintf(`{"claim_seq": %d, "reason": "as agreed"}`, parked.ClaimSeq)

	for _, action := range []string{"retry", "discard", "done"} {
		p := g.refused(t, api.ProblemConflict, "POST", path+"/"+action, fmt.Sprintf(`{"claim_seq": %d}`, parked.ClaimSeq+1))
		if p.Detail == nil || !strings.Contains(*p.Detail, fmt.Sprint(parked.ClaimSeq)) {
			t.Errorf("%s: the problem is %+v, want the claim_seq of now", action, p)
		}
	}
	g.refused(t, api.ProblemConflict, "POST", fmt.Sprintf("/api/v1/messages/%d/replay", id), `{"handlers": ["books"]}`)
	if g.ready != 0 {
		t.Errorf("Ready was called %d times for what was refused", g.ready)
	}

	d := into[api.Delivery](t, g.must(t, 200, "POST", path+"/retry", seen))
	if d.Status != "PENDING" || d.RetryCount != 0 || d.NextRetryTime == nil || d.ClaimSeq != parked.ClaimSeq {
		t.Errorf("retried to %+v", d)
	}
	g.refused(t, api.ProblemConflict, "POST", path+"/retry", seen) // it isn't parked any more
	g.run(t, "books", inbox.VerdictPermanent)
	g.refused(t, api.ProblemConflict, "POST", path+"/discard", seen) // parked again, but by a later claim

	parked = into[api.DeliveryDetail](t, g.must(t, 200, "GET", path, "")).Delivery
	g.must(t, 200, "POST", path+"/retry", fmt.Sprintf(`{"claim_seq": %d}`, parked.ClaimSeq))
	g.run(t, "books", inbox.VerdictPermanent)
	parked = into[api.DeliveryDetail](t, g.must(t, 200, "GET", path, "")).Delivery
	d = into[api.Delivery](t, g.must(t, 200, "POST", path+"/discard",
		fmt.Sprintf(`{"claim_seq": %d, "reason": "as agreed"}`, parked.ClaimSeq)))
	if d.Status != "DISCARDED" || *d.LastError != "as agreed" || d.FinishedAt == nil {
		t.Errorf("discarded to %+v", d)
	}
	message := into[api.MessageDetail](t, g.must(t, 200, "GET", fmt.Sprintf("/api/v1/messages/%d", id), "")).Message
	if message.Status != "DISCARDED" || !message.Discarded {
		t.Errorf("the message is %+v, want DISCARDED with the mark", message)
	}

	replayed := into[api.Replayed](t, g.must(t, 200, "POST", fmt.Sprintf("/api/v1/messages/%d/replay", id), ""))
	if len(replayed.Deliveries) != 1 || replayed.Deliveries[0].ReplayNo != 1 ||
		replayed.Deliveries[0].Status != "PENDING" ||
		replayed.Deliveries[0].ClaimSeq != parked.ClaimSeq {
		t.Errorf("replayed %+v", replayed)
	}
	g.refused(t, api.ProblemConflict, "POST", fmt.Sprintf("/api/v1/messages/%d/replay", id), "")
	g.run(t, "books", inbox.VerdictPermanent)
	parked = into[api.DeliveryDetail](t, g.must(t, 200, "GET", path, "")).Delivery
	d = into[api.Delivery](t, g.must(t, 200, "POST", path+"/done", fmt.Sprintf(`{"claim_seq": %d}`, parked.ClaimSeq)))
	if d.Status != "DONE" || d.ReplayNo != 1 {
		t.Errorf("finished to %+v", d)
	}
	detail := into[api.DeliveryDetail](t, g.must(t, 200, "GET", path, ""))
	if len(detail.Outcomes) != 2 || detail.Outcomes[1].Result != "DONE" || len(detail.Attempts) != 4 {
		t.Errorf("the ledgers are %+v", detail)
	}
	g.must(t, 200, "POST", fmt.Sprintf("/api/v1/messages/%d/replay", id),
		`{"handlers": ["books", "books"], "reason": "again"}`)
	if g.ready != 6 {
		t.Errorf("Ready was called %d times, want 6: what was ended may have held up a key", g.ready)
	}
	if _, violations, err := g.Check(t.Context()); err != nil || len(violations) > 0 {
		t.Errorf("Check = %+v, %v", violations, err)
	}
}

// TestTwoOperators sends concurrent actions for the same parked delivery, with the same claim_seq. One action
// succeeds, and the others get a conflict.
func TestTwoOperators(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	for round := range 10 {
		g.store(t, fmt.Sprintf("m%d", round))
		g.run(t, "books", inbox.VerdictPermanent)
		parked := into[api.DeliveryList](t, g.must(t, 200, "GET", "/api/v1/deliveries?status=MANUAL_REQUIRED", "")).Items[0]
		seen := fmt.Sprintf(`{"claim_seq": %d}`, parked.ClaimSeq)
		actions := []string{"retry", "discard", "done", "retry"}
		requests := make([]*http.Request, len(actions))
		answers := make([]answer, len(actions))
		for i, action := range actions {
			var err error
			requests[i], err = http.NewRequestWithContext(t.Context(), "POST",
				g.url+"/api/v1/deliveries/"+parked.ID+"/"+action, strings.NewReader(seen))
			if err != nil {
				t.Fatal(err)
			}
			requests[i].Header.Set("Authorization", "Bearer "+g.token)
			requests[i].Header.Set("Content-Type", "application/json")
		}
		var operators sync.WaitGroup
		start := make(chan struct{})
		for i, request := range requests {
			operators.Go(func() {
				<-start
				client := &http.Client{Transport: openAPI().Transport(http.DefaultTransport, func(_ contract.Exchange, err error) {
					if err != nil {
						t.Error(err)
					}
				})}
				response, err := client.Do(request)
				if err != nil {
					t.Error(err)
					return
				}
				defer response.Body.Close()
				text, err := io.ReadAll(response.Body)
				if err != nil {
					t.Error(err)
				}
				answers[i] = answer{response.StatusCode, response.Header, string(text)}
			})
		}
		close(start)
		operators.Wait()
		var won []string
		for i, a := range answers {
			if a.status == 200 {
				won = append(won, actions[i])
				continue
			}
			problem(t, a, api.ProblemConflict, actions[i])
		}
		if len(won) != 1 {
			t.Errorf("round %d: %v were answered 200, want one", round, won)
		}
		// The winning action took effect. Finish a retried delivery, so that it doesn't affect the next round.
		d := into[api.DeliveryDetail](t, g.must(t, 200, "GET", "/api/v1/deliveries/"+parked.ID, "")).Delivery
		want := map[string]api.DeliveryStatus{"retry": "PENDING", "discard": "DISCARDED", "done": "DONE"}
		if len(won) == 1 && d.Status != want[won[0]] {
			t.Errorf("round %d: %s won, and the delivery is %s", round, won[0], d.Status)
		}
		if d.Status == "PENDING" {
			g.run(t, "books", inbox.VerdictDone)
		}
	}
	if _, violations, err := g.Check(t.Context()); err != nil || len(violations) > 0 {
		t.Errorf("Check = %+v, %v", violations, err)
	}
}
