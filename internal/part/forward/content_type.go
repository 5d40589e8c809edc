package forward

import (
	"bytes"
	"encoding/json"
	"net/http"

	"github.com/inboxd/inboxd/internal/inbox"
)

// setContentType sets Content-Type for a message that arrived without one, because many frameworks reject or ignore a
// body without a type. It uses the handler's default type if there is one. Otherwise a JSON object or array gets
// application/json. A bare number or string gets no type, because it could be plain text. An empty body gets no type.
func setContentType(header http.Header, h *inbox.Handler, body []byte) {
	start := bytes.TrimLeft(body, " \t\r\n")
	opensObjectOrArray := len(start) > 0 && (start[0] == '{' || start[0] == '[')
	switch {
	case len(body) == 0:
	case h.DefaultContentType != "":
		header.Set("Content-Type", h.DefaultContentType)
	case opensObjectOrArray && json.Valid(start):
		header.Set("Content-Type", "application/json")
	}
}
