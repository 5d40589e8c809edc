package providers

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Some providers send a time or a second signature that inboxd doesn't verify. An app may check exactly that one.

// otherSignature describes a further signature that is made with the same secret.
type otherSignature struct {
	spec
	when []requirement // identifies the requests that have it
}

func (s *spec) readOtherSignatures(r *reader, n node) {
	if !r.is(n, kindList) {
		return
	}
	s.others = make([]otherSignature, len(n.list))
	for i, element := range n.list {
		other := &s.others[i]
		members := map[string]func(node){"when": r.requirements(&other.when)}
		for _, key := range []string{"signature", "signed", "timestamp", "require"} {
			members[key] = other.members(r)[key]
		}
		r.object(element, members)
		if sig := &other.signature; (sig.scheme != "hmac" && sig.scheme != "digest") || sig.in == nil || sig.in.isOfBody() {
			r.fail(element, "needs a signature of the scheme hmac or digest, outside the body")
		}
	}
}

// compileOthers adds a signer for each of the sheet's other signatures, except the one that the variant verifies.
func (s *resigner) compileOthers(src *inbox.Source) error {
	own := &s.v.spec
	for _, other := range own.others {
		if other.signature.in.overlaps(*own.signature.in) && other.signature.pairs == own.signature.pairs {
			continue
		}
		r := &reader{}
		other.secrets = own.secrets
		other.identity = own.identity
		v := other.compile(r, src.Secrets, nil)
		if v == nil {
			return errors.Join(r.errs...)
		}
		signer := newResigner(v, src)
		signer.isOther = true
		signer.when = compileAll(v.build, other.when)
		s.others = append(s.others, signer)
	}
	return nil
}

// othersOf returns the signers of the other signatures that a request has.
func (s *resigner) othersOf(r *ResignRequest) []*resigner {
	return slices.DeleteFunc(slices.Clone(s.others), func(other *resigner) (lacks bool) {
		other.read(r, func(c *requestState) {
			other.candidates(c)
			lacks = !all(other.when, c)
		})
		return lacks
	})
}

// setSentAt replaces the time under sent_at, if the request has it.
func (s *resigner) setSentAt(r *ResignRequest, now time.Time) {
	if s.sentAt == nil {
		return
	}
	old, unit := "", "date"
	s.read(r, func(c *requestState) { old, _ = s.sentAt(c) })
	if old == "" {
		return
	}
	if strings.Trim(old, "0123456789") == "" {
		unit = "s-or-ms"
	}
	s.v.spec.sentAt.set(r, formatTimeLike(old, now, unit))
}
