package providers

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// queryRules say which parameters of a request's query are stored, compared and put into a derived id.
type queryRules struct {
	secrets    []inbox.Secret // a parameter that contains one is not stored
	signatures []string       // the parameters with the sheet's token or signature, which are not stored
	data       []string       // the parameters that the sheet reads, signs or keeps, which are stored whatever their names
	ignored    []string       // the parameters that are stored but not compared, because a retry may change them

	// A derived id includes the whole query, or else the parameters in signed. Anyone who has seen a signed request can
	// resend it with other unsigned parameters, and that must not create a message.
	wholeInID bool
	signed    []string
}

// queryRules returns the rules for a source. With inID, its derived ids include the query.
func (v *Verifier) queryRules(src *inbox.Source, inID bool) queryRules {
	s, sig := &v.spec, &v.spec.signature
	var q queryRules
	for _, secret := range src.Secrets {
		_, text, _ := s.purposeOf(secret)
		q.secrets = append(q.secrets, inbox.Secret(text))
	}
	for _, text := range v.keys.texts {
		q.secrets = append(q.secrets, inbox.Secret(text))
	}
	for _, key := range src.AccessKeys {
		q.secrets = append(q.secrets, inbox.Secret(saved.Unquoted(key.Secret.Reveal())))
	}
	for _, p := range sig.places() {
		q.signatures = appendParameters(q.signatures, *p)
	}
	for _, t := range s.signed {
		q.data = appendParameters(q.data, t.places()...)
	}
	for _, p := range []*place{s.timestamp.in, sig.keyID} {
		if p != nil {
			q.ignored = appendParameters(q.ignored, *p)
		}
	}
	if s.payload.in != nil {
		q.data = appendParameters(q.data, *s.payload.in)
	}
	for _, identity := range []identitySpec{s.identity, s.items.identity} {
		for _, setting := range identity.templates() {
			for _, t := range *setting.templates {
				q.data = appendParameters(q.data, t.places()...)
			}
		}
		if identity.duplicate != nil {
			q.ignored = appendParameters(q.ignored, identity.duplicate.without...)
		}
	}
	for _, r := range s.require {
		// A parameter with the body's hash changes if a message is resent in another batch.
		places := slices.Concat(r.value.places(), r.equals.places())
		if slices.ContainsFunc(places, func(p place) bool { return p.kind == ofSHA256 && p.of.kind == inBody }) {
			q.ignored = appendParameters(q.ignored, places...)
		}
	}
	q.data = sortedSet(q.data)
	q.ignored = sortedSet(q.ignored)
	if inID {
		q.wholeInID = s.signsNothing() || s.isSigned(place{kind: inQuery}) // without a name, only a signed URL covers it
		for _, name := range q.data {
			if !q.wholeInID && !inSet(q.ignored, name) && s.isSigned(place{kind: inQuery, name: name}) {
				q.signed = append(q.signed, name)
			}
		}
	}
	q.data = sortedSet(append(q.data, s.keepQuery...))
	return q
}

// appendParameters appends the names of the query parameters that the places read.
func appendParameters(names []string, places ...place) []string {
	for _, p := range places {
		for _, f := range p.fields {
			names = appendParameters(names, f.place)
		}
		p = p.operand()
		if p.kind == inQuery {
			names = append(names, p.name)
		}
	}
	return names
}

// sortedSet sorts names and removes repeated ones, so that inSet can search them.
func sortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

func inSet(set []string, name string) bool {
	_, found := slices.BinarySearch(set, name)
	return found
}

