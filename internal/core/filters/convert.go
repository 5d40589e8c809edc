package filters

import (
	"fmt"
	"reflect"
	"strings"
	"time"
)

// Read returns the filters in a struct, such as a command's flags or an operation's parameters.
func Read(in any) Set { return To[Set](in) }

// To returns a generated struct with the filters that Read finds in another struct. It panics if T lacks a filter that
// is given, because dropping that would select more.
func To[T any](in any) (out T) {
	for _, f := range Table {
		assign(field(&out, f.Name), field(in, f.Name))
	}
	return out
}

// Format returns a value of Given as text. It joins a list with the separator.
func Format(value any, separator string) string {
	switch value := value.(type) {
	case time.Time:
		return value.Format(time.RFC3339Nano)
	case []string:
		return strings.Join(value, separator)
	}
	return fmt.Sprint(value)
}

func field(of any, name string) reflect.Value {
	return reflect.Indirect(reflect.ValueOf(of)).FieldByName(name)
}

// assign converts a field's value to the type of another field. It does nothing if from is missing, nil or zero.
func assign(to, from reflect.Value) {
	if !from.IsValid() || from.IsZero() {
		return
	}
	if to.Kind() == reflect.Pointer {
		to.Set(reflect.New(to.Type().Elem()))
	}
	to = bare(to)
	from = bare(from)
	switch {
	case from.Kind() == to.Kind():
		to.Set(from.Convert(to.Type()))
	case from.Kind() == reflect.Slice: // a query separates the items of a list with commas
		to.SetString(Format(from.Interface(), ","))
	default:
		to.Set(reflect.ValueOf(strings.Split(from.String(), ",")))
	}
}

// bare follows a pointer, and returns the time.Time in an api.Time.
func bare(v reflect.Value) reflect.Value {
	v = reflect.Indirect(v)
	if v.Kind() == reflect.Struct && v.Type() != reflect.TypeFor[time.Time]() {
		return v.FieldByName("Time")
	}
	return v
}
