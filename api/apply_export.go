package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// storedSecret stands for a secret that is stored and can't be shown.
const storedSecret = "***"

// ExportConfiguration implements the operation.
func (s *server) ExportConfiguration(
	ctx context.Context, _ ExportConfigurationRequestObject,
) (ExportConfigurationResponseObject, error) {
	// Handlers are read first: a concurrent apply creates their sources in the same transaction.
	handlers, err := s.cfg.Store.Handlers(ctx)
	if err != nil {
		return nil, err
	}
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return nil, err
	}
	// The database's collation differs between installations.
	slices.SortFunc(sources, func(a, b *inbox.Source) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(handlers, func(a, b *inbox.Handler) int { return cmp.Compare(a.Name, b.Name) })

	export := ExportConfiguration200JSONResponse{
		Sources: []json.RawMessage{}, Handlers: []json.RawMessage{}, Notes: []string{},
	}
	exists := map[string]bool{"*": true, inbox.OwnSource: true}
	for _, source := range sources {
		exists[source.Name] = true
		if !scope(ctx).Source(source.Name) {
			continue
		}
		if err := checkReadable(inbox.KindSource, source.Name, source.Credentials); err != nil {
			return nil, err
		}
		export.Sources = append(export.Sources, toJSON(s.exportedSource(source)))
	}
	for _, h := range handlers {
		if !scope(ctx).Handler(h.Name) {
			continue
		}
		if h.Successor(handlers) != nil { // in a file, it would send each message a second time
			export.Notes = append(export.Notes, fmt.Sprintf("The handler %s is left out, because its file no longer "+
				"lists it, and a listed handler has its URL.", h.Name))
			continue
		}
		if err := checkReadable(inbox.KindHandler, h.Name, h.Credentials); err != nil {
			return nil, err
		}
		h.Paused = h.Paused && h.PauseReason == "" // a pause by inboxd itself is no part of the configuration
		export.Handlers = append(export.Handlers, toJSON(handlerEntry(h, maskSecret).without(handlerDefaults())))
		for _, name := range h.Sources {
			if !exists[name] && scope(ctx).Source(name) {
				export.Notes = append(export.Notes, fmt.Sprintf("The handler %s subscribes to the source %s, which "+
					"was deleted. Remove that name before you apply the export to another installation.", h.Name, name))
			}
		}
	}
	return export, nil
}

// checkReadable refuses credentials that can't be decrypted. An export without them would look complete.
func checkReadable(kind, name string, c *inbox.Credentials) error {
	if c != nil && c.Sealed != "" {
		return conflict("The credentials of the %s %s can't be decrypted, so the export would be incomplete. Add "+
			"their key to --secret-keys, or enter them again.", kind, name)
	}
	return nil
}

// maskSecret returns a reference unchanged, and storedSecret for any other secret.
func maskSecret(s inbox.Secret) string {
	if s == "" || (s.Reference() && !isMissing(s)) {
		return s.Reveal()
	}
	return storedSecret
}

// entry is a source or handler in the form of NewSource or NewHandler, with its fields in a fixed order.
type entry []entryField

type entryField struct {
	name  string
	value json.RawMessage
}

func (e *entry) add(name string, value any) { *e = append(*e, entryField{name, toJSON(value)}) }

// value returns nil for a field that the entry doesn't have.
func (e entry) value(name string) json.RawMessage {
	if i := slices.IndexFunc(e, func(f entryField) bool { return f.name == name }); i >= 0 {
		return e[i].value
	}
	return nil
}

// without returns the fields whose values differ from those of other.
func (e entry) without(other entry) entry {
	return slices.DeleteFunc(slices.Clone(e), func(f entryField) bool { return bytes.Equal(f.value, other.value(f.name)) })
}

// MarshalJSON keeps the order of the fields.
func (e entry) MarshalJSON() ([]byte, error) {
	members := make([][]byte, len(e))
	for i, f := range e {
		members[i] = slices.Concat(toJSON(f.name), []byte(":"), f.value)
	}
	return slices.Concat([]byte("{"), bytes.Join(members, []byte(",")), []byte("}")), nil
}

// toJSON encodes a value of a source or handler. It doesn't escape <, > and &, which expressions and URLs contain.
func toJSON(value any) json.RawMessage {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // texts, finite numbers and JSON that was checked
	return bytes.TrimSpace(text.Bytes())
}

// fromJSON decodes JSON that was checked, without rounding its numbers.
func fromJSON(text json.RawMessage) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	_ = decoder.Decode(&value)
	return value
}

