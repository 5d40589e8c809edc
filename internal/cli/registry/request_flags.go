package registry

import "reflect"

// withFlags copies each flag that is set into the field of body with the same name, and returns body.
func withFlags[T any](body T, flags any) T {
	to := reflect.ValueOf(&body).Elem()
	from := reflect.ValueOf(flags).Elem()
	for _, flag := range reflect.VisibleFields(from.Type()) {
		field := to.FieldByName(flag.Name)
		value := from.FieldByIndex(flag.Index)
		if !field.IsValid() || value.IsZero() {
			continue
		}
		collection := value.Kind() == reflect.Slice || value.Kind() == reflect.Map
		if collection && field.Kind() == reflect.Pointer { // it may be sent empty
			value = value.Addr()
		}
		field.Set(value.Convert(field.Type()))
	}
	return body
}
