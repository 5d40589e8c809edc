package ingest

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"
)

const (
	// initialBuffer is the buffer size before the first byte of a body arrives. It is not reserved in the intake until
	// then, and is about as much memory as the connection uses anyway.
	initialBuffer = 4 << 10
	// minGrownBuffer is the smallest size that a full buffer grows to, unless the body is known to be smaller.
	minGrownBuffer = 64 << 10
)

// errStalled means that a body stopped arriving, and either the read timed out or other requests needed its memory.
var errStalled = errors.New("the body stopped arriving")

// errNoRoomForLarge doesn't show that inboxd is overloaded, because a few forged uploads can cause it.
var errNoRoomForLarge = errors.New("a large body didn't fit into --intake-bytes beside the other requests")

// noRoomFor returns the error for a request of that size that didn't fit into the intake.
func noRoomFor(size int64) error {
	if size > smallBody {
		return errNoRoomForLarge
	}
	return errIntakeFull
}

// isNoRoom reports whether err is one of noRoomFor.
func isNoRoom(err error) bool {
	return errors.Is(err, errIntakeFull) || errors.Is(err, errNoRoomForLarge)
}

// readBody reads the complete body. The buffer grows as data arrives, and its capacity is reserved in the intake. On
// success the caller must release cap(body) bytes. After an error there is nothing to release.
func (s *Server) readBody(w http.ResponseWriter, r *http.Request, limit int64) (body []byte, err error) {
	from, size := r.Body, r.ContentLength
	if size < 0 { // the length is unknown, as with chunked encoding
		from = http.MaxBytesReader(untraced(w), r.Body, limit)
		size = limit + 1
	}

	body = make([]byte, 0, min(size, initialBuffer))
	for len(body) == 0 && err == nil {
		body, err = readMore(from, body)
	}
	if len(body) == 0 {
		return s.finishRead(nil, err)
	}

	if !s.intake.reserve(int64(cap(body))) {
		return nil, errIntakeFull
	}

	if err == nil {
		return s.readRest(w, from, size, body)
	}
	return s.finishRead(body, err)
}

// readRest reads the rest of a body that didn't arrive in the first read.
func (s *Server) readRest(w http.ResponseWriter, from io.Reader, size int64, body []byte) ([]byte, error) {
	up := s.intake.startUpload(int64(cap(body)), func() {
		_ = http.NewResponseController(w).SetReadDeadline(time.Unix(1, 0))
	})

	var err error
	for err == nil {
		if have := int64(len(body)); have == int64(cap(body)) && have < size {
			newCap := min(size, max(2*have, minGrownBuffer))
			if !up.grow(newCap - have) {
				err = noRoomFor(newCap)
				break
			}
			body = append(make([]byte, 0, newCap), body...)
		}

		had := len(body)
		body, err = readMore(from, body)
		up.progress(len(body) - had)
	}

	if aborted := up.done(); aborted != nil {
		return nil, aborted
	}
	return s.finishRead(body, err)
}

// finishRead returns the body if err is io.EOF. For any other error it releases the body's memory and returns the
// error.
func (s *Server) finishRead(body []byte, err error) ([]byte, error) {
	if errors.Is(err, io.EOF) {
		return body, nil
	}

	s.intake.release(int64(cap(body)))
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = fmt.Errorf("%w: %w", errStalled, err)
	}
	return nil, err
}

func readMore(from io.Reader, body []byte) ([]byte, error) {
	n, err := from.Read(body[len(body):cap(body)])
	return body[:len(body)+n], err
}
