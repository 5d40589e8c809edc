package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const (
	// maxUnsettled is the maximum number of unacknowledged messages, unless the stream, the account or the server has a
	// lower limit.
	maxUnsettled = 512
	// ackWait is the time after which the server redelivers an unacknowledged message. A takeover shortens it.
	ackWait      = 5 * time.Minute
	takeoverWait = 250 * time.Millisecond
	// heartbeat is how often an idle server signals the reader. It can't be changed for an existing consumer.
	heartbeat = time.Second
)

// The values that readers store in the consumer. Servers before version 2.10 don't store metadata.
const (
	ownerPrefix = "inboxd reads this for " // starts the description, followed by the owning source
	keyReader   = "inboxd-reader"          // the id of the latest reader
	keyBookmark = "inboxd-bookmark"
)

// session is a reader's subscription to its consumer.
type session struct {
	*feed
	config jetstream.ConsumerConfig // as stored on the server
	gaps   *gapFinder               // nil if gaps can't be detected in this stream

	began    time.Time
	awaited  int       // the number of messages that the takeover was waiting for at progress
	progress time.Time // when that number last changed, or the server was last asked

	unconfirmed string // the subject of the last ack, until the server confirms it
	mayAck      bool   // the server has confirmed an ack, so the user has that permission
}

// subscribe creates the consumer if it doesn't exist, and subscribes to it.
func (r *reader) subscribe(ctx context.Context) (*session, error) {
	owner := ownerPrefix + r.owner
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	stream, err := r.streamInfo(ctx)
	if err != nil {
		return nil, err
	}
	s := &session{began: time.Now(), config: jetstream.ConsumerConfig{
		Durable: r.consumer, Description: owner, DeliverSubject: r.conn.NewInbox(), FilterSubject: r.filter,
		AckPolicy: jetstream.AckExplicitPolicy, AckWait: ackWait,
		MaxAckPending: min(maxUnsettled, cmp.Or(max(stream.Config.ConsumerLimits.MaxAckPending, 0), maxUnsettled)),
		MaxDeliver:    -1, // never drop a message, however often it is redelivered
		IdleHeartbeat: heartbeat, FlowControl: true, Metadata: map[string]string{keyReader: r.id},
	}}
	info, err := r.consumerInfo(ctx, owner)
	switch {
	case errors.Is(err, jetstream.ErrConsumerNotFound):
		if info, err = r.configure(ctx, &s.config, r.conn.js.CreatePushConsumer); err == nil {
			stream, err = r.streamInfo(ctx) // messages removed before now are not a gap
		}
	case err == nil:
		// The server rejects a new subject while any client subscribes to the old one, even through a wildcard.
		if strings.HasPrefix(info.Config.DeliverSubject, client.InboxPrefix) && info.Config.DeliverGroup == "" {
			s.config.DeliverSubject = info.Config.DeliverSubject
		}
		mark := info.Config.Metadata[keyBookmark]
		if r.bookmark != "" && info.Config.Metadata[keyReader] == r.id {
			mark = r.bookmark
		}
		if mark != "" && showsGaps(&stream.Config, r.filter) {
			s.config.Metadata[keyBookmark] = mark
		}
		_, err = r.configure(ctx, &s.config, r.conn.js.UpdatePushConsumer)
	}
	if err != nil {
		return nil, err
	}
	// Sequences restart at 1 in a recreated stream, so the name includes the creation time.
	s.feed = newFeed(r.stream+"/"+stream.Created.UTC().Format(time.RFC3339Nano), progressOf(info))
	if showsGaps(&stream.Config, r.filter) {
		s.gaps = newGapFinder(s.name, stream.State, s.before, s.config.Metadata[keyBookmark])
	}
	if s.sub, err = r.conn.Subscribe(s.config.DeliverSubject, s.receive); err != nil {
		return nil, err
	}
	// The feed detects dropped messages. This call fails only if the connection has ended.
	_ = s.sub.SetPendingLimits(-1, maxAhead+int(r.conn.MaxPayload()))
	r.bookmark = ""
	return s, nil
}

// SetOwner sets the name of the source that the reader stores in the consumer. The reader rejects a consumer that has
// another source's name. SetOwner must be called before Next.
func (r *reader) SetOwner(name string) { r.owner = name }

func (r *reader) streamInfo(ctx context.Context) (*jetstream.StreamInfo, error) {
	stream, err := r.conn.js.Stream(ctx, r.stream)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, fmt.Errorf("there is no stream %s. Create it, because inboxd doesn't create streams", r.stream)
	}
	if err != nil {
		return nil, err
	}
	return stream.CachedInfo(), nil
}

// errForeign is wrapped by the errors about a consumer that doesn't belong to the source.
var errForeign = errors.New("name another one with consumer= in the URL")

