package processor

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/budget"
)

// The messages that an instance has loaded for all handlers share two budgets. Package budget divides each of them.
//
//   - Small messages are loaded right after their claim, if smallBudget has room. Nothing waits for that budget.
//   - Any other message is loaded when its delivery has a slot, which waits for room in largeBudget.
//
// So large bodies never take the memory of small ones. And a slot waits only for attempts in flight, never for a
// prefetched delivery that needs the slot.
const (
	smallBudget = 64 << 20
	largeBudget = 128 << 20
	maxSmall    = 1 << 20 // bytes of a small message

	// maxUnmeasured is the size up to which a body is loaded by the statement that reads the sizes. Memory for it is
	// reserved beforehand, so a higher number would leave less for other handlers during that statement.
	maxUnmeasured = 64 << 10

	// turnTimeout is how long a slot waits behind the handler's slot that waits for memory. Its delivery then returns to
	// the end of the backlog, so that the handler's small messages get a slot too.
	turnTimeout = time.Second
)

// SizeStore reads the sizes of messages before their bodies.
type SizeStore interface {
	// MessagesUpTo is like Store.Messages, but omits each body that has more than limit bytes. omitted has the sizes of
	// those bodies, by message number.
	MessagesUpTo(
		ctx context.Context, claims []inbox.Claim, limit int,
	) (messages map[int64]*inbox.Message, omitted map[int64]int, err error)
}

// footprint is the memory of one delivery's message before the delivery has a slot.
type footprint struct {
	size     int
	share    *budget.Share // nil if the message isn't counted
	deferred bool          // the slot must load the message
}

// prefetch loads the batch's messages, and sets its footprints. The messages of deferred deliveries may lack their
// bodies.
func (p *Processor) prefetch(ctx context.Context, b *batch) (map[int64]*inbox.Message, error) {
	if p.cfg.Sizes == nil || len(b.claims) == 0 {
		return p.cfg.Store.Messages(ctx, b.claims)
	}

	messages, omitted, err := p.readSizes(ctx, b.claims)
	if err != nil {
		return nil, err
	}
	p.reserveSmall(b, messages, omitted)

	var wanted []inbox.Claim
	for i, c := range b.claims {
		if omitted[c.Message] > 0 && !b.footprints[i].deferred {
			wanted = append(wanted, c)
		}
	}
	if len(wanted) == 0 {
		return messages, nil
	}

	whole, err := p.cfg.Store.Messages(ctx, wanted)
	for _, c := range wanted {
		messages[c.Message] = whole[c.Message]
	}
	return messages, err
}

// readSizes reads the claimed messages, with only the bodies that certainly fit.
func (p *Processor) readSizes(
	ctx context.Context, claims []inbox.Claim,
) (messages map[int64]*inbox.Message, omitted map[int64]int, err error) {
	share := p.small.Open("") // no handler has this name
	defer share.Close()

	room := share.Room(func() {}) / 2 // the rest is for concurrent reads
	limit := min(room/len(claims), maxUnmeasured)
	share.Set(limit * len(claims))
	return p.cfg.Sizes.MessagesUpTo(ctx, claims, limit)
}

// reserveSmall sets the batch's footprints. It takes memory for the small messages that fit, and defers the others.
func (p *Processor) reserveSmall(b *batch, messages map[int64]*inbox.Message, omitted map[int64]int) {
	if p.cfg.Sizes == nil {
		return
	}

	b.footprints = make([]footprint, len(b.claims))
	for i, c := range b.claims {
		h := b.snapshot.Handler(c.Handler)
		m := messages[c.Message]
		if m == nil || h.Pull { // polls have a budget of their own
			continue
		}

		size := len(m.Headers) + len(m.Body) + omitted[c.Message]
		share := p.takeSmall(h, size)
		b.footprints[i] = footprint{size: size, share: share, deferred: share == nil}
	}
}

// takeSmall returns a share of size bytes, or nil if they aren't small or the handler has no room for them.
func (p *Processor) takeSmall(h *inbox.Handler, size int) *budget.Share {
	if size > maxSmall {
		return nil
	}

	share := p.small.Open(h.Name)
	if share.Take([]int{size}) == 0 {
		return nil
	}
	return share
}

