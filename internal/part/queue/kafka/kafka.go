//go:build !nokafka

// Package kafka reads and writes topics of Kafka and of brokers that use its protocol. It never creates topics. The
// only state that it stores on the broker is its consumer group's offsets.
package kafka

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// Driver is the queue.Driver for URLs with kafka and kafka+tls.
type Driver struct{}

const (
	handshakeTime = 10 * time.Second
	closeTime     = 3 * time.Second // for leaving the group, so that an unreachable broker can't block shutdown
	tries         = 3               // for a request that any broker can answer; about a second in total
)

var (
	topicName = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`) // Kafka's rule for topic names
	errTopic  = invalid("must name a topic, as in kafka://host:9092?topic=orders")
)

// client is a connection to a cluster's brokers, with the requests that readers and writers share.
type client struct {
	*kgo.Client // nil until open
	options     []kgo.Opt
	who         string // describes the credentials in errors
	asksRights  bool   // find also returns the user's permissions on the topic
	cancel      context.CancelFunc
}

func configure(cfg queue.Config, more ...kgo.Opt) (*client, error) {
	secure, err := tlsConfig(cfg)
	if err != nil {
		return nil, err
	}
	who, mechanism, err := login(cfg)
	if err != nil {
		return nil, err
	}
	options := append([]kgo.Opt{
		kgo.SeedBrokers(cfg.URL.Hosts...),
		kgo.ClientID("inboxd"), // brokers apply quotas by client id
		kgo.RequestRetries(tries),
		kgo.MetadataMinAge(time.Second),
		kgo.MetadataMaxAge(time.Minute), // the delay until new partitions are found
		kgo.DisableClientMetrics(),
		kgo.Dialer(func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := cfg.Dial(ctx, network, address)
			if err != nil || secure == nil {
				return conn, err
			}
			return handshake(ctx, conn, address, secure)
		}),
	}, more...)
	if mechanism != nil {
		options = append(options, kgo.SASL(mechanism))
	}
	if err := kgo.ValidateOpts(options...); err != nil {
		return nil, invalid("can't be used: " + err.Error())
	}
	return &client{options: options, who: who}, nil
}

// open starts the client, which connects on demand. A client with a group and a topic joins the group immediately.
func (c *client) open(more ...kgo.Opt) (err error) {
	if c.Client != nil {
		return nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	c.Client, err = kgo.NewClient(slices.Concat(c.options, more, []kgo.Opt{kgo.WithContext(ctx)})...)
	c.cancel = cancel
	return err
}

func handshake(ctx context.Context, conn net.Conn, address string, config *tls.Config) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTime)
	defer cancel()
	config = config.Clone()
	config.ServerName, _, _ = net.SplitHostPort(address)
	secured := tls.Client(conn, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return secured, nil
}

func tlsConfig(cfg queue.Config) (*tls.Config, error) {
	own := cfg.Credentials != nil && cfg.Credentials.TLS != nil
	switch {
	case cfg.URL.Scheme == "kafka" && own:
		return nil, &inbox.InvalidError{Field: "credentials.tls", Detail: "needs a URL with kafka+tls"}
	case cfg.URL.Scheme == "kafka":
		return nil, nil
	case cfg.URL.Scheme != "kafka+tls":
		return nil, invalid("must begin with kafka:// or kafka+tls://")
	case own:
		return cfg.Credentials.TLS.Config()
	}
	return &tls.Config{}, nil
}

// onlyParameters rejects URL parameters other than the given names and the login parameters.
func onlyParameters(u *inbox.QueueURL, names ...string) error {
	names = append(names, "sasl", extensionPrefix+"NAME")
	for name := range u.Query {
		if strings.HasPrefix(name, extensionPrefix) {
			names = append(names, name)
		}
	}
	if err := u.Only(names...); err != nil {
		return invalid(err.Error())
	}
	return nil
}

func invalid(detail string) error { return &inbox.InvalidError{Field: "url", Detail: detail} }

// close closes the client, and leaves the group if a broker is reachable.
func (c *client) close() {
	if c.Client == nil {
		return
	}
	defer time.AfterFunc(closeTime, c.cancel).Stop()
	c.CloseAllowingRebalance()
	c.cancel()
}

// find returns a topic's metadata. With an empty name, it only checks that the broker responds.
func (c *client) find(ctx context.Context, name string) (topic kmsg.MetadataResponseTopic, err error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{}
	request.IncludeTopicAuthorizedOperations = c.asksRights
	if name != "" {
		asked := kmsg.NewMetadataRequestTopic()
		asked.Topic = &name
		request.Topics = append(request.Topics, asked)
	}
	response, err := request.RequestWith(ctx, c.Client)
	if err == nil && len(response.Topics) > 0 {
		topic = response.Topics[0]
		err = kerr.ErrorForCode(topic.ErrorCode)
	}
	return topic, c.explain(err, name)
}

// explain adds the cause and how to fix it to a broker's error.
func (c *client) explain(err error, topic string) error {
	switch {
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return fmt.Errorf("the broker refuses %s: %w", c.who, kerr.SaslAuthenticationFailed)
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return fmt.Errorf("the broker wants another kind of login. Change sasl= in the URL, or the credentials: %w", err)
	case errors.Is(err, kerr.IllegalSaslState):
		return fmt.Errorf("the broker expects no login on this port. Change the port, or remove the credentials: %w", err)
	case errors.Is(err, io.EOF):
		const why = "the broker closes the connection. It may want TLS, as in kafka+tls://, or other credentials"
		return fmt.Errorf(why+": %w", err)
	case isGone(err):
		return fmt.Errorf("there is no topic %q. Create it, because inboxd doesn't create topics: %w", topic, err)
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		return fmt.Errorf("%s don't allow access to the topic %q: %w", c.who, topic, err)
	case errors.Is(err, kerr.GroupAuthorizationFailed):
		return fmt.Errorf("%s need the permission Read on the group %q: %w", c.who, c.OptValue(kgo.ConsumerGroup), err)
	}
	return err
}

// isGone reports whether a topic is missing, or was recreated under the same name.
func isGone(err error) bool {
	return errors.Is(err, kerr.UnknownTopicOrPartition) || errors.Is(err, kerr.UnknownTopicID)
}
