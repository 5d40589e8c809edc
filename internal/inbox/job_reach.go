package inbox

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A bug is usually in one app. A replay to the others makes them repeat their work, which can't be undone.

// NamesHandlers reports whether the job acts only at handlers that its creator has named.
func (j *Job) NamesHandlers() bool {
	if j.Targets != nil {
		return j.Targets.IDs != nil
	}
	return j.Filter.HandlerID != 0 || j.ToHandler != 0
}

// RepeatsWork reports whether the job can send accepted events again, other than one message that it names.
func (j *Job) RepeatsWork() bool {
	f := &j.Filter
	namesOneMessage := len(f.Messages) == 1 || f.MessageID != ""
	hasStatusOfOne := j.Targets != nil && f.HandlerID != 0 // the other handlers may have any
	mayBeAccepted := f.HasStatus(Done) || f.HasStatus(Duplicate) || hasStatusOfOne
	return j.Action == JobReplay && !f.Missed && mayBeAccepted && !namesOneMessage
}

// ReachesSeveral returns a sentence with the counts if a replay would reach several handlers, and otherwise "". counts
// and atLeast are from its dry run. If that has stopped early, the replay may reach any registered handler.
func (j *Job) ReachesSeveral(counts map[string]int, atLeast bool, registered []*Handler) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d to %s", counts[name], name))
	}
	inReach := slices.DeleteFunc(slices.Clone(registered), func(h *Handler) bool { return !j.Filter.Within.Handler(h.ID) })

	switch {
	case atLeast && len(inReach) > 1:
		return "This replay is too large to count, and may send accepted events again to several handlers. " +
			"Counted so far: " + cmp.Or(strings.Join(parts, ", "), "none") + "."
	case len(counts) > 1:
		return "This replay would send accepted events again to several handlers: " + strings.Join(parts, ", ") + "."
	}
	return ""
}
