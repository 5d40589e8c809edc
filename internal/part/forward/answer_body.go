package forward

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"context"
	"errors"
	"hash/crc32"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// maxCheckedAnswer is how many bytes of an answer check_answer reads, before and after decompression.
const maxCheckedAnswer = 1 << 20

// Each time that an unfinished answer is judged, all of it is decoded again. So that happens after each read only until
// maxJudgedAtOnce bytes have been judged, and then after pauses: one judgePause, and one more for each bytesPerPause.
const (
	maxJudgedAtOnce = 4 << 10
	minJudged       = 128 // what a shorter part counts as
	judgePause      = 250 * time.Millisecond
	bytesPerPause   = 64 << 10
)

// maxZstdWindow is the limit for HTTP (RFC 9659 section 3).
const maxZstdWindow = 8 << 20

// answerRules returns the rules for the body of the handler's 200.
func (t *httpTarget) answerRules(ctx context.Context, h *inbox.Handler, c inbox.Claim) (asprovider.AnswerRules, error) {
	switch {
	case !h.CheckAnswer:
		return nil, nil
	case c.Message == pingMessage:
		return t.cfg.AsProvider.PingRules(h), nil
	}
	return t.cfg.AsProvider.DeliveryRules(ctx, c.SourceID)
}

// checkAnswer returns what is wrong with a response, or nil. It replaces resp.Body by the decoded text.
//
// An incomplete body is judged by what has arrived, because an app may write its success and then keep working or
// crash. If that part is no success, the error says why the rest is missing. checkAnswer calls shortenTimeout once
// that part is a required success. The absence of a stated failure isn't one, because the failure may follow.
func checkAnswer(
	rules asprovider.AnswerRules, sent *asprovider.Request, resp *http.Response, shortenTimeout func(),
) (*providers.WrongAnswer, error) {
	if len(rules) == 0 || resp.StatusCode != http.StatusOK || resp.Header.Get("Inbox-Result") != "" {
		return nil, nil
	}

	coding := strings.ToLower(resp.Header.Get(headerContentEncoding))
	raw, err := readAnswer(resp.Body, shortenTimeout, func(part []byte) (bool, int) {
		unpacked := decompress(part, coding)
		return rules.Judge(sent, nil) != nil && rules.Judge(sent, withoutByteOrderMarks(unpacked)) == nil, len(unpacked)
	})

	unpacked := decompress(raw, coding)
	text := withoutByteOrderMarks(unpacked)
	resp.Body = io.NopCloser(bytes.NewReader(text))
	resp.ContentLength = int64(len(text))

	wrong := rules.Judge(sent, text)
	switch {
	case wrong == nil:
		return nil, nil
	case len(unpacked) == maxCheckedAnswer:
		wrong.Got = "a body of which inboxd has read only the first MiB"
	case coding == "br":
		wrong.Got = "a body in the encoding " + coding + ", which inboxd can't read"
	}
	return wrong, err
}

// partJudge reports whether the part of an answer that has arrived is a success, and the size of its decoded text.
type partJudge func(part []byte) (suffices bool, size int)

// readAnswer reads a body up to maxCheckedAnswer. If it isn't finished after a part that suffices, readAnswer calls
// shortenTimeout, and a missing end is no error.
func readAnswer(body io.Reader, shortenTimeout func(), judge partJudge) ([]byte, error) {
	body = io.LimitReader(body, maxCheckedAnswer)
	var raw arrivingAnswer
	part := make([]byte, maxJudgedAtOnce)

	for judged := 0; judged < maxJudgedAtOnce; {
		n, err := body.Read(part)
		_, _ = raw.Write(part[:n])
		if errors.Is(err, io.EOF) {
			return raw.arrived(), nil
		} else if err != nil {
			return raw.arrived(), err
		}

		suffices, size := judge(raw.arrived())
		if suffices {
			shortenTimeout()
			_, _ = io.CopyBuffer(&raw, body, part)
			return raw.arrived(), nil
		}
		judged += max(size, minJudged)
	}

	var (
		watcher  sync.WaitGroup
		sufficed bool
	)
	ended := make(chan struct{})
	judged := len(raw.arrived())
	watcher.Go(func() {
		sufficed = raw.awaitSuccess(judge, judged, ended)
		if sufficed {
			shortenTimeout()
		}
	})

	_, err := io.CopyBuffer(&raw, body, part)
	close(ended)
	watcher.Wait()
	if sufficed {
		err = nil
	}
	return raw.arrived(), err
}

