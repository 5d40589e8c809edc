package api

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// maxInlineBody is the size of the largest body that is included in a command. A larger body is read from a file.
const maxInlineBody = 64 << 10

// curlCommand returns a command for sh or fish that sends the request. The command is safe to paste, even if the
// headers and the body are hostile; see encodeForPrintf. Unless file is "", the body is read from that file.
func curlCommand(url string, headers []Header, body []byte, file string) string {
	const next = " \\\n  "
	var text strings.Builder
	data := "@-"
	if file != "" {
		data = "@" + file
	} else {
		quoted, escaped := encodeForPrintf(string(body))
		format := "%s"
		if escaped {
			format = "%b"
		}
		fmt.Fprintf(&text, "printf %s %s |%s", format, quoted, next)
	}
	text.WriteString("curl --globoff " + untrustedWord(url))
	typed := false
	for _, h := range headers {
		typed = typed || h.Name == "Content-Type"
		line := h.Name + ": " + h.Value
		if h.Value == "" {
			line = h.Name + ";" // with a colon, curl would omit the header
		}
		text.WriteString(next + "--header " + untrustedWord(line))
	}
	if !typed {
		text.WriteString(next + "--header 'Content-Type:'") // otherwise curl sends a form's content type
	}
	text.WriteString(next + "--data-binary " + data + "\n")
	return text.String()
}

// untrustedWord quotes text as one shell word. The text must not contain NUL or a line feed.
func untrustedWord(text string) string {
	quoted, escaped := encodeForPrintf(text)
	if escaped {
		return `"$(printf %b ` + quoted + `)"`
	}
	return quoted
}

// maxQuotedLine is the maximum number of quoted characters per line. A terminal truncates lines at 4,096 characters.
// That would drop the closing quote, and the shell would run the rest as commands.
const maxQuotedLine = 1000

// encodeForPrintf returns text as a quoted argument for printf, split over several lines if it is long. Only bytes that
// have no meaning to a shell, its history expansion or a terminal appear literally, because a pasted control character
// acts as a key press. All other bytes are escaped for printf %b, and escaped is then true.
func encodeForPrintf(text string) (quoted string, escaped bool) {
	plain := func(b byte) bool { return b >= ' ' && b < 0x7f && b != '\'' && b != '!' && b != '\\' }
	for i := range len(text) {
		escaped = escaped || !plain(text[i])
	}
	var (
		lines []string
		line  []byte
	)
	for i := range len(text) {
		if len(line) >= maxQuotedLine {
			lines = append(lines, shell.Quote(string(line)))
			line = line[:0]
		}
		if b := text[i]; plain(b) {
			line = append(line, b)
		} else {
			line = fmt.Appendf(line, `\0%03o`, b)
		}
	}
	return strings.Join(append(lines, shell.Quote(string(line))), "\\\n"), escaped
}

// defaultCurlTarget is the default destination of the curl command, a common address for a development server.
const defaultCurlTarget = "http://localhost:3000"

// GetDeliveryRequest handles GET /deliveries/{id}/request.
func (s *server) GetDeliveryRequest(
	ctx context.Context, request GetDeliveryRequestRequestObject,
) (GetDeliveryRequestResponseObject, error) {
	id, err := deliveryID(request.ID)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	d, err := s.cfg.Store.Delivery(ctx, id)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	m, err := s.cfg.Store.Message(ctx, id.Message)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	if m.Erased() {
		return nil, inbox.ErasedError(m.ID)
	}
	handlers, err := s.cfg.Store.Handlers(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(handlers, func(h *inbox.Handler) bool { return h.ID == id.Handler })
	if i < 0 {
		return nil, &apiError{
			kind:   ProblemConflict,
			detail: "The request can't be signed, because the handler and its secret were deleted.",
		}
	}
	if handlers[i].Traits().SecretURL {
		return nil, conflict("The request can't be shown, because the URL or key of an alert handler is a secret. " +
			"Retry or replay the delivery to send it again.")
	}
	signature, err := s.signatureHeader(ctx, m.SourceID)
	if err != nil {
		return nil, err
	}
	asProvider := handlers[i].AsProvider && isAdmin(ctx)
	if !asProvider {
		m.Headers = m.Headers.Shown(signature)
	}
	out, err := s.outgoing(ctx, handlers[i], &m.Message)
	if err != nil {
		return nil, err
	}
	claim := inbox.Claim{DeliveryID: id, RetryCount: d.RetryCount, ClaimSeq: d.ClaimSeq, ReplayNo: d.ReplayNo}
	header, err := s.cfg.Request(handlers[i], m.Source, claim, out)
	if err != nil {
		return nil, &apiError{kind: ProblemConflict, detail: "The request can't be signed: " + err.Error() + "."}
	}
	if h := handlers[i]; h.TypeInURL {
		if h.URL, err = messagetype.FillURL(h.URL, out.MessageType); err != nil {
			return nil, conflict("There is no request, because %v.", err)
		}
		h.SignedURL, _ = messagetype.FillURL(h.WholeSignedURL(), out.MessageType) // the type has just passed
	}
	to := or(request.Params.To, "")
	if to == "" {
		to = defaultCurlTarget
		if u, err := url.Parse(handlers[i].URL); err == nil && handlers[i].Kind() == inbox.HandlerHTTP {
			to += u.EscapedPath()
		}
	}
	body := out.Body
	if asProvider {
		var signed *asprovider.Request
		to, signed, err = s.providerRequest("to", to, out, asprovider.Attempt{
			SignedURL: handlers[i].WholeSignedURL(), Header: withoutOwnSignature(header),
		})
		if err != nil {
			return nil, err
		}
		body = signed.Body
	}
	answer := GetDeliveryRequest200JSONResponse{URL: to, Headers: []Header{}}
	var sent []Header // the exact bytes, even if they aren't valid UTF-8
	for _, name := range slices.Sorted(maps.Keys(header)) {
		for _, value := range header[name] {
			sent = append(sent, Header{Name: name, Value: value})
			answer.Headers = append(answer.Headers, Header{Name: name, Value: strings.ToValidUTF8(value, "\uFFFD")})
		}
	}
	if len(body) > maxInlineBody && bytes.Equal(body, m.Body) { // only the message's own body can be downloaded
		answer.BodyFile = new(bodyFile(m))
	}
	answer.Curl = curlCommand(to, sent, body, or(answer.BodyFile, ""))
	return answer, nil
}
