package providers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// shopifyTopics are the topics of Shopify's Events in API version 2026-10.
var shopifyTopics = []string{
	"Article", "Blog", "Collection", "Company", "Customer", "FulfillmentOrder", "InventoryItem", "InventoryShipment",
	"InventoryTransfer", "Location", "MetafieldDefinition", "Metaobject", "MetaobjectDefinition", "Order", "Page",
	"Product", "Refund", "Return",
}

// shopifySource returns a mock with the variant.
func shopifySource(t *testing.T, variant string) *inbox.Source {
	p, _ := embedded(t).Provider("shopify")
	return story{}.source(t, p, variant)
}

// recommendedForEvents returns the variant that Shopify's sheet recommends for Events.
func recommendedForEvents(t *testing.T) string {
	p, _ := embedded(t).Provider("shopify")
	variant := "events"
	for replacement(p, variant) != "" {
		variant = replacement(p, variant)
	}
	return variant
}

// messageOf returns the message that a source stores for an event.
func messageOf(t *testing.T, source *inbox.Source, messageType, body string) *inbox.Message {
	event := storyEvent{Type: messageType, Body: body}
	return play(t, source, []storyEvent{event}, 1)[0]
}

func TestShopifyEventsHaveTheKeyOfTheirTopic(t *testing.T) {
	t.Parallel()
	// The variables may also name related objects, so each event here names an object of every topic.
	var variables []string
	for _, topic := range shopifyTopics {
		name := strings.ToLower(topic[:1]) + topic[1:] + "Id"
		variables = append(variables, fmt.Sprintf(`%q: "gid://shopify/%s/1"`, name, topic))
	}
	body := `{"topic": "$type", "action": "update", "query_variables": {` + strings.Join(variables, ", ") + `}}`

	wantEventKeys(t, recommendedForEvents(t), body, shopifyTopics)
	wantEventKeys(t, "events-by-resource", body, []string{"Collection", "Customer", "Order", "Product"})
	wantEventKeys(t, recommendedForEvents(t), `{"topic": "$type", "action": "update"}`, nil)
}

// wantEventKeys sends a body under each topic and under an unknown one. Only the ordered topics must have a key.
func wantEventKeys(t *testing.T, variant, body string, ordered []string) {
	t.Helper()
	source := shopifySource(t, variant)
	for _, topic := range slices.Concat(shopifyTopics, []string{"Unknown"}) {
		want := ""
		if slices.Contains(ordered, topic) {
			want = "gid://shopify/" + topic + "/1"
		}
		if got := messageOf(t, source, topic, body).OrderingKey; got != want {
			t.Errorf("variant %s: the key of %s is %q, want %q", variant, topic, got, want)
		}
	}
}

func TestShopifyEventsMayHave5MB(t *testing.T) {
	t.Parallel()
	verifier := configure(t, shopifySource(t, recommendedForEvents(t)))
	if got := verifier.BodyLimit(); got < 5<<20 {
		t.Errorf("BodyLimit = %d, want at least 5 MiB", got)
	}
}

func TestObjectOfAShopifyCheckout(t *testing.T) {
	t.Parallel()
	const shop = `"sample.myshopify.com"/`
	for _, variant := range []string{"webhooks-by-resource", "deliveries-by-order"} {
		source := shopifySource(t, variant)
		object, _ := embedded(t).Objects(source)
		for name, test := range map[string]struct{ topic, body, want string }{
			"only a token":   {"checkouts/update", `{"token": "55", "cart_token": "c"}`, shop + "token/55"},
			"a null id":      {"checkouts/create", `{"id": null, "token": "55"}`, shop + "token/55"},
			"an id":          {"checkouts/update", `{"id": 55, "token": "t"}`, shop + "55"},
			"a deletion":     {"checkouts/delete", `{"id": 55, "cart_token": "c"}`, shop + "55"},
			"another object": {"orders/updated", `{"token": "t"}`, ""},
		} {
			if got := object(messageOf(t, source, test.topic, test.body)); got != test.want {
				t.Errorf("variant %s, %s: the object is %q, want %q", variant, name, got, test.want)
			}
		}
	}
}
