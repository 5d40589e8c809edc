package health

import (
	"context"

	"github.com/inboxd/inboxd/internal/inbox"
)

type callerKey struct{}

// WithCaller returns a context that says what the caller of an assessment may see. It serves api.Config.SourceHealth,
// whose released signature has no such parameter.
func WithCaller(ctx context.Context, within *inbox.Reach) context.Context {
	return context.WithValue(ctx, callerKey{}, within)
}

// CallerSees reports whether findings may name a handler. An unknown caller sees none.
func CallerSees(ctx context.Context, handler int64) bool {
	within, known := ctx.Value(callerKey{}).(*inbox.Reach)
	return known && within.Handler(handler)
}
