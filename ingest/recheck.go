package ingest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/providers"
)

// RecheckStore is the database access that a Recheck needs.
type RecheckStore interface {
	// ListQuarantineFrom returns the requests whose ids are greater than after, oldest first.
	ListQuarantineFrom(ctx context.Context, f inbox.QuarantineFilter, after int64, limit int) ([]inbox.Quarantined, error)
	Quarantined(ctx context.Context, id int64) (*inbox.Quarantined, error)
	// QuarantinedByID is like Quarantined for several requests. It omits those that no longer exist.
	QuarantinedByID(ctx context.Context, ids []int64) (map[int64]*inbox.Quarantined, error)
	// SameBody returns the unacknowledged requests of which a source has several with one body, if one of those is among
	// ids. It omits the requests with the reason inbox.Repeated.
	SameBody(ctx context.Context, ids []int64) ([]int64, error)
	MarkRepeated(ctx context.Context, ids []int64) error
	// Accept atomically stores the messages of a quarantined request, with its original arrival time, and removes the
	// request from the quarantine. It returns the same errors as Store.Insert, and inbox.ErrNotFound if the request no
	// longer exists. If a message has a known id but a different body, the request stays in the quarantine, unless the
	// operator explicitly asked to accept it.
	Accept(ctx context.Context, by inbox.Actor, version, id int64, messages []inbox.Message) ([]inbox.Stored, error)
	// AcceptTogether is like Accept for several requests, in one transaction and in the order of their ids. It stores
	// nothing and returns nil if one of them needs Accept. After inbox.ErrUnavailable they may be committed.
	AcceptTogether(
		ctx context.Context, by inbox.Actor, version int64, byRequest map[int64][]inbox.Message,
	) (map[int64][]inbox.Stored, error)
}

// Recheck verifies quarantined requests again. All fields except Failures, Tally, PublicURL and BodyLimit are
// required.
type Recheck struct {
	Store     RecheckStore
	Snapshots Snapshots
	Configure func(*inbox.Source) (*providers.Verifier, error)
	Committed func()
	Failures  *Failures      // see Config.Failures
	Tally     *tally.Counter // see Config.Tally
	PublicURL string         // see Config.PublicURL
	BodyLimit int64          // see Config.BodyLimit

	verifiers verifierCache
}

// Reasons why a request stays in the quarantine, in addition to the refusal reasons of sheets and sources.
const (
	headNotKept = "credentials_not_kept" // there was no key to encrypt its headers, or the key is gone
	isHandshake = "handshake"            // it contains no message, and it is too late to answer it
)

// Run verifies up to limit requests that match the filter and have ids greater than after. It processes the oldest
// first, so that the earlier of two messages with the same business key wins and ordered messages keep their order.
// Unless dryRun is set, a request that now passes is stored with its original arrival time and leaves the quarantine.
// After an error, the requests before the failed one remain processed.
//
// Requests that were quarantined for inbox.DifferentBody are skipped unless the filter selects them by id or by that
// reason. In that case their messages are stored in addition to the messages that have the same ids. Requests to a
// disabled source must be selected in the same way, and so must those that have the reason inbox.Repeated. Run gives
// that reason to all but one of equal requests with a {fresh} id, unless the filter has their ids.
func (c *Recheck) Run(
	ctx context.Context, by inbox.Actor, f inbox.QuarantineFilter, after int64, limit int, dryRun bool,
) ([]inbox.Verification, error) {
	// The operator may have just fixed the secret through another instance.
	if err := c.Snapshots.Refresh(ctx); err != nil {
		return nil, err
	}
	listed := f
	listed.OrRepeated = after > 0 && !dryRun // an earlier page may have changed their reason, and they must be reported
	list, err := c.Store.ListQuarantineFrom(ctx, listed, after, limit)
	if err != nil {
		return nil, err
	}
	left, err := c.leaveOut(ctx, f, list, dryRun)
	if err != nil {
		return nil, err
	}

	verified := make([]inbox.Verification, 0, len(list))
	fresh := false
	defer func() {
		if fresh {
			c.Committed()
		}
	}()

	for len(list) > 0 {
		n := groupSize(list)
		results, err := c.verifyGroup(ctx, by, list[:n], left, dryRun)
		for _, v := range results {
			fresh = fresh || slices.ContainsFunc(v.Stored, func(s inbox.Stored) bool { return !s.Duplicate })
		}
		verified = append(verified, results...)
		if err != nil {
			return verified, err
		}
		list = list[n:]
	}
	return verified, nil
}

// leftOut has the requests that stay in the quarantine whether they would pass or not, with the reason for each.
type leftOut map[int64]string

// leaveOut decides which requests of a page stay.
func (c *Recheck) leaveOut(
	ctx context.Context, f inbox.QuarantineFilter, page []inbox.Quarantined, dryRun bool,
) (leftOut, error) {
	repeats, err := c.findRepeats(ctx, f, page)
	if err == nil && len(repeats) > 0 && !dryRun {
		// This comes before the acceptance. Otherwise a crash between the two would let the next run accept another copy.
		err = c.Store.MarkRepeated(ctx, repeats)
	}

	left := make(leftOut)
	for _, q := range page {
		if isLeftOut(&q, f) {
			left[q.ID] = q.RefusedFor
		}
	}
	for _, id := range repeats {
		left[id] = inbox.Repeated
	}
	return left, err
}

