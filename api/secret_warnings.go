package api

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// joinWarnings joins warnings into one text. It returns nil if there are none.
func joinWarnings(warnings []*inbox.InvalidError) *string {
	texts := make([]string, len(warnings))
	for i, warning := range warnings {
		texts[i] = warning.Error()
	}
	return some(strings.Join(texts, ". "))
}

// showSourceSecrets lists a source's secrets, each with its name and warning.
func (s *server) showSourceSecrets(source *inbox.Source) []Secret {
	list := showSecrets(source.SecretInfo)
	warnings := s.cfg.Checker.SecretWarnings(source)
	for i := range list {
		list[i].Name = some(s.cfg.Checker.AdditionalSecretName(source, source.SecretInfo[i].Secret))
		at := slices.IndexFunc(warnings, func(w *inbox.InvalidError) bool { return w.Field == secretField(i) })
		if at >= 0 {
			list[i].Warning = &warnings[at].Detail
		}
	}
	return list
}

type strictKey struct{}

// readPreference is middleware that records whether the request has Prefer: handling=strict (RFC 7240, section 4.4). A
// client sends it if it can ask the user to confirm.
func readPreference(next StrictHandlerFunc, _ string) StrictHandlerFunc {
	return func(ctx context.Context, w http.ResponseWriter, r *http.Request, request any) (any, error) {
		if prefersHandling(r, "strict") {
			ctx = context.WithValue(ctx, strictKey{}, true)
		}
		return next(ctx, w, r, request)
	}
}

// prefersHandling reports whether a request has the preference handling with this value (RFC 7240, section 4.4).
func prefersHandling(r *http.Request, wanted string) bool {
	for preference := range strings.SplitSeq(strings.Join(r.Header.Values("Prefer"), ","), ",") {
		preference, _, _ = strings.Cut(preference, ";")
		name, value, _ := strings.Cut(preference, "=")
		if strings.EqualFold(strings.TrimSpace(name), "handling") && strings.Trim(value, " \t\"") == wanted {
			return true
		}
	}
	return false
}

// checkStrictSecrets refuses a strict request if a secret or password in the request has a warning. It doesn't check
// the secrets that the source already has.
func (s *server) checkStrictSecrets(ctx context.Context, source *inbox.Source, secrets []string, access *Access) error {
	if ctx.Value(strictKey{}) == nil {
		return nil
	}
	entered := *source
	entered.Secrets = toSecrets(secrets)
	entered.SecretInfo = nil
	entered.AccessKeys = nil
	if access != nil && access.Password != nil {
		entered.AccessKeys = []inbox.AccessKey{{Username: or(access.Username, ""), Secret: inbox.Secret(*access.Password)}}
	}
	warnings := s.cfg.Checker.SecretWarnings(&entered)
	if len(warnings) == 0 {
		return nil
	}
	refusal := &apiError{kind: ProblemInvalid, confirmable: true}
	for _, warning := range warnings {
		refusal.fields = append(refusal.fields, FieldError{Field: warning.Field, Detail: warning.Detail})
	}
	return refusal
}

// checkStrictSecret is checkStrictSecrets for a request with a single secret, in the field "secret".
func (s *server) checkStrictSecret(ctx context.Context, source *inbox.Source, secret string) error {
	err := s.checkStrictSecrets(ctx, source, []string{secret}, nil)
	if refusal, ok := errors.AsType[*apiError](err); ok {
		refusal.fields[0].Field = "secret"
	}
	return err
}
