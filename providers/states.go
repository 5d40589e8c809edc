package providers

import (
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// statesSpec names the types that carry only an object's state, and says how to compare such events.
type statesSpec struct {
	types, first, last          []string
	belongsTo, customer, status []template
}

// readStates replaces the whole rule, so that a variant can remove it with {}.
func (r *reader) readStates(to *statesSpec) func(node) {
	return func(n node) {
		*to = statesSpec{}
		before := len(r.errs)
		r.object(n, map[string]func(node){
			"types":      r.texts(&to.types),
			"first":      r.texts(&to.first),
			"last":       r.texts(&to.last),
			"belongs_to": r.keys(&to.belongsTo),
			"customer":   r.keys(&to.customer),
			"status":     r.keys(&to.status),
		})
		if len(r.errs) == before && len(n.fields) > 0 && len(to.types) == 0 {
			r.fail(n, "needs types")
		}
	}
}

// States is what a sheet says about the events that carry an object's whole state. All other types are facts, on which
// an app may book or ship. It is safe for concurrent use.
type States struct {
	Types       []string // carry only a state
	First, Last []string // create and end the object
	HasCustomer bool     // the sheet names a customer's key
	KeyChosen   bool     // the source's settings replace the sheet's ordering key

	// Read returns what a stored message is about.
	Read func(*inbox.Message) Subject
}

// Subject is what a message is about. A field is "" if the message doesn't say.
type Subject struct {
	Object    string // as Catalog.Objects reads it
	OwnKey    string // as Catalog.OwnKey reads it
	BelongsTo string // the subscription, also of an invoice or a checkout
	Customer  string
	Status    string // equal in the events that report one change of the object, and in those that follow its end
}

// Carries reports whether a type carries only a state. s may be nil.
func (s *States) Carries(messageType string) bool {
	return s != nil && slices.Contains(s.Types, messageType)
}

// States returns nil if the source's sheet lists no types that carry only a state.
func (c *Catalog) States(src *inbox.Source) *States {
	s, r, err := c.configured(src)
	if err != nil || len(r.errs) > 0 || len(s.states.types) == 0 {
		return nil
	}

	b := &compiler{payload: &s.payload, config: s.configValues()}
	belongsTo := firstKey(b, "states.belongs_to", s.states.belongsTo)
	customer := firstKey(b, "states.customer", s.states.customer)
	status := firstKey(b, "states.status", s.states.status)
	stored := s.newStoredReader(slices.Concat(s.states.belongsTo, s.states.customer, s.states.status), src.Secrets)
	object, _ := c.Objects(src)
	ownKey := c.OwnKey(src)

	read := func(m *inbox.Message) Subject {
		subject := Subject{Object: object(m)}
		if ownKey != nil {
			subject.OwnKey = ownKey(m)
		}

		state := stored.begin(m)
		defer stored.end(state)
		subject.BelongsTo, _ = belongsTo(state)
		subject.Customer, _ = customer(state)
		subject.Status, _ = status(state)
		return subject
	}
	return &States{
		Types: s.states.types, First: s.states.first, Last: s.states.last,
		HasCustomer: len(s.states.customer) > 0, KeyChosen: s.keyChosen, Read: read,
	}
}
