package connect

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// ExpandConfig replaces a word that stands for all values of a config by their list, which every release understands.
// The catalog may be nil.
func ExpandConfig(catalog *providers.Catalog, source *inbox.Source) {
	for _, c := range configChoices(catalog, source) {
		if c.MeansAll() {
			source.Settings = with(source.Settings, "config", with(members(source.Settings)["config"], c.Name, c.Among))
		}
	}
}

// CheckConfig returns an *inbox.InvalidError for a config that no request can match, unless the source had it before.
// A mock passes, because its events repeat its config. before is nil for a new source. The catalog may be nil.
func CheckConfig(catalog *providers.Catalog, before, source *inbox.Source) error {
	for _, c := range configChoices(catalog, source) {
		canMatch := len(c.Given) == 0 || c.Unknown() < len(c.Given) || providers.AreMockSecrets(source.Secrets)
		isStored := slices.ContainsFunc(configChoices(catalog, before), func(stored providers.ConfigChoice) bool {
			return stored.Name == c.Name && slices.Equal(stored.Given, c.Given)
		})
		if !canMatch && !isStored {
			detail := "would refuse every request; it must be " + c.Allowed()
			return &inbox.InvalidError{Field: "settings.config." + c.Name, Detail: detail}
		}
	}
	return nil
}

// CheckSecrets returns an *inbox.InvalidError if a new source lacks a secret that its order needs.
func CheckSecrets(catalog *providers.Catalog, source *inbox.Source) error {
	name := missingSecret(catalog, source)
	if name == "" {
		return nil
	}
	detail := fmt.Sprintf("lack %s, without which events can't be ordered; enter it as %s=KEY", name, name)
	return &inbox.InvalidError{Field: "secrets", Detail: detail}
}

// missingSecret returns the name of the second secret that the source's order needs, if it certainly lacks it.
func missingSecret(catalog *providers.Catalog, source *inbox.Source) string {
	mayBeReferenced := len(source.Secrets) > 1 && slices.ContainsFunc(source.Secrets, inbox.Secret.Reference)
	if catalog == nil || len(source.Secrets) == 0 || mayBeReferenced {
		return ""
	}
	return catalog.Setup(source).OrderNeeds
}

// ConfigMistake says which config of a stored source no request can match and how to fix it, or returns "".
func ConfigMistake(catalog *providers.Catalog, source *inbox.Source) string {
	for _, c := range configChoices(catalog, source) {
		if len(c.Given) > 0 && c.Unknown() == len(c.Given) {
			return "the config " + c.Name + " has a value that the provider never sends: change it to " + c.Allowed()
		}
	}
	return ""
}

func configChoices(catalog *providers.Catalog, source *inbox.Source) []providers.ConfigChoice {
	if catalog == nil || source == nil {
		return nil
	}
	return catalog.Setup(source).Config
}

// members returns those of a JSON object. Settings may be empty, and the sheet reports invalid ones.
func members(object json.RawMessage) (m map[string]json.RawMessage) {
	_ = json.Unmarshal(object, &m)
	return m
}

// with returns a JSON object in which one member is added or replaced.
func with(object json.RawMessage, name string, value any) json.RawMessage {
	m := map[string]json.RawMessage{}
	maps.Copy(m, members(object))
	m[name], _ = json.Marshal(value) // the callers pass only texts and JSON
	text, _ := json.Marshal(m)
	return text
}
