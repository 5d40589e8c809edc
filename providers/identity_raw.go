package providers

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"hash"
)

// This file hashes content that can't be an id or a key as it is. The hashes are stored, so their input can't change.

// rawHasher writes the content of some places to a hash. Different content never gives the same input.
type rawHasher func(c *requestState, to hash.Hash)

// id returns the hash of that content alone.
func (write rawHasher) id(c *requestState) string {
	h := sha256.New()
	write(c, h)
	return rawID(h)
}

// rawID formats the hash of raw request bytes as an id.
func rawID(h hash.Hash) string { return "raw:" + hex.EncodeToString(h.Sum(nil)) }

// The tags that precede each place's content in a hash.
const (
	tagText     = 't'
	tagUnusable = 'u'
	tagMissing  = 'm'
)

func (b *compiler) compileRaw(places []place) rawHasher {
	var readings []textReader
	for _, p := range places {
		if p.kind != ofFields {
			readings = append(readings, b.withParents(p))
			continue
		}
		for _, f := range p.fields {
			readings = append(readings, b.withParents(f.place))
		}
	}
	return func(c *requestState, to hash.Hash) {
		for _, read := range readings {
			c.unusableRaw = nil
			text, ok := read(c)
			switch {
			case ok:
				writeTagged(to, tagText, []byte(text))
			case c.unusableRaw != nil:
				writeTagged(to, tagUnusable, c.unusableRaw)
			default:
				writeTagged(to, tagMissing, nil)
			}
		}
	}
}

// writeTagged writes the tag, the length of raw, and raw.
func writeTagged(to hash.Hash, tag byte, raw []byte) {
	to.Write(binary.BigEndian.AppendUint64([]byte{tag}, uint64(len(raw))))
	to.Write(raw)
}

// withParents returns a reader for a place in the body. The place is also unusable if a parent has an unexpected type.
// Vendors sometimes send an object's id instead of the object, or one element instead of an array.
func (b *compiler) withParents(p place) textReader {
	read := p.compile(b)
	if p.kind != inJSON {
		return read
	}
	type parent struct {
		slot int
		kind valueKind
	}
	var parents []parent
	node := &b.wanted.root
	for _, step := range p.path {
		kind := valueObject
		if step.index >= 0 {
			kind = valueArray
		}
		parents = append(parents, parent{node.slot, kind})
		node = node.child(step) // compile has added the path
	}
	return func(c *requestState) (string, bool) {
		text, ok := read(c)
		if ok || c.unusableRaw != nil {
			return text, ok
		}
		for _, parent := range parents {
			v := c.json(&b.wanted, parent.slot)
			if v.kind != parent.kind && !v.isEmpty() {
				return c.unusable(flawParent, v.raw)
			}
		}
		return "", false
	}
}
