package providers_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/providers"
)

// queueID returns the id of a message such as "Id=1 Type=paid body=a". Without a position, it is from RabbitMQ.
func queueID(t *testing.T, v *providers.Verifier, message, position string) string {
	t.Helper()
	r := &providers.Request{Header: http.Header{}, Now: now}
	if position != "" {
		r.Header.Set(inbox.HeaderQueuePosition, position)
		r.Header.Set(inbox.HeaderQueueID, position)
	}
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

func TestRepeatsInAQueue(t *testing.T) {
	t.Parallel()
	const (
		uuid  = "0b9e5c1a-7d42-4f6b-9a3e-5c8d2e1f4a70"
		event = "id=" + uuid + " Ordering-Key=4 body=paid"
		named = "eventId=" + uuid + " body=paid"
	)
	quoted := `"` + strings.ToUpper(uuid) + `"`
	v := configure(t, &inbox.Source{Provider: "queue", Variant: embedded(t).DefaultVariant("queue")})
	for name, test := range map[string]struct {
		first, change string // the second message is the first with the change
		isDuplicate   bool
	}{
		"Debezium's repeat":    {event + " type=Paid", "", true},
		"another trace":        {event, "traceparent=1 x-b3-spanid=1", true},
		"another run":          {event + " __debezium.context.runId=1", "__debezium.context.runId=2", true},
		"no body":              {event + " body=", "", true},
		"a UUID in JSON":       {event + " id=" + quoted, "", true},
		"eventId beside an id": {"id=4 " + named, "", true},
		"event_id":             {"event_id=" + uuid + " body=paid", "", true},
		"eventId in the body":  {named + " Routing-Key=orders body=" + uuid, "", true},
		"a redelivery":         {named, "x-delivery-count=1", true},

		"an order's number":      {event + " id=4", "", false},
		"an unset UUID":          {event + " id=00000000-0000-0000-0000-000000000000", "", false},
		"a UUID without a key":   {"id=" + uuid + " body=on", "", false},
		"a UUID as the key":      {event + " Ordering-Key=" + uuid, "", false},
		"a UUID in the key":      {event + " id=" + quoted + " Ordering-Key=order-" + uuid, "", false},
		"a UUID in the body":     {event + ` body={"order":` + quoted + "}", "", false},
		"a UUID from NATS":       {event + " Routing-Key=orders", "", false},
		"eventId as the key":     {named + " Ordering-Key=" + uuid, "", false},
		"eventId in the subject": {named + " Routing-Key=concerts." + uuid, "", false},
		"another UUID":           {event, "id=1" + uuid[1:], false},
		"another body":           {event, "body=shipped", false},
		"another key":            {event, "Ordering-Key=5", false},
		"another subject":        {named + " Routing-Key=paid", "Routing-Key=sent", false},
		"another type":           {event + " type=Paid", "type=Sent", false},
		"another action":         {event + " action=on", "action=off", false},
		"another class":          {named + " __TypeId__=Paid", "__TypeId__=Sent", false},
		"a further header":       {event, "X-Retry-Count=1", false},
		"another producer's id":  {event + " Message-Id=a", "Message-Id=b", false},
		"two ids beside eventId": {named + " Message-Id=a", "Message-Id=b", false},
		"another CloudEvent":     {event + " Ce-Source=shop Ce-Id=a", "Ce-Id=b", false},
	} {
		first := queueID(t, v, test.first, "topic/0/1")
		second := queueID(t, v, test.first+" "+test.change, "topic/0/2")
		if (first == second) != test.isDuplicate {
			t.Errorf("%s: the ids are %s and %s, want a duplicate: %t", name, first, second, test.isDuplicate)
		}
	}

	if id := queueID(t, v, event, "an-id-of-SQS"); id != "an-id-of-SQS" {
		t.Errorf("from SQS, the id is %s, want the position", id)
	}
	if id := queueID(t, v, named, ""); !strings.HasPrefix(id, uuid+"~") {
		t.Errorf("from RabbitMQ, the id is %s, want it to begin with the UUID", id)
	}
	stored := configure(t, &inbox.Source{Provider: "queue"})
	if id := queueID(t, stored, event, "topic/0/1"); id != "topic/0/1" {
		t.Errorf("a source that was stored without a variant reads the id %s, want the position", id)
	}
}
