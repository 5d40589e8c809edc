package ingest

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spans"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/providers"
)

// itemOverhead is the approximate memory of a message, excluding its body. An empty item has only 3 bytes in the
// request, so the body's size doesn't limit the memory of a batch.
const itemOverhead = 1 << 10

// tooManyItems is the refusal reason for a tooManyItemsError.
const tooManyItems = tally.TooManyItems

// tooManyItemsError means that an authentic batch wouldn't fit into the intake even if it were the only request.
type tooManyItemsError struct {
	items        int
	bytes, limit int64
}

func (e *tooManyItemsError) Error() string {
	return fmt.Sprintf("the request's %d items need %d bytes of memory, and --intake-bytes is %d",
		e.items, e.bytes, e.limit)
}

func hasTooManyItems(err error) bool {
	_, ok := errors.AsType[*tooManyItemsError](err)
	return ok
}

// batchRoom is the memory for the items of one request.
type batchRoom struct {
	intake   *intake
	free     int64 // the most that can ever be reserved beside the request's body
	items    int
	needs    int64
	reserved int64 // 0 or needs
}

// tryReserve implements providers.Request.Reserve. The first item is free, as a request with one message is.
func (b *batchRoom) tryReserve(items, copied int) bool {
	b.items = items
	b.needs = int64(items-1)*itemOverhead + int64(copied)
	if b.reserved < b.needs && b.needs <= b.free && b.intake.tryReserve(b.needs) {
		b.reserved = b.needs
	}
	return b.reserved == b.needs
}

// verify verifies a request, and adds the memory of its items to a.reserved before they are allocated. Besides the
// verifier's errors, it returns a *tooManyItemsError, or the error of a body that doesn't fit into the intake now.
func (s *Server) verify(a *arrival) ([]providers.Item, error) {
	room := &batchRoom{intake: &s.intake, free: s.intake.limit - a.reserved}
	a.request.Reserve = room.tryReserve
	defer func() {
		a.request.Reserve = nil
		a.reserved += room.reserved
	}()

	items, err := a.in.verifier.Verify(a.request)
	if err == nil || room.items > 0 {
		a.request.Gate = nil // the request is authentic, so counting its items for the quarantine needs no turn
	}
	if room.reserved == room.needs {
		return items, err
	}

	size := a.reserved + room.needs
	if size > s.intake.limit {
		return nil, &tooManyItemsError{room.items, size, s.intake.limit}
	}

	// Wait outside of Verify, which would keep a decoded body in memory and block the decoding of others.
	if !s.intake.reserveMore(room.needs, size) {
		return nil, noRoomFor(size)
	}
	room.reserved = room.needs

	return a.in.verifier.Verify(a.request)
}

// reserveForSpool reserves memory for long headers, because the spool writes a copy of them for each message.
func (s *Server) reserveForSpool(a *arrival, messages []inbox.Message) error {
	var copies int64
	for i := 1; i < len(messages); i++ {
		copies += int64(max(0, len(messages[i].Headers)-itemOverhead))
	}

	size := a.reserved + copies
	if copies > 0 && (size > s.intake.limit || !s.intake.reserveMore(copies, size)) {
		return errIntakeFull
	}
	a.reserved = size
	return nil
}

// notVerified answers a request after an error of verify.
func (s *Server) notVerified(w http.ResponseWriter, r *http.Request, a *arrival, err error) {
	switch {
	case hasTooManyItems(err):
		s.quarantineRequest(r, a.in, a.request, tooManyItems)
		s.rejected(w, r, a.in, tooManyItems, err)
		s.log.Warn().Str("source", a.in.source.Name).Str("reason", tooManyItems).Err(err).
			Func(spans.Log(traceparentOf(w))).Msg("request rejected")
		http.Error(w, err.Error(), http.StatusRequestEntityTooLarge)
	case isNoRoom(err):
		s.fail(w, r, a.in, "intake_full", err)
	default:
		s.reject(w, r, a.in, a.request, err)
	}
}
