package api

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
)

// applySource creates a source, or changes it to what the entry says.
func (a *applier) applySource(ctx context.Context, path string, in *NewSource) error {
	if err := checkNewName(scope(ctx).Source, in.Name, scope(ctx).Sources); err != nil {
		return err
	}
	a.noteLiterals(path, in.Secrets, in.Credentials, "queue", or(in.Queue, ""))
	a.noteLiteral(path+".api_key", or(in.APIKey, ""))
	if access := in.Access; access != nil {
		a.noteLiteral(path+".access.path_token", or(access.PathToken, ""))
		a.noteLiteral(path+".access.password", or(access.Password, ""))
	}
	object := inbox.Object{Kind: inbox.KindSource, Name: in.Name}
	a.namesVariant[in.Name] = or(in.Variant, "") != ""
	changed := true
	var guessed guesses
	var stored inbox.Source // without the decoys of a dry run
	before, err := a.store.Source(ctx, in.Name)
	if err == nil {
		stored = *before
		stored.Secrets = slices.Clone(before.Secrets)
		if kafkagroup.Missing(before.Queue) && or(in.Queue, "") == kafkagroup.Named(before.Queue) {
			in.Queue = new(before.Queue) // an export names the group that the source already has
		}
		before, guessed, err = a.guardSource(ctx, path, before, in)
	}
	if errors.Is(err, inbox.ErrNotFound) {
		err = a.createSource(ctx, in)
	} else if err == nil {
		changed, err = a.changeSource(ctx, path, before, in)
	}
	if err != nil {
		return err
	}
	if !changed {
		a.result.Unchanged++
		a.noteFault(path, object, before.MissingSecrets(), before.SecretFault)
		a.noteAPIKey(path, before)
		return nil
	}
	after, err := a.store.Source(ctx, in.Name)
	if err != nil {
		return err
	}
	if before != nil {
		if err := a.checkOpenEntry(&stored, after, in); err != nil {
			return err
		}
	}
	a.noteFault(path, object, after.MissingSecrets(), after.SecretFault)
	a.noteAPIKey(path, after)
	for _, warning := range a.api.cfg.Checker.SecretWarnings(after) {
		a.note(path+"."+warning.Field, "%s", warning.Detail)
	}
	for _, warning := range a.api.lossWarnings(after) {
		a.note(path, "%s", warning)
	}
	if before == nil {
		is := a.api.sourceEntry(after, maskForDiff(nil))
		markURL(is, nil, "queue", "", after.SecretQueue)
		a.record(object, nil, is.without(sourceDefaults()), "")
		return nil
	}
	if or(a.in.DryRun, false) {
		guessed.hideKeys(after)
		after.Credentials = hideChanged(after.Credentials, before.Credentials)
	}
	known := slices.AppendSeq([]inbox.Secret{before.PathToken()}, maps.Values(before.Credentials.SecretsByField()))
	_, password := before.BasicAuth()
	mask := maskForDiff(append(slices.Concat(known, before.Secrets), password, before.APIKey))
	was := a.api.sourceEntry(before, mask)
	is := a.api.sourceEntry(after, mask)
	markURL(was, nil, "queue", "", before.SecretQueue)
	markURL(is, was, "queue", before.SecretQueue, after.SecretQueue)
	a.record(object, was, is, "")
	return nil
}

func (a *applier) createSource(ctx context.Context, entry *NewSource) (err error) {
	in := *entry
	in.Secrets = withStored(in.Secrets, []inbox.Secret{inbox.MissingSecret})
	in.APIKey, _ = a.api.apiKeyChange(ctx, in.APIKey, "")
	if in.Access, err = a.accessChange(in.Access, &inbox.Source{}); err != nil {
		return err
	}
	if in.Credentials, err = credentialsChange(in.Credentials, nil); err != nil {
		return err
	}

	source := a.newSource(&in)
	err = a.api.completeSource(ctx, source, &in)
	if refusal, ok := errors.AsType[*apiError](err); ok && in.Secrets == nil {
		for i, f := range refusal.fields {
			if f.Field == "secrets" {
				refusal.fields[i].Detail += `. Write secrets: [env:NAME], or secrets: ["***"] to enter it later`
			}
		}
	}
	err = cmp.Or(err, a.checkOpenEntry(&inbox.Source{}, source, entry), orInvalid(validation.NamedGroup(source, "")))
	if err != nil {
		return err
	}

	if err := a.store.CreateSource(ctx, a.api.author(ctx), source); err != nil {
		return orNameTaken(err, "source", in.Name)
	}
	a.api.sqsSourceWarnings(ctx, source)
	return nil
}

