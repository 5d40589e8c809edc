// Package sqs reads and writes standard and FIFO queues in Amazon SQS, and in servers with the same API. It never
// creates a queue.
package sqs

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// Driver is the queue.Driver for URLs with sqs.
type Driver struct{}

// The limits of one call, which the API reference of SQS gives.
const (
	callMessages = 10
	callBytes    = 1 << 20 // of all bodies and attributes that are sent, and so also of one message
)

const (
	maxCalls    = 16 // concurrent calls that send or receive, for one handler or source
	connectTime = 5 * time.Second
	// maxAnswer fits ten messages of the largest size in JSON. A server of a team's choice could send without end.
	maxAnswer = 64 << 20
)

// client calls one queue.
type client struct {
	sqsurl.Address
	api       *sdk.Client
	url       *string
	transport *http.Transport
}

// newClient doesn't load the SDK's default configuration. That would take credentials and endpoints from the
// environment, where they belong to the instance.
func newClient(cfg queue.Config) (*client, error) {
	address, err := sqsurl.Parse(cfg.URL)
	if err = cmp.Or(err, cfg.URL.Only("endpoint", "auth")); err != nil {
		return nil, &inbox.InvalidError{Field: "url", Detail: err.Error()}
	}
	signer, err := credentialsOf(cfg, address)
	if err != nil {
		return nil, err
	}
	c := &client{Address: address, url: new(address.QueueURL())}
	if c.transport, err = newTransport(cfg, address); err != nil {
		return nil, err
	}
	c.api = sdk.New(sdk.Options{
		Region: address.Region, BaseEndpoint: new(address.Endpoint.String()), Credentials: signer, HTTPClient: c,
		Retryer: aws.NopRetryer{}, // after a retry, an error wouldn't say whether the queue has the message
		// That check panics on an answer with an entry that has no id. TLS protects the bodies already.
		DisableMessageChecksumValidation: true,
	})
	return c, nil
}

func newTransport(cfg queue.Config, address sqsurl.Address) (t *http.Transport, err error) {
	t = &http.Transport{
		DialContext: func(ctx context.Context, network, host string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, connectTime)
			defer cancel()
			return cfg.Dial(ctx, network, host)
		},
		TLSHandshakeTimeout: connectTime, MaxIdleConnsPerHost: 3 * maxCalls, IdleConnTimeout: 30 * time.Second,
	}
	if cfg.Credentials == nil || cfg.Credentials.TLS == nil {
		return t, nil
	}
	if address.Endpoint.Scheme != "https" {
		return nil, &inbox.InvalidError{Field: "credentials.tls", Detail: "needs an endpoint with https"}
	}
	t.TLSClientConfig, err = cfg.Credentials.TLS.Config()
	return t, err
}

// Do sends a request of the SDK. It follows no redirect, which would pass the signature on.
func (c *client) Do(request *http.Request) (*http.Response, error) {
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	response, err := c.transport.RoundTrip(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
	switch {
	case err == nil:
		response.Body = http.MaxBytesReader(nil, response.Body, maxAnswer)
		return response, nil
	case !connected.Load():
		return nil, &failure{queue.ErrNotSent, fmt.Errorf("connect to %s: %w", c.Endpoint.Host, err)}
	}
	return nil, &failure{nil, fmt.Errorf("the connection to %s broke: %w", c.Endpoint.Host, err)}
}

// attributes reads attributes of the queue. Those that aren't set are missing.
func (c *client) attributes(ctx context.Context, names ...types.QueueAttributeName) (map[string]string, error) {
	out, err := c.api.GetQueueAttributes(ctx, &sdk.GetQueueAttributesInput{QueueUrl: c.url, AttributeNames: names})
	if err != nil {
		return nil, c.explain(err, "GetQueueAttributes")
	}
	return out.Attributes, nil
}
