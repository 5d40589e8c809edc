package api

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// eventFacts describes the event list of a source's provider. It returns nil if the source can't have a gap check.
func (s *server) eventFacts(source *inbox.Source) *providers.EventFacts {
	if !source.TakesRequests() {
		return nil
	}
	if p, ok := s.cfg.Catalog.Provider(source.Provider); ok {
		return p.Events
	}
	return nil
}

// setAPIKey applies a request's api_key to a source whose other settings have been applied and checked. before is nil
// for a new source.
//
// A stored key is bound to its provider and config. Otherwise a caller that doesn't know the key could have
// it sent to another host, or use it to read other data. The check compares APIKeyFor again before it sends the key.
func (s *server) setAPIKey(ctx context.Context, before, source *inbox.Source, given *string) error {
	const again = "must be given again, or removed, because this request changes where the key is sent or what it reads"
	switch {
	case given != nil && *given == "":
		source.APIKey = ""
		source.APIKeyFor = ""
		return nil
	case given != nil:
		return s.enterAPIKey(ctx, source, *given)
	case source.APIKey == "" || isMissing(source.APIKey):
		return nil
	case before.Provider != source.Provider, !source.TakesRequests(), !maps.Equal(before.APIConfig, source.APIConfig),
		!reflect.DeepEqual(settingsConfig(before), settingsConfig(source)): // it has the defaults of api_config
		return invalid("api_key", again)
	}
	return nil
}

// settingsConfig returns config from a source's settings. It ignores malformed settings, which the Checker refuses.
func settingsConfig(source *inbox.Source) map[string]any {
	var settings struct {
		Config map[string]any `json:"config"`
	}
	_ = json.Unmarshal(source.Settings, &settings)
	return settings.Config
}

func (s *server) enterAPIKey(ctx context.Context, source *inbox.Source, text string) error {
	if err := s.checkNewSecret(ctx, "api_key", text); err != nil {
		return err
	}
	switch {
	case !source.TakesRequests():
		return invalid("api_key", "applies only to sources that accept HTTP requests")
	case s.eventFacts(source) == nil:
		return invalid("api_key", "is used only to read a provider's event list, and the sheet of "+source.Provider+
			" describes none")
	case text == storedSecret:
		return invalid("api_key", "is masked; omit the field to keep the stored key")
	}
	source.APIKey = inbox.Secret(text)
	source.APIKeyFor = ""
	if isMissing(source.APIKey) {
		return nil
	}
	host, err := s.cfg.Gaps.Host(source)
	if err != nil {
		return orInvalid(withAPIFields(err))
	}
	source.APIKeyFor = inbox.APIKeyTarget(source.Provider, host)
	return nil
}

// withAPIFields renames the fields of providers.EventAccess in an error to those of the API.
func withAPIFields(err error) error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		var all []error
		for _, one := range joined.Unwrap() {
			all = append(all, withAPIFields(one))
		}
		return errors.Join(all...)
	}
	wrong, ok := errors.AsType[*inbox.InvalidError](err)
	if ok && (wrong.Field == "key" || wrong.Field == "config" || strings.HasPrefix(wrong.Field, "config.")) {
		return &inbox.InvalidError{Field: "api_" + wrong.Field, Detail: wrong.Detail}
	}
	return err
}

// apiKeyChange returns the api_key that an applied entry asks for, or nil if the stored key stays. differs is false if
// the entry repeats the stored key, which allows it to change what the key is bound to. A token that may not set
// references can only keep one.
func (s *server) apiKeyChange(ctx context.Context, given *string, stored inbox.Secret) (key *string, differs bool) {
	switch {
	case given == nil, *given == storedSecret && stored != "":
		return nil, false
	case *given == stored.Reveal() && s.checkReference(ctx, stored) != nil:
		return nil, false
	case *given == storedSecret:
		return new(inbox.MissingSecret.Reveal()), true
	}
	return given, *given != stored.Reveal()
}

// noteAPIKey reports an API key that still has to be entered.
func (a *applier) noteAPIKey(path string, source *inbox.Source) {
	if isMissing(source.APIKey) {
		a.note(path+".api_key", "has not been entered yet, so the gap check can't run. Run: inboxd sources change %s "+
			"--api-key-file FILE", source.Name)
	}
}
