package docpage

import (
	"encoding/json"
	"fmt"
	"html/template"
	"net/url"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/shell"
)

// view is what the templates show.
type view struct {
	Title, Version, Source string
	Description            string
	Style                  template.CSS
	Tags                   []tag
	Shared                 []answer // responses that several operations use
	Schemas                []schema
}

type tag struct {
	Name, Description string
	Operations        []operation
}

type operation struct {
	ID, Method           string
	Path                 string // "" for a webhook, which has no Curl either
	Summary, Description string
	Role                 string
	Parameters           []field
	Body                 *body
	Answers              []answer
	Curl                 string
}

type body struct {
	Required bool
	Types    []content
	Fields   []field
}

type content struct {
	MediaType string
	Type      phrase
}

type answer struct {
	Status, Description string
	Shared              string // the name of a shared response; if set, the other fields are empty
	Headers             []field
	Types               []content
}

type schema struct {
	Name, Description string
	Type              phrase
	Fields            []field
}

// field is a parameter, a header or a field of an object.
type field struct {
	ID          string // the row's HTML id, or ""
	Name, In    string
	Type        phrase
	Required    bool
	Limits      phrase
	Description string
}

var methods = []string{"get", "post", "put", "patch", "delete"}

func newView(cfg Config) (*view, error) {
	d, err := readDocument(cfg.Document)
	if err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	v, err := d.view(cfg)
	if err != nil {
		return nil, fmt.Errorf("render the OpenAPI document: %w", err)
	}
	return v, nil
}

func (d *document) view(cfg Config) (*view, error) {
	info := d.root.object("info")
	v := &view{
		Title: info.text("title"), Version: info.text("version"),
		Description: info.text("description"), Source: cfg.Source,
	}
	for _, t := range d.root.list("tags") {
		v.Tags = append(v.Tags, tag{Name: asObject(t).text("name"), Description: asObject(t).text("description")})
	}
	prefix := ""
	if servers := d.root.list("servers"); len(servers) > 0 {
		prefix = asObject(servers[0]).text("url")
	}
	paths := d.root.object("paths")
	for _, path := range paths.keys() {
		if err := d.addOperations(v, cfg, prefix+path, paths.object(path)); err != nil {
			return nil, fmt.Errorf("path %s: %w", path, err)
		}
	}
	webhooks := d.root.object("webhooks")
	for _, name := range webhooks.keys() {
		if err := d.addOperations(v, cfg, "", webhooks.object(name)); err != nil {
			return nil, fmt.Errorf("webhook %s: %w", name, err)
		}
	}
	responses := d.root.object("components").object("responses")
	for _, name := range responses.keys() {
		a, err := d.answer(responses.object(name))
		if err != nil {
			return nil, fmt.Errorf("response %s: %w", name, err)
		}
		a.Status = name
		v.Shared = append(v.Shared, a)
	}
	schemas := d.root.object("components").object("schemas")
	for _, name := range schemas.keys() {
		s := schemas.object(name)
		shown := schema{Name: name, Description: s.text("description")}
		var err error
		if shown.Fields, err = d.fields(s, "", "schema-"+name+"."); err == nil && len(shown.Fields) == 0 {
			shown.Type, err = d.typeOf(s)
			shown.Type = shown.Type.with(" ", limits(s))
		}
		if err != nil {
			return nil, fmt.Errorf("schema %s: %w", name, err)
		}
		v.Schemas = append(v.Schemas, shown)
	}
	slices.SortFunc(v.Schemas, func(a, b schema) int { return strings.Compare(a.Name, b.Name) })
	return v, nil
}

// addOperations adds each operation of a path or a webhook to its first tag.
func (d *document) addOperations(v *view, cfg Config, path string, item object) error {
	for _, method := range item.keys() {
		if !slices.Contains(methods, method) {
			continue
		}
		o, err := d.operation(cfg, path, method, item)
		if err != nil {
			return fmt.Errorf("%s: %w", method, err)
		}

		name := "other"
		if tags := item.object(method).list("tags"); len(tags) > 0 {
			name = fmt.Sprint(tags[0])
		}
		i := slices.IndexFunc(v.Tags, func(t tag) bool { return t.Name == name })
		if i < 0 {
			i = len(v.Tags)
			v.Tags = append(v.Tags, tag{Name: name})
		}
		v.Tags[i].Operations = append(v.Tags[i].Operations, o)
	}
	return nil
}

