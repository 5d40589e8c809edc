package inbox

// Object names a source or a handler.
type Object struct {
	Kind string // KindSource or KindHandler
	Name string
}

// The kinds of objects.
const (
	KindSource  = "source"
	KindHandler = "handler"
)

// OwnerSet is the audit's action for an apply that became the owner of sources and handlers.
const OwnerSet Action = "owner.set"

func (o Object) String() string { return o.Kind + " " + o.Name }
