package doctor

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// droppedParameters names in a handler's findings the query parameters that the app got from its provider, and that a
// refused message lacks.
func (j *Judge) droppedParameters(v *verdict, h *inbox.Handler) {
	dropped, ok := j.Vitals.Counts.Dropped[h.ID]
	if !ok || !h.AsProvider {
		return
	}
	_, query, _ := strings.Cut(h.URL, "?")
	names := slices.DeleteFunc(slices.Clone(dropped.Names), func(name string) bool {
		return slices.ContainsFunc(inbox.ParseQuery(query), func(p inbox.QueryParameter) bool { return p.Name == name })
	})
	at := slices.IndexFunc(j.Sources, func(s *inbox.Source) bool { return s.ID == dropped.SourceID })
	if len(names) == 0 || at < 0 {
		return
	}
	effect := " A refused message lacks the query parameter " + strings.Join(names, " and ") + ", which inboxd took " +
		"for a credential and didn't store. If the app needs it, a retry alone can't help. Put a value that never " +
		"changes into the handler's URL. "
	var commands []string
	if settings := keeping(j.Sources[at].Settings, names); settings != "" {
		effect += `For a value that differs by order, add its name to "keep_query" in the source's sheet settings, ` +
			"which helps only new messages."
		commands = []string{"inboxd sources change " + j.Sources[at].Name + " --settings " + ShellWord(settings)}
	} else {
		effect += "The source now keeps it in new messages, unless it contains one of the source's secrets."
	}
	for i := range v.findings {
		if f := v.finding(i); slices.Contains(refusalKinds, f.Kind) {
			// The command comes last, because the refusal may have another cause, and it may store a real credential.
			f.Effect += effect
			f.addCaveat("A message lacks the query parameter " + strings.Join(names, " and ") + ", so a retry may not help.")
			f.Commands = slices.Concat(f.Commands, commands)
		}
	}
}

// keeping returns a source's settings with the names added to keep_query, or "" if it has them all.
func keeping(settings json.RawMessage, names []string) string {
	var (
		own  map[string]json.RawMessage
		kept []string
		one  string
	)
	_ = json.Unmarshal(settings, &own) // they may be empty
	if json.Unmarshal(own["keep_query"], &kept) != nil && json.Unmarshal(own["keep_query"], &one) == nil {
		kept = []string{one}
	}
	added := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(kept, name) })
	if len(added) == 0 {
		return ""
	}
	changed := map[string]json.RawMessage{}
	maps.Copy(changed, own)
	changed["keep_query"], _ = json.Marshal(append(kept, added...)) // texts and valid JSON can't fail
	text, _ := json.Marshal(changed)
	return string(text)
}