func (d *document) operation(cfg Config, path, method string, item object) (operation, error) {
	o := item.object(method)
	shown := operation{
		ID: o.text("operationId"), Method: strings.ToUpper(method), Path: path, Summary: o.text("summary"),
		Description: o.text("description"), Role: o.text("x-role"),
	}
	query := url.Values{}
	address := path
	for _, p := range append(item.list("parameters"), o.list("parameters")...) {
		parameter, _, err := d.resolve(asObject(p))
		if err != nil {
			return shown, err
		}
		f, err := d.field(parameter.text("name"), parameter.object("schema"))
		if err != nil {
			return shown, err
		}
		f.In = parameter.text("in")
		f.Required = parameter.is("required")
		f.Description = parameter.text("description")
		shown.Parameters = append(shown.Parameters, f)
		example := fmt.Sprint(d.example(parameter.object("schema"), f.Name))
		switch {
		case f.In == "path":
			address = strings.ReplaceAll(address, "{"+f.Name+"}", example)
		case f.In == "query" && f.Required:
			query.Set(f.Name, example)
		}
	}
	if len(query) > 0 {
		address += "?" + query.Encode()
	}
	sends, err := d.body(o, &shown)
	if err != nil {
		return shown, err
	}
	responses := o.object("responses")
	for _, status := range responses.keys() {
		a, err := d.answer(responses.object(status))
		if err != nil {
			return shown, err
		}
		a.Status = status
		shown.Answers = append(shown.Answers, a)
	}
	if path != "" {
		shown.Curl = curl(cfg, shown.Method, address, sends)
	}
	return shown, nil
}

// body fills in the operation's request body and returns an example of it, or nil if there is no body.
func (d *document) body(o object, shown *operation) (example any, err error) {
	if o.get("requestBody") == nil {
		return nil, nil
	}
	request, _, err := d.resolve(o.object("requestBody"))
	if err != nil {
		return nil, err
	}
	shown.Body = &body{Required: request.is("required")}
	if shown.Body.Types, err = d.contents(request.object("content")); err != nil {
		return nil, err
	}
	s, _, err := d.resolve(request.object("content").object("application/json").object("schema"))
	if err != nil {
		return nil, err
	}
	if shown.Body.Fields, err = d.fields(s, "", ""); err != nil {
		return nil, err
	}
	return d.example(s, ""), nil
}

func (d *document) answer(o object) (a answer, err error) {
	if _, a.Shared, err = d.resolve(o); err != nil || a.Shared != "" {
		return a, err
	}
	a.Description = o.text("description")
	headers := o.object("headers")
	for _, name := range headers.keys() {
		header, _, err := d.resolve(headers.object(name))
		if err != nil {
			return a, err
		}
		f, err := d.field(name, header.object("schema"))
		if err != nil {
			return a, err
		}
		f.Description = header.text("description")
		a.Headers = append(a.Headers, f)
	}
	a.Types, err = d.contents(o.object("content"))
	return a, err
}

func (d *document) contents(o object) (list []content, err error) {
	for _, kind := range o.keys() {
		t, err := d.typeOf(o.object(kind).object("schema"))
		if err != nil {
			return nil, err
		}
		list = append(list, content{kind, t})
	}
	return list, nil
}

// fields returns an object's fields, including the fields of nested anonymous objects.
func (d *document) fields(s object, within, id string) (list []field, err error) {
	for _, part := range s.list("allOf") {
		part, _, err := d.resolve(asObject(part))
		if err != nil {
			return nil, err
		}
		more, err := d.fields(part, within, id)
		if err != nil {
			return nil, err
		}
		list = append(list, more...)
	}
	properties := s.object("properties")
	for _, name := range properties.keys() {
		property := properties.object(name)
		f, err := d.field(within+name, property)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if id != "" {
			f.ID = id + f.Name
		}
		f.Required = slices.Contains(s.list("required"), any(name))
		list = append(list, f)
		inner := within + name + "."
		if items := property.object("items"); items != nil {
			property, inner = items, within+name+"[]."
		}
		more, err := d.fields(property, inner, id)
		if err != nil {
			return nil, err
		}
		list = append(list, more...)
	}
	return list, nil
}

func (d *document) field(name string, s object) (field, error) {
	t, err := d.typeOf(s)
	return field{Name: name, Type: t, Limits: limits(s), Description: s.text("description")}, err
}

