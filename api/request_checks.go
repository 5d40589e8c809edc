package api

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"io"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxBody is the maximum size of a request body, in bytes.
const maxBody = 1 << 20

type bodyKey struct{}

// readBody is middleware that reads the request body, up to maxBody, and stores it in the context for checkRequest.
func (s *server) readBody(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			next.ServeHTTP(w, r)
			return
		}
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
		if _, ok := errors.AsType[*http.MaxBytesError](err); err != nil && !ok {
			err = &apiError{kind: ProblemBadRequest, detail: "The body is shorter than its declared length."}
		}
		if err == nil && len(body) > 0 {
			if len(bytes.TrimSpace(body)) == 0 {
				err = io.ErrUnexpectedEOF
			}
			kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
			if kind != "application/json" {
				err = &apiError{kind: ProblemUnsupportedMediaType, detail: "Send JSON, with Content-Type: application/json."}
			}
			if err == nil && !utf8.Valid(body) {
				// encoding/json would silently replace invalid bytes, which could corrupt a secret.
				err = &apiError{kind: ProblemBadRequest, detail: "The body isn't UTF-8."}
			}
		}
		if err == nil {
			err = checkValueCount(body)
		}
		if err != nil {
			s.fail(w, r, err)
			return
		}
		next.ServeHTTP(w, withBody(r, body))
	})
}

func withBody(r *http.Request, body []byte) *http.Request {
	r = r.WithContext(context.WithValue(r.Context(), bodyKey{}, body))
	r.Body = io.NopCloser(bytes.NewReader(body))
	return r
}

