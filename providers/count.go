package providers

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

// Count returns the number of messages in a request, at least 1. It verifies nothing. A request that its Gate refuses
// counts as 1.
func (v *Verifier) Count(r Request) int {
	if v.array == nil {
		return 1
	}

	r.BodyLimit = countedBytes
	c := v.beginRequest(&r)
	defer v.release(c)
	body := c.decodedBody() // after an error the body isn't JSON and counts as 1

	found := make([]value, v.array.slots())
	if !v.array.scan(body, found) || found[v.arrayAt].kind != valueArray {
		return 1
	}
	return max(1, found[v.arrayAt].countItems())
}