// typeOf describes a schema's type, with a link if the schema has a name.
func (d *document) typeOf(s object) (phrase, error) {
	if _, name, err := d.resolve(s); err != nil || name != "" {
		return phrase{{schemaSpan, name}}, err
	}
	for _, of := range []struct{ key, word string }{{"allOf", " and "}, {"oneOf", " or "}, {"anyOf", " or "}} {
		var parts phrase
		for _, part := range s.list(of.key) {
			t, err := d.typeOf(asObject(part))
			if err != nil {
				return nil, err
			}
			parts = parts.with(of.word, t)
		}
		if len(parts) > 0 {
			return parts, nil
		}
	}
	kind := s.text("type")
	if kinds := s.list("type"); len(kinds) > 0 {
		kind = join(kinds, " or ")
	}
	switch {
	case s.object("items") != nil:
		t, err := d.typeOf(s.object("items"))
		return words("array").with(" of ", t).with(" of ", limits(s.object("items"))), err
	case kind == "":
		return words("anything"), nil
	case s.text("format") != "":
		kind += ", " + s.text("format")
	}
	return words(kind), nil
}

// limits describes a schema's constraints.
func limits(s object) phrase {
	var list phrase
	add := func(parts ...phrase) { list = list.with("; ", slices.Concat(parts...)) }
	if values := s.list("enum"); len(values) > 0 {
		var codes phrase
		for _, v := range values {
			codes = codes.with(", ", code(v))
		}
		add(words("one of "), codes)
	}
	if value := s.get("const"); value != nil {
		add(words("always "), code(value))
	}
	for _, bound := range []struct{ least, most, unit string }{
		{"minimum", "maximum", ""}, {"minLength", "maxLength", " characters"}, {"minItems", "maxItems", " items"},
	} {
		switch least, most := s.get(bound.least), s.get(bound.most); {
		case least != nil && most != nil:
			add(code(least), words(" to "), code(most), words(bound.unit))
		case least != nil:
			add(words("at least "), code(least), words(bound.unit))
		case most != nil:
			add(words("at most "), code(most), words(bound.unit))
		}
	}
	if pattern := s.text("pattern"); pattern != "" {
		add(words("matches "), code(pattern))
	}
	if value := s.get("default"); value != nil {
		text, _ := json.Marshal(value) // the value came from a parsed document
		add(words("default "), code(string(text)))
	}
	return list
}

func join(values []any, between string) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = fmt.Sprint(v)
	}
	return strings.Join(texts, between)
}

// example returns the schema's own example, or else generates a minimal value.
func (d *document) example(s object, name string) any {
	if examples := s.list("examples"); len(examples) > 0 {
		return examples[0]
	}
	for _, key := range []string{"example", "const", "default"} {
		if value := s.get(key); value != nil {
			return value
		}
	}
	if values := s.list("enum"); len(values) > 0 {
		return values[0]
	}
	if s.get("$ref") != nil {
		if at, _, err := d.resolve(s); err == nil {
			return d.example(at, name)
		}
	}
	if parts := slices.Concat(s.list("allOf"), s.list("oneOf"), s.list("anyOf")); len(parts) > 0 {
		return d.example(asObject(parts[0]), name)
	}
	switch kind := s.text("type"); {
	case s.object("items") != nil:
		return []any{d.example(s.object("items"), name)}
	case kind == "integer" || kind == "number":
		if least := s.get("minimum"); least != nil {
			return least
		}
		return 1
	case kind == "boolean":
		return true
	case kind == "object":
		members := object{}
		for i, key := range s.object("properties").keys() {
			// Include the required properties, or the first property if none is required.
			if slices.Contains(s.list("required"), any(key)) || (i == 0 && len(s.list("required")) == 0) {
				members = append(members, member{key, d.example(s.object("properties").object(key), key)})
			}
		}
		return members
	case s.text("format") == "date-time":
		return "2026-01-31T15:04:05Z"
	}
	return name
}

// MarshalJSON keeps the order of the members.
func (o object) MarshalJSON() ([]byte, error) {
	parts := make([]string, len(o))
	for i, item := range o {
		key, err := json.Marshal(item.key)
		if err != nil {
			return nil, err
		}
		value, err := json.Marshal(item.value)
		if err != nil {
			return nil, err
		}
		parts[i] = string(key) + ": " + string(value)
	}
	return []byte("{" + strings.Join(parts, ", ") + "}"), nil
}

// curl returns the curl command for an operation.
func curl(cfg Config, method, address string, sends any) string {
	line := "curl"
	if method != "GET" && (method != "POST" || sends == nil) {
		line += " -X " + method
	}
	line += ` -H "Authorization: Bearer ` + cfg.Token + `"`
	if sends != nil {
		var text strings.Builder
		encoder := json.NewEncoder(&text)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(sends) // the value came from a parsed document
		line += " -H 'Content-Type: application/json' \\\n  -d " + shell.Quote(strings.TrimSpace(text.String()))
	}
	return line + " \\\n  \"" + cfg.URL + address + `"`
}