// refuseEmptyParameters is middleware that refuses a query parameter without a value. That is what an unset variable of
// a script leaves, and a filter that ignored it would select everything. It precedes the generated code, which reads an
// empty time as the zero time.
func (s *server) refuseEmptyParameters(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		values := r.URL.Query()
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if slices.Contains(values[name], "") {
				s.fail(w, r, invalid(name, "must not be empty; give it a value, or omit it"))
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// checkRequest is middleware that refuses input that the generated code accepts: unknown parameters and fields, which
// are usually typos, and values that are out of range.
func (s *server) checkRequest(next StrictHandlerFunc, _ string) StrictHandlerFunc {
	return func(ctx context.Context, w http.ResponseWriter, r *http.Request, request any) (any, error) {
		if !isText(r.URL.Path) {
			return nil, &apiError{kind: ProblemNotFound, detail: "The path must be valid UTF-8 without a NUL character."}
		}
		object := reflect.ValueOf(request)
		params := object.FieldByName("Params")
		if err := checkQuery(r.URL.RawQuery, params); err != nil {
			return nil, err
		}
		if params.IsValid() {
			spellStatuses(params)
			if err := validateStruct(params.Interface()); err != nil {
				return nil, err
			}
		}
		text, _ := ctx.Value(bodyKey{}).([]byte)
		switch body := object.FieldByName("Body"); {
		case !body.IsValid() && len(text) > 0:
			return nil, &apiError{kind: ProblemBadRequest, detail: "This operation takes no body."}
		case !body.IsValid() || body.IsNil():
		case ctx.Value(malformedKey{}) != nil: // the fields of each item are already checked
			if err := validateStruct(body.Interface()); err != nil {
				return nil, err
			}
		default:
			if err := checkDecoded(text, body.Interface()); err != nil {
				return nil, err
			}
		}
		return next(ctx, w, r, request)
	}
}

// checkDecoded checks a JSON object, and the pointer to the struct into which it was decoded.
func checkDecoded(text []byte, decoded any) error {
	if err := checkFields(text, reflect.TypeOf(decoded).Elem()); err != nil {
		return err
	}
	trimTypes(decoded)
	spellStatuses(reflect.ValueOf(decoded).Elem().FieldByName("Filter"))
	return validateStruct(decoded)
}

// keyParameters can contain arbitrary bytes, because inbox.StoredKey converts them before the lookup.
var keyParameters = []string{"biz_key", "ordering_key", "key", "other_key"}

// isRepeated reports whether a parameter is a list. It is given once for each value, because a value can have a comma.
func isRepeated(params reflect.Type, name string) bool {
	for field := range params.Fields() {
		if tagged, _, _ := strings.Cut(field.Tag.Get("form"), ","); tagged == name {
			return field.Type.Kind() == reflect.Slice
		}
	}
	return false
}

func checkQuery(query string, params reflect.Value) error {
	values, err := url.ParseQuery(query)
	if err != nil {
		return &apiError{kind: ProblemBadRequest, detail: "The query string isn't correctly URL-encoded."}
	}
	var known []string
	if params.IsValid() {
		known = tagNames(params.Type(), "form")
	}
	given := slices.Sorted(maps.Keys(values))
	if err := refuseUnknown("", given, known, "parameter"); err != nil {
		return err
	}
	for _, name := range given {
		if len(values[name]) > 1 && !isRepeated(params.Type(), name) {
			return &apiError{kind: ProblemBadRequest, fields: []FieldError{{Field: name, Detail: "must be given once"}}}
		}
		if !isText(values[name][0]) && !slices.Contains(keyParameters, name) {
			return invalid(name, "must be UTF-8 without a NUL character")
		}
	}
	return nil
}

// isText reports whether PostgreSQL can store s in a text column.
func isText(s string) bool { return utf8.ValidString(s) && !strings.Contains(s, "\x00") }

// checkFields refuses unknown fields, duplicate fields and nulls at any depth, and any data after the JSON object. A
// null would be decoded like an omitted field, so an update would silently change nothing and a filter would match
// everything.
func checkFields(body []byte, t reflect.Type) error {
	var object map[string]any
	if err := json.Unmarshal(body, &object); err != nil {
		return err
	}
	if object == nil {
		return &apiError{kind: ProblemBadRequest, detail: "The body must be a JSON object."}
	}
	if err := refuseDuplicateKeys(body); err != nil {
		return err
	}
	if err := refuseUnknownFields("", object, t); err != nil {
		return err
	}
	if found := findNulls("", object, t); len(found) > 0 {
		return &apiError{kind: ProblemBadRequest, fields: found}
	}
	return nil
}

// refuseDuplicateKeys refuses an object with a duplicate key. encoding/json would merge the two values, while the
// checks for unknown fields and nulls would see only the last value.
func refuseDuplicateKeys(body []byte) error {
	// An unpaired surrogate is no reason to refuse the body: encoding/json accepts it.
	err := jsontext.NewDecoder(bytes.NewBuffer(body), jsontext.AllowInvalidUTF8(true)).SkipValue()
	if wrong, ok := errors.AsType[*jsontext.SyntacticError](err); ok && errors.Is(err, jsontext.ErrDuplicateName) {
		field := FieldError{Field: wrong.JSONPointer.LastToken(), Detail: "must be given once"}
		return &apiError{kind: ProblemBadRequest, fields: []FieldError{field}}
	}
	return err
}

// refuseUnknown returns an error for the first names in given that aren't in known. path is the location of the
// enclosing object, or "" at the top level.
func refuseUnknown(path string, given, known []string, what string) error {
	var unknown []FieldError
	more := 0
	for _, name := range given {
		switch {
		case slices.Contains(known, name):
		case len(unknown) == maxUnknownNames:
			more++
		default:
			detail := "is not a " + what + " of this operation"
			if len(known) > 0 {
				detail += "; the valid names are " + strings.Join(known, ", ")
			}
			unknown = append(unknown, FieldError{Field: path + name, Detail: detail})
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	if more > 0 {
		unknown[len(unknown)-1].Detail += omitted(more)
	}
	return &apiError{kind: ProblemBadRequest, fields: unknown}
}

// tagNames returns the sorted names that a struct's fields have in the given tag.
func tagNames(t reflect.Type, tag string) []string {
	var list []string
	for field := range t.Fields() {
		// Header parameters have no form tag.
		if name, _, _ := strings.Cut(field.Tag.Get(tag), ","); name != "" {
			list = append(list, name)
		}
	}
	slices.Sort(list)
	return list
}
