package api

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// refuseNulls refuses null values in a request body. A null would be decoded like an omitted field, so an update would
// silently change nothing and a filter would match everything.
func refuseNulls(body []byte, t reflect.Type) error {
	var value any
	if err := json.Unmarshal(body, &value); err != nil {
		return err
	}
	if found := findNulls("", value, t); len(found) > 0 {
		return &apiError{kind: ProblemBadRequest, fields: found}
	}
	return nil
}

// findNulls returns an error for each null in value, which has the type t. It skips free-form objects. path is the
// location of value in the body.
func findNulls(path string, value any, t reflect.Type) (found []FieldError) {
	if value == nil {
		return []FieldError{{Field: strings.TrimSuffix(path, "."), Detail: "must not be null; omit the field instead"}}
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			if inner := memberType(t, name); inner != nil {
				found = append(found, findNulls(path+name+".", value[name], inner)...)
			}
		}
	case []any:
		if t.Kind() == reflect.Slice {
			for i, item := range value {
				found = append(found, findNulls(fmt.Sprintf("%s[%d].", strings.TrimSuffix(path, "."), i), item, t.Elem())...)
			}
		}
	}
	return found
}

// memberType returns the type of an object's member. It returns nil if the type is unknown, as in free-form settings.
func memberType(t reflect.Type, name string) reflect.Type {
	switch t.Kind() {
	case reflect.Map:
		return t.Elem()
	case reflect.Struct:
		for field := range t.Fields() {
			if known, _, _ := strings.Cut(field.Tag.Get("json"), ","); known == name {
				return field.Type
			}
		}
	}
	return nil
}
