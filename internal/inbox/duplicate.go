package inbox

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// DifferentBody is the quarantine reason for a request that has the id of a stored message but a different body,
// query, type or tenant. Unlike other quarantined requests, it was answered with 2xx.
const DifferentBody = "different_body"

// Difference describes a message that has the id of a stored message but a different body.
type Difference struct {
	From      int64  // the stored message
	MessageID string // the id that both messages have
	OwnID     string // the id that the new message gets if it is stored separately
	TypedID   string // the id that it gets if a message of another type has OwnID
	TypeHash  string // see messagetype.Rule.AppendHash
}

// DifferentBodies summarizes the messages that arrived with a stored message's id but a different body.
type DifferentBodies struct {
	SourceID  int64
	MessageID string    // the shared id
	Count     int       // how many such messages arrived
	LatestAt  time.Time // when the latest one arrived; set only when read from the database
	Stored    int64     // the latest one that was stored as a separate message; 0 for none
}

// CountDifferences groups differences by message id and counts each group.
func CountDifferences(source int64, differences []Difference) []DifferentBodies {
	var list []DifferentBodies
	at := make(map[string]int, len(differences))
	for _, d := range differences {
		i, ok := at[d.MessageID]
		if !ok {
			i = len(list)
			list = append(list, DifferentBodies{SourceID: source, MessageID: d.MessageID})
			at[d.MessageID] = i
		}
		list[i].Count++
	}
	return list
}

// SameAs reports whether body, which was received earlier with the same id, equals the message's body. If Compared is
// set, only the part that it returns is compared. Both bodies are decoded first, because gzip's header contains a
// timestamp.
func (m *Message) SameAs(body []byte) bool {
	body, _ = DecodeBody(body, MaxUnpacked)
	own, _ := m.DecodedBody()
	return bytes.Equal(m.comparedPart(body), m.comparedPart(own))
}

// HasBlankBody reports whether the body says nothing, so that only the query can distinguish the message from others.
func (m *Message) HasBlankBody() bool {
	switch string(bytes.TrimSpace(m.Body)) {
	case "", "{}", "[]", "null":
		return true
	}
	return false
}

func (m *Message) comparedPart(body []byte) []byte {
	if m.Compared == nil {
		return body
	}
	return m.Compared(body)
}

// Differs returns the Difference between this message and the stored message from, which has the same id.
func (m *Message) Differs(from int64) Difference {
	_, d, _ := m.Separate(Stored{ID: from})
	return d
}

// Separate resolves a result with DifferentBody. It returns the copy of the message that can be stored separately, the
// difference for the quarantine, and whether the copy may be stored without an operator's approval.
func (m *Message) Separate(s Stored) (own Message, d Difference, allowed bool) {
	own = *m
	if s.OtherType == messagetype.Same {
		own.OwnMessage = m.OwnMessage && !s.DifferentQuery
		allowed = own.OwnMessage
		own = own.Apart(s.ID)
	} else { // the business key stays, because it is unique only within a type
		own.MessageID = m.typedID()
		own.FormerID = ""
		own.FormerIDIsSecret = false
		allowed = s.OtherType == messagetype.Deliver
	}
	d = Difference{From: s.ID, MessageID: m.MessageID, OwnID: own.MessageID}
	if m.TypeRule != nil {
		d.TypedID = own.typedID()
		d.TypeHash = string(m.TypeRule.AppendHash(nil, m.MessageType))
	}
	return own, d, allowed
}

// typedID is like OwnID for a message that differs only in its type or tenant.
func (m *Message) typedID() string {
	return withHashSuffix(m.MessageID, []byte(m.OwnID()+"\x00"+m.MessageType+"\x00"+m.Tenant))
}

// OwnID returns the id to use for this message if a message with a different body already has its MessageID. The id
// depends only on MessageID, the body and the query, so a redelivery gets the same one.
func (m *Message) OwnID() string { return m.withBodySuffix(m.MessageID) }

// withBodySuffix appends a hash of the message's body and query to text. With OwnMessage it omits the query, because
// no operator approves such a message, and a replay with another unsigned query must not create one.
func (m *Message) withBodySuffix(text string) string {
	body, _ := m.DecodedBody()
	body = m.comparedPart(body)
	if query := m.Headers.QueryHash(); len(query) > 0 && !m.OwnMessage {
		sum := sha256.Sum256(body)
		body = append(sum[:], query...)
	}
	return withHashSuffix(text, body)
}

func withHashSuffix(text string, body []byte) string {
	sum := sha256.Sum256(body)
	end := "~" + hex.EncodeToString(sum[:16])
	if len(text)+len(end) <= MaxKey {
		return text + end
	}
	// Hash the whole text, so that two long texts with the same prefix stay distinct after truncation.
	sum = sha256.Sum256([]byte(text + end))
	return strings.ToValidUTF8(text[:MaxKey-len(end)], "") + "~" + hex.EncodeToString(sum[:16])
}

// Apart returns a copy of the message that can be stored separately from the message from, which has the same
// MessageID. The copy also gets its own business key; otherwise it would be a duplicate and reach no handler. Its
// ordering key is unchanged.
func (m *Message) Apart(from int64) Message {
	own := *m
	own.MessageID = m.OwnID()
	own.FormerID = ""
	if m.FormerIDIsSecret {
		own.FormerID = m.withBodySuffix(m.FormerID)
	} else if IsEncoded(m.Body) {
		own.FormerID = withHashSuffix(m.MessageID, m.comparedPart(m.Body))
	}
	if m.BizKey != "" {
		own.BizKey = m.withBodySuffix(m.BizKey)
	}
	if m.Headers.DifferentFrom() == 0 { // otherwise m is itself a copy, and the note names the first message
		own.Headers = m.Headers.withDifferentFrom(from)
	}
	return own
}
