package api

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// exportedSource returns an entry that gives the same source on an empty database. So it also names the settings that
// are off, if a new source would get them.
func (s *server) exportedSource(source *inbox.Source) entry {
	explicit := *source
	explicit.Settings = defaults.ExplicitSettings(s.cfg.Catalog, source)
	e := s.sourceEntry(&explicit, maskSecret)

	omitted := sourceDefaults()
	hasTenants := defaults.OfSheet(s.cfg.Catalog, source).TenantKey != ""
	e = slices.DeleteFunc(e, func(f entryField) bool {
		hasOtherDefault := f.name == "tenant_key" && hasTenants
		return !hasOtherDefault && bytes.Equal(f.value, omitted.value(f.name))
	})

	if !defaults.NeedsPathToken(s.cfg.Catalog, source) {
		return e
	}
	if providers.AreMockSecrets(source.Secrets) { // an empty token would keep it open when it gets a real secret
		e = slices.DeleteFunc(e, func(f entryField) bool { return f.name == "secrets" })
		e.add("mock", true)
		return e
	}
	access := map[string]json.RawMessage{}
	_ = json.Unmarshal(e.value("access"), &access) // it has at most networks
	access["path_token"] = toJSON("")
	e = slices.DeleteFunc(e, func(f entryField) bool { return f.name == "access" })
	e.add("access", access)
	return e
}
