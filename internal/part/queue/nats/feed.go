package nats

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// maxAhead limits the bytes that a feed buffers. The server's flow control sends at most 32 MiB ahead, so the limit is
// reached only during a takeover, or while an old reader also answers the flow control.
const maxAhead = 3 * queue.BatchBytes

var (
	ack = []byte("+ACK")
	nak = []byte("-NAK")
)

// feed buffers the consumer's deliveries in the stream's order. The server numbers its deliveries, so a feed can
// detect that it has missed one. The feed is then lost, and the reader starts a new one.
type feed struct {
	sub     *client.Subscription
	name    string        // the stream's name and creation time
	changed chan struct{} // signaled when something arrives

	mu      sync.Mutex // guards the fields below
	ahead   []message  // the unsettled messages, sorted by sequence
	bytes   int        // the size of ahead
	handed  int        // the number of messages that the last Next returned
	settled message    // the last settled message
	copies  []string   // the ack subjects of settled messages that were redelivered
	flow    string     // the subject on which flow control awaits a reply; "" for none
	heard   time.Time  // when the server last sent anything
	arrived time.Time  // when a message last arrived, or an evicted one was requested

	started bool   // a delivery or a heartbeat has arrived
	first   uint64 // the number of the last delivery before this feed subscribed
	number  uint64 // the number of the latest delivery
	passed  uint64 // the highest sequence that the server has delivered or skipped
	lost    bool

	before   progress // the consumer's state when the feed started, or at the last recount
	complete bool     // all messages that were unacknowledged in before have arrived
}

// progress is a consumer's position in its stream.
type progress struct {
	floor    uint64 // all messages up to this sequence are acknowledged or removed
	sequence uint64 // the highest delivered sequence
	number   uint64 // the number of the latest delivery
	pending  int    // the number of delivered but unacknowledged messages
}

func progressOf(info *jetstream.ConsumerInfo) progress {
	return progress{info.AckFloor.Stream, info.Delivered.Stream, info.Delivered.Consumer, info.NumAckPending}
}

type message struct {
	inbox.QueueMessage
	size      int    // bytes in memory, unless it is evicted
	evicted   bool   // dropped to save memory; requested again when it is needed
	requested bool   // evicted, and requested from the server
	reply     string // the ack subject
	sequence  uint64 // the stream sequence
	number    uint64 // the number of its latest delivery
	written   time.Time
}

func newFeed(name string, before progress) *feed {
	return &feed{
		name: name, changed: make(chan struct{}, 1), heard: time.Now(),
		before: before, number: before.number, passed: before.sequence,
	}
}

// receive runs in the client's goroutine, concurrently with the commit of the previous batch.
func (f *feed) receive(sent *client.Msg) {
	// A producer can write any header, but only the server sets the reply subject.
	if !strings.HasPrefix(sent.Reply, "$JS.ACK.") {
		f.control(sent)
	} else if at, err := sent.Metadata(); err != nil {
		f.lose()
	} else {
		f.add(message{
			QueueMessage: readMessage(sent, f.name+"/"+strconv.FormatUint(at.Sequence.Stream, 10)), size: sizeOf(sent),
			reply: sent.Reply, sequence: at.Sequence.Stream, number: at.Sequence.Consumer, written: at.Timestamp,
		})
	}
	select {
	case f.changed <- struct{}{}:
	default:
	}
}

func (f *feed) lose() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lost = true
}

// control handles a heartbeat or a flow control request.
func (f *feed) control(sent *client.Msg) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.heard = time.Now()
	f.flow = cmp.Or(sent.Header.Get("Nats-Consumer-Stalled"), sent.Reply, f.flow)
	if number, err := strconv.ParseUint(sent.Header.Get("Nats-Last-Consumer"), 10, 64); err == nil && f.follows(number) {
		sequence, _ := strconv.ParseUint(sent.Header.Get("Nats-Last-Stream"), 10, 64)
		f.passed = max(f.passed, sequence)
	}
}

// follows reports whether number is the latest delivery that the feed has seen. If not, it marks the feed as lost. The
// caller must hold mu.
func (f *feed) follows(number uint64) bool {
	if !f.started {
		f.started = true
		f.first = number
		f.number = number
	}
	f.lost = f.lost || number != f.number
	return !f.lost
}

