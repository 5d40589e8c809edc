package api

import (
	"encoding/json"
	"encoding/json/jsontext"
	"reflect"
	"slices"
	"strings"
	"time"
)

// Time is a timestamp in a request body. Unlike time.Time, its decoding errors include the name of the field.
type Time struct{ time.Time }

// UnmarshalJSONFrom takes precedence over the UnmarshalJSON of time.Time, which doesn't know the field.
func (t *Time) UnmarshalJSONFrom(decoder *jsontext.Decoder) error {
	text, err := decoder.ReadValue()
	if err != nil {
		return err
	}

	known := t.UnmarshalJSON(text) == nil
	if year := t.UTC().Year(); known && !t.IsZero() && year >= 1 && year <= 9999 {
		return nil
	}
	given := "number"
	switch text[0] {
	case '"':
		given = "another string"
		if known {
			// The zero time would look like an omitted field, and other years can't be encoded in a response.
			given = "the zero time or a time outside the years 1 to 9999 in UTC"
		}
	case 't', 'f':
		given = "bool"
	case '[':
		given = "array"
	case '{':
		given = "object"
	}
	field := strings.Join(slices.Collect(decoder.StackPointer().Tokens()), ".")
	return &json.UnmarshalTypeError{Value: given, Type: reflect.TypeFor[Time](), Field: field}
}

// duration parses a duration that was already validated.
func duration(text string) time.Duration {
	d, _ := time.ParseDuration(text)
	return d
}
