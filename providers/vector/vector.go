// Package vector tests sheets against requests whose correct verdict is known. A vector is published by the vendor,
// created with the vendor's library, or computed from its documentation. A vector file is a JSON array, and is named
// after the provider.
package vector

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/providers"
)

// Vector is one request and its verdict.
type Vector struct {
	Provider string `json:"-"`
	Name     string `json:"name"`
	Kind     string `json:"kind"` // event or handshake; "" is event
	Why      string `json:"why"`
	// Config describes the source. It has now, tolerance_seconds, variant (or mode) and url, and the source's secrets
	// and config under their names in the sheet. Each of these is one value or a list.
	Config  map[string]any    `json:"config"`
	Method  string            `json:"method"`
	Path    string            `json:"path"`
	Query   string            `json:"query"`
	Headers map[string]any    `json:"headers"` // a text, or a list for a header that is repeated
	Body    []byte            `json:"body_base64"`
	Expect  string            `json:"expect"` // accept or reject
	ID      *string           `json:"expect_message_id"`
	Type    *string           `json:"expect_type"`
	Items   []Item            `json:"expect_items"`
	Time    *time.Time        `json:"expect_event_time"` // for a single message; nil is not checked
	Answer  *ExpectedResponse `json:"expect_response"`
	// OrderingKey is that of the first message; nil is not checked.
	OrderingKey *string `json:"expect_ordering_key"`
}

// Item is a message that a request contains.
type Item struct {
	ID   string `json:"message_id"`
	Type string `json:"type"`
}

// ExpectedResponse is the expected answer to the provider. Unset fields are not checked.
type ExpectedResponse struct {
	Status        int               `json:"status"`
	Headers       map[string]string `json:"headers"`
	BodyText      *string           `json:"body_text"`
	BodyJSON      any               `json:"body_json"`
	BodyContains  string            `json:"body_contains"`
	AbsentHeaders []string          `json:"absent_headers"`
}

// Read reads a file of vectors.
func Read(path string) ([]Vector, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var vectors []Vector
	if err := saved.JSON(text, &vectors); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for i := range vectors {
		vectors[i].Provider = strings.TrimSuffix(filepath.Base(path), ".json")
	}
	return vectors, nil
}

// ignoredSettings are settings of vendors' libraries that a sheet fixes for all sources.
var ignoredSettings = []string{
	"allow_unsigned", "check_revocation", "clock_skew_seconds", "effective_date",
	"require_body_match", "sign_types",
}

// Check returns an error that describes how the catalog's verdict differs from the expected one, or nil.
func (v *Vector) Check(catalog *providers.Catalog) error {
	provider, ok := catalog.Provider(v.Provider)
	if !ok {
		return fmt.Errorf("there is no sheet %s", v.Provider)
	}
	if name := v.text("variant") + v.text("mode"); name != "" {
		return v.check(catalog, provider, []string{name})
	}
	// The keys in the config determine the variant.
	err := v.check(catalog, provider, append([]string{provider.Default}, provider.VariantNames()...))
	if err == nil || v.Expect != "accept" {
		return err
	}
	// The vector may have been written when the sheet had a different default variant.
	for _, former := range provider.Variants {
		if (former.ReplacedBy != "" || (former.Name != "" && former.Name == provider.Unnamed)) &&
			v.check(catalog, provider, []string{former.Name}) == nil {
			return nil
		}
	}
	return err
}

// check is like Check, for the first of the variants that knows all keys in the config.
func (v *Vector) check(catalog *providers.Catalog, provider *providers.Provider, variants []string) error {
	source, err := v.source(provider, variants)
	if err != nil {
		return err
	}
	verifier, err := catalog.Configure(source)
	if err != nil {
		if v.Expect == "reject" {
			return nil // an invalid source, such as one with an empty secret, accepts nothing
		}
		return fmt.Errorf("the source is refused: %w", err)
	}
	request, err := v.request()
	if err != nil {
		return err
	}
	greeting, err := verifier.Handshake(request)
	if greeting != nil && greeting.Confirm == nil && v.Kind != "handshake" {
		return errors.New("the request was treated as a handshake")
	}
	if greeting == nil && err == nil && v.Kind == "handshake" && v.Expect == "accept" {
		return errors.New("the request was not treated as a handshake")
	}
	answer := verifier.Answer()
	var items []providers.Item
	switch {
	case err != nil:
	case greeting == nil:
		items, err = verifier.Verify(request)
	default:
		answer = greeting.Answer
		if greeting.Confirm != nil {
			items = []providers.Item{*greeting.Confirm}
		}
	}
	if rejected, ok := errors.AsType[*providers.RejectError](err); ok {
		if v.Expect == "accept" {
			return fmt.Errorf("the request was refused: %s", rejected.Reason)
		}
		return v.checkAnswer(verifier.Refusal(rejected.Reason))
	}
	if v.Expect == "reject" {
		return errors.New("the request was accepted")
	}
	if v.Kind != "handshake" {
		if err := v.checkItems(items); err != nil {
			return err
		}
	}
	return v.checkAnswer(answer)
}

