// Package apiversion has the rule for sources that deliver an event once in each API version. Stripe sends an event
// under one id to all endpoints, each in its own version.
package apiversion

import (
	"encoding/json"
	"reflect"
	"slices"
)

// Setting returns the value of the setting duplicate that selects the rule, or nil if the provider has none. Sources
// have stored this value, so it must never change.
func Setting(provider string) json.RawMessage {
	if provider != "stripe" {
		return nil
	}
	return json.RawMessage(`{"own_message": true, "without": ["json:pending_webhooks"]}`)
}

// Selected reports whether a source's settings have exactly that value.
func Selected(provider string, settings []byte) bool {
	var (
		want any
		own  map[string]any
	)
	setting := Setting(provider)
	return setting != nil && json.Unmarshal(setting, &want) == nil && json.Unmarshal(settings, &own) == nil &&
		reflect.DeepEqual(own["duplicate"], want)
}

// OnlyVersionsDiffer reports whether all bodies under one id are the same event of the provider, in several API
// versions. Its sheet delivers each body, but none is news after an erasure.
func OnlyVersionsDiffer(provider string) bool { return provider == "paddle" || provider == "chargebee" }

// Event is what the rule reads of a body.
type Event struct {
	ID      string `json:"id"`
	Version string `json:"api_version"` // "" if it is unknown
}

// Read reads a decoded body.
func Read(body []byte) (e Event) {
	_ = json.Unmarshal(body, &e) // what can't be read stays unknown
	return e
}

// IsTest reports whether the event has the id that Stripe's test button gives to all events. The rule doesn't apply
// to those.
func (e Event) IsTest() bool { return e.ID == "evt_00000000000000" }

// IsNew reports whether a version certainly differs from all stored ones. An unknown version may equal any other.
func IsNew(version string, stored []string) bool {
	return version != "" && !slices.Contains(stored, version) && !slices.Contains(stored, "")
}
