package providers

import (
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// ReadUnverified returns a function that reads the messages of a quarantined request as the source would store them,
// with their ids, types, keys, tenants and lookup values. It verifies nothing and needs no secret, so it also works
// for a deleted source. A request that can't be split counts as one message. Never deliver the result.
func (c *Catalog) ReadUnverified(src *inbox.Source) func(request *inbox.Message) []inbox.Message {
	// An outbox has no sheet, and a key may have become invalid. The other keys are still read.
	s, _, _ := c.configured(src)
	readLookupKeys, _ := c.KeyReader(src, c.StoredLookupKeys(src))
	readTenant, _ := c.KeyReader(src, []string{src.TenantKey})

	v := &Verifier{spec: s, build: &compiler{config: s.configValues(), payload: &s.payload}}
	s.compileIdentities(v)
	stored := s.newStoredReader(nil, src.Secrets)
	stored.headers = true
	stored.opens = s.signature.opensEvent()

	return func(request *inbox.Message) []inbox.Message {
		messages := v.readUnverified(stored, *request)
		for i := range messages {
			m := &messages[i]
			m.LookupValues = readLookupKeys(m)
			for _, tenant := range readTenant(m) {
				m.Tenant = tenant.Value
			}
		}
		return messages
	}
}

func (v *Verifier) readUnverified(stored *storedReader, request inbox.Message) (messages []inbox.Message) {
	for name, value := range request.Headers.All() {
		if strings.EqualFold(name, "Content-Type") {
			request.ContentType = value
		}
	}
	c := stored.begin(&request)
	defer stored.end(c)

	read := func(as *identity, body []byte) inbox.Message {
		m := request
		m.Body = body
		m.MessageID, _, _ = as.messageID(c)
		m.MessageType, _ = as.kind(c)
		m.OrderingKey, _ = as.order(c)
		if v.isOnceOnly(m.MessageType) {
			m.BizKey, _ = as.bizKey(c)
		}
		return m
	}
	array, count := v.findItems(c)
	if count == 0 || count > maxUnreserved {
		return []inbox.Message{read(v.whole, request.Body)}
	}

	c.isBatch = count > 1
	for body := range array.items() {
		c.setBody(body)
		messages = append(messages, read(v.each, body))
	}
	return messages
}

// findItems returns the items of a request. count is 0 if it has none, or if the source doesn't split requests.
func (v *Verifier) findItems(c *requestState) (array value, count int) {
	if v.array == nil {
		return array, 0
	}
	found := make([]value, v.array.slots())
	if !v.array.scan(c.document(), found) {
		return array, 0
	}
	array = found[v.arrayAt]
	if array.kind != valueArray && array.kind != valueObject {
		return array, 0
	}
	return array, array.countItems()
}
