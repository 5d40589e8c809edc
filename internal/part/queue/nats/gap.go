package nats

import (
	"fmt"
	"math"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/inbox"
)

// showsGaps reports whether the consumer receives every sequence of the stream, so that a missing one means a lost
// message. That is false with a filter, in a stream where new messages replace old ones, and in a mirror, which copies
// its origin's holes.
func showsGaps(stream *jetstream.StreamConfig, filter string) bool {
	onlySubject := slices.Equal(stream.Subjects, []string{filter}) && stream.SubjectTransform == nil &&
		len(stream.Sources) == 0
	return (filter == "" || filter == ">" || onlySubject) &&
		stream.MaxMsgsPerSubject <= 0 && !stream.AllowRollup && stream.Mirror == nil
}

// bookmark is the position that a reader stores for the next reader, in the consumer's metadata. The consumer's own
// state isn't enough: a purge, or the expiry of an unacknowledged message, advances it as if the messages had been
// read.
type bookmark struct {
	ignored  uint64 // holes up to this sequence may be older than the consumer
	next     uint64 // the first unstored sequence; below sequence+1 only if written by a stopping reader
	sequence uint64 // the highest delivered or reported sequence
	number   uint64 // the number of the latest delivery at that time
}

const bookmarkFormat = "ignored=%d next=%d sequence=%d number=%d"

func (b bookmark) String() string {
	return fmt.Sprintf(bookmarkFormat, b.ignored, b.next, b.sequence, b.number)
}

func parseBookmark(text string) (b bookmark, ok bool) {
	_, err := fmt.Sscanf(text, bookmarkFormat, &b.ignored, &b.next, &b.sequence, &b.number)
	return b, err == nil
}

// outdates reports whether the next reader would find different gaps with b than with old. It wouldn't as long as each
// delivery is of the next sequence.
func (b bookmark) outdates(old bookmark) bool {
	isPlain := b.next > b.sequence && old.next > old.sequence
	return b != old && (!isPlain || b.sequence-b.number != old.sequence-old.number)
}

// gapFinder finds the sequences that a feed never received.
type gapFinder struct {
	ignored uint64           // see bookmark.ignored
	next    uint64           // all earlier sequences have arrived or are in a gap
	gaps    []inbox.QueueGap // found but not reported yet
}

// newGapFinder starts with the messages that the stream has removed since the bookmark was stored.
func newGapFinder(name string, stream jetstream.StreamState, now progress, mark string) *gapFinder {
	b, ok := parseBookmark(mark)
	g := &gapFinder{ignored: b.ignored, next: now.sequence + 1}
	switch {
	case !ok && stream.NumDeleted > 0:
		g.ignored = stream.LastSeq
	case !ok && now.number == 0:
		g.ignored = max(stream.FirstSeq, 1) - 1
	case !ok:
	case now.number == b.number: // nothing was delivered since
		g.add(name, b.next, min(g.next, stream.FirstSeq))
	case now.number > b.number && now.pending == 0 && now.sequence > b.sequence+now.number-b.number:
		// The consumer has advanced by more sequences than it has delivered messages.
		g.add(name, b.sequence+now.number-b.number+1, min(g.next, stream.FirstSeq))
	}
	return g
}

func (g *gapFinder) add(name string, from, to uint64) {
	from = max(from, g.ignored+1)
	if from < to {
		g.gaps = append(g.gaps, inbox.QueueGap{Part: name, From: int64(from), To: int64(to)})
	}
}

// search finds gaps among the arrived messages. It returns the sequence up to which all gaps are known. g may be nil.
func (g *gapFinder) search(f *feed) uint64 {
	if g == nil {
		return math.MaxUint64
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.complete {
		for i := range f.ahead {
			if sequence := f.ahead[i].sequence; sequence >= g.next {
				g.add(f.name, g.next, sequence)
				g.next = sequence + 1
			}
		}
		g.add(f.name, g.next, f.passed+1)
		g.next = max(g.next, f.passed+1)
	}
	return g.next - 1
}

// bookmark returns the feed's position. If stops is true, it accounts for unsettled messages and unreported gaps.
func (g *gapFinder) bookmark(f *feed, stops bool) bookmark {
	f.mu.Lock()
	defer f.mu.Unlock()
	b := bookmark{ignored: g.ignored, next: f.passed + 1, sequence: f.passed, number: f.number}
	if stops {
		b.next = min(b.next, g.next)
		if len(f.ahead) > 0 {
			b.next = min(b.next, f.ahead[0].sequence)
		}
		if len(g.gaps) > 0 {
			b.next = min(b.next, uint64(g.gaps[0].From))
		}
	}
	return b
}