func (v *Vector) checkItems(items []providers.Item) error {
	var got []Item
	for _, item := range items {
		// The apart suffix is not part of the vendor's id.
		got = append(got, Item{strings.TrimSuffix(item.MessageID, item.Apart), item.MessageType})
	}
	want := v.Items
	if want == nil {
		want = []Item{{}}
		if v.ID != nil {
			want[0].ID = *v.ID
		} else if len(got) == 1 && items[0].Derived {
			want[0].ID = got[0].ID // inboxd derives the id
		}
		if v.Type != nil {
			want[0].Type = *v.Type
		} else if len(got) == 1 {
			want[0].Type = got[0].Type
		}
	}
	if !slices.Equal(got, want) {
		return fmt.Errorf("the messages are %+v, want %+v", got, want)
	}
	if v.Time != nil && !items[0].EventTime.Equal(*v.Time) {
		return fmt.Errorf("the event time is %v, want %v", items[0].EventTime, *v.Time)
	}
	if v.OrderingKey != nil && items[0].OrderingKey != *v.OrderingKey {
		return fmt.Errorf("the ordering key is %q, want %q", items[0].OrderingKey, *v.OrderingKey)
	}
	return nil
}

func (v *Vector) checkAnswer(got providers.Answer) error {
	want := v.Answer
	if want == nil {
		return nil
	}
	if want.Status != got.Status {
		return fmt.Errorf("the answer's status is %d, want %d", got.Status, want.Status)
	}
	header := http.Header{}
	for name, value := range got.Headers {
		header.Set(name, value)
	}
	header.Set("Content-Type", got.ContentType)
	for name, value := range want.Headers {
		if !sameValue(name, header.Get(name), value) {
			return fmt.Errorf("the answer's %s is %q, want %q", name, header.Get(name), value)
		}
	}
	for _, name := range want.AbsentHeaders {
		if header.Get(name) != "" {
			return fmt.Errorf("the answer has the header %s", name)
		}
	}
	var document any
	switch {
	case want.BodyText != nil && *want.BodyText != string(got.Body):
		return fmt.Errorf("the answer is %q, want %q", got.Body, *want.BodyText)
	case !bytes.Contains(got.Body, []byte(want.BodyContains)):
		return fmt.Errorf("the answer is %q, which lacks %q", got.Body, want.BodyContains)
	case want.BodyJSON != nil &&
		(json.Unmarshal(got.Body, &document) != nil || !reflect.DeepEqual(document, want.BodyJSON)):
		return fmt.Errorf("the answer is %q, want %v", got.Body, want.BodyJSON)
	}
	return nil
}

// sameValue compares two values of a header. A content type may have parameters that the vector doesn't mention.
func sameValue(name, got, want string) bool {
	if !strings.EqualFold(name, "Content-Type") || got == want {
		return got == want
	}
	gotType, _, _ := mime.ParseMediaType(got)
	wantType, params, _ := mime.ParseMediaType(want)
	return gotType == wantType && len(params) == 0
}

func (v *Vector) request() (*providers.Request, error) {
	r := &providers.Request{
		Method: v.Method, Path: v.Path, RawQuery: v.Query, URL: v.text("url"),
		Header: http.Header{}, Body: v.Body, Now: time.Now(),
	}
	if r.URL == "" {
		r.URL = v.text("notification_url")
	}
	if r.URL != "" && v.Query != "" {
		r.URL += "?" + v.Query
	}
	for name, value := range v.Headers {
		for _, line := range texts(value) {
			r.Header.Add(name, line)
		}
	}
	switch now := v.Config["now"].(type) {
	case nil:
	case float64:
		r.Now = time.Unix(int64(now), 0)
	default:
		var err error
		if r.Now, err = time.Parse(time.RFC3339, fmt.Sprint(now)); err != nil {
			return nil, fmt.Errorf("config.now: %w", err)
		}
	}
	return r, nil
}

