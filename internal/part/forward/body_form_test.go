package forward

import (
	"context"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestFormOfAnItem(t *testing.T) {
	t.Parallel()
	const (
		item     = `{"id":"EV1"}`
		envelope = "{\"events\":[\t],\"meta\":1}"
		batch    = `{"events":[` + item + `],"meta":1}`
		bare     = `{"events":[` + item + `]}`
	)
	type event = waitingEvent
	for name, c := range map[string]struct {
		body, envelope string
		edit           func(*event)
		want           string
	}{
		"an item":                 {item, envelope, nil, batch},
		"no stored envelope":      {item, "", nil, bare},
		"a whole batch":           {batch, "", nil, batch},
		"the item was the body":   {item, "\t", nil, item},
		"a deleted source":        {item, envelope, func(e *event) { e.snapshot = &inbox.Snapshot{} }, batch},
		"an unreadable secret":    {item, envelope, func(e *event) { e.source.SecretFault = "no key" }, batch},
		"a handler for items":     {item, envelope, func(e *event) { e.handler.BodyForm = inbox.BodyFormItem }, item},
		"a transform's result":    {item, "", func(e *event) { e.handler.Transform = "body" }, item},
		"a sheet without batches": {item, "", func(e *event) { *e = *newWaitingEvent(t, "stripe", "") }, item},
	} {
		e := newWaitingEvent(t, "gocardless", "")
		e.handler.BodyForm = inbox.BodyFormProvider
		h := e.handler
		if c.edit != nil {
			c.edit(e)
		}
		h.URL = "func:books"
		e.request.Body = []byte(c.body)
		e.request.Header.Set("Webhook-Signature", "of the whole batch")
		e.notes.Envelope = c.envelope

		var got *inbox.Message
		books := func(_ context.Context, _ string, _ inbox.Result, m *inbox.Message) error {
			got = m
			return nil
		}
		claim, m := e.message()
		f := newForwarder(t, Config{AsProvider: e.builder(), Functions: map[string]Function{"books": books}})
		f.Forward(t.Context(), h, "shop", claim, m)

		if string(got.Body) != c.want || string(m.Body) != c.body {
			t.Errorf("%s: the function got %s, and the message has %s; want %s and %s",
				name, got.Body, m.Body, c.want, c.body)
		}
		hasSignature := FunctionHeader(inbox.Claim{}, got).Get(originalPrefix+"Webhook-Signature") != ""
		if isUnchanged := c.want == c.body; hasSignature != isUnchanged {
			t.Errorf("%s: the provider's signature is passed on: %t, want %t", name, hasSignature, isUnchanged)
		}
	}
}

func TestBatchOfCloudEventsHasItsOwnType(t *testing.T) {
	t.Parallel()
	const itemType = "application/cloudevents+json; charset=utf-8"
	e := newWaitingEvent(t, "azure-event-grid", "")
	e.request.Body = []byte(`{"id":"1"}`)
	e.request.Header.Set("Content-Type", itemType)
	f := newForwarder(t, Config{AsProvider: e.builder()})
	for envelope, want := range map[string]string{
		"[\t]": "application/cloudevents-batch+json; charset=utf-8", "\t": itemType,
	} {
		e.notes.Envelope = envelope
		_, m := e.message()
		if got := f.InForm(&inbox.Handler{BodyForm: inbox.BodyFormProvider}, m).ContentType; got != want {
			t.Errorf("in the envelope %q, the Content-Type is %s, want %s", envelope, got, want)
		}
	}
}
