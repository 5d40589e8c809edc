package inbox

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"time"
)

// SameIDs reports whether the source certainly gives an event the same message id as it did before a change.
func (s *Source) SameIDs(before *Source) bool {
	return s.Provider == before.Provider && s.Variant == before.Variant && s.sameSettings(before, "message_id", "items")
}

// SameEventList reports whether the source's gap check reads the same list as it did before a change.
func (s *Source) SameEventList(before *Source) bool {
	return s.APIKey == before.APIKey && s.Provider == before.Provider && maps.Equal(s.APIConfig, before.APIConfig) &&
		s.sameSettings(before, "config") // it has the defaults of APIConfig
}

func (s *Source) sameSettings(before *Source, keys ...string) bool {
	var is, was map[string]any
	_ = json.Unmarshal(s.Settings, &is) // a source may have no settings
	_ = json.Unmarshal(before.Settings, &was)
	for _, key := range keys {
		if !reflect.DeepEqual(is[key], was[key]) {
			return false
		}
	}
	return true
}

// idChangeMargin covers instances that still have the previous settings, and a provider's clock that is ahead.
const idChangeMargin = time.Minute

// LimitComparison raises ComparableFrom if a change would make stored messages seem missing, and reports whether it
// did. newIDs is true if the source has messages under ids that it no longer gives.
func (s *Source) LimitComparison(before *Source, newIDs bool, now time.Time) bool {
	const day = 24 * time.Hour
	var (
		from time.Time
		why  string
	)
	was := time.Duration(before.Retention.KeyDays)
	is := time.Duration(s.Retention.KeyDays)
	switch {
	case newIDs:
		from = now.Add(idChangeMargin)
		why = "the source's provider, variant or id settings were changed, so older " +
			"messages may have other ids"
	case was > 0 && (is == 0 || is > was) && now.Sub(s.CreatedAt) > was*day: // a younger source still has all keys
		from = now.Add(-(was - 1) * day)
		why = fmt.Sprintf("the deduplication window was %s until %s, so older messages may "+
			"have been forgotten", inDays(before.Retention.KeyDays), now.UTC().Format(time.DateOnly))
	}
	if !from.After(s.ComparableFrom) {
		return false
	}
	s.ComparableFrom = from
	s.ComparableWhy = why
	return true
}
