package sqstest

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

// URL returns inboxd's URL for a queue at an endpoint.
func URL(endpoint, name string) string {
	return "sqs://" + Region + "/" + Account + "/" + name + "?endpoint=" + endpoint
}

// QueueURL returns the SDK's URL for a queue.
func (s *Server) QueueURL(name string) *string { return new(s.Endpoint + "/" + Account + "/" + name) }

// Make creates a queue, with attributes as NAME=VALUE.
func (s *Server) Make(t testing.TB, name string, attributes ...string) {
	t.Helper()
	in := &sdk.CreateQueueInput{QueueName: &name, Attributes: map[string]string{}}
	if strings.HasSuffix(name, ".fifo") {
		in.Attributes["FifoQueue"] = "true"
	}
	for _, attribute := range attributes {
		key, value, _ := strings.Cut(attribute, "=")
		in.Attributes[key] = value
	}
	_, err := s.CreateQueue(t.Context(), in)
	check(t, err)
}

// Delete deletes a queue. Unlike SQS, the servers allow its name again at once.
func (s *Server) Delete(t testing.TB, name string) {
	t.Helper()
	_, err := s.DeleteQueue(t.Context(), &sdk.DeleteQueueInput{QueueUrl: s.QueueURL(name)})
	check(t, err)
}

// NewQueue is like Make. It returns a unique name that ends with the given one.
func (s *Server) NewQueue(t testing.TB, name string, attributes ...string) string {
	t.Helper()
	name = strings.ToLower(rand.Text()[:8]) + "-" + name
	s.Make(t, name, attributes...)
	return name
}

// DeadLetters returns the attribute that moves a message to another queue after it was received so often.
func DeadLetters(name string, receives int) string {
	return fmt.Sprintf(`RedrivePolicy={"deadLetterTargetArn": "arn:aws:sqs:%s:%s:%s", "maxReceiveCount": "%d"}`,
		Region, Account, name, receives)
}

// Message is a message with attributes of the type String.
type Message struct {
	Body, Group string
	Attributes  map[string]string
}

// Put sends messages in order, ten in a call.
func (s *Server) Put(t testing.TB, name string, messages ...Message) {
	t.Helper()
	for part := range slices.Chunk(messages, 10) {
		in := &sdk.SendMessageBatchInput{QueueUrl: s.QueueURL(name)}
		for _, m := range part {
			entry := types.SendMessageBatchRequestEntry{
				Id: new(rand.Text()), MessageBody: &m.Body, MessageAttributes: map[string]types.MessageAttributeValue{},
			}
			if m.Group != "" {
				entry.MessageGroupId = &m.Group
				entry.MessageDeduplicationId = entry.Id
			}
			for key, value := range m.Attributes {
				entry.MessageAttributes[key] = types.MessageAttributeValue{DataType: new("String"), StringValue: &value}
			}
			in.Entries = append(in.Entries, entry)
		}
		out, err := s.SendMessageBatch(t.Context(), in)
		check(t, err)
		if len(out.Failed) > 0 {
			t.Fatalf("sqstest: a message has failed with %s", aws.ToString(out.Failed[0].Code))
		}
	}
}

// Drain receives and deletes all visible messages. Those of a group are in order.
func (s *Server) Drain(t testing.TB, name string) (all []Message) {
	t.Helper()
	for {
		out, err := s.ReceiveMessage(t.Context(), &sdk.ReceiveMessageInput{
			QueueUrl: s.QueueURL(name), MaxNumberOfMessages: 10, VisibilityTimeout: 3600,
			MessageAttributeNames: []string{"All"}, MessageSystemAttributeNames: []types.MessageSystemAttributeName{"All"},
		})
		check(t, err)
		if len(out.Messages) == 0 {
			return all
		}
		remove := &sdk.DeleteMessageBatchInput{QueueUrl: s.QueueURL(name)}
		for _, received := range out.Messages {
			m := Message{Body: *received.Body, Group: received.Attributes["MessageGroupId"], Attributes: map[string]string{}}
			for key, value := range received.MessageAttributes {
				m.Attributes[key] = aws.ToString(value.StringValue)
			}
			entry := types.DeleteMessageBatchRequestEntry{Id: received.MessageId, ReceiptHandle: received.ReceiptHandle}
			all = append(all, m)
			remove.Entries = append(remove.Entries, entry)
		}
		_, err = s.DeleteMessageBatch(t.Context(), remove)
		check(t, err)
	}
}

// Header returns one of the headers that inboxd has put into the attribute inbox-headers, or "".
func (m Message) Header(name string) string {
	var headers map[string]string
	_ = json.Unmarshal([]byte(m.Attributes["inbox-headers"]), &headers) // the caller then misses the header
	return headers[name]
}