// arrivingAnswer is a body that can be judged while it is being read.
type arrivingAnswer struct {
	mu  sync.Mutex // guards raw, which is only appended to
	raw []byte
}

func (a *arrivingAnswer) Write(part []byte) (int, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.raw = append(a.raw, part...)
	return len(part), nil
}

func (a *arrivingAnswer) arrived() []byte {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clip(a.raw)
}

// awaitSuccess judges the answer now and then, if it has grown beyond the bytes that were judged. It returns true when
// a part suffices, and false when ended is closed.
func (a *arrivingAnswer) awaitSuccess(judge partJudge, judged int, ended <-chan struct{}) bool {
	for {
		select {
		case <-ended:
			return false
		case <-time.After(judgePause * time.Duration(1+judged/bytesPerPause)):
		}

		if part := a.arrived(); len(part) > judged {
			if suffices, _ := judge(part); suffices {
				return true
			}
			judged = len(part)
		}
	}
}

// decompress returns as much of a compressed body as it can read, and any other body unchanged. It goes by the first
// bytes where it can, because a proxy may have decompressed the body and kept the header.
func decompress(body []byte, coding string) []byte {
	var from io.Reader
	from, err := gzip.NewReader(bytes.NewReader(body))
	if err != nil {
		from, err = zlib.NewReader(bytes.NewReader(body))
	}

	if err != nil && coding == "zstd" {
		var d *zstd.Decoder
		d, err = zstd.NewReader(bytes.NewReader(body),
			zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxZstdWindow))
		if err != nil {
			return body
		}
		defer d.Close()
		from = d
	}

	bare := err != nil // some servers send deflate without zlib's header (RFC 9110 section 8.4.1.2)
	if bare {
		if coding != "deflate" {
			return body
		}
		from = flate.NewReader(bytes.NewReader(body))
	}

	text, err := io.ReadAll(io.LimitReader(from, maxCheckedAnswer))
	if err != nil && (bare || len(text) == 0) {
		return body
	}
	return text
}

// withoutByteOrderMarks also converts UTF-16. PHP writes a mark for each included file that has one.
func withoutByteOrderMarks(text []byte) []byte {
	if converted, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), text); err == nil {
		text = converted
	}
	return bytes.ReplaceAll(text, []byte("\uFEFF"), nil)
}

// judgeWrongAnswer fills in r for a 200 that asks the provider for a resend. It counts as a 500 does.
func judgeWrongAnswer(h *inbox.Handler, wrong *providers.WrongAnswer, mask func([]byte) []byte, r *inbox.Result) {
	got := mask([]byte(wrong.Got))
	text := "answered 200 with " + string(got)
	if wrong.Expected == "" {
		text += "; the provider expects an answer without that"
	} else {
		text += "; the provider expects " + wrong.Expected
	}

	r.Class = inbox.ClassStatus
	r.Error = inbox.ErrorText(text)
	r.Cause = inbox.FailureCause{
		Kind: inbox.FailureUnclearAnswer, Short: "answered 200 with an unexpected body", Answer: crc32.ChecksumIEEE(got),
	}
	if wrong.Stated {
		r.Cause = inbox.FailureCause{Kind: inbox.FailureStatedAnswer, Short: "answered 200 with a failure"}
	}
	if slices.Contains(h.PermanentStatuses, http.StatusInternalServerError) {
		r.Verdict = inbox.VerdictPermanent
	}
}
