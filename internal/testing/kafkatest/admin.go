package kafkatest

import (
	"context"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"hash"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// patience is the time after which an expected event counts as never happening.
const patience = 5 * time.Minute

// Name returns a unique name for a topic, a group or a user.
func Name(prefix string) string { return prefix + "-" + strings.ToLower(rand.Text()[:8]) }

// Client returns a client that has all permissions.
func (b *Broker) Client(t testing.TB, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(b.Addr))...)
	check(t, err)
	t.Cleanup(client.Close)
	return client
}

// await repeats a request until it succeeds. The controller confirms a change before the broker has applied it, so
// each change is followed by such a request.
func (b *Broker) await(try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(b.running, patience)
	defer cancel()
	for poll := time.Tick(50 * time.Millisecond); ; {
		err := try(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-poll:
		case <-ctx.Done():
			return errors.Join(err, context.Cause(ctx))
		}
	}
}

// servesGroups also makes the broker create its topic for offsets.
func (b *Broker) servesGroups(ctx context.Context) error {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group = "kafkatest"
	response, err := request.RequestWith(ctx, b.admin)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(response.ErrorCode)
}

// CreateTopic creates a topic. Each setting has the form "cleanup.policy=compact".
func (b *Broker) CreateTopic(t testing.TB, name string, partitions int32, settings ...string) {
	t.Helper()
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: partitions, ReplicationFactor: 1}
	for _, setting := range settings {
		name, value, _ := strings.Cut(setting, "=")
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: &value})
	}
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(t.Context(), b.admin)
	check(t, err)
	check(t, kerr.ErrorForCode(response.Topics[0].ErrorCode))
	for partition := range partitions {
		check(t, b.await(func(ctx context.Context) error { return b.leads(ctx, name, partition) }))
	}
}

// leads returns an error unless the broker serves the partition.
func (b *Broker) leads(ctx context.Context, topic string, partition int32) error {
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{
		{Partition: partition, CurrentLeaderEpoch: -1, Timestamp: -1},
	}}}
	response, err := request.RequestWith(ctx, b.admin.SeedBrokers()[0]) // the client would use cached metadata
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
}

// DeleteTopic deletes a topic.
func (b *Broker) DeleteTopic(t testing.TB, name string) {
	t.Helper()
	request := kmsg.NewPtrDeleteTopicsRequest()
	request.Topics = []kmsg.DeleteTopicsRequestTopic{{Topic: &name}}
	request.TimeoutMillis = int32(patience.Milliseconds())
	response, err := request.RequestWith(t.Context(), b.admin)
	check(t, err)
	check(t, kerr.ErrorForCode(response.Topics[0].ErrorCode))
	check(t, b.await(func(ctx context.Context) error {
		if err := b.leads(ctx, name, 0); !errors.Is(err, kerr.UnknownTopicOrPartition) {
			return errors.Join(errors.New("the broker still has the topic"), err)
		}
		return nil
	}))
}

// CreateUser creates a user for both SCRAM mechanisms, without permissions, and returns its name.
func (b *Broker) CreateUser(t testing.TB) string {
	t.Helper()
	const iterations = 4096 // Kafka's minimum
	name := Name("user")
	salt := []byte(rand.Text())
	for i, digest := range []func() hash.Hash{sha256.New, sha512.New} { // Kafka numbers them from 1
		salted, err := pbkdf2.Key(digest, Password, salt, iterations, digest().Size())
		check(t, err)
		request := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
		request.Upsertions = []kmsg.AlterUserSCRAMCredentialsRequestUpsertion{
			{Name: name, Mechanism: int8(i + 1), Iterations: iterations, Salt: salt, SaltedPassword: salted},
		}
		response, err := request.RequestWith(t.Context(), b.admin)
		check(t, err)
		check(t, kerr.ErrorForCode(response.Results[0].ErrorCode))
	}
	login := scram.Auth{User: name, Pass: Password}.AsSha512Mechanism()
	client, err := kgo.NewClient(kgo.SeedBrokers(b.SASLAddr), kgo.SASL(login))
	check(t, err)
	defer client.Close()
	check(t, b.await(client.Ping))
	return name
}

// AllowTopic gives a user one permission on a topic.
func (b *Broker) AllowTopic(t testing.TB, user string, operation kmsg.ACLOperation, topic string) {
	t.Helper()
	b.allow(t, user, operation, kmsg.ACLResourceTypeTopic, topic)
}

// AllowGroup gives a user the permission Read on a consumer group.
func (b *Broker) AllowGroup(t testing.TB, user, group string) {
	t.Helper()
	b.allow(t, user, kmsg.ACLOperationRead, kmsg.ACLResourceTypeGroup, group)
}

func (b *Broker) allow(t testing.TB, user string, operation kmsg.ACLOperation, kind kmsg.ACLResourceType, name string) {
	t.Helper()
	acl := kmsg.CreateACLsRequestCreation{
		ResourceType: kind, ResourceName: name, ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
		Principal: "User:" + user, Host: "*", Operation: operation, PermissionType: kmsg.ACLPermissionTypeAllow,
	}
	request := kmsg.CreateACLsRequest{Creations: []kmsg.CreateACLsRequestCreation{acl}}
	response, err := request.RequestWith(t.Context(), b.admin)
	check(t, err)
	check(t, kerr.ErrorForCode(response.Results[0].ErrorCode))
	check(t, b.await(func(ctx context.Context) error {
		request := kmsg.DescribeACLsRequest{
			ResourceType: kind, ResourceName: &name, ResourcePatternType: acl.ResourcePatternType,
			Principal: &acl.Principal, Operation: operation, PermissionType: acl.PermissionType,
		}
		response, err := request.RequestWith(ctx, b.admin)
		if err == nil && len(response.Resources) == 0 {
			return errors.New("the broker doesn't have the permission")
		}
		return err
	}))
}

// AwaitAssignment waits until the members of a group have these numbers of partitions, in ascending order.
func (b *Broker) AwaitAssignment(t testing.TB, group string, want ...int) {
	t.Helper()
	check(t, b.await(func(ctx context.Context) error {
		request := kmsg.DescribeGroupsRequest{Groups: []string{group}}
		response, err := request.RequestWith(ctx, b.admin)
		if err != nil {
			return err
		}
		got := make([]int, len(response.Groups[0].Members))
		for i, member := range response.Groups[0].Members {
			var assignment kmsg.ConsumerMemberAssignment
			if err := assignment.ReadFrom(member.MemberAssignment); err != nil {
				return fmt.Errorf("the group is rebalancing: %w", err)
			}
			for _, topic := range assignment.Topics {
				got[i] += len(topic.Partitions)
			}
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			return fmt.Errorf("the members have %v partitions, want %v", got, want)
		}
		return nil
	}))
}
