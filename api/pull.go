package api

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Puller hands the deliveries of pull handlers to workers and records their results, as package processor does.
type Puller interface {
	// Pull waits for up to limit deliveries, and returns them claimed. It returns none once wait has passed.
	Pull(ctx context.Context, h *inbox.Handler, limit int, wait time.Duration) ([]inbox.Pulled, error)
	// Report commits results, and returns the deliveries whose claim was lost.
	Report(ctx context.Context, h *inbox.Handler, reports []inbox.Report) ([]inbox.DeliveryID, error)
	// Extend renews leases, and returns the deliveries whose claim was lost.
	Extend(ctx context.Context, h *inbox.Handler, refs []inbox.ClaimRef) ([]inbox.DeliveryID, error)
}

// PullConfig is what the operations for workers need.
type PullConfig struct {
	Puller Puller
	// Snapshot returns the sources and handlers in this instance's memory.
	Snapshot func() *inbox.Snapshot
	// CheckReach fails if the handler has unfinished deliveries from sources that the actor has no access to.
	CheckReach func(ctx context.Context, by inbox.Actor, handler int64) error
}

// The defaults of a poll; openapi.yaml states the same.
const (
	defaultPullMax  = 10
	defaultPullWait = "20s"
)

// recheckAfter is how long a poll may wait before its token is checked again, because it may have been revoked.
const recheckAfter = time.Second

// pullHandler returns the handler that a worker's request names, if the request's token may pull for it.
func (s *server) pullHandler(ctx context.Context, name string) (*inbox.Handler, error) {
	if s.cfg.Pull == nil {
		return nil, &apiError{
			kind: ProblemConflict, detail: "This instance is read-only. Connect workers to one without --read-only.",
		}
	}
	h := s.cfg.Pull.Snapshot().HandlerNamed(name)
	if h == nil || !h.Pull {
		// Another instance may just have created or changed the handler. Unlike reload, this also reports errors.
		stored, err := s.cfg.Store.Handler(ctx, name)
		if err != nil {
			return nil, orNotFound(err, "handler", name)
		}
		h = stored
		if h.Pull {
			s.reload(ctx)
		}
	}
	if isPullToken(ctx) {
		return h, nil
	}
	return h, checkSubscriptions(scope(ctx), h.Sources)
}

func isPullToken(ctx context.Context) bool {
	token, _ := ctx.Value(tokenKey{}).(*inbox.OperatorToken)
	return token.Role == inbox.RolePull
}