// settingsEntry returns settings in a canonical form: equal values have equal bytes.
func settingsEntry(settings []inbox.Setting) (e entry) {
	for _, s := range settings {
		switch field := s.Field.(type) {
		case *time.Duration:
			e.add(s.Name, units.Exact(*field))
		case *json.RawMessage:
			e.add(s.Name, fromJSON(*field))
		default:
			if v := reflect.ValueOf(field).Elem(); v.Kind() == reflect.Slice && v.Len() == 0 {
				field = []string{}
			}
			e.add(s.Name, field)
		}
	}
	return e
}

func sourceDefaults() entry { return settingsEntry(inbox.SourceSettings(newSource(""))) }

// handlerDefaults returns the defaults that are the same for every new handler. An entry may omit only those.
func handlerDefaults() entry {
	return slices.DeleteFunc(settingsEntry(inbox.HandlerSettings(defaults.NewHandler(""))), func(f entryField) bool {
		return slices.Contains(defaults.HandlerSettings, f.name) || slices.Contains(defaults.SlotSettings, f.name)
	})
}

// sourceEntry describes a source, with each secret as mask returns it.
func (s *server) sourceEntry(source *inbox.Source, mask func(inbox.Secret) string) entry {
	named := *source
	named.Queue = kafkagroup.Named(source.Queue)                     // a new source needs a group
	named.Variant = cmp.Or(source.Variant, s.variantOf(source).Name) // a new source without one may get another
	e := append(entry{{"name", toJSON(source.Name)}}, settingsEntry(inbox.SourceSettings(&named))...)
	if secrets := maskSecrets(source.SecretInfo, mask); len(secrets) > 0 {
		e.add("secrets", secrets)
	}
	if source.APIKey != "" {
		e.add("api_key", mask(source.APIKey))
	}
	var access entry
	if len(source.Networks) > 0 {
		access.add("networks", source.Networks)
	}
	if token := source.PathToken(); token != "" {
		access.add("path_token", mask(token))
	}
	if username, password := source.BasicAuth(); username != "" {
		access.add("username", username)
		access.add("password", mask(password))
	}
	if access != nil {
		e.add("access", access)
	}
	return append(e, credentialsEntry(source.Credentials, mask)...)
}

// handlerEntry describes a handler, with each secret as mask returns it.
func handlerEntry(h *inbox.Handler, mask func(inbox.Secret) string) entry {
	e := append(entry{{"name", toJSON(h.Name)}}, settingsEntry(inbox.HandlerSettings(h))...)
	// Every handler has a signing secret, so *** alone would say nothing.
	if secrets := maskSecrets(h.SecretInfo, mask); !slices.Equal(secrets, []string{storedSecret}) && secrets != nil {
		e.add("secrets", secrets)
	}
	return append(e, credentialsEntry(h.Credentials, mask)...)
}

// permanentSecrets omits the secrets that expire after a rotation.
func permanentSecrets(info []inbox.SecretInfo) (secrets []inbox.Secret) {
	for _, i := range info {
		if i.NotAfter.IsZero() {
			secrets = append(secrets, i.Secret)
		}
	}
	return secrets
}

// maskSecrets lists the permanent secrets. One *** stands for all that can't be shown.
func maskSecrets(info []inbox.SecretInfo, mask func(inbox.Secret) string) (texts []string) {
	for _, secret := range permanentSecrets(info) {
		if text := mask(secret); !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	return texts
}

// credentialsEntry returns the field credentials, if there are any.
func credentialsEntry(c *inbox.Credentials, mask func(inbox.Secret) string) (e entry) {
	if c.Empty() {
		return nil
	}
	out := Credentials{Bearer: some(mask(c.Bearer))}
	for _, h := range c.Headers {
		out.Headers = append(out.Headers, CredentialHeader{Name: h.Name, Value: new(mask(h.Value))})
	}
	if c.Basic != nil {
		out.Basic = &BasicCredential{Username: c.Basic.Username, Password: new(mask(c.Basic.Password))}
	}
	if o := c.OAuth2; o != nil {
		out.OAuth2 = &OAuth2Credential{
			TokenURL: inbox.MaskURL(o.TokenURL, nil), ClientID: o.ClientID, ClientSecret: new(mask(o.ClientSecret)),
			Scopes: o.Scopes, Ca: some(mask(o.CA)), Params: map[string]string{},
		}
		if o.InBody {
			out.OAuth2.ClientIn = new(OAuth2CredentialClientIn("body"))
		}
		for name, value := range o.Params {
			out.OAuth2.Params[name] = mask(value)
		}
	}
	if t := c.TLS; t != nil {
		out.TLS = &TLSCredential{Certificate: some(mask(t.Certificate)), Key: some(mask(t.Key)), Ca: some(mask(t.CA))}
	}
	e.add("credentials", out)
	return e
}
