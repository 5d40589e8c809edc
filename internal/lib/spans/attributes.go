package spans

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	semconv "go.opentelemetry.io/otel/semconv/v1.44.0"
	"go.opentelemetry.io/otel/trace"

	"github.com/inboxd/inboxd/internal/lib/webhookid"
)

// Source is the attribute with the name of a message's source.
const Source = attribute.Key("inboxd.source")

// Redacted replaces the parts of a URL that may be secret.
const Redacted = "REDACTED"

// MessageID returns the attribute for a message's number, in the form of the header webhook-id. The provider's id is
// not recorded, because it may be a part of the payload.
func MessageID(installation string, number int64) attribute.KeyValue {
	return semconv.MessagingMessageID(webhookid.Format(installation, number))
}

// Fail marks the span as failed. errorType must be one of a fixed set of words: an error's text may hold secrets.
func Fail(span trace.Span, errorType string) {
	span.SetAttributes(semconv.ErrorTypeKey.String(errorType))
	span.SetStatus(codes.Error, "")
}

// Server returns the attributes for the server at host or host:port. defaultPort is 0 if the scheme has none.
func Server(address string, defaultPort int) []attribute.KeyValue {
	u := url.URL{Host: address}
	all := []attribute.KeyValue{semconv.ServerAddress(u.Hostname())}
	port, _ := strconv.Atoi(u.Port())
	port = cmp.Or(port, defaultPort)
	if port != 0 {
		all = append(all, semconv.ServerPort(port))
	}
	return all
}

// Destination is what a messaging span reads from or writes to.
type Destination struct {
	System  string // such as kafka
	Name    string
	Address string // of the first broker; "" if there is no broker
}

// Queue returns the destination that the parts of a queue URL name.
func Queue(scheme string, hosts []string, path string, query url.Values) Destination {
	if scheme == "sqs" { // its host is a region
		_, name, _ := strings.Cut(path, "/")
		return Destination{System: "aws_sqs", Name: name}
	}
	d := Destination{
		Name:    cmp.Or(query.Get("topic"), query.Get("queue"), query.Get("stream"), query.Get("subject")),
		Address: hosts[0],
	}
	d.System, _, _ = strings.Cut(scheme, "+")
	if strings.HasPrefix(scheme, "amqp") {
		d.System = "rabbitmq"
		d.Name = cmp.Or(d.Name, strings.Trim(query.Get("exchange")+":"+query.Get("routing_key"), ":"), "amq.default")
	}
	return d
}

// The operations of messaging spans. Each is both the operation's name and its type.
const (
	Send    = "send"
	Process = "process"
	Settle  = "settle"
)

// SpanName returns the name of a span for an operation on the destination.
func (d Destination) SpanName(operation string) string { return operation + " " + d.Name }

// Attributes returns the attributes of a span for an operation on the destination.
func (d Destination) Attributes(operation string) []attribute.KeyValue {
	all := []attribute.KeyValue{
		semconv.MessagingSystemKey.String(d.System), semconv.MessagingDestinationName(d.Name),
		semconv.MessagingOperationName(operation), semconv.MessagingOperationTypeKey.String(operation),
	}
	if d.Address != "" {
		all = append(all, Server(d.Address, 0)...)
	}
	return all
}
