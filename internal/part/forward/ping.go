package forward

import (
	"context"

	"github.com/inboxd/inboxd/internal/inbox"
)

// pingMessage is the message number of a ping. Stored messages are numbered from 1.
const pingMessage = 0

// pingBody is the body of a ping. A ping also has the header inbox-test: 1.
const pingBody = `{"type":"inboxd.ping"}`

func (t *httpTarget) ping(ctx context.Context, h *inbox.Handler) inbox.Result {
	c := inbox.Claim{Message: pingMessage, Handler: h.ID}
	return t.forward(ctx, h, "", c, &inbox.Message{
		MessageType: "inboxd.ping", ContentType: "application/json", Body: []byte(pingBody),
	})
}
