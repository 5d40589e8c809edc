package providers_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// queueID returns the id of a message such as "Id=1 Type=paid body=a".
func queueID(t *testing.T, v *providers.Verifier, message, position string) string {
	t.Helper()
	r := &providers.Request{Header: http.Header{}, Now: now}
	r.Header.Set(inbox.HeaderQueuePosition, position)
	r.Header.Set(inbox.HeaderQueueID, position)
	for field := range strings.FieldsSeq(message) {
		if name, value, _ := strings.Cut(field, "="); name == "body" {
			r.Body = []byte(value)
		} else {
			r.Header.Set(name, value)
		}
	}

	items, err := v.Verify(r)
	if err != nil {
		t.Fatalf("%s: %v", message, err)
	}
	return items[0].MessageID
}

const (
	eventUUID   = "0b9e5c1a-7d42-4f6b-9a3e-5c8d2e1f4a70"
	outboxTopic = "kafka://host?group=erp&topic=outbox.event.Order"
)

func newQueueSource(t *testing.T, url string) *providers.Verifier {
	t.Helper()
	return configure(t, &inbox.Source{Provider: "queue", Variant: embedded(t).DefaultVariant("queue"), Queue: url})
}

func TestRepeatsInAnOutboxTopic(t *testing.T) {
	t.Parallel()
	const event = "id=" + eventUUID + " Ordering-Key=4 body=paid"
	quoted := `"` + strings.ToUpper(eventUUID) + `"`
	v := newQueueSource(t, outboxTopic)
	for name, test := range map[string]struct {
		first, change string // the second message is the first with the change
		isDuplicate   bool
	}{
		"Debezium's repeat":  {event + " type=Paid", "", true},
		"another trace":      {event, "traceparent=1 x-b3-spanid=1", true},
		"other tracers":      {event, "sentry-trace=1 baggage=1 sw8=1 X_INSTANA_T=1 dd-pathway-ctx-base64=1", true},
		"another run":        {event + " __debezium.context.runId=1", "__debezium.context.runId=2", true},
		"no body":            {event + " body=", "", true},
		"a UUID in the body": {event + " body=" + quoted, "", true},
		"a UUID in JSON":     {event + " id=" + quoted, "", true},

		"an order's number":     {event + " id=4", "", false},
		"an unset UUID":         {event + " id=00000000-0000-0000-0000-000000000000", "", false},
		"a UUID without a key":  {"id=" + eventUUID + " body=on", "", false},
		"a UUID as the key":     {event + " Ordering-Key=" + eventUUID, "", false},
		"a UUID in the key":     {event + " id=" + quoted + " Ordering-Key=order-" + eventUUID, "", false},
		"another UUID":          {event, "id=1" + eventUUID[1:], false},
		"another body":          {event, "body=shipped", false},
		"another key":           {event, "Ordering-Key=5", false},
		"another type":          {event + " type=Paid", "type=Sent", false},
		"another action":        {event + " action=on", "action=off", false},
		"a further header":      {event, "X-Retry-Count=1", false},
		"another producer's id": {event + " Message-Id=a", "Message-Id=b", false},
		"another CloudEvent":    {event + " Ce-Source=shop Ce-Id=a", "Ce-Id=b", false},
	} {
		first := queueID(t, v, test.first, "topic/0/1")
		second := queueID(t, v, test.first+" "+test.change, "topic/0/2")
		if (first == second) != test.isDuplicate {
			t.Errorf("%s: the ids are %s and %s, want a duplicate: %t", name, first, second, test.isDuplicate)
		}
	}

	stored := configure(t, &inbox.Source{Provider: "queue", Queue: outboxTopic})
	if id := queueID(t, stored, event, "topic/0/1"); id != "topic/0/1" {
		t.Errorf("a source that was stored without a variant reads the id %s, want the position", id)
	}
}

// TestNoIDIsGuessed: a UUID may name an object, whose states repeat. Only a topic of Debezium's router rules that out.
func TestNoIDIsGuessed(t *testing.T) {
	t.Parallel()
	for url, isOfRouter := range map[string]bool{
		outboxTopic: true,
		"kafka+tls://a,b?topic=prod.outbox.event.order":   true,
		"kafka://host?topic=cards":                        false,
		"kafka://host?topic=outbox.events":                false,
		"kafka://host?topic=cards&group=outbox.event.erp": false,
		"nats://host?stream=outbox.event.Order":           false,
		"sqs://eu-central-1/123456789012/cards.fifo":      false,
	} {
		v := newQueueSource(t, url)
		for _, header := range []string{"id", "eventId", "message_id"} {
			id := queueID(t, v, header+"="+eventUUID+" Ordering-Key=4 body=on", "topic/0/1")
			if want := isOfRouter && header == "id"; (id != "topic/0/1") != want {
				t.Errorf("%s with the header %s: the id is %s, want it from the header: %t", url, header, id, want)
			}
		}
	}
}