// wantedSource returns the settings that an entry asks for. An omitted setting has its default, except as noted.
func (a *applier) wantedSource(path string, stored *inbox.Source, in *NewSource) (_ *inbox.Source, err error) {
	wanted := newSource(in.Name)
	wanted.Enabled = stored.Enabled // a restart with --apply must not undo what an operator did during an incident
	if in.Enabled == nil && !stored.Enabled {
		a.note(path, "The source %s stays disabled. Write enabled: true to enable it.", in.Name)
	}
	if in.KeepPath == nil && stored.KeepPath { // an older file must not end the URLs of open payments
		wanted.KeepPath = true
		a.note(path, "The source %s still has keep_path. Write keep_path: false to turn it off.", in.Name)
	}
	if or(in.Mock, false) {
		if len(in.Secrets) > 0 { // the same file would fail on an empty installation
			return nil, mockWithSecrets()
		}
		// These were generated with the mock.
		wanted.Settings = stored.Settings
		wanted.PublicURL = stored.PublicURL
	}
	applySettings(inbox.SourceSettings(wanted), in)
	if !urlChanged(wanted.Queue, stored.Queue, stored.SecretQueue) {
		wanted.Queue = stored.Queue
	}
	sameProvider := wanted.Provider == stored.Provider
	if sameProvider && wanted.Variant == "" && a.api.defaultVariant(stored.Provider) != "" {
		wanted.Variant = stored.Variant // today's default would change the source's message ids
	} else {
		a.api.setDefaultVariant(wanted)
	}
	if name := a.api.variantOf(stored).Name; sameProvider && name != "" && name == a.api.variantOf(wanted).Name {
		wanted.Variant = stored.Variant
	}
	defaults.ChangedSource(a.api.cfg.Catalog, stored, wanted, in.TenantKey != nil, in.Settings != nil)
	a.noteKeptOfSheet(path, wanted, in)
	connect.ExpandConfig(a.api.cfg.Catalog, wanted) // or the entry would differ each time
	// A forgotten line must not delete messages.
	if wanted.Retention, err = stored.Retention.Change(in.MessageDays, in.OutcomeDays, in.KeyDays); err != nil {
		return nil, orInvalid(err)
	}
	if r, _ := inbox.DefaultRetention.Change(in.MessageDays, in.OutcomeDays, in.KeyDays); r != wanted.Retention {
		a.note(path, "The source %s keeps message_days: %d, outcome_days: %d and key_days: %d. Write all three to "+
			"change them.", in.Name, wanted.Retention.MessageDays, wanted.Retention.OutcomeDays, wanted.Retention.KeyDays)
	}
	return wanted, nil
}

// noteKeptOfSheet reports each setting that stays because the entry omits it, and that a new source wouldn't get.
// They decide the ids and keys of messages, so neither value can be chosen in silence.
func (a *applier) noteKeptOfSheet(path string, kept *inbox.Source, in *NewSource) {
	catalog := a.api.cfg.Catalog
	object := inbox.Object{Kind: inbox.KindSource, Name: in.Name}
	if or(in.Variant, "") == "" {
		fresh := &inbox.Source{Provider: kept.Provider, Variant: catalog.DefaultVariant(kept.Provider)}
		a.noteKept(path, object, "variant", a.api.variantOf(kept).Name, a.api.variantOf(fresh).Name)
	}

	sheet := defaults.OfSheet(catalog, kept)
	if in.TenantKey == nil {
		a.noteKept(path, object, "tenant_key", kept.TenantKey, sheet.TenantKey)
	}
	if or(in.Mock, false) {
		return // it keeps all its settings
	}
	members := sheet.KeptMembers(defaults.ExplicitSettings(catalog, kept), or(in.Settings, nil))
	for _, name := range slices.Sorted(maps.Keys(members)) {
		a.noteKept(path, object, "settings", entry{{name, members[name]}}, entry{{name, sheet.Settings[name]}})
	}
}