// addTo gives the request's query and kept path to its messages. The path counts as one more unsigned parameter.
func (q *queryRules) addTo(items []Item, c *requestState) {
	var (
		stored, dropped    []string
		compared, doubtful []inbox.QueryParameter
	)
	if path := c.req.KeptPath; path != "" {
		compared = append(compared, inbox.QueryParameter{Name: "/", Value: path})
	}
	for _, p := range inbox.ParseQuery(c.req.RawQuery) {
		isData := inSet(q.data, p.Name)
		isCompared := p.Raw != "" && !inSet(q.ignored, p.Name)
		switch {
		case slices.Contains(q.signatures, p.Name):
		case p.HasSecret(q.secrets):
			if rest := q.withoutSecrets(p); isCompared && strings.Trim(rest.Value, "=") != "" {
				doubtful = append(doubtful, rest)
			}
			name, _, _ := strings.Cut(p.Raw, "=")
			if strings.Trim(p.Value, "=") == "" || inbox.ParseQuery(name)[0].HasSecret(q.secrets) {
				p.Name = "a parameter" // the name is the secret
			}
			dropped = append(dropped, p.Name)
		case !isData && p.IsCredential() && !strings.Contains(p.Raw, ";"): // data may follow a semicolon
			dropped = append(dropped, p.Name)
		case !isData && (p.IsCredential() || p.MayBeCredential()):
			dropped = append(dropped, p.Name)
			if isCompared {
				doubtful = append(doubtful, p)
			}
		default:
			stored = append(stored, p.Raw)
			if isCompared {
				compared = append(compared, p)
			}
		}
	}
	query := strings.Join(stored, "&")
	remarks := droppedRemarks(dropped)
	inID := q.hashForID(compared, c)
	hash := hashParameters(compared)
	hashWithDoubtful := hashParameters(append(compared, doubtful...))
	isBlank := (&inbox.Message{Body: c.req.Body}).HasBlankBody()
	for i := range items {
		item := &items[i]
		item.KeptPath = c.req.KeptPath
		item.Query = query
		item.QueryHash = hash
		item.Remarks = append(item.Remarks, remarks...)
		if item.Derived || isBlank {
			// A token may be all that distinguishes two payments. Then the second must be quarantined, not forgotten.
			item.QueryHash = hashWithDoubtful
		}
		if item.Derived && inID != "" {
			item.extendID("~q" + inID)
		}
	}
}

// withoutSecrets returns what is left of a parameter without the secrets, so that it is the same after a rotation.
func (q *queryRules) withoutSecrets(p inbox.QueryParameter) (rest inbox.QueryParameter) {
	text := p.Name + "=" + p.Value
	for _, secret := range q.secrets {
		text = strings.ReplaceAll(text, secret.Reveal(), "")
		text = strings.ReplaceAll(text, strings.ReplaceAll(secret.Reveal(), "+", " "), "") // if it was sent unescaped
	}
	rest.Name, rest.Value, _ = strings.Cut(text, "=")
	return rest
}

// hashForID returns the hash of the parameters that belong in a derived id, or "" if there are none.
func (q *queryRules) hashForID(compared []inbox.QueryParameter, c *requestState) string {
	if q.wholeInID {
		return hashParameters(compared)
	}
	var signed []inbox.QueryParameter
	for _, name := range q.signed {
		// Read it as the signature does, which skips a malformed repetition of the parameter.
		value, ok := c.parameter(name)
		if ok && slices.ContainsFunc(compared, func(p inbox.QueryParameter) bool { return p.Name == name }) {
			signed = append(signed, inbox.QueryParameter{Name: name, Value: value})
		}
	}
	return hashParameters(signed)
}

// hashParameters returns 32 hexadecimal digits, or "" if there are no parameters. The hash doesn't depend on escaping
// or on the order of different names, which senders and proxies change. It is stored, so it must never change.
func hashParameters(parameters []inbox.QueryParameter) string {
	if len(parameters) == 0 {
		return ""
	}
	byName := func(a, b inbox.QueryParameter) int { return cmp.Compare(a.Name, b.Name) }
	h := sha256.New()
	for _, p := range slices.SortedStableFunc(slices.Values(parameters), byName) {
		_, _ = fmt.Fprintf(h, "%d:%s%d:%s", len(p.Name), p.Name, len(p.Value), p.Value)
	}
	return hex.EncodeToString(h.Sum(nil)[:16])
}

// extendID appends a suffix to the item's id.
func (item *Item) extendID(suffix string) {
	if len(item.MessageID)+len(suffix) > inbox.MaxKey {
		h := sha256.New()
		h.Write([]byte(item.MessageID))
		item.MessageID = rawID(h)
		item.Apart = ""
	}
	item.MessageID += suffix
	item.Apart += suffix
	// Earlier releases stored nothing for such a source.
	item.FormerID = ""
	item.FormerIDIsSecret = false
}

// maxRemarkedParameters limits the remarks about one query.
const maxRemarkedParameters = 10

func droppedRemarks(names []string) (remarks []string) {
	for _, name := range names {
		remark := droppedRemark(name)
		if len(remarks) < maxRemarkedParameters && !slices.Contains(remarks, remark) {
			remarks = append(remarks, remark)
		}
	}
	return remarks
}
