package inbox

import (
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// Message is one event as it is stored. (SourceID, MessageID) is unique.
type Message struct {
	ID          int64     // the number that inboxd assigns; 0 until the message is stored
	ReceivedAt  time.Time // the database's time of the insert; zero until the message is stored
	SourceID    int64
	MessageID   string    // the provider's id of the event, 1 to 512 bytes of UTF-8 without NUL
	MessageType string    // "" if the provider sends none
	EventTime   time.Time // when the event happened according to the provider; zero if not given
	BizKey      string    // deduplicates by business fact; "" if the source defines no key for this type
	BizScope    string    // BizKey is unique per type in this scope, which sources can share; "" means this source
	OrderingKey string    // "" if the message needs no ordering
	Tenant      string    // the value of the source's TenantKey; "" if it has none. Snapshot.Route sets it
	ContentType string    // as received, with invalid UTF-8 replaced; see ReceivedType
	Headers     Headers   // the request headers that are stored
	Body        []byte    // exactly as received
	BodyHash    [16]byte  // the first 16 bytes of the body's SHA-256; zero if any body with this id is a duplicate
	// Compared returns the part of a body that is compared when two messages have the same id. If it is nil, whole bodies
	// are compared. It is called with both new and stored bodies of this source.
	Compared func(body []byte) []byte
	// TypeRule is set if two messages with the same body and query can have different types.
	TypeRule *messagetype.Rule
	// FormerID is the id that earlier releases would have given the message, if it differs from MessageID. If a message
	// with that id and the same body is stored, this message is a duplicate of it.
	FormerID string
	// FormerIDIsSecret means that FormerID contains a secret, which is hashed in MessageID. Both ids identify the same
	// message, so a match on FormerID is a duplicate regardless of the body. Such a FormerID must not be stored or shown.
	FormerIDIsSecret bool

	// ItemTypes are the distinct types of the items in Body, in their order. It is nil unless an item has another type
	// than the message. They aren't stored: for a stored message, an ItemReader reads them again.
	ItemTypes []string

	// LookupValues are the distinct values of the source's lookup keys. Snapshot.Route sets them, and so does a lookup.
	LookupValues []LookupValue
	// Scan returns what verification has read of Body. It may be nil, and only saves reading Body again for those
	// values. It is a function, so that the spool's encoding skips it.
	Scan func() any

	OwnMessage bool    // store the message separately if MessageID exists with a different body
	Routes     []Route // the subscribed handlers; if empty, the message is UNROUTED
}

// LookupValue is a value by which people find a message, such as an order number.
type LookupValue struct {
	Key   string // the template among the source's lookup keys that has this value
	Value string // in the form of StoredKey
}

// ReceivedType returns the Content-Type exactly as it was received, even if it isn't valid UTF-8.
func (m *Message) ReceivedType() string {
	if strings.Contains(m.ContentType, "\uFFFD") {
		if received := m.Headers.note(noteContentType); received != "" {
			return received
		}
	}
	return m.ContentType
}

// Route identifies one handler to which a message is delivered.
type Route struct {
	HandlerID     int64
	MaxRetryCount int  // copied to the delivery, so that later changes to the handler don't affect it
	InOrder       bool // the delivery waits for earlier deliveries in its lane

	Delay      time.Duration // the first attempt waits this long after the message's receipt
	LatestOnly bool          // if the message names an object, a newer state of it supersedes the delivery
	ByTenant   bool          // the delivery counts against the rate of the message's tenant

	// Stopped, if set, is why the handler's expression was stopped. The delivery is stored as parked, and Hold is ignored.
	Stopped string

	// Hold, if set, stores the delivery as already claimed by the local processor, which has the message in memory. If it
	// is nil, any instance can claim the delivery later.
	Hold     *Hold
	ClaimSeq int64  // the claim's fencing number; 0 until stored, and 0 if the message was a duplicate
	LaneKey  string // set with ClaimSeq: the ordering key, with the tenant if that has its own lanes
}

// Superseded is the reason of a delivery that was discarded for a newer one; see Handler.LatestOnly.
const Superseded = "superseded"

// Hold is the claim with which a new delivery is stored. Within one batch, Holds differ only in Lease.
type Hold struct {
	Owner string
	Token Token
	Lease time.Duration
}

// Stored is the result of storing one message of a batch.
type Stored struct {
	ID        int64 // the message's id; for a duplicate, the original's id, or 0 if they could not be compared
	Duplicate bool  // (source, message_id) already existed
	DupOf     int64 // if stored as DUPLICATE, the earlier message with the same business key; otherwise 0
	// DifferentBody means that the message is a duplicate whose body differs from the original's. That body was not
	// stored.
	DifferentBody bool
	// DifferentQuery means that the bodies are equal, but the queries differ. DifferentBody is set too, because the
	// request is treated in the same way, except that Message.OwnMessage doesn't apply.
	DifferentQuery bool
	// OtherType is set if the bodies and queries are equal, but the types differ or may differ. DifferentBody is set too.
	OtherType messagetype.Verdict
}

// FormatMessage returns a message's public id, which is its number in decimal.
func FormatMessage(id int64) string { return strconv.FormatInt(id, 10) }

// ParseMessage parses a public message id. It returns ErrNotFound if s is not a valid id.
func ParseMessage(s string) (int64, error) {
	id, err := strconv.ParseInt(s, 10, 64)
	if err != nil || id <= 0 {
		return 0, ErrNotFound
	}
	return id, nil
}
