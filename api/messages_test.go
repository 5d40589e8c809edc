package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

func TestMessagesAndDeliveries(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	lonely := g.store(t, "lonely")[0]
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	g.must(t, 201, "POST", "/api/v1/handlers",
		`{"name": "mail", "url": "http://mail.example", "sources": ["*"], "message_types": ["charge.*"]}`)
	first := g.store(t, "first")[0]
	g.run(t, "books", inbox.VerdictDone)
	g.run(t, "mail", inbox.VerdictPermanent)
	second := g.store(t, "second")[0]

	list := into[api.MessageList](t, g.must(t, 200, "GET", "/api/v1/messages", ""))
	var got []string
	for _, m := range list.Items {
		got = append(got, m.ID+" "+string(m.Status))
	}
	want := []string{
		fmt.Sprintf("%d PENDING", second), fmt.Sprintf("%d MANUAL_REQUIRED", first), fmt.Sprintf("%d UNROUTED", lonely),
	}
	if !slices.Equal(got, want) || list.Next != nil {
		t.Errorf("messages = %q, next %v, want %q", got, list.Next, want)
	}
	m := list.Items[1]
	if m.Source != "shop" || m.MessageID != "first" || m.MessageType != "charge.paid" || *m.BizKey != "order first" ||
		m.BodySize != 16 ||
		!m.EventTime.Equal(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)) || m.ReceivedAt.IsZero() || m.OrderingKey != nil {
		t.Errorf("the message is %+v", m)
	}
	for _, test := range []struct {
		path string
		want int
	}{
		{"/messages?status=MANUAL_REQUIRED", 1},
		{"/messages?status=DONE", 0},
		{"/messages?status=DONE&handler=books", 1},
		{"/messages?handler=mail", 2},
		{"/messages?message_id=first", 1},
		{"/messages?biz_key=order+second&source=shop&message_type=charge.paid", 1},
		{"/messages?from=2020-01-01T00:00:00Z", 3},
		{"/messages?to=2020-01-01T00:00:00%2B01:00", 0},
		{"/deliveries", 4},
		{"/deliveries?status=DONE", 1},
		{"/deliveries?status=PENDING&handler=books", 1},
		{"/deliveries?message_id=first", 2},
		{"/deliveries?error_class=status", 1},
		{"/deliveries?error_class=timeout", 0},
		{"/deliveries?response_status=500", 1},
		{"/deliveries?response_status=200", 1},
		{"/messages?ordering_key=none", 0},
	} {
		items := into[struct{ Items []json.RawMessage }](t, g.must(t, 200, "GET", "/api/v1"+test.path, "")).Items
		if len(items) != test.want || items == nil {
			t.Errorf("GET %s has %d items, want %d", test.path, len(items), test.want)
		}
	}

	detail := into[api.MessageDetail](t, g.must(t, 200, "GET", fmt.Sprintf("/api/v1/messages/%d", first), ""))
	if string(detail.Body) != `{"id": "first"}`+"\x00" ||
		!slices.Equal(detail.Headers, []api.Header{{Name: "X-Shop", Value: "a: b"}, {Name: "X-Odd", Value: "\uFFFD"}}) {
		t.Errorf("the message is %+v", detail)
	}
	if len(detail.Deliveries) != 2 || detail.Deliveries[0].Handler != "mail" || detail.Deliveries[1].Status != "DONE" {
		t.Errorf("its deliveries are %+v", detail.Deliveries)
	}
	parked := detail.Deliveries[0]
	if parked.Status != "MANUAL_REQUIRED" || *parked.LastError != "answered 500" || parked.ClaimSeq == 0 ||
		parked.NextRetryTime != nil || parked.FinishedAt != nil {
		t.Errorf("the parked delivery is %+v", parked)
	}
	delivery := into[api.DeliveryDetail](t, g.must(t, 200, "GET", "/api/v1/deliveries/"+parked.ID, ""))
	if len(delivery.Attempts) != 1 || len(delivery.Outcomes) != 0 {
		t.Fatalf("the delivery is %+v", delivery)
	}
	a := delivery.Attempts[0]
	if a.Class != "status" || *a.ResponseStatus != 500 || a.ResponseBody != "oops\uFFFD" || *a.Duration != "12ms" ||
		a.Owner != "worker-1" || a.ClaimSeq != parked.ClaimSeq {
		t.Errorf("the attempt is %+v", a)
	}
	ended := into[api.DeliveryDetail](t, g.must(t, 200, "GET", "/api/v1/deliveries/"+detail.Deliveries[1].ID, ""))
	if len(ended.Outcomes) != 1 || ended.Outcomes[0].Result != "DONE" || ended.Outcomes[0].Attempts != 1 ||
		*ended.Outcomes[0].Duration != "12ms" ||
		ended.Delivery.FinishedAt == nil || *ended.Delivery.ResponseStatus != 200 {
		t.Errorf("the ended delivery is %+v", ended)
	}
	attempts := into[api.AttemptList](t, g.must(t, 200, "GET",
		"/api/v1/attempts?error_class=status&response_status=500&handler=mail&source=shop&message="+detail.Message.ID, ""))
	if len(attempts.Items) != 1 || attempts.Items[0].Delivery != parked.ID || attempts.Items[0].Handler != "mail" ||
		attempts.Items[0].Attempt.Class != "status" {
		t.Errorf("the attempts are %+v", attempts)
	}
	outcomes := into[api.OutcomeList](t, g.must(t, 200, "GET", "/api/v1/outcomes", ""))
	if len(outcomes.Items) != 2 || outcomes.Items[0].Result != "DONE" || *outcomes.Items[0].Handler != "books" ||
		outcomes.Items[0].ClaimedAt == nil ||
		outcomes.Items[1].Result != "UNROUTED" || outcomes.Items[1].Delivery != nil {
		t.Errorf("the outcomes are %+v", outcomes)
	}
	for path, want := range map[string]int{
		"/outcomes?result=UNROUTED": 1, "/outcomes?response_status=204": 0, "/attempts?to=2020-01-01T00:00:00Z": 0,
		"/lookup?key=order+first": 1, "/lookup?key=second": 1,
	} {
		items := into[struct{ Items []json.RawMessage }](t, g.must(t, 200, "GET", "/api/v1"+path, "")).Items
		if len(items) != want || items == nil {
			t.Errorf("GET %s has %d items, want %d", path, len(items), want)
		}
	}
	timeline := into[api.Timeline](t, g.must(t, 200, "GET", fmt.Sprintf("/api/v1/messages/%d/timeline", first), ""))
	if last := timeline.Events[len(timeline.Events)-1]; timeline.Message.ID != detail.Message.ID ||
		last.Kind != "parked" || *last.Delivery != parked.ID || len(timeline.NotRouted) != 0 {
		t.Errorf("the timeline is %+v", timeline)
	}
	// A deleted handler's name still works as a filter for its deliveries.
	g.must(t, 204, "DELETE", "/api/v1/handlers/books?discard_unfinished=true", "")
	if list := into[api.DeliveryList](t,
		g.must(t, 200, "GET", "/api/v1/deliveries?handler=books&status=DONE", "")); len(list.Items) != 1 {
		t.Errorf("the deleted handler's deliveries are %+v", list)
	}
}

