package api

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/inbox"
)

// applyHandler creates a handler, or changes it to what the entry says.
func (a *applier) applyHandler(ctx context.Context, path string, in *NewHandler) error {
	if err := checkNewName(scope(ctx).Handler, in.Name, scope(ctx).Handlers); err != nil {
		return err
	}
	a.noteLiterals(path, in.Secrets, in.Credentials, "url", in.URL)
	a.noteAlertURL(path, in)
	object := inbox.Object{Kind: inbox.KindHandler, Name: in.Name}
	a.namesBodyForm[in.Name] = in.BodyForm != nil
	changed := true
	generated := ""
	a.entry.subscribed = in.Sources
	var guessed guesses
	before, err := a.store.Handler(ctx, in.Name)
	if err == nil {
		before, guessed, err = a.guardHandler(ctx, path, before, in)
	}
	if errors.Is(err, inbox.ErrNotFound) {
		generated, err = a.createHandler(ctx, in)
	} else if err == nil {
		changed, err = a.changeHandler(ctx, path, before, in)
	}
	if err != nil {
		return a.withoutRefusedSources(err, in.Sources)
	}
	for _, warning := range requestedHandler(in).OutdatedWarnings() {
		a.note(path, "%s", warning)
	}
	if !changed {
		a.result.Unchanged++
		a.noteFault(path, object, before.MissingSecrets(), before.SecretFault)
		return nil
	}
	after, err := a.store.Handler(ctx, in.Name)
	if err != nil {
		return err
	}
	a.noteFault(path, object, after.MissingSecrets(), after.SecretFault)
	for _, warning := range a.api.pacingWarnings(ctx, after) {
		a.note(path, "%s", warning)
	}
	if before == nil {
		if after.Format == inbox.FormatPagerDuty {
			a.note(path, "%s", urgencyWarning)
		}
		a.noteBatches(path, after)
		is := handlerEntry(after, maskForDiff(nil))
		markURL(is, nil, "url", "", after.SecretURL)
		a.record(object, nil, is.without(handlerDefaults()), generated)
		return nil
	}
	if or(a.in.DryRun, false) {
		guessed.hideSecrets(&after.Secrets, &after.SecretInfo)
		after.Credentials = hideChanged(after.Credentials, before.Credentials)
	}
	mask := maskForDiff(slices.AppendSeq(slices.Clone(before.Secrets), maps.Values(before.Credentials.SecretsByField())))
	was := handlerEntry(before, mask)
	is := handlerEntry(after, mask)
	markURL(was, nil, "url", "", before.SecretURL)
	markURL(is, was, "url", before.SecretURL, after.SecretURL)
	markURL(is, was, "signed_url", before.SecretSignedURL, after.SecretSignedURL)
	a.record(object, was, is, "")
	return nil
}

// withoutRefusedSources drops the complaints about sources that are absent only because their own entries were refused.
func (a *applier) withoutRefusedSources(err error, sources []string) error {
	refusal, ok := errors.AsType[*apiError](err)
	if !ok || refusal.fields == nil || len(a.refusals) == 0 {
		return err
	}
	for i, name := range sources {
		if a.declared[inbox.Object{Kind: inbox.KindSource, Name: name}] != "" {
			refusal.fields = slices.DeleteFunc(refusal.fields, func(f FieldError) bool {
				return f.Field == fmt.Sprintf("sources[%d]", i)
			})
		}
	}
	if len(refusal.fields) == 0 {
		return nil // the source's refusal rolls the transaction back
	}
	return refusal
}