// awaitMemory returns a share of size bytes, or nil if ctx ends first.
func (p *Processor) awaitMemory(ctx context.Context, h *inbox.Handler, size int) *budget.Share {
	if share := p.takeSmall(h, size); share != nil {
		return share
	}

	share := p.large.Open(h.Name)
	if share.Await(ctx, []int{size}) == 0 {
		share.Close()
		return nil
	}
	return share
}

// queued returns the batch's claim number i for its handler's queue.
func (b *batch) queued(i int, messages map[int64]*inbox.Message) queuedDelivery {
	d := queuedDelivery{batch: b, claim: b.claims[i]}
	if b.footprints != nil {
		d.footprint = b.footprints[i]
	}
	if !d.deferred {
		d.message = messages[d.claim.Message]
	}
	return d
}

// attemptInMemory makes the attempt of a delivery that has a slot, once there is memory for it. It then returns the
// memory.
func (p *Processor) attemptInMemory(workCtx context.Context, d queuedDelivery) inbox.Result {
	defer func() {
		d.share.Close()
		d.decodedShare.Close()
	}()

	h := d.batch.snapshot.Handler(d.claim.Handler)
	needsMemory := d.deferred || !p.takeDecoded(h, &d)
	if needsMemory && !p.load(workCtx, h, &d) {
		return inbox.Result{Claim: d.claim, Verdict: inbox.VerdictRelease}
	}
	return p.attempt(workCtx, d.batch, d.claim, d.message)
}

// takeDecoded reports whether a loaded message has the memory for its decoded body, or needs none. It doesn't wait.
func (p *Processor) takeDecoded(h *inbox.Handler, d *queuedDelivery) bool {
	if !decodes(h, d.message) {
		return true
	}
	d.decodedShare = p.takeSmall(h, d.message.DecodedSize())
	return d.decodedShare != nil
}

// decodes reports whether an attempt may decode the message's body. m may be nil.
func decodes(h *inbox.Handler, m *inbox.Message) bool {
	readsBody := h.BuildsBody() || h.AsProvider || h.TypeInURL
	return readsBody && m != nil && inbox.IsEncoded(m.Body)
}

// load waits for the memory that a delivery lacks, and loads its message if that was deferred. It reports whether the
// attempt may begin. It waits only while enough of the lease is left for the attempt, so the lease never expires.
func (p *Processor) load(workCtx context.Context, h *inbox.Handler, d *queuedDelivery) bool {
	loadCtx, cancelLoad := context.WithDeadline(workCtx, d.batch.claimedAt.Add(h.Lease()-h.Timeout))
	defer cancelLoad()

	// The oldest slot gets memory first. If it could wait until the deadline, no load in a long queue would finish.
	waitCtx, cancelWait := context.WithDeadline(workCtx, d.batch.claimedAt.Add(h.Lease()-h.Timeout-ClaimTimeout))
	defer cancelWait()

	state := d.batch.states[h.ID]
	waiting := p.cfg.Metrics.loading.WithLabelValues(h.Name)
	waiting.Inc()
	defer waiting.Dec()

	select {
	case state.loadTurn <- struct{}{}:
		defer func() { <-state.loadTurn }()
	case <-time.After(turnTimeout):
		return false
	case <-waitCtx.Done():
		return false
	}

	if d.deferred {
		d.share = p.awaitMemory(waitCtx, h, d.size)
		if d.share == nil || !p.loadDeferred(loadCtx, d) {
			return false
		}
	}
	if !decodes(h, d.message) {
		return true
	}

	decoded := d.message.DecodedSize()
	if d.size > maxSmall { // two deliveries that have large shares could wait for each other
		d.share.Set(d.size + decoded)
		return true
	}
	d.decodedShare = p.awaitMemory(waitCtx, h, decoded)
	return d.decodedShare != nil
}

// loadDeferred loads the message of a delivery that has its share, and reports whether it did.
func (p *Processor) loadDeferred(ctx context.Context, d *queuedDelivery) bool {
	select {
	case <-p.stopped: // the end of the drain could cut the attempt off, and the app would get the message twice
		return false
	default:
	}

	messages, err := p.cfg.Store.Messages(ctx, []inbox.Claim{d.claim})
	if err != nil {
		p.cfg.Logger.Warn().Err(err).Stringer("delivery", d.claim.DeliveryID).Int("bytes", d.size).
			Msg("can't load a claimed message; releasing the claim")
		return false
	}
	d.message = messages[d.claim.Message]
	return true
}