// TestPages follows the cursors of both lists while messages arrive.
func TestPages(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	g.must(t, 201, "POST", "/api/v1/handlers", strings.Replace(hookHandler, "books", "mail", 1))
	var ids []string
	for i := range 20 {
		ids = append(ids, fmt.Sprintf("m%d", i))
	}
	g.store(t, ids...)
	for _, list := range []struct {
		path string
		want int
	}{{"/api/v1/messages", 20}, {"/api/v1/deliveries", 40}} {
		before := g.send(t, "GET", list.path+"?limit=500", "").text
		all := into[struct{ Items []struct{ ID string } }](t, answer{text: before}).Items[:list.want]
		var got []struct{ ID string }
		for query, pages := "?limit=3", 0; ; pages++ {
			page := into[struct {
				Items []struct{ ID string }
				Next  *string
			}](t, g.must(t, 200, "GET", list.path+query, ""))
			got = append(got, page.Items...)
			if page.Next == nil {
				break
			}
			query = "?limit=3&cursor=" + url.QueryEscape(*page.Next)
			g.store(t, fmt.Sprintf("%s late %d", list.path, pages))
		}
		if len(got) < list.want || !slices.Equal(got[:list.want], all) {
			t.Errorf("%s by pages = %v, want %v", list.path, got, all)
		}
	}
}

func TestMessageListHasLastResponses(t *testing.T) {
	t.Parallel()
	m := into[api.MessageList](t, threeHandlers(t).must(t, http.StatusOK, "GET", "/api/v1/messages", "")).Items[0]
	got := map[string]int{}
	for _, d := range *m.Deliveries {
		got[d.Handler] = d.ResponseStatus
	}
	if want := "map[a:200 b:0 c:500]"; fmt.Sprint(got) != want || m.Test {
		t.Errorf("responses = %v, test = %t; want %s, false", got, m.Test, want)
	}
}
