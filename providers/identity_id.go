package providers

import (
	"crypto/sha256"
	"slices"
)

// This file chooses a message's id among the sheet's templates.

// idChoice is one of the templates for a message's id.
type idChoice struct {
	text    string // as written in the sheet
	read    textReader
	apart   textReader // distinguishes messages with the same id; may be nil
	derived bool       // inboxd computes the id
	fresh   bool       // the id or its suffix is random
	whole   bool       // different bodies always get different ids
	inBody  bool       // all its places are in the body
	raw     rawHasher
}

func (b *compiler) idChoice(t template) idChoice {
	places := t.places()
	choice := idChoice{
		text:    t.String(),
		read:    t.compileKey(b),
		derived: t.has(place.isDerived),
		fresh:   t.has(place.isRandom),
		whole:   t.has(differsForEachBody),
		inBody:  !slices.ContainsFunc(places, b.isOutsideBody),
		raw:     b.compileRaw(places),
	}
	head := t[0].head
	if head != nil && head.apart != nil {
		choice.apart = head.apart.compileKey(b)
		choice.fresh = choice.fresh || head.apart.has(place.isRandom)
	}
	return choice
}

func differsForEachBody(p place) bool {
	hashesBody := p.kind == ofSHA256 && p.of.kind == inBody
	return hashesBody || p.kind == isFresh
}

func (b *compiler) isOutsideBody(p place) bool {
	if !p.isOfBody() {
		return true
	}
	return p.kind == inPayload && !b.payload.in.isOfBody()
}

// readWhole reads the id, including its apart suffix.
func (choice *idChoice) readWhole(c *requestState) (id, apart string, ok bool) {
	id, ok = choice.read(c)
	if !ok || choice.apart == nil {
		return id, "", ok
	}
	apart, ok = choice.apart(c)
	if !ok {
		return id, apart, false
	}
	apart = "~" + apart
	return id + apart, apart, true
}

// messageID returns a message's id, and the id's suffix that distinguishes messages with the same provider id.
func (i *identity) messageID(c *requestState) (id, apart string, derived bool) {
	var unusable []*idChoice
	for n := range i.id {
		choice := &i.id[n]
		c.unusableRaw = nil
		id, apart, ok := choice.readWhole(c)
		switch c.classify(id, ok) {
		case contentMissing:
			continue
		case contentFlawed, contentUnstorable:
			unusable = append(unusable, choice)
			c.remark("message_id: %s %s, so it was not used", choice.text, c.whyUnusable(id, ok))
		case contentUsable:
			if !choice.covers(unusable) {
				return hashWithUnusable(c, id, unusable), "", true
			}
			return id, apart, choice.derived || apart != ""
		}
	}
	return "", "", false
}

// covers reports whether the choice tells apart all messages that the other choices would.
func (choice *idChoice) covers(others []*idChoice) bool {
	for _, other := range others {
		if !choice.whole || !other.inBody {
			return false
		}
	}
	return true
}

// hashWithUnusable hashes an id together with the content of earlier choices that were unusable, because unrelated
// messages may share the id alone.
func hashWithUnusable(c *requestState, id string, unusable []*idChoice) string {
	h := sha256.New()
	for _, choice := range unusable {
		choice.raw(c, h)
	}
	h.Write([]byte(id))
	return rawID(h)
}