// changeSource reports whether the entry differs from the stored source.
func (a *applier) changeSource(ctx context.Context, path string, stored *inbox.Source, in *NewSource) (bool, error) {
	wanted, err := a.wantedSource(path, stored, in)
	if err != nil {
		return false, err
	}
	var change SourceChange
	differs, err := changeOf(
		settingsEntry(inbox.SourceSettings(stored)), settingsEntry(inbox.SourceSettings(wanted)), in, &change)
	if err != nil {
		return false, err
	}
	change.Variant = nil
	if wanted.Provider != stored.Provider || wanted.Variant != stored.Variant {
		change.Variant = &wanted.Variant
	}
	if change.Access, err = a.accessChange(in.Access, stored); err != nil {
		return false, err
	}
	if change.Credentials, err = credentialsChange(in.Credentials, stored.Credentials); err != nil {
		return false, err
	}
	a.noteOmitted(path, in, stored)
	var newKey bool
	change.APIKey, newKey = a.api.apiKeyChange(ctx, in.APIKey, stored.APIKey)
	differs = differs || change.Access != nil || change.Credentials != nil || newKey
	if change.Credentials == nil && wanted.Queue != stored.Queue {
		change.Credentials = repeatedCredentials(in.Credentials, stored.Credentials)
	}
	send := func(change SourceChange) error {
		_, err := a.api.changeSource(ctx, ChangeSourceRequestObject{Name: in.Name, Body: &change})
		return err
	}

	secrets, keepsStored := secretsChange(in.Secrets, stored.SecretInfo)
	if secrets != nil && keepsStored {
		// The operation assumes that the caller knows the secrets in a request. So stored secrets are sent on their
		// own, and the other changes are checked as those of a caller that doesn't know them.
		if err := send(SourceChange{Secrets: secrets}); err != nil || !differs {
			return true, err
		}
		secrets = nil
	}
	change.Secrets = secrets
	if !differs && secrets == nil {
		return false, nil
	}
	err = send(change)
	if refusal, _ := errors.AsType[*apiError](err); refusal.hasFieldPrefix("secrets") && secrets == nil && !keepsStored &&
		in.Secrets != nil {
		// Some changes need the secrets again. They are not sent otherwise, because that would end a rotation.
		change.Secrets = in.Secrets
		err = send(change)
	}
	return true, err
}

// noteOmitted reports what stays in effect although the entry doesn't show it.
func (a *applier) noteOmitted(path string, in *NewSource, stored *inbox.Source) {
	access := or(in.Access, Access{})
	if access.Networks == nil && len(stored.Networks) > 0 {
		a.note(path, "The source %s keeps its networks. Write access: {networks: []} to allow all.", in.Name)
	}
	if access.PathToken == nil && stored.PathToken() != "" {
		a.note(path, `The source %s keeps its path token. Write access: {path_token: ""} to remove it.`, in.Name)
	}
	if username, _ := stored.BasicAuth(); access.Username == nil && username != "" {
		a.note(path, `The source %s keeps its basic auth. Write access: {username: ""} to remove it.`, in.Name)
	}
	if in.APIKey == nil && stored.APIKey != "" {
		a.note(path, `The source %s keeps its API key. Write api_key: "" to remove it.`, in.Name)
	}
	if in.Credentials == nil && !stored.Credentials.Empty() {
		a.note(path, "The source %s keeps its credentials. Write credentials: {} to remove them.", in.Name)
	}
}

// accessChange returns the part of an entry's access that differs from the stored source, or nil.
func (a *applier) accessChange(in *Access, stored *inbox.Source) (*Access, error) {
	given := or(in, Access{})
	change := Access{}
	var wanted inbox.Source
	// Only keys can fail.
	_ = a.api.setAccess(context.Background(), &wanted, &Access{Networks: given.Networks}, time.Time{})
	if !slices.Equal(wanted.Networks, stored.Networks) {
		change.Networks = given.Networks
	}

	missing := new(inbox.MissingSecret.Reveal())
	switch token := or(given.PathToken, stored.PathToken().Reveal()); {
	case token == storedSecret && stored.PathToken() == "":
		change.PathToken = missing
	case token != storedSecret && token != stored.PathToken().Reveal():
		change.PathToken = &token
	}

	username, password := stored.BasicAuth()
	switch {
	case or(given.Username, "") == "" && given.Password != nil:
		return nil, invalid("access.username", "is required with a password")
	case given.Username == nil:
	case *given.Username == "":
		if username != "" {
			change.Username = given.Username
		}
	case or(given.Password, storedSecret) != storedSecret:
		if *given.Username != username || *given.Password != password.Reveal() {
			change.Username = given.Username
			change.Password = given.Password
		}
	case *given.Username == username:
	case password == "" || isMissing(password):
		change.Username = given.Username
		change.Password = missing
	default:
		return nil, invalid("access.password", "must be given again, because the username changes")
	}
	if change == (Access{}) {
		return nil, nil
	}
	change.Overlap = given.Overlap
	return &change, nil
}
