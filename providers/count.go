package providers

import "github.com/inboxd/inboxd/internal/inbox"

// countedBytes limits how much of a body Count decompresses, because the body is not verified.
const countedBytes = 4 << 20

// maxUnreserved is the most items that are read from a body for which no caller reserves memory.
const maxUnreserved = 1 << 16

// verifyUnreserved is like Verify for such a body. It returns no items, and no error, for a larger authentic batch.
func (v *Verifier) verifyUnreserved(r Request) ([]Item, error) {
	fits := true
	r.Reserve = func(items, _ int) bool {
		fits = items <= maxUnreserved
		return fits
	}
	items, err := v.Verify(&r)
	if !fits {
		return nil, nil
	}
	return items, err
}

// Count returns the number of messages in a request body, at least 1. It verifies nothing.
func (v *Verifier) Count(body []byte) int {
	if v.array == nil {
		return 1
	}
	if inbox.IsEncoded(body) {
		decodeSlots <- struct{}{}
		defer func() { <-decodeSlots }()
		body, _ = inbox.DecodeBody(body, countedBytes) // after an error the body isn't JSON and counts as 1
	}
	found := make([]value, v.array.slots())
	if !v.array.scan(body, found) || found[v.arrayAt].kind != valueArray {
		return 1
	}
	return max(1, found[v.arrayAt].countItems())
}