// isLeftOut reports whether a request stays in the quarantine because the filter doesn't ask for it. An operator who
// rechecks everything after fixing a secret doesn't want second copies of messages, or messages that were refused on
// purpose.
func isLeftOut(q *inbox.Quarantined, f inbox.QuarantineFilter) bool {
	isAsked := len(f.IDs) > 0 || f.RefusedFor == q.RefusedFor
	return !isAsked && slices.Contains([]string{inbox.DifferentBody, inbox.SourceDisabled, inbox.Repeated}, q.RefusedFor)
}

// goneMeanwhile is the result for a request that left the quarantine after it was listed.
const goneMeanwhile = "gone"

func (c *Recheck) verify(ctx context.Context, by inbox.Actor, id int64, dryRun bool) (inbox.Verification, error) {
	q, err := c.Store.Quarantined(ctx, id)
	if err != nil {
		return inbox.Verification{}, err
	}

	v := inbox.Verification{Quarantined: *q}
	for range maxReroutes {
		snapshot := c.Snapshots.Current()
		var s *submission
		s, v.Refused, v.RefusedDetail = c.read(snapshot, q, dryRun)
		if v.Refused != "" || dryRun {
			return v, nil
		}

		s.route(snapshot)
		v.Stored, err = c.Store.Accept(ctx, by, snapshot.Version, id, s.messages)
		switch {
		case errors.Is(err, inbox.ErrRefused):
			v.Refused = refusedRow
			return v, nil
		case !errors.Is(err, inbox.ErrStaleSnapshot):
			c.count(snapshot, s, v.Stored)
			if slices.ContainsFunc(v.Stored, func(s inbox.Stored) bool { return s.DifferentBody }) {
				v.Refused = inbox.DifferentBody
			}
			return v, err
		}

		if err := c.Snapshots.Refresh(ctx); err != nil {
			return v, err
		}
	}

	return v, fmt.Errorf("route a quarantined request: %w", errChanging)
}

// count reports an accepted request to the tallies.
func (c *Recheck) count(snapshot *inbox.Snapshot, s *submission, stored []inbox.Stored) {
	if !s.isUnverified() {
		c.Tally.Take(s.source.ID)
	}
	c.Failures.count(snapshot, s.messages, stored)
}

// read verifies a quarantined request and returns its messages, or the reason why it is still refused. A dry run may
// get neither.
func (c *Recheck) read(
	snapshot *inbox.Snapshot, q *inbox.Quarantined, dryRun bool,
) (s *submission, refused, detail string) {
	source := snapshot.SourceByID(q.SourceID)
	switch {
	case source == nil:
		return nil, "source_deleted", ""
	case !source.Enabled:
		return nil, inbox.SourceDisabled, ""
	case q.Head == nil && source.TakesRequests():
		return nil, headNotKept, ""
	case source.Kind() == inbox.SourceOutbox:
		if s, err := readEvent(source, q); err == nil {
			return s, "", ""
		}
		return nil, headNotKept, ""
	}

	verifier, err := c.verifiers.of(snapshot, source, c.Configure)
	if err != nil {
		return nil, "misconfigured", ""
	}

	head := q.Head
	if head == nil { // a queue message; the masked headers are enough, because it isn't authenticated by them
		head = append([]byte("\r\n"), q.Headers...)
	}
	request := parseRequest(head, q.Body, q.ReceivedAt) // against a later time, its timestamps would be too old
	request.Method = cmp.Or(q.Method, request.Method)
	request.URL = source.URL(c.PublicURL, request.Path, request.RawQuery)
	if source.TakesRequests() {
		request.BodyLimit = bodyLimit(source, verifier, cmp.Or(c.BodyLimit, defaultBodyLimit))
	}

	// The request may be from a time when the URL was open, or had a token that has since been withdrawn.
	asked, err := newAccess(source)
	request.AtSecretURL = err == nil && asked.hasToken(request.Path)

	if q.RefusedFor == wrongAddress || q.RefusedFor == wrongPassword {
		if err != nil {
			return nil, "misconfigured", ""
		}
		client, _ := netip.ParseAddr(q.Client) // on error this is the zero address, which belongs to no network
		if reason := asked.refuses(client, request.Header); reason != "" {
			return nil, reason, ""
		}
	}

	greeting, err := verifier.Handshake(request)
	if err == nil && (greeting != nil || request.Method != http.MethodPost) {
		return nil, isHandshake, ""
	}

	authentic := false
	if dryRun && q.RefusedFor == tooManyItems {
		// The leader makes dry runs by itself. Only an operator may let a batch take more memory than the intake has.
		request.Reserve = func(int, int) bool { authentic = true; return false }
	}
	var items []providers.Item
	if err == nil {
		items, err = verifier.Verify(request)
	}
	if authentic {
		return nil, "", ""
	}
	if err != nil {
		return nil, string(rejectionReason(err)), rejectionDetail(err)
	}

	s = newSubmission(source, withoutSecrets(withoutDropped(request, items[0].Query), source), items)
	_, headers, _ := bytes.Cut(head, []byte("\r\n"))
	s.keepOriginal(inbox.Headers(headers).Original(), q.Body, items)
	s.retryKey = retryKey(snapshot, s, items, q.Body)
	return s, "", ""
}
