//go:build system

package delivery_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// Square signs the URL, so its signature must cover the route and the Host.
func TestTypeInURLAndHost(t *testing.T) {
	t.Parallel()
	w, i := startWithPublicURL(t)
	url, next := newRecorder(t, nil)
	square := registerMock(t, i, "shop", "square", "", nil)
	square.messageType = "orders/paid"
	want := func(target string) received {
		t.Helper()
		square.send(t, i, time.Now())
		got := next()
		if "http://"+got.Host+got.RequestURI != target {
			t.Errorf("the request is for %s%s, want %s", got.Host, got.RequestURI, target)
		}
		return got
	}
	const create = "handlers create app --as-provider --source shop --to "
	i.Expect(t, rig.ExitUsage, create+url+"/?t={type} --type-in-url", "{type} in its path")
	i.Expect(t, 0, create+url+"/hooks/{type}?a=1", "--type-in-url")
	want(url + "/hooks/%7Btype%7D?a=1")

	i.Call(t, http.MethodPatch, "/handlers/app", map[string]any{
		"type_in_url": true,
		"credentials": map[string]any{"headers": []map[string]string{{"name": "host", "value": "shop.example"}}},
	}, nil)
	const routed = "http://shop.example/hooks/orders/paid?a=1"
	if err := square.verify(want(routed)); err != nil {
		t.Errorf("an app that reads its URL from the request: %v", err)
	}
	i.Expect(t, 0, "handlers change app --signed-url http://public.example/hooks/{type}")
	got := want(routed)
	got.Host = "public.example"
	if square.verify(got) != nil {
		t.Errorf("an app with its URL in a setting: %v", square.verify(got))
	}
	var list client.DeliveryList
	i.Call(t, http.MethodGet, "/deliveries", nil, &list)
	i.Expect(t, 0, "deliveries request "+list.Items[0].ID, "/hooks/orders/paid")

	square.messageType = "../admin"
	square.send(t, i, time.Now())
	rig.Eventually(t, "the delivery is parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED' AND last_error ~ 'not sent'`) == 1
	})
}
