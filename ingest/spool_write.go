package ingest

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// commitOrSpool stores a request in the database or in the spool, and reports which. routed is the result of routing
// it. If the database is tried first, it gets half of the request's time.
func (s *Server) commitOrSpool(
	r *http.Request, a *arrival, submitted *submission, routed error,
) (spooled bool, _ error) {
	var (
		sp       = s.cfg.Spool
		answerBy = a.complete.Add(cmp.Or(a.in.deadline, s.cfg.CommitTimeout))
		left     = func() time.Duration { return time.Until(answerBy) }
		ordered  = routed == nil && submitted.isOrdered()
	)
	mayBreakOrder := func() bool { return ordered && sp.MayOvertake(left()) }

	if routed != nil || s.prefersSpool(a, submitted) || mayBreakOrder() {
		err := s.spool(r, a, left()*9/10) // a commit is unlikely to work, or may break the order
		// A full spool gets room as soon as the database works, so order is worth a refusal. A broken one may stay so.
		refusalKeepsOrder := ordered && errors.Is(err, spool.ErrFull)
		if err == nil || routed != nil || refusalKeepsOrder {
			return err == nil, err
		}

		if commitErr := s.commit(r, a, submitted, left()); commitErr != nil {
			return false, fmt.Errorf("%w; %w", commitErr, err)
		}
		if ordered {
			s.log.Warn().Str("source", a.in.source.Name).Err(err).
				Msg("an ordered request couldn't be spooled, and may have overtaken spooled ones")
		}
		return false, nil
	}

	limit := min(left()/2, s.cfg.CommitTimeout)
	if sp.Unusable() != nil && !sp.DatabaseDown() {
		limit = min(left()*9/10, s.cfg.CommitTimeout)
	}
	commitErr := s.commit(r, a, submitted, limit)
	if commitErr == nil || errors.Is(commitErr, inbox.ErrRefused) {
		return false, commitErr
	}

	if !errors.Is(commitErr, errIntakeFull) {
		sp.DatabaseFailed()
	}

	if err := s.spool(r, a, left()); err != nil {
		return false, fmt.Errorf("%w; %w", commitErr, err)
	}
	return true, nil
}

// prefersSpool reports whether a request shouldn't wait for the database. Requests that wait for a slow one would fill
// the intake, and later ones couldn't even be read.
func (s *Server) prefersSpool(a *arrival, submitted *submission) bool {
	crowded := s.intake.used.Load()-a.reserved > s.intake.limit/2
	if submitted.version == spool.CopyVersion {
		return true
	}

	databaseIsSlowOrDown := crowded || s.cfg.Spool.DatabaseDown()
	return databaseIsSlowOrDown && s.cfg.Spool.Unusable() == nil
}

func (s *submission) isOrdered() bool {
	return slices.ContainsFunc(s.messages, func(m inbox.Message) bool { return isOrdered(&m) })
}

func isOrdered(m *inbox.Message) bool {
	return slices.ContainsFunc(m.Routes, func(r inbox.Route) bool { return r.InOrder || r.LatestOnly })
}

// spool writes a request to the spool. It creates the messages again, because a flusher may still be working on those
// of a late commit. Their ids are the same, because the items have them.
func (s *Server) spool(r *http.Request, a *arrival, limit time.Duration) error {
	request := &spool.Request{
		SourceID: a.in.source.ID, Source: a.in.source.Name, SourceUpdatedAt: a.in.source.UpdatedAt,
		ArrivedAt: a.request.Now,
		Messages:  a.submission().messages, Whole: !a.items[0].Part, Secrets: secretsPassed(r, a),
		Head: formatHead(a.request), Body: a.request.Body,
	}

	if err := s.reserveForSpool(a, request.Messages); err != nil {
		return err
	}

	if request.Whole {
		request.Messages[0].Body = nil
	}
	if client := clientAddress(r, s.cfg.TrustedProxies); client.IsValid() {
		request.Client = client.String()
	}

	return s.cfg.Spool.Write(request, limit)
}

// secretsPassed returns the signing secret, the path token and the password that a request has passed.
func secretsPassed(r *http.Request, a *arrival) (passed []spool.Secret) {
	source := a.in.source
	if signed := slices.IndexFunc(a.items, func(i providers.Item) bool { return i.Secret >= 0 }); signed >= 0 {
		passed = append(passed, signingSecret(source, a.items[signed].Secret))
	}

	basic, _ := providers.BasicAuth(r.Header)
	for _, key := range source.AccessKeys {
		one, err := newAccess(&inbox.Source{AccessKeys: []inbox.AccessKey{key}})
		if err == nil && (matchesAny(one.tokens, chi.URLParam(r, "token")) || matchesAny(one.basic, basic)) {
			passed = append(passed, accessSecret(key))
		}
	}
	return passed
}

func signingSecret(source *inbox.Source, i int) spool.Secret {
	secret := spool.Secret{Hash: sha256.Sum256([]byte("secret:" + source.Secrets[i].Reveal()))}
	if i < len(source.SecretInfo) {
		secret.NotAfter = source.SecretInfo[i].NotAfter
	}
	return secret
}

func accessSecret(key inbox.AccessKey) spool.Secret {
	hash := sha256.Sum256([]byte("access:" + key.Username + ":" + key.Secret.Reveal()))
	return spool.Secret{Hash: hash, NotAfter: key.NotAfter}
}