// PullDeliveries implements the operation.
func (s *server) PullDeliveries(
	ctx context.Context, request PullDeliveriesRequestObject,
) (PullDeliveriesResponseObject, error) {
	h, err := s.pullHandler(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	switch {
	case !h.Pull:
		return nil, &apiError{kind: ProblemConflict, detail: fmt.Sprintf(
			"The handler %s is not a pull handler: inboxd sends its deliveries. "+
				"To pull them instead, run `inboxd handlers change %[1]s --pull`.", h.Name)}
	case h.SecretFault != "":
		return nil, &apiError{kind: ProblemConflict, detail: "Deliveries can't be signed: " + h.SecretFault}
	}
	if err := s.cfg.Pull.CheckReach(ctx, actor(ctx), h.ID); err != nil {
		return nil, err
	}
	ctx = s.openShare(ctx, "handler "+h.Name)
	in := or(request.Body, PullRequest{})
	started := time.Now()
	pulled, err := s.cfg.Pull.Puller.Pull(ctx, h, or(in.Max, defaultPullMax), duration(or(in.Wait, defaultPullWait)))
	if errors.Is(err, inbox.ErrTooManyPolls) {
		err = &apiError{kind: ProblemTooManyStreams, detail: "Too many polls are waiting at this instance. Retry later."}
	}
	if err != nil {
		return nil, err
	}
	if current := s.cfg.Pull.Snapshot().Handler(h.ID); current != nil {
		h = current
	}
	answer := &pullAnswer{handler: h, pulled: pulled, abandoned: ctx.Err, release: func() { s.release(ctx, h, pulled) }}
	// The handler may have gained a source while the poll waited.
	outOfScope := func(d inbox.Pulled) bool { return !scope(ctx).Source(d.Source) }
	if !isPullToken(ctx) && slices.ContainsFunc(pulled, outOfScope) {
		answer.release()
		return nil, forbidden("The handler has deliveries from sources outside the token's scope.")
	}
	if len(pulled) > 0 && time.Since(started) > recheckAfter {
		if _, err := requestCredential(ctx).token(ctx); err != nil {
			answer.release()
			if errors.Is(err, inbox.ErrNotFound) {
				err = &apiError{kind: ProblemUnauthorized, detail: "The token was revoked or has expired."}
			}
			return nil, err
		}
	}
	return answer, nil
}

// release gives back deliveries that haven't reached the worker, so that they use no retry.
func (s *server) release(ctx context.Context, h *inbox.Handler, pulled []inbox.Pulled) {
	if len(pulled) == 0 {
		return
	}
	reports := make([]inbox.Report, len(pulled))
	for i, d := range pulled {
		reports[i] = inbox.Report{
			DeliveryID: d.DeliveryID, Token: d.Token, Verdict: inbox.VerdictRelease,
		}
	}
	if _, err := s.cfg.Pull.Puller.Report(context.WithoutCancel(ctx), h, reports); err != nil {
		s.cfg.Logger.Warn().Err(err).Str("handler", h.Name).Int("deliveries", len(pulled)).
			Msg("deliveries didn't reach their worker and can't be released; they are retried when their leases expire")
	}
}

// pullAnswer is the response to a poll. Unlike a generated response, it notices that the worker is gone.
type pullAnswer struct {
	handler   *inbox.Handler
	pulled    []inbox.Pulled
	abandoned func() error // returns an error once the worker has closed its connection
	release   func()
}

// VisitPullDeliveriesResponse writes the response, and releases the deliveries if that fails.
func (a *pullAnswer) VisitPullDeliveriesResponse(w http.ResponseWriter) error {
	body := PulledDeliveries{
		Items: make([]PulledDelivery, len(a.pulled)), LeaseSeconds: int(a.handler.Timeout.Seconds()),
		Paused: some(a.handler.Paused),
	}
	bodies := make([][]byte, len(a.pulled))
	for i := range a.pulled {
		body.Items[i] = showPulled(&a.pulled[i])
		bodies[i] = a.pulled[i].Content.Body
	}
	if a.abandoned() != nil {
		a.release()
		body.Items = body.Items[:0]
		bodies = nil
		a.release = func() {}
	}
	if writeWithBodies(w, body, bodies, time.Now().Add(a.handler.Lease())) != nil {
		a.release()
	}
	return nil
}

// showPulled omits the body; see writeWithBodies.
func showPulled(d *inbox.Pulled) PulledDelivery {
	return PulledDelivery{
		ID: d.DeliveryID.String(), ClaimToken: formatClaimToken(d.Token), Source: d.Source,
		MessageType: d.Content.MessageType, ReceivedAt: d.ReceivedAt.UTC(), Attempt: d.RetryCount + 1, Fence: d.ClaimSeq,
		Headers: showPulledHeaders(d.Header), Body: []byte{},
	}
}

func showPulledHeaders(header http.Header) []PulledHeader {
	shown := make([]PulledHeader, 0, len(header))
	for _, name := range slices.Sorted(maps.Keys(header)) {
		for _, value := range header[name] {
			h := PulledHeader{Name: name, Value: value}
			if !utf8.ValidString(value) {
				h.Value = strings.ToValidUTF8(value, "\uFFFD")
				h.ValueBase64 = []byte(value)
			}
			shown = append(shown, h)
		}
	}
	return shown
}

var verdicts = map[PullResultResult]inbox.Verdict{
	PullDone: inbox.VerdictDone, PullRetry: inbox.VerdictRetry, PullPermanent: inbox.VerdictPermanent,
	PullRelease: inbox.VerdictRelease,
}

// ReportResults implements the operation. It accepts results after the handler has stopped being a pull handler.
func (s *server) ReportResults(
	ctx context.Context, request ReportResultsRequestObject,
) (ReportResultsResponseObject, error) {
	h, err := s.pullHandler(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	refs := newRefReader(ctx, h)
	var reports []inbox.Report
	for i, in := range request.Body.Items {
		r := inbox.Report{
			ClaimRef: refs.read(in.ID, in.ClaimToken), Verdict: verdicts[in.Result], Reason: or(in.Reason, ""),
			RetryAt: or(in.RetryAt, Time{}).Time, ResponseStatus: or(in.ResponseStatus, 0),
		}
		if in.RetryAfter != nil {
			r.RetryAfter = new(duration(*in.RetryAfter))
		}
		switch {
		case in.RetryAfter != nil && in.RetryAt != nil:
			refs.refuse("retry_at", "must not be given together with retry_after")
		case (in.RetryAfter != nil || in.RetryAt != nil) && in.Result != PullRetry:
			refs.refuse("result", "must be retry if retry_after or retry_at is given")
		}
		if refs.accept(i, in.ID, r.DeliveryID) {
			reports = append(reports, r)
		}
	}
	answer, err := refs.answer(func() ([]inbox.DeliveryID, error) { return s.cfg.Pull.Puller.Report(ctx, h, reports) })
	return ReportResults200JSONResponse(answer), err
}

// ExtendLeases implements the operation.
func (s *server) ExtendLeases(
	ctx context.Context, request ExtendLeasesRequestObject,
) (ExtendLeasesResponseObject, error) {
	h, err := s.pullHandler(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	refs := newRefReader(ctx, h)
	var claims []inbox.ClaimRef
	for i, in := range request.Body.Items {
		if ref := refs.read(in.ID, in.ClaimToken); refs.accept(i, in.ID, ref.DeliveryID) {
			claims = append(claims, ref)
		}
	}
	answer, err := refs.answer(func() ([]inbox.DeliveryID, error) { return s.cfg.Pull.Puller.Extend(ctx, h, claims) })
	return ExtendLeases200JSONResponse(answer), err
}

// formatClaimToken writes a token as a UUID, as PostgreSQL does.
func formatClaimToken(t inbox.Token) string {
	text := hex.EncodeToString(t[:])
	return text[:8] + "-" + text[8:12] + "-" + text[12:16] + "-" + text[16:20] + "-" + text[20:]
}

// authorizePull allows a token with the role pull the operations for workers, for its own handler only.
func authorizePull(token *inbox.OperatorToken, needed permission, request any) error {
	if needed.pull && pathParameter(request, "Name") == token.PullHandler() {
		return nil
	}
	return forbidden(fmt.Sprintf("This token can only pull the deliveries of the handler %s.", token.PullHandler()))
}

// limitToPull makes a new token one that can only pull for the handler that the request names.
func (s *server) limitToPull(ctx context.Context, t *inbox.OperatorToken, in *NewToken) error {
	if in.Role != "" || in.Sources != nil || in.Handlers != nil {
		return invalid("pull", "must not be given together with role, sources or handlers")
	}
	h, err := s.cfg.Store.Handler(ctx, *in.Pull)
	if errors.Is(err, inbox.ErrNotFound) || (err == nil && !h.Pull) {
		return invalid("pull", "must be the name of a pull handler")
	}
	t.Role = inbox.RolePull
	t.Scope = inbox.PullScope(*in.Pull)
	return err
}
