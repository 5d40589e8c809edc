package api

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// checkSourceKind refuses an outbox or queue source if the token is limited. The source's URL could point to any
// database or broker that trusts the instance.
func checkSourceKind(ctx context.Context, source *inbox.Source) error {
	if source.TakesRequests() || scope(ctx).Everything() {
		return nil
	}
	what := "with the provider " + source.Provider
	if source.Kind() == inbox.SourceQueue {
		what = "that reads a queue"
	}
	return forbidden("A source " + what + " needs a token for all sources and handlers, but this token is limited to " +
		"some of them.")
}

// checkSecretUse refuses a change that would let the caller read one of the source's stored secrets. before is nil for
// a new source. given is true if the request contains the secrets.
func (s *server) checkSecretUse(ctx context.Context, before, after *inbox.Source, given bool) error {
	moved := before == nil || before.Provider != after.Provider ||
		(before.Variant != after.Variant && s.variantOf(before).Name != s.variantOf(after).Name)
	if !moved && bytes.Equal(before.Settings, after.Settings) {
		return nil
	}
	if err := s.checkSecretPlaces(before, after); err != nil {
		return orInvalid(err)
	}
	if before == nil || given || len(after.Secrets) == 0 {
		return nil
	}
	switch {
	case (before.Provider == inbox.ProviderOutbox) != (after.Provider == inbox.ProviderOutbox):
		return invalid("secrets", "must be given again, because the secret of an outbox is the URL of its database")
	case s.cfg.Catalog.ExposesSecrets(before, after):
		return invalid("secrets", "must be given again, because after this change requests would contain them in plain text")
	case scope(ctx).Everything() || !slices.ContainsFunc(after.Secrets, inbox.Secret.Reference):
		return nil
	case moved || s.cfg.Catalog.SignsOtherText(before, after):
		// The caller could otherwise use test events to sign any text with one of the instance's secrets.
		return invalid("secrets", "must be given again: they refer to a variable or file of the instance, and this "+
			"request changes the provider, the variant or the text that test events sign")
	}
	return nil
}

// checkSecretPlaces refuses settings that read a place with a secret. An earlier release stored such settings, so one
// that stays exactly as it is passes. A changed one doesn't, because a new condition could reveal the secret.
func (s *server) checkSecretPlaces(before, after *inbox.Source) error {
	err := s.cfg.Catalog.CheckSecretPlaces(after)
	if err == nil || before == nil {
		return err
	}
	was, _ := fromJSON(before.Settings).(map[string]any)
	is, _ := fromJSON(after.Settings).(map[string]any)
	changed := map[string]bool{}
	stored := map[string]bool{}
	for _, settings := range []map[string]any{was, is} {
		for name := range settings {
			changed[name] = !reflect.DeepEqual(was[name], is[name])
		}
	}
	for _, old := range unjoin(s.cfg.Catalog.CheckSecretPlaces(before)) {
		stored[old.Error()] = true
	}
	return errors.Join(slices.DeleteFunc(unjoin(err), func(err error) bool {
		wrong, ok := errors.AsType[*inbox.InvalidError](err)
		return ok && !changed[strings.TrimPrefix(wrong.Field, "settings.")] && !changed["items"] && !changed["config"] &&
			stored[err.Error()]
	})...)
}

// unjoin returns the errors of errors.Join.
func unjoin(err error) []error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		return slices.Clone(joined.Unwrap())
	}
	return slices.DeleteFunc([]error{err}, func(err error) bool { return err == nil })
}

// is reports whether err is the same problem as e, which may be nil.
func (e *apiError) is(err error) bool {
	other, ok := errors.AsType[*apiError](err)
	return e != nil && ok && e.kind == other.kind && e.detail == other.detail && slices.Equal(e.fields, other.fields)
}
