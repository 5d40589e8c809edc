// Package asprovider turns a stored message into the request that its provider would send now. An app that verifies
// the provider's signature itself then accepts retries and replays, and needs no change to run behind inboxd.
// For a handler without as_provider, it renews only the time of an old signature.
package asprovider

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/subpath"
	"github.com/inboxd/inboxd/providers"
)

// Sheets is what the package needs of the providers' sheets.
type Sheets interface {
	ResignScheme(*inbox.Source) (providers.ResignScheme, error)
	Resigner(*inbox.Source) (providers.Resigner, error)
}

// Builder builds providers' requests. It is safe for concurrent use.
type Builder struct {
	Sheets    Sheets
	Snapshot  func() *inbox.Snapshot
	Clock     func() time.Time
	PublicURL string // the server's; "" if it is unknown
	// MaySend reports whether handlers may get the value of a reference. Without this limit, an admin could read any
	// file of the instance. Nil allows none.
	MaySend func(reference string) bool
	// Backlogs lets handlers finish the deliveries of sources that they have lost. If it is nil, those aren't signed.
	Backlogs *Backlogs

	mu       sync.Mutex
	snapshot *inbox.Snapshot              // to which signers belong; guarded by mu
	signers  map[int64]providers.Resigner // by source id; guarded by mu
}

// Attempt is one request to an app.
type Attempt struct {
	// Handler is nil if an admin of the message's source asks for the request. A password or token is masked then.
	Handler   *inbox.Handler
	URL       *url.URL // where the request goes
	Host      string   // its Host header; "" means that of URL
	SignedURL string   // the URL that the app expects in the signature, without a query; "" means URL
	// Header has the headers that a handler without as_provider would get. They are changed in place.
	Header http.Header
	Retry  int // the number of failed attempts

	withheld string // why a lost source's backlog gets no password or token, or ""
}

// Request is what the provider would send.
type Request struct {
	providers.ResignRequest
	// Signatures were made with the source's secret. Only the app and admins of the source may see them.
	Signatures []string
	// Unsigned says why the request has no new signature although the app may need one, or is "".
	Unsigned string
	// Withheld is true if that is a password which the app has had before, and so probably expects.
	Withheld bool

	path string // the message's
}

// Target returns the app's URL with the path and the query of the request.
func (r *Request) Target(app url.URL) *url.URL {
	subpath.Append(&app, r.path)
	app.RawQuery = r.Query
	return &app
}

// Build returns the request for a message. Its error contains no secret and no part of the message.
func (b *Builder) Build(sourceID int64, m *inbox.Message, a Attempt) (*Request, error) {
	return b.buildFrom(b.Snapshot(), sourceID, m, a)
}

func (b *Builder) buildFrom(snapshot *inbox.Snapshot, sourceID int64, m *inbox.Message, a Attempt) (*Request, error) {
	source := snapshot.SourceByID(sourceID)
	signer, err := b.signer(snapshot, source)
	if err != nil {
		return nil, err
	}
	return b.build(source, signer, m, a)
}

// BuildDelivery is like Build, for a claimed delivery. It also signs the backlog of a source that the handler has lost.
func (b *Builder) BuildDelivery(ctx context.Context, c inbox.Claim, m *inbox.Message, a Attempt) (*Request, error) {
	snapshot := b.Snapshot()
	source := snapshot.SourceByID(c.SourceID)
	// The attempt may have an older handler than the snapshot from which the secrets come.
	if now := snapshot.Handler(a.Handler.ID); now != nil && source != nil && !now.SubscribesTo(source.Name) {
		unsubscribed := *a.Handler
		unsubscribed.Sources = nil
		a.Handler = &unsubscribed
	}
	if b.Backlogs == nil || (source != nil && a.Handler.SubscribesTo(source.Name)) {
		return b.buildFrom(snapshot, c.SourceID, m, a)
	}
	lost, err := b.Backlogs.lossOf(ctx, a.Handler, c)
	if err != nil {
		return nil, err
	}
	if lost == nil {
		return b.buildFrom(snapshot, c.SourceID, m, a)
	}
	source = lost.source
	if lost.getsSecret && b.SendsSecret(source) {
		source, a.withheld = lost.formerPasswords(a.Handler, m)
	}
	signer, err := b.signer(nil, source)
	if err != nil {
		return nil, err
	}
	a.Handler = lost.subscribed(*a.Handler)
	return b.build(source, signer, m, a)
}

