package bench

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// setUp says which settings the source and the handler of a run have.
type setUp int

const (
	bareSetUp    setUp = iota // no safeguard; each release can run that
	defaultSetUp              // those of sources create and handlers create
	connectSetUp              // the defaults, and what inboxd connect adds
)

// registered returns the source and the handler of a run. variant is the default one of the measured build, or "".
func (k e2eKind) registered(catalog *providers.Catalog, variant string) (*inbox.Source, *inbox.Handler) {
	source := &inbox.Source{Name: "bench", Provider: "stripe", Settings: []byte("{}"), LookupKeys: []string{}}
	h := defaults.NewHandler("bench")
	h.URL = "http://127.0.0.1/" // only its kind counts
	h.Sources = []string{source.Name}
	if k.setUp != bareSetUp {
		source.Variant = variant
		defaults.Source(catalog, source, false)
		source.LookupKeys = catalog.SheetLookupKeys(source) // see writeBareSheet
		h.AsProvider = k.setUp == connectSetUp
		defaults.Handler(catalog, h, []*inbox.Source{source}, nil)
		h.Ordering = inbox.OrderingKey // the same for this source, and each release reads it
		return source, h
	}

	source.Variant = "v1"
	if k.lookupKeys {
		source.LookupKeys = e2eLookupKeys
	}
	h.Ordering = inbox.OrderingNone
	if k.ordered {
		h.Ordering = inbox.OrderingKey
	}
	h.WhenParked = inbox.WhenParkedBlock
	h.PassRejected = false
	h.KeepAnswers = false
	h.Breaker.Failures = 0
	return source, h
}

// arrangeSettings writes each setting that depends on the run, so that no build's own defaults count.
func arrangeSettings(ctx context.Context, subject e2eSubject, kind e2eKind) error {
	catalog, err := providers.Embedded()
	if err != nil {
		return err
	}
	variant, err := recommendedVariant(ctx, subject.program)
	if err != nil {
		return err
	}

	source, h := kind.registered(catalog, variant)
	batch := &pgx.Batch{}
	batch.Queue(`
UPDATE source SET variant = $1, tenant_key = $2, settings = $3, lookup_keys = $4 WHERE name = 'bench'`,
		source.Variant, source.TenantKey, source.Settings, source.LookupKeys)
	batch.Queue(`
UPDATE handler SET ordering = $1, when_parked = $2, pass_rejected = $3, pass_after = $4, breaker_failures = $5,
                   keep_answers = $6, as_provider = $7, check_answer = $8
WHERE name = 'bench'`,
		h.Ordering, h.WhenParked, h.PassRejected, h.PassAfter, h.Breaker.Failures, h.KeepAnswers, h.AsProvider,
		h.CheckAnswer)
	batch.Queue(`TRUNCATE lookup_value, lookup_indexing`) // no message is stored yet
	if err := subject.conn.SendBatch(ctx, batch).Close(); err != nil {
		return fmt.Errorf("arrange the settings: %w", err)
	}
	return nil
}

// recommendedVariant returns another build's newest variant of Stripe, because that build may not
// know this one's. For this program, it returns "".
func recommendedVariant(ctx context.Context, program string) (string, error) {
	if program == "" {
		return "", nil
	}
	var stripe providers.Provider
	shown, err := otherBuild(ctx, program, "providers", "show", "stripe", "--json").Output()
	if err == nil {
		err = json.Unmarshal(shown, &stripe)
	}
	if err != nil {
		return "", fmt.Errorf("ask %s for its variants of Stripe: %w", program, err)
	}
	v, _ := stripe.Variant("")
	for v.ReplacedBy != "" {
		v, _ = stripe.Variant(v.ReplacedBy)
	}
	return v.Name, nil
}
