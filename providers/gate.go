package providers

import (
	"errors"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Gate limits the costly work on the body of one request. Its methods may block. If one of them returns false, the
// Verifier returns ErrBusy.
type Gate interface {
	// AwaitTurn is called before an unverified body is decoded, and before a large one is parsed. Anybody can send
	// such a body, and 6 KB of gzip can expand to 4 MiB of tiny fields.
	AwaitTurn() bool
	// EndTurn is called once after each AwaitTurn that has returned true.
	EndTurn()
	// AwaitMemory is called before a trusted body is decompressed to a large size. Each call for a request has the same
	// size.
	AwaitMemory(size int) bool
}

// ErrBusy means that the request's Gate has refused it. The request may be authentic.
var ErrBusy = errors.New("too many compressed or large bodies wait to be read")

// cheapBody is the size up to which a plain body is parsed without a turn. An ordinary notification of the App Store
// or of Adyen is smaller, so it never waits.
const cheapBody = 64 << 10

// gating is the state of a request at its Gate.
type gating struct {
	trusted bool // the sender is known, or the source accepts everybody
	hasTurn bool // until reset
	refused bool // the body reads as empty, so the result must not be used
}

// beginRequest returns the state for a request that isn't verified yet. The caller must release it.
func (v *Verifier) beginRequest(r *Request) *requestState {
	c := v.calls.Get().(*requestState)
	c.begin(r)
	c.decoding.allowed = inbox.IsEncoded(r.Body)
	c.gating.trusted = v.authentic == nil || r.AtSecretURL
	return c
}

// isCostly reports whether reading the body needs a turn, unless the sender is trusted.
func (c *requestState) isCostly() bool { return c.decoding.allowed || len(c.req.Body) > cheapBody }

// mayReadBody waits for a turn if the request needs one. Call it before parsing the body.
func (c *requestState) mayReadBody() bool {
	g := &c.gating
	if g.refused {
		return false
	}
	if g.trusted || g.hasTurn || c.req.Gate == nil || !c.isCostly() {
		return true
	}

	g.hasTurn = c.req.Gate.AwaitTurn()
	g.refused = !g.hasTurn
	return g.hasTurn
}

// mayUnpack waits for the memory of a decompressed body. The turns already limit that of unverified ones.
func (c *requestState) mayUnpack(size int) bool {
	g := &c.gating
	if c.req.Gate != nil && !g.hasTurn {
		g.refused = !c.req.Gate.AwaitMemory(size)
	}
	return !g.refused
}

// leaveGate ends the request's turn, or frees its slot.
func (c *requestState) leaveGate() {
	if c.gating.hasTurn {
		c.req.Gate.EndTurn()
	}
	if c.decoding.hasSlot {
		<-decodeSlots
	}
}
