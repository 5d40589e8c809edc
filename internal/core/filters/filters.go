// Package filters declares the filters of messages and deliveries, and converts them between flags, requests, stored
// jobs and audit entries. The status is not among them, because its meaning differs between operations. They share only
// its spellings.
//
// A filter is a field of Set, and nil if it isn't given. It has the same name in the structs that are generated from
// openapi.yaml. Commands embed these structs, so kong's tags define the flag. The other tags are:
//
//	api       the name in the API and the audit log
//	stored    the field of inbox.Filter, if its name differs; "-" if the value needs its own conversion
//	key       the value is compared as inbox.StoredKey returns it
//	personal  the value can be personal data, so an erasure keeps it only while it runs
package filters

import (
	"cmp"
	"iter"
	"reflect"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Common has the filters of every operation that lists messages or deliveries, or acts on many of them.
type Common struct {
	Source        *string    `api:"source" stored:"-" placeholder:"NAME" help:"Filter by source name."`
	Handler       *string    `api:"handler" stored:"-" placeholder:"NAME" help:"Filter by handler name."`
	MessageType   *string    `api:"message_type" name:"type" placeholder:"GLOB" help:"Filter by message type, or by a glob such as 'charge.*'."`
	MessageID     *string    `api:"message_id" personal:"" placeholder:"ID" help:"Filter by the ID that the provider gave the message."`
	BizKey        *string    `api:"biz_key" key:"" personal:"" placeholder:"KEY" help:"Filter by business key, which identifies the business event that a message reports."`
	OrderingKey   *string    `api:"ordering_key" key:"" personal:"" placeholder:"KEY" help:"Filter by ordering key, which identifies the object that a message is about, such as an order."`
	Key           []string   `api:"key" personal:"" sep:"none" placeholder:"VALUE" help:"Select the messages that inboxd lookup finds for this value, such as an order number, but not the related ones. Repeat the flag for further values."`
	Tenant        *string    `api:"tenant" key:"" placeholder:"TENANT" help:"Filter by tenant, which is the value of the source's tenant key."`
	From          *time.Time `api:"from" placeholder:"TIME" help:"Select only what was received at or after this time."`
	To            *time.Time `api:"to" placeholder:"TIME" help:"Select only what was received before this time."`
	DeliveredFrom *time.Time `api:"delivered_from" placeholder:"TIME" help:"Select only what a handler accepted at or after this time. With --handler, only that handler counts."`
	DeliveredTo   *time.Time `api:"delivered_to" placeholder:"TIME" help:"Select only what a handler accepted before this time."`
	Expression    *string    `api:"expression" personal:"" placeholder:"CEL" help:"Select messages that match this CEL expression, such as 'body.data.object.amount > 1000'."`
	Text          *string    `api:"text" personal:"" placeholder:"TEXT" help:"Select messages that contain this text in the body, the query or a header, ignoring case. Lists and jobs also search the responses that --keep-answers has stored."`
	Messages      []string   `api:"messages" stored:"-" placeholder:"N,…" help:"Select only the messages with these numbers."`
	Except        []string   `api:"except" stored:"-" placeholder:"N,…" help:"Leave out the messages with these numbers."`
	Notices       *bool      `api:"notices" stored:"-" negatable:"" help:"Include inboxd's own notices, which is the default."`
}

// Delivery adds the filters that apply only to deliveries.
type Delivery struct {
	Common
	ErrorClass     *inbox.Class `api:"error_class" placeholder:"CLASS" help:"Select deliveries with any attempt that failed with this class of error."`
	ResponseStatus *int         `api:"response_status" placeholder:"N" help:"Select deliveries with any attempt that received this HTTP status code."`
}

// Set has all filters. It adds those that apply only to failed and parked deliveries.
type Set struct {
	Delivery
	LastErrorClass     *LastClass `api:"last_error_class" stored:"LastClass" placeholder:"CLASS" help:"Select deliveries whose last attempt failed with this class of error."`
	LastResponseStatus *int       `api:"last_response_status" stored:"-" placeholder:"N" help:"Select deliveries whose last attempt received this HTTP status code; 0 means no response."`
}

// Classes lists the error classes that an attempt can have.
var Classes = []inbox.Class{
	inbox.ClassStatus, inbox.ClassTimeout, inbox.ClassConnection, inbox.ClassTLS, inbox.ClassRefused, inbox.ClassRedirect,
	inbox.ClassRequest, inbox.ClassToken, inbox.ClassLate, inbox.ClassFunction, inbox.ClassResult, inbox.ClassUnroutable,
	inbox.ClassLeaseExpired,
}

// LastClass is the class of a latest attempt, which can also be inbox.ClassUnknown.
type LastClass inbox.Class

// Filter describes a field of Set.
type Filter struct {
	reflect.StructField
	API, Flag string // its names; Flag has no leading dashes
}

// Table lists the fields of Set.
var Table = func() (table []Filter) {
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Set]()) {
		if name := field.Tag.Get("api"); !field.Anonymous {
			table = append(table, Filter{field, name, cmp.Or(field.Tag.Get("name"), strings.ReplaceAll(name, "_", "-"))})
		}
	}
	return table
}()

// Is reports whether the filter has a tag.
func (f Filter) Is(tag string) bool {
	_, ok := f.Tag.Lookup(tag)
	return ok
}

// IsRepeated reports whether the filter's flag is given once for each value, because a value may have commas.
func (f Filter) IsRepeated() bool { return f.Tag.Get("sep") == "none" }

// IsTime reports whether the filter's value is a time.
func (f Filter) IsTime() bool { return f.Type == reflect.TypeFor[*time.Time]() }

// Given yields the filters that are given, with their values.
func (s Set) Given() iter.Seq2[Filter, any] {
	return func(yield func(Filter, any) bool) {
		for _, f := range Table {
			value := reflect.ValueOf(s).FieldByIndex(f.Index)
			if !value.IsNil() && !yield(f, reflect.Indirect(value).Interface()) {
				return
			}
		}
	}
}

// HasCondition reports whether a filter is given. Notices and Except don't count, because they leave almost everything
// selected.
func (s Set) HasCondition() bool {
	s.Notices = nil
	s.Except = nil
	return !reflect.ValueOf(s).IsZero()
}
