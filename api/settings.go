package api

import (
	"reflect"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// applySettings copies the fields of a request body into the settings with the same names. Omitted fields leave their
// settings unchanged.
func applySettings(settings []inbox.Setting, body any) {
	given := fieldsOf(body)
	for _, s := range settings {
		from := given[s.Name]
		if !from.IsValid() || from.IsZero() {
			continue // an omitted field is a nil pointer or a nil slice
		}
		from = reflect.Indirect(from)
		if d, ok := s.Field.(*time.Duration); ok {
			*d = duration(from.String())
			continue
		}
		to := reflect.ValueOf(s.Field).Elem()
		to.Set(from.Convert(to.Type()))
	}
}

// showSettings copies the settings into the response fields with the same names. Empty optional fields are omitted.
func showSettings(settings []inbox.Setting, answer any) {
	fields := fieldsOf(answer)
	for _, s := range settings {
		from := reflect.ValueOf(s.Field).Elem()
		to := fields[s.Name]
		empty := from.IsZero()
		if d, ok := s.Field.(*time.Duration); ok {
			from = reflect.ValueOf(units.Exact(*d))
		}
		switch {
		case to.Kind() == reflect.Pointer && empty:
			continue
		case to.Kind() == reflect.Pointer:
			to.Set(reflect.New(to.Type().Elem()))
			to = to.Elem()
		case to.Kind() == reflect.Slice && from.IsNil():
			from = reflect.MakeSlice(to.Type(), 0, 0) // [] in JSON, not null
		}
		to.Set(from.Convert(to.Type()))
	}
}

// fieldsOf returns the fields of the struct that v points to, keyed by their JSON names.
func fieldsOf(v any) map[string]reflect.Value {
	object := reflect.ValueOf(v).Elem()
	fields := make(map[string]reflect.Value, object.NumField())
	for field := range object.Type().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		fields[name] = object.FieldByIndex(field.Index)
	}
	return fields
}
