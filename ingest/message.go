package ingest

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// newSubmission creates a message for each item of a request.
func newSubmission(source *inbox.Source, header http.Header, items []providers.Item) *submission {
	s := &submission{source: source, messages: make([]inbox.Message, len(items))}
	secret := verifiedBy(source, items)
	contentType := header.Get("Content-Type")
	decoded := items[0].Decoded
	if items[0].Part {
		contentType = itemType(contentType, decoded)
	}

	isKept := func(name string) bool {
		if inbox.IsDroppedHeader(name) {
			return false
		}
		containsSecret := name == items[0].TokenHeader
		isStaleEncoding := decoded && name == "Content-Encoding"
		return !containsSecret && !isStaleEncoding
	}

	var sharedHeaders [2][2]inbox.Headers // headers shared between items, indexed by [derived][unsigned]
	var remarked map[string]inbox.Headers
	for i, item := range items {
		shared := &sharedHeaders[btoi(item.Derived)][btoi(item.Secret < 0)]
		if *shared == nil {
			notes := inbox.Notes{ContentType: contentType, Derived: item.Derived, Envelope: item.Envelope}
			notes.Path = item.KeptPath
			notes.Query = item.Query
			notes.QueryHash = item.QueryHash
			if item.Secret >= 0 { // a request may contain both signed and unsigned items
				notes.SecretID = secret
			}
			*shared = inbox.NewHeaders(notes, header, isKept)
		}

		headers := *shared
		if len(item.Remarks) > 0 {
			if remarked == nil {
				remarked = make(map[string]inbox.Headers)
			}
			key := fmt.Sprint(item.Derived, item.Secret < 0, item.Remarks)
			if remarked[key] == nil {
				remarked[key] = headers.WithRemarks(item.Remarks...)
			}
			headers = remarked[key]
		}
		if item.LeftPacked {
			headers = headers.LeftPacked()
		}

		sum := sha256.Sum256(item.Body)
		s.messages[i] = inbox.Message{
			SourceID: source.ID, MessageID: item.MessageID, MessageType: item.MessageType, EventTime: item.EventTime,
			BizKey: item.BizKey, BizScope: item.BizScope, OrderingKey: item.OrderingKey,
			ContentType: strings.ToValidUTF8(contentType, "\uFFFD"), Headers: headers,
			Body: item.Body, BodyHash: [16]byte(sum[:16]),
			Compared: item.Compared, OwnMessage: item.OwnMessage, TypeRule: item.TypeRule, ItemTypes: item.ItemTypes,
			FormerID: item.FormerID, FormerIDIsSecret: item.FormerIDIsSecret, Scan: item.Scan,
		}
		s.bytes += len(item.Body)
	}
	return s
}

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}

// verifiedBy returns the id of the secret that verified the request, or "" if none did. All signed items of a request
// are verified by the same secret. Some providers leave certain items unsigned.
func verifiedBy(source *inbox.Source, items []providers.Item) string {
	for _, item := range items {
		if at := item.Secret; at >= 0 && at < len(source.SecretInfo) {
			return source.SecretInfo[at].ID
		}
	}
	return ""
}