func (f *feed) add(m message) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.heard = time.Now()
	if !f.follows(m.number - 1) {
		return
	}
	f.number = m.number
	f.arrived = f.heard
	i, known := slices.BinarySearchFunc(f.ahead, m.sequence, func(m message, sequence uint64) int {
		return cmp.Compare(m.sequence, sequence)
	})
	switch {
	case len(f.ahead)+len(f.copies) >= 4*maxUnsettled: // another reader is acknowledging, and this one has fallen behind
		f.lost = true
	case known:
		if f.ahead[i].evicted {
			f.bytes += m.size
		}
		f.ahead[i] = m
	// The time distinguishes a redelivery from a new message in a truncated stream that reuses sequences.
	case m.sequence <= f.settled.sequence && !m.written.After(f.settled.written):
		f.copies = append(f.copies, m.reply)
	case f.complete && (i < len(f.ahead) || m.sequence <= f.settled.sequence):
		f.lost = true
	default:
		f.ahead = slices.Insert(f.ahead, i, m)
		f.bytes += m.size
	}
	f.passed = max(f.passed, m.sequence)
	for i := len(f.ahead) - 1; f.bytes > maxAhead && i >= max(f.handed, 1); i-- {
		if m := &f.ahead[i]; !m.evicted {
			m.QueueMessage = inbox.QueueMessage{}
			m.evicted = true
			f.bytes -= m.size
		}
	}
}

// isLost reports whether the feed may have missed messages.
func (f *feed) isLost() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	// The server doesn't redeliver a message that another reader has acknowledged, or that was removed.
	gone := len(f.ahead) > 0 && f.ahead[0].requested && time.Since(f.arrived) > askTime
	return f.lost || gone || time.Since(f.heard) > maxSilent
}

// missing returns how many of the earlier readers' unacknowledged messages have not arrived yet.
func (f *feed) missing() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.complete {
		return 0
	}
	if f.started && f.first > f.before.number { // some were delivered between the count and the subscription
		return f.before.pending + int(f.first-f.before.number)
	}
	// Only a message that was unacknowledged at the count can be delivered again after it.
	n := f.before.pending
	for _, m := range f.ahead {
		if m.sequence <= f.before.sequence && m.number > f.before.number {
			n--
		}
	}
	f.complete = f.started && n <= 0
	return max(n, 0)
}

// recount updates the consumer's state, because missing messages may have been acknowledged or removed. It reports
// whether the feed has seen all deliveries since the previous count.
func (f *feed) recount(now progress) (sawAll bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	sawAll = (f.started && f.first <= f.before.number) || (!f.started && now.number == f.before.number)
	switch {
	case sawAll && now.floor >= f.before.sequence:
		f.before.pending = 0
	case !sawAll || now.floor != f.before.floor || now.sequence != f.before.sequence || now.pending != f.before.pending:
		f.before = now
	}
	return sawAll
}

// batch returns up to n messages with sequences up to last.
func (f *feed) batch(n int, last uint64) []inbox.QueueMessage {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.handed = 0
	if !f.complete {
		return nil
	}
	batch := make([]inbox.QueueMessage, 0, min(n, len(f.ahead)))
	bytes := 0
	for _, m := range f.ahead[:cap(batch)] {
		if m.evicted || m.sequence > last || bytes >= queue.BatchBytes {
			break
		}
		batch = append(batch, m.QueueMessage)
		bytes += m.size
	}
	f.handed = len(batch)
	return batch
}

// settle removes the last batch. It returns the batch's ack subjects, and whether more messages are waiting.
func (f *feed) settle() (replies []string, more bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	replies = make([]string, f.handed)
	for i, m := range f.ahead[:f.handed] {
		replies[i] = m.reply
		f.bytes -= m.size
		f.settled = message{sequence: m.sequence, written: m.written}
	}
	f.ahead = slices.Delete(f.ahead, 0, f.handed)
	f.handed = 0
	return replies, len(f.ahead) > 0
}

// requestMore lets the server send more messages. The reader calls it when it has no batch to return. If a reply is
// lost, the next heartbeat requests it again.
func (f *feed) requestMore(c *connection) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i, bytes := 0, 0; f.complete && i < len(f.ahead) && bytes < queue.BatchBytes; i++ {
		m := &f.ahead[i]
		bytes += m.size
		if m.evicted && !m.requested {
			_ = c.Publish(m.reply, nak) // safe, because the consumer has no delivery limit
			m.requested = true
			f.arrived = time.Now()
		}
	}
	if f.flow != "" {
		_ = c.Publish(f.flow, nil)
		f.flow = ""
	}
}

// takeCopies returns and forgets the ack subjects of settled messages that were redelivered. They need another ack,
// because the server may have lost the first.
func (f *feed) takeCopies() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	copies := f.copies
	f.copies = nil
	return copies
}

// oldest returns the first unsettled message, or the zero message if there is none.
func (f *feed) oldest() message {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.ahead) == 0 {
		return message{}
	}
	return f.ahead[0]
}
