package lanerepair

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// member is an unfinished delivery of a locked lane.
type member struct {
	inbox.DeliveryID
	receivedAt time.Time
	status     inbox.Status
	from, to   inbox.Lane // where it is, and where it belongs
	isHead     bool
	stranded   bool
	passedBy   int64 // for a stranded one, a later message of its key that the handler has accepted
}

func (m *member) inFlight() bool { return m.status == inbox.Processing }

// staysHead reports whether the delivery can't go back to waiting.
func (m *member) staysHead() bool {
	return m.inFlight() || (m.isHead && m.status == inbox.ManualRequired)
}

func (m *member) isWrong() bool { return m.stranded || m.from != m.to }

// plan has the changes that make lanes right. Afterwards, a lane without a head continues with its smallest number.
type plan struct {
	stranded, parked []*member // the parked ones are among the stranded
	moved, stepBack  []*member
	heads            map[inbox.Lane]*member // of each lane that is right afterwards; nil for none
	postponed        []inbox.Lane           // the other lanes, which stay as they are
}

// newPlan decides for each ordering key, because deliveries move only among the lanes of one key.
func newPlan(lanes []inbox.Lane, members []*member) *plan {
	keys := make(map[inbox.Lane][]*member)
	for _, m := range members {
		key := m.to
		key.OrderingKey = pg.WithoutTenant(key.OrderingKey)
		keys[key] = append(keys[key], m)
	}
	p := &plan{heads: make(map[inbox.Lane]*member)}
	for _, lane := range lanes {
		p.heads[lane] = nil
	}
	for _, ofKey := range keys {
		if mustWait(ofKey) {
			p.postpone(ofKey)
		} else {
			p.add(ofKey)
		}
	}
	return p
}

// mustWait reports whether the lanes of a key can't be rebuilt yet. A lane can't have two heads. And while a later
// message is in flight, it is open whether a stranded delivery is to be sent or parked.
func mustWait(members []*member) bool {
	heads := make(map[inbox.Lane]*member)
	for _, m := range members {
		if m.staysHead() {
			if heads[m.to] != nil {
				return true
			}
			heads[m.to] = m
		}
	}
	return slices.ContainsFunc(members, func(m *member) bool {
		head := heads[m.to]
		return m.stranded && m.passedBy == 0 && head != nil && head.inFlight() && head.Message > m.Message
	})
}

func (p *plan) postpone(members []*member) {
	for _, m := range members {
		if _, ok := p.heads[m.from]; ok {
			delete(p.heads, m.from)
			p.postponed = append(p.postponed, m.from)
		}
	}
}

func (p *plan) add(members []*member) {
	changes := slices.ContainsFunc(members, (*member).isWrong)
	for _, m := range members {
		if m.stranded {
			p.stranded = append(p.stranded, m)
		}
		if m.from != m.to {
			p.moved = append(p.moved, m)
		}
		switch {
		case m.staysHead(), m.isHead && !changes:
			p.heads[m.to] = m
		case m.passedBy != 0:
			p.parked = append(p.parked, m)
		case m.status == inbox.Pending, m.status == inbox.Failed:
			p.stepBack = append(p.stepBack, m)
		}
	}
}

func (p *plan) changes() delivery.Rebuilt {
	stored := func(m *member) delivery.Member {
		return delivery.Member{DeliveryID: m.DeliveryID, Lane: m.to.OrderingKey, PassedBy: m.passedBy}
	}
	changes := delivery.Rebuilt{
		Moved: column(p.moved, stored), SteppedBack: column(p.stepBack, stored), Parked: column(p.parked, stored),
		Postponed: p.postponed,
	}
	for lane, m := range p.heads {
		head := delivery.Head{Lane: lane}
		if m != nil {
			head.Message = m.Message
			head.Moved = m.from != m.to
		}
		changes.Heads = append(changes.Heads, head)
	}
	return changes
}