func (v *Vector) text(name string) string {
	text, _ := v.Config[name].(string)
	return text
}

// source creates the source that the vector's config describes.
func (v *Vector) source(provider *providers.Provider, variants []string) (source *inbox.Source, err error) {
	for _, name := range variants {
		variant, ok := provider.Variant(name)
		if !ok {
			err = errors.Join(err, fmt.Errorf("the sheet has no variant %q", name))
			continue
		}
		source, mistake := v.sourceOf(variant)
		if mistake == nil {
			return source, nil
		}
		err = errors.Join(err, mistake)
	}
	return nil, err
}

// sourceOf creates the source if the variant knows all keys in the config.
func (v *Vector) sourceOf(variant providers.Variant) (*inbox.Source, error) {
	source := &inbox.Source{Provider: v.Provider, Variant: variant.Name}
	config := map[string][]string{}
	settings := map[string]any{}
	for name, value := range v.Config {
		if value == nil || slices.Contains([]string{"now", "variant", "mode", "url", "notification_url", "key_id"},
			name) || slices.Contains(ignoredSettings, name) {
			continue
		}
		if seconds, ok := value.(float64); ok && name == "tolerance_seconds" {
			if variant.Tolerance != "" {
				settings["timestamp"] = map[string]string{"tolerance": fmt.Sprintf("%gs", seconds)}
			}
			continue
		}
		if name == "type_field" { // the JSON member that contains the type
			settings["message_type"] = fmt.Sprintf("{json:%v}", value)
			continue
		}
		if as, ok := secretAliases[name]; ok {
			name = as
		}
		switch at := slices.IndexFunc(variant.Secrets, isNamed(name)); {
		case at >= 0:
			for _, text := range texts(value) {
				if at > 0 {
					text = variant.Secrets[at].Name + "=" + text
				}
				if id := v.text("key_id"); id != "" {
					text = id + " " + text
				}
				source.Secrets = append(source.Secrets, inbox.Secret(text))
			}
		case slices.ContainsFunc(variant.Config, isNamed(name)):
			config[variant.Config[slices.IndexFunc(variant.Config, isNamed(name))].Name] = texts(value)
		default:
			return nil, fmt.Errorf("the variant %q has no secret or config named %s", variant.Name, name)
		}
	}
	if len(config) > 0 {
		settings["config"] = config
	}
	if v.Kind == "handshake" && len(source.Secrets) == 0 {
		source.Secrets = []inbox.Secret{"not used"}
	}
	var err error
	source.Settings, err = json.Marshal(settings)
	return source, err
}

// secretAliases maps a vector's secret names to the sheet's, where the sheet accepts several kinds under one name.
var secretAliases = map[string]string{
	"platform_certificates_pem": "public_keys_pem",
	"trusted_roots_pem":         "cert_by_url",
}

// isNamed matches a field by its name or the plural of its name.
func isNamed(name string) func(providers.Field) bool {
	return func(f providers.Field) bool { return f.Name == name || f.Name+"s" == name }
}

// texts converts a config value to secrets. The value is a text, a list, or an object that maps ids to texts. A JWK
// set becomes one text, and so does a user with a password.
func texts(value any) []string {
	switch v := value.(type) {
	case string:
		return []string{v}
	case []any:
		var all []string
		for _, element := range v {
			all = append(all, texts(element)...)
		}
		return all
	case map[string]any:
		if user, ok := v["username"]; ok {
			return []string{fmt.Sprint(user, ":", v["password"])}
		}
		if _, ok := v["keys"]; ok {
			document, _ := json.Marshal(v) // it came from JSON
			return []string{string(document)}
		}
		var all []string
		for id, text := range v {
			all = append(all, id+" "+fmt.Sprint(text))
		}
		slices.Sort(all)
		return all
	}
	return []string{fmt.Sprint(value)}
}
