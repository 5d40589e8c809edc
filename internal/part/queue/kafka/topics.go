//go:build !nokafka

package kafka

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	defaultSize = 1_000_012 // the brokers' default maximum batch size in bytes
	minSize     = 512       // the lowest limit that the client accepts
	maxSize     = 64 << 20
)

// topicConfig is the part of a topic's configuration that inboxd uses.
type topicConfig struct {
	size        int32 // max.message.bytes
	minInSync   int   // min.insync.replicas
	compactOnly bool  // cleanup.policy is only "compact", so only superseded records are removed
}

// describe returns a topic's configuration. It returns the defaults on error, and if the user may not read it.
func (c *client) describe(ctx context.Context, topic string) (topicConfig, error) {
	found := topicConfig{size: defaultSize}
	asked := kmsg.NewDescribeConfigsRequestResource()
	asked.ResourceType = kmsg.ConfigResourceTypeTopic
	asked.ResourceName = topic
	asked.ConfigNames = []string{"max.message.bytes", "min.insync.replicas", "cleanup.policy"}
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = append(request.Resources, asked)
	response, err := request.RequestWith(ctx, c.Client)
	if err != nil {
		return found, err
	}
	for _, resource := range response.Resources {
		if err := kerr.ErrorForCode(resource.ErrorCode); kerr.IsRetriable(err) {
			return found, err
		}
		for _, config := range resource.Configs {
			if config.Value == nil {
				continue
			}
			switch n, err := strconv.Atoi(*config.Value); {
			case config.Name == "cleanup.policy":
				found.compactOnly = *config.Value == "compact"
			case err != nil:
			case config.Name == "max.message.bytes":
				found.size = int32(min(max(n, minSize), maxSize))
			case config.Name == "min.insync.replicas":
				found.minInSync = n
			}
		}
	}
	return found, nil
}

// checkReplicas returns an error if no partition of a topic can accept a record.
func checkReplicas(topic kmsg.MetadataResponseTopic, config topicConfig) error {
	led := slices.DeleteFunc(slices.Clone(topic.Partitions), func(p kmsg.MetadataResponseTopicPartition) bool {
		return p.Leader < 0
	})
	inSync := func(p kmsg.MetadataResponseTopicPartition) bool {
		return len(p.ISR) >= min(config.minInSync, len(p.Replicas))
	}
	switch {
	case len(led) == 0:
		return errors.New("no partition has a leader")
	case config.minInSync > 1 && !slices.ContainsFunc(led, inSync):
		return fmt.Errorf("no partition has %d replicas in sync, as min.insync.replicas requires", config.minInSync)
	}
	return nil
}

// lacksWrite reports whether the broker has listed the user's permissions on a topic (KIP-430) without Write.
func lacksWrite(topic kmsg.MetadataResponseTopic) bool {
	return topic.AuthorizedOperations > 0 && topic.AuthorizedOperations&(1<<kmsg.ACLOperationWrite) == 0
}

// topicCache is what a writer remembers about its topics.
type topicCache struct {
	mu    sync.Mutex
	found map[string]bool  // cleared when a connection ends
	sizes map[string]int32 // the client caches a topic's limit, so a change needs a new client
}

func newTopicCache() *topicCache {
	return &topicCache{found: map[string]bool{}, sizes: map[string]int32{}}
}

func (k *topicCache) has(topic string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.found[topic]
}

func (k *topicCache) add(topic string, size int32) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.found[topic] = true
	if _, ok := k.sizes[topic]; !ok {
		k.sizes[topic] = size
	}
}

func (k *topicCache) forget() {
	k.mu.Lock()
	defer k.mu.Unlock()
	clear(k.found)
}

func (k *topicCache) resize(topic string, size int32) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.sizes[topic] = size
}

func (k *topicCache) limit(topic string) int32 {
	k.mu.Lock()
	defer k.mu.Unlock()
	if size, ok := k.sizes[topic]; ok {
		return size
	}
	return defaultSize
}

// OnBrokerConnect is called by the client after each connection attempt.
func (k *topicCache) OnBrokerConnect(_ kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err != nil {
		k.forget()
	}
}

// OnBrokerDisconnect is called by the client.
func (k *topicCache) OnBrokerDisconnect(kgo.BrokerMetadata, net.Conn) { k.forget() }
