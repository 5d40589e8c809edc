package sqs

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// ownAttributes are the headers that get an attribute each. SQS allows ten, so all others share otherHeaders.
var ownAttributes = []string{
	"webhook-id", "webhook-timestamp", "webhook-signature", "inbox-replay", "inbox-source", "traceparent",
	inbox.HeaderQueueType, inbox.HeaderQueueKey, "Content-Type",
}

// otherHeaders is the attribute with a JSON object of names and texts.
const otherHeaders = "inbox-headers"

// encode returns the entry for a message, and its size as SQS counts it. It refuses what SQS can never take.
func encode(m *queue.Outgoing, fifo bool) (entry types.SendMessageBatchRequestEntry, size int, err error) {
	body := string(m.Body)
	entry = types.SendMessageBatchRequestEntry{MessageBody: &body, MessageAttributes: attributesOf(m)}
	size = len(body)
	for name, attribute := range entry.MessageAttributes {
		size += len(name) + len(*attribute.DataType) + len(*attribute.StringValue)
	}
	switch {
	case body == "":
		return entry, 0, fmt.Errorf("%w: its body is empty, and SQS has no empty messages", queue.ErrRefused)
	case !isText(body):
		return entry, 0, fmt.Errorf("%w: its body is binary or has a control character, and SQS takes only UTF-8 text",
			queue.ErrRefused)
	case size > callBytes:
		return entry, 0, tooLarge(size, callBytes)
	}
	if fifo {
		delivery := cmp.Or(m.Delivery, rand.Text()) // unlike m.ID, it differs for a replay
		entry.MessageGroupId = fifoID(cmp.Or(m.Key, delivery))
		entry.MessageDeduplicationId = fifoID(delivery)
	}
	return entry, size, nil
}

func tooLarge(size, limit int) error {
	return fmt.Errorf("%w: it has %d bytes with its attributes, and the queue takes %d", queue.ErrRefused, size, limit)
}

func attributesOf(m *queue.Outgoing) map[string]types.MessageAttributeValue {
	headers := make(map[string]string)
	for _, h := range m.Headers(sqsurl.Scheme,
		queue.Attribute{Name: inbox.HeaderQueueID, Value: m.ID, Overrides: true},
		queue.Attribute{Name: inbox.HeaderQueueType, Value: m.Type},
		queue.Attribute{Name: inbox.HeaderQueueKey, Value: m.Key},
	) {
		name := asText(h.Name)
		value := asText(string(h.Value))
		if earlier, repeated := headers[name]; repeated {
			value = earlier + ", " + value
		}
		headers[name] = value
	}
	attributes := make(map[string]types.MessageAttributeValue, len(ownAttributes)+1)
	add := func(name, value string) {
		attributes[name] = types.MessageAttributeValue{DataType: new("String"), StringValue: &value}
	}
	for _, name := range ownAttributes {
		if strings.TrimSpace(headers[name]) != "" { // SQS refuses an empty value
			add(name, headers[name])
			delete(headers, name)
		}
	}
	others, _ := json.Marshal(headers) // a map of strings always marshals
	add(otherHeaders, string(others))
	return attributes
}

// isText reports whether SQS takes the text. Its characters are those of XML.
func isText(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool {
		return (r < ' ' && r != '\t' && r != '\n' && r != '\r') || r == 0xFFFE || r == 0xFFFF
	})
}

// asText turns what SQS doesn't take into base64 between colons, as inboxd does for HTTP.
func asText(text string) string {
	if isText(text) {
		return text
	}
	return ":" + base64.StdEncoding.EncodeToString([]byte(text)) + ":"
}

// fifoID returns the text if it can be the id of a group or of a deduplication, and otherwise its hash.
func fifoID(text string) *string {
	if len(text) > 128 || strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' }) {
		text = fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(text)))
	}
	return &text
}

// decode returns a received message, and the size of its body and attributes.
func decode(received *types.Message) (m inbox.QueueMessage, size int) {
	headers := make(map[string]string, len(received.MessageAttributes))
	for name, attribute := range received.MessageAttributes {
		headers[name] = aws.ToString(attribute.StringValue) + string(attribute.BinaryValue) // it has one of them
	}
	var others map[string]string // from another installation's handler
	if json.Unmarshal([]byte(headers[otherHeaders]), &others) == nil && others != nil {
		delete(headers, otherHeaders)
		maps.Copy(others, headers)
		headers = others
	}
	original := &inbox.QueueOriginal{System: sqsurl.Scheme}
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		original.Headers = append(original.Headers, inbox.QueueHeader{Name: name, Value: []byte(headers[name])})
		size += len(name) + len(headers[name])
	}
	m = queue.NewMessage(original, []byte(aws.ToString(received.Body)))
	id := aws.ToString(received.MessageId)
	group := received.Attributes["MessageGroupId"]
	queue.SetHeader(m.Header, inbox.HeaderQueueID, cmp.Or(m.Header.Get(inbox.HeaderQueueID), id))
	queue.SetHeader(m.Header, inbox.HeaderQueueKey, cmp.Or(m.Header.Get(inbox.HeaderQueueKey), group))
	queue.SetHeader(m.Header, inbox.HeaderQueuePosition, id)
	return m, size + len(m.Body)
}