// createHandler returns the signing secret if it generated one.
func (a *applier) createHandler(ctx context.Context, entry *NewHandler) (generated string, err error) {
	in := *entry
	signing := a.takeSecrets(ctx, &in)
	if slices.Contains(in.Secrets, storedSecret) {
		generated = newSigningSecret()
		in.Secrets = withStored(in.Secrets, []inbox.Secret{inbox.Secret(generated)})
	}
	if in.Credentials, err = credentialsChange(in.Credentials, nil); err != nil {
		return "", err
	}
	h, err := a.api.newHandler(ctx, &in)
	if err != nil {
		return "", err
	}
	a.takeOver(h, &in)
	h.Secrets = signing
	if in.Secrets == nil && h.Secrets == nil {
		generated = newSigningSecret()
		h.Secrets = []inbox.Secret{inbox.Secret(generated)}
	}
	_, err = a.api.storeHandler(ctx, h, &in) // it has passed its warnings on
	return generated, err
}

// changeHandler reports whether the entry differs from the stored handler.
func (a *applier) changeHandler(ctx context.Context, path string, stored *inbox.Handler, in *NewHandler) (bool, error) {
	fresh, err := a.api.newHandler(ctx, in)
	if err != nil {
		return false, err
	}
	wanted := new(*fresh)
	wanted.Paused = or(in.Paused, stored.Paused) // a restart with --apply must not undo a pause during an incident
	if in.Paused == nil && stored.Paused {
		a.note(path, "The handler %s stays paused. Write paused: false to resume it.", in.Name)
	}
	if in.Credentials == nil && !stored.Credentials.Empty() {
		a.note(path, "The handler %s keeps its credentials. Write credentials: {} to remove them.", in.Name)
	}
	defaults.KeepHandler(wanted, stored, namedIn(in))
	object := inbox.Object{Kind: inbox.KindHandler, Name: in.Name}
	a.noteKept(path, object, "check_answer", wanted.CheckAnswer, fresh.CheckAnswer)
	if !ignoresBodyForm(wanted) && wanted.Transform == "" {
		a.noteKept(path, object, "body_form", wanted.BodyForm, fresh.BodyForm)
	}
	if err := validation.Dependent(wanted); err != nil {
		return false, orInvalid(err) // the change names only what differs, so ChangeHandler would drop the setting
	}
	if !urlChanged(wanted.URL, stored.URL, stored.SecretURL) || keepsAlertURL(wanted, stored) {
		wanted.URL = stored.URL
	}
	if wanted.SignedURL == stored.WholeSignedURL() {
		wanted.SignedURL = stored.SignedURL
	}
	var change HandlerChange
	differs, err := changeOf(
		settingsEntry(inbox.HandlerSettings(stored)), settingsEntry(inbox.HandlerSettings(wanted)), in, &change)
	if err != nil {
		return false, err
	}
	change.MaxConcurrency = &wanted.MaxConcurrency // a change that omits it may turn it off
	if change.Credentials, err = credentialsChange(in.Credentials, stored.Credentials); err != nil {
		return false, err
	}
	differs = differs || change.Credentials != nil
	if change.Credentials == nil && wanted.URL != stored.URL {
		change.Credentials = repeatedCredentials(in.Credentials, stored.Credentials)
	}
	secrets, _ := secretsChange(in.Secrets, stored.SecretInfo)
	if secrets != nil {
		if err := a.setSigningSecrets(ctx, in, secrets); err != nil {
			return true, err
		}
	}
	if differs {
		_, err = a.api.ChangeHandler(ctx, ChangeHandlerRequestObject{Name: in.Name, Body: &change})
	}
	return differs || secrets != nil, err
}

// setSigningSecrets replaces a handler's signing secrets with the entry's, in which *** was expanded.
func (a *applier) setSigningSecrets(ctx context.Context, in *NewHandler, secrets []string) error {
	if err := a.api.checkNewSecrets(ctx, in.Secrets); err != nil {
		return err
	}
	_, err := a.api.changeHandlerSecrets(ctx, a.api.author(ctx), inbox.HandlerSecretRotate, in.Name,
		func(h *inbox.Handler, _ time.Time) error {
			h.Secrets = toSecrets(secrets)
			for i := range h.SecretInfo {
				h.SecretInfo[i].NotAfter = time.Time{} // a secret that is listed doesn't expire
			}
			return nil
		})
	return err
}
