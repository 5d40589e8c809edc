package api

import (
	"reflect"
	"slices"

	"github.com/inboxd/inboxd/internal/core/filters"
)

// statusTypes are the types with which a request names the statuses of messages and deliveries.
var statusTypes = []reflect.Type{
	reflect.TypeFor[Status](), reflect.TypeFor[DeliveryStatus](), reflect.TypeFor[JobFilterStatus](),
	reflect.TypeFor[ListOutcomesParamsResult](),
}

// spellStatuses gives the statuses in a request's parameters or filter their usual spelling. It runs before the
// validation, so operations, cursors and stored jobs never see another one.
func spellStatuses(fields reflect.Value) {
	fields = reflect.Indirect(fields)
	if fields.Kind() != reflect.Struct {
		return
	}
	for _, field := range fields.Fields() {
		field = reflect.Indirect(field)
		switch {
		case !field.IsValid():
		case slices.Contains(statusTypes, field.Type()):
			field.SetString(filters.SpellStatuses(field.String()))
		case field.Type() == reflect.TypeFor[[]Status]():
			for _, item := range field.Seq2() {
				item.SetString(filters.SpellStatuses(item.String()))
			}
		}
	}
}
