package providers

import (
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

type sampleSpec struct {
	messageType string
	contentType string
	headers     map[string]string
	query       map[string]string
	opened      string // the document that the scheme signs or encrypts
	payload     string
	body        string
	objects     []sampleObject
}

// sampleObject is the sample's object for events of these types.
type sampleObject struct {
	types []string // globs
	text  string
}

func (s *sampleSpec) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"message_type": r.text(&s.messageType),
		"content_type": r.text(&s.contentType),
		"headers":      r.textMap(&s.headers),
		"query":        r.textMap(&s.query),
		"opened":       r.text(&s.opened),
		"payload":      r.text(&s.payload),
		"body":         r.text(&s.body),
		"objects": func(n node) {
			if !r.is(n, kindList) {
				return
			}
			s.objects = make([]sampleObject, len(n.list))
			for i, element := range n.list {
				o := &s.objects[i]
				r.object(element, map[string]func(node){"types": r.texts(&o.types), "object": r.text(&o.text)})
			}
		},
	}
}

// object returns the sample's object for a message type: the first one whose globs match.
func (s *sampleSpec) object(messageType string) string {
	for _, o := range s.objects {
		if slices.ContainsFunc(o.types, func(glob string) bool { return inbox.Match(glob, messageType) }) {
			return o.text
		}
	}
	return "null"
}