func (b *Builder) build(
	source *inbox.Source, signer providers.Resigner, m *inbox.Message, a Attempt,
) (*Request, error) {
	path, ok := subpath.Clean(m.Headers.Path()) // again, because the message may be from an archive's file
	if !ok {
		return nil, errors.New("the message's path must have " + subpath.Rule)
	}
	var err error
	r := &Request{
		path: path,
		URL:  a.signedURL(), Query: appendQuery(a.URL.RawQuery, m.Headers.Query()), Header: a.Header, Body: m.Body,
	}
	if signer == nil {
		restoreHeaders(r.Header, nil)
		if source == nil && m.Headers.SecretID() != "" {
			r.Unsigned = "its source was deleted"
		}
		return r, nil
	}
	restoreHeaders(r.Header, signer.Headers(&r.ResignRequest))
	r.Body = signer.Batch(r.Body, m.Headers.Envelope())

	r.Withheld = a.withheld != ""
	host, _ := m.Headers.Fetched()
	kind := signer.Scheme().Kind
	r.Unsigned = cmp.Or(a.withheld, b.whyWithheld(a.Handler, source, kind))
	switch {
	case r.Unsigned != "" && a.Handler != nil:
	case kind != providers.SchemeSharedSecret && kind != providers.SchemePlainSecret:
		r.Unsigned = whyUnsigned[kind]
	case a.Handler != nil && !a.Handler.SubscribesTo(source.Name):
		// The handler's URL may have been set by somebody who is no admin of this source.
		r.Unsigned = "the handler doesn't subscribe to the source " + source.Name
	default:
		err = b.sign(signer, r, a, providers.OriginalRequest{
			URL:      source.URL(b.PublicURL, inbox.SourcePath(source.Name), m.Headers.Query()),
			SecretID: m.Headers.SecretID(), IsItem: m.Headers.Envelope() != "", Trusted: host != "",
		})
	}
	if errors.Is(err, providers.ErrUnverified) {
		r.Unsigned = err.Error()
		err = nil
	}
	return r, err
}

func (b *Builder) sign(
	signer providers.Resigner, r *Request, a Attempt, original providers.OriginalRequest,
) (err error) {
	original.Mask = a.Handler == nil
	r.Signatures, err = signer.Sign(&r.ResignRequest, original, a.Retry, b.Clock())
	if signer.Scheme().Kind == providers.SchemePlainSecret {
		r.Query = appendQuery(a.URL.RawQuery, r.Query) // a token in the handler's own URL wins
		if original.Mask {
			r.Query = strings.ReplaceAll(r.Query, "=%2A%2A%2A", "=***")
		}
	}
	return err
}

var whyUnsigned = map[providers.SchemeKind]string{
	providers.SchemePrivateKey: "only the provider has the private key",
	providers.SchemeToken:      "only the provider can issue its tokens",
}

// signer returns the signer of a source, or nil if the source is nil or gets no webhooks. snapshot is nil if the source
// is from none.
func (b *Builder) signer(snapshot *inbox.Snapshot, source *inbox.Source) (providers.Resigner, error) {
	if source == nil || !source.TakesRequests() {
		return nil, nil
	}
	if source.SecretFault != "" {
		return nil, fmt.Errorf("this instance can't use the secrets of the source %s: %s", source.Name, source.SecretFault)
	}
	if snapshot == nil {
		return b.newSigner(source)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.snapshot != snapshot {
		b.snapshot = snapshot
		b.signers = make(map[int64]providers.Resigner)
	}
	if b.signers[source.ID] == nil {
		signer, err := b.newSigner(source)
		if err != nil {
			return nil, err
		}
		b.signers[source.ID] = signer
	}
	return b.signers[source.ID], nil
}

func (b *Builder) newSigner(source *inbox.Source) (providers.Resigner, error) {
	signer, err := b.Sheets.Resigner(source)
	if err != nil {
		return nil, fmt.Errorf("this instance can't use the source %s: %w", source.Name, err)
	}
	return signer, nil
}

func (a *Attempt) signedURL() string {
	return cmp.Or(a.SignedURL, a.URL.Scheme+"://"+cmp.Or(a.Host, a.URL.Host)+cmp.Or(a.URL.EscapedPath(), "/"))
}

// appendQuery appends the provider's parameters to those of the handler's URL. It omits the names that this URL has,
// because a query is rarely signed, and must not replace a value such as the app's own token.
func appendQuery(own, sent string) string {
	if own == "" || sent == "" {
		return own + sent
	}
	taken, _ := url.ParseQuery(own) // it returns the parameters that it can read
	added := slices.DeleteFunc(strings.Split(sent, "&"), func(parameter string) bool {
		name, _, _ := strings.Cut(parameter, "=")
		name, _ = url.QueryUnescape(name)
		return taken.Has(name) || slices.Contains(strings.Split(own, "&"), parameter)
	})
	return strings.Join(append([]string{own}, added...), "&")
}
