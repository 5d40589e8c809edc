package validation

import (
	"cmp"
	"errors"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Source refuses a source that can't be used, apart from the secrets that are entered later.
func Source(catalog *providers.Catalog, checker Checker, source *inbox.Source) error {
	if field := requestOnlyField(source); field != "" && !source.TakesRequests() {
		return invalid(field, "applies only to sources that accept HTTP requests; this source reads its "+
			string(source.Kind()))
	}
	if err := checkQueue(checker, source); err != nil {
		return err
	}
	if err := checkEnteredParts(checker, source); err != nil {
		return err
	}
	if scheme, _ := catalog.ResignScheme(source); source.KeepPath && scheme.CoversPath {
		return invalid("keep_path", "can't be set for "+source.Provider+", because its signature covers the URL")
	}
	if err := checkTenantKey(catalog, source); err != nil {
		return err
	}
	_, err := catalog.LookupKeys(source)
	return err
}

// SourceChange refuses what a source may only keep, and not get. before is empty for a new source.
func SourceChange(before, after *inbox.Source) error {
	return cmp.Or(
		checkTokenChange(before, after), checkNewTypes("gap_types", before.GapTypes, after.GapTypes),
		checkNewTypes("ignore_unrouted", before.IgnoreUnrouted, after.IgnoreUnrouted),
	)
}

// BecomesOpen reports whether a change lets anybody feed a source, so that it must say which path token it wants. An
// open URL was chosen for one provider, and a mock's says nothing about real events. before is empty for a new source.
func BecomesOpen(catalog *providers.Catalog, before, after *inbox.Source) bool {
	if !defaults.NeedsPathToken(catalog, after) {
		return false
	}
	endsMock := providers.AreMockSecrets(before.Secrets) && !providers.AreMockSecrets(after.Secrets)
	return endsMock || before.Provider != after.Provider || !defaults.NeedsPathToken(catalog, before)
}

// requestOnlyField returns the name of a field that is set and applies only to HTTP requests, or "" if there is none.
func requestOnlyField(s *inbox.Source) string {
	switch {
	case len(s.Networks)+len(s.AccessKeys) > 0:
		return "access"
	case s.RateLimit > 0:
		return "rate_limit"
	case s.RateBurst > 0:
		return "rate_burst"
	case s.AnswerDeadline > 0:
		return "answer_deadline"
	case s.PublicURL != "":
		return "public_url"
	case s.KeepPath:
		return "keep_path"
	}
	return ""
}

func checkQueue(checker Checker, source *inbox.Source) error {
	if advice := PastedQueueAdvice(source.Queue); advice != "" {
		return invalid("queue", advice)
	}
	if err := URL(checker, "queue", source.Queue); err != nil {
		return err
	}
	if source.Provider == inbox.ProviderOutbox && source.Queue != "" {
		return invalid("queue", "can't be set on an outbox source; register a separate source for the queue")
	}
	if source.Kind() != inbox.SourceQueue && !source.Credentials.Empty() {
		return invalid("credentials", "are used only to connect to a queue, and this source has no queue")
	}
	return nil
}

// checkTenantKey reads a tenant key like a lookup key, which can use the same places.
func checkTenantKey(catalog *providers.Catalog, source *inbox.Source) error {
	if source.TenantKey == "" {
		return nil
	}
	_, err := catalog.KeyReader(source, []string{source.TenantKey})
	if wrong, ok := errors.AsType[*inbox.InvalidError](err); ok {
		return invalid("tenant_key", wrong.Detail)
	}
	return err
}

// checkTokenChange refuses a change after which the first segment of an open payment's URL would have another meaning.
func checkTokenChange(before, after *inbox.Source) error {
	had := before.PathToken() != ""
	has := after.PathToken() != ""
	switch {
	case after.KeepPath && had && !has:
		return invalid("access.path_token", "can't be removed while further paths are kept, because open payments keep "+
			"their URLs, and the token would become a part of their paths. Replace it, or create another source")
	case after.KeepPath && before.KeepPath && has && !had:
		return invalid("access.path_token", "can't be added while further paths are kept, because open payments keep "+
			"their URLs, which would get 404. Create another source with a token for new payments")
	}
	return nil
}
