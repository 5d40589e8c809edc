//go:build nokafka

// Package kafka is a stub in this build, because of the build tag nokafka.
package kafka

import (
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// Driver replaces the real driver. It rejects every configuration.
type Driver struct{}

var errNotBuilt = &inbox.InvalidError{Field: "url", Detail: "names Kafka, which this inboxd was built without"}

// Reader returns an error.
func (Driver) Reader(queue.Config) (queue.Reader, error) { return nil, errNotBuilt }

// Writer returns an error.
func (Driver) Writer(queue.Config) (queue.Writer, error) { return nil, errNotBuilt }