// consumerInfo returns the consumer, or an error if it belongs to another source or program.
func (r *reader) consumerInfo(ctx context.Context, owner string) (*jetstream.ConsumerInfo, error) {
	c, err := r.conn.js.PushConsumer(ctx, r.stream, r.consumer)
	if errors.Is(err, jetstream.ErrNotPushConsumer) {
		return nil, fmt.Errorf("the consumer %s is another program's pull consumer: %w", r.consumer, errForeign)
	}
	if err != nil {
		return nil, err
	}
	info := c.CachedInfo()
	other, isOwned := strings.CutPrefix(info.Config.Description, ownerPrefix)
	switch {
	case isOwned && info.Config.Description != owner:
		return nil, fmt.Errorf("the consumer %s belongs to %s, and two sources would each get a part of the messages: "+
			"%w, or change its description if that source is gone", r.consumer, other, errForeign)
	case !isOwned && info.PushBound && info.Config.FilterSubject != r.filter:
		return nil, fmt.Errorf("the consumer %s is in use with other subjects: %w", r.consumer, errForeign)
	}
	return info, nil
}

// configure creates or updates the consumer. It lowers config.MaxAckPending to the limit of the account or server.
func (r *reader) configure(
	ctx context.Context, config *jetstream.ConsumerConfig,
	send func(context.Context, string, jetstream.ConsumerConfig) (jetstream.PushConsumer, error),
) (*jetstream.ConsumerInfo, error) {
	for {
		c, err := send(ctx, r.stream, *config)
		switch codeOf(err) {
		case errTooManyPending: // the server's limit is available only as the error's last word
			text := err.Error()
			limit, _ := strconv.Atoi(text[strings.LastIndexByte(text, ' ')+1:])
			if limit > 0 && limit < config.MaxAckPending {
				config.MaxAckPending = limit
				continue
			}
		case jetstream.JSErrCodeConsumerCreate, jetstream.JSErrCodeConsumerNameExists:
			return nil, fmt.Errorf("the consumer %s can't be configured for inboxd (%w): %w", r.consumer, err, errForeign)
		}
		if err != nil {
			return nil, err
		}
		return c.CachedInfo(), nil
	}
}

// update changes the consumer's ack wait and writes its metadata.
func (r *reader) update(ctx context.Context, s *session, wait time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	config := s.config
	config.AckWait = wait
	if wait < s.config.AckWait {
		s.config.AckWait = wait // the server may apply it even if its response is lost
	}
	if _, err := r.configure(ctx, &config, r.conn.js.UpdatePushConsumer); err != nil {
		return err
	}
	s.config = config
	return nil
}

// inspect returns the consumer's state. It ends the session if the consumer was deleted or replaced.
func (r *reader) inspect(ctx context.Context, s *session) (*jetstream.ConsumerInfo, error) {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	info, err := r.consumerInfo(ctx, s.config.Description)
	if errors.Is(err, errForeign) || errors.Is(err, jetstream.ErrConsumerNotFound) ||
		errors.Is(err, jetstream.ErrStreamNotFound) || (err == nil && info.Config.DeliverSubject != s.config.DeliverSubject) {
		s.lose()
	}
	return info, err
}

// takeOver makes the server redeliver the messages that earlier readers haven't acknowledged. It shortens the ack wait
// until all of them have arrived. It doesn't block until then.
func (r *reader) takeOver(ctx context.Context, s *session) error {
	missing := s.missing()
	if missing != s.awaited {
		s.awaited = missing
		s.progress = time.Now()
	}
	switch {
	case missing == 0 && s.config.AckWait != ackWait:
		return r.update(ctx, s, ackWait)
	case missing == 0:
		return nil
	case s.config.AckWait != takeoverWait:
		return r.update(ctx, s, takeoverWait)
	case time.Since(s.progress) < recountTime:
		return nil
	}
	info, err := r.inspect(ctx, s)
	if err != nil || s.isLost() {
		return err
	}
	s.progress = time.Now()
	if sawAll := s.recount(progressOf(info)); !sawAll && s.gaps != nil {
		s.gaps.next = max(s.gaps.next, info.Delivered.Stream+1) // another reader received the earlier messages
	}
	if info.Config.AckWait != takeoverWait { // another reader has reset it
		return r.update(ctx, s, takeoverWait)
	}
	return nil
}

// record updates the consumer's configuration if it is outdated, which is rare. An old reader that briefly resumed may
// have changed it.
func (r *reader) record(ctx context.Context, s *session, info *jetstream.ConsumerInfo, stops bool) error {
	has := &info.Config
	isLatest := has.Metadata[keyReader] == r.id
	isOutdated := has.AckWait != ackWait || has.Description != s.config.Description || (!isLatest && !stops)
	if s.gaps != nil && s.missing() == 0 {
		// A newer reader may acknowledge this reader's messages.
		mark := s.gaps.bookmark(s.feed, stops && isLatest)
		old, ok := parseBookmark(has.Metadata[keyBookmark])
		s.config.Metadata[keyBookmark] = mark.String()
		isOutdated = isOutdated || !ok || mark.outdates(old)
	}
	if !isOutdated {
		return nil
	}
	return r.update(ctx, s, ackWait)
}
