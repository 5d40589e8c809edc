package gateway

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/forward"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/kafka"
	"github.com/inboxd/inboxd/internal/part/queue/nats"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit"
	"github.com/inboxd/inboxd/internal/part/queue/sqs"
)

// queueDrivers maps the scheme of a queue URL to its driver.
type queueDrivers map[string]queue.Driver

func (f *Settings) queueDrivers() queueDrivers {
	return queueDrivers{
		"amqp":      rabbit.Driver{},
		"amqps":     rabbit.Driver{},
		"kafka":     kafka.Driver{},
		"kafka+tls": kafka.Driver{},
		"nats":      nats.Driver{},
		"nats+tls":  nats.Driver{},
		"sqs":       sqsDriver{f.SQSRoleEndpoints},
	}
}

// sqsDriver adds the server's setting to the configuration of each source and handler.
type sqsDriver struct{ roleEndpoints []string }

func (d sqsDriver) Reader(cfg queue.Config) (queue.Reader, error) {
	cfg.RoleEndpoints = d.roleEndpoints
	return sqs.Driver{}.Reader(cfg)
}

func (d sqsDriver) Writer(cfg queue.Config) (queue.Writer, error) {
	cfg.RoleEndpoints = d.roleEndpoints
	return sqs.Driver{}.Writer(cfg)
}

// setOwner passes the source's identity to a reader that records it. The identity stays the same if the source is
// deleted and recreated, and differs between installations.
func setOwner(reader queue.Reader, s *inbox.Source, db *postgres.DB) error {
	owned, ok := reader.(queue.Owned)
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	first, err := db.SourceFirstCreated(ctx, s.Name)
	if err != nil {
		return err
	}
	owned.SetOwner("the source " + s.Name + " created at " + first.UTC().Format(time.RFC3339Nano))
	return nil
}

// open opens a reader for a source's queue. cfg provides the connection options.
func (queues queueDrivers) open(s *inbox.Source, forwarder *forward.Forwarder, cfg queue.Config) (queue.Reader, error) {
	if s.SecretFault != "" {
		return nil, errors.New(s.SecretFault)
	}
	var err error
	if cfg.URL, err = inbox.ParseQueueURL(s.Queue); err != nil {
		return nil, &inbox.InvalidError{Field: "queue", Detail: err.Error()}
	}
	driver := queues[cfg.URL.Scheme]
	if driver == nil {
		return nil, &inbox.InvalidError{
			Field:  "queue",
			Detail: "must begin with one of " + strings.Join(slices.Sorted(maps.Keys(queues)), ", ") + ", followed by ://",
		}
	}
	cfg.Credentials = s.Credentials
	if cfg.Token, err = forwarder.QueueToken(s.Credentials); err != nil {
		return nil, err
	}
	reader, err := driver.Reader(cfg)
	if wrong, ok := errors.AsType[*inbox.InvalidError](err); ok && !strings.HasPrefix(wrong.Field, "credentials") {
		return nil, &inbox.InvalidError{Field: "queue", Detail: wrong.Detail}
	}
	return reader, err
}
