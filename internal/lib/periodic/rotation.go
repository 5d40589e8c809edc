package periodic

import (
	"context"
	"iter"
)

// Rotation lets the runs of a task take turns over a list, such as the handlers. If each run began with the first item,
// one that fails or uses up the time would starve all later ones. The zero value begins with the first item.
type Rotation[T any] struct{ next int }

// All yields each item once, beginning after the last one that it has yielded before. It stops when ctx is done.
func (r *Rotation[T]) All(ctx context.Context, items []T) iter.Seq[T] {
	return func(yield func(T) bool) {
		for left := len(items); left > 0 && ctx.Err() == nil; left-- {
			at := r.next % len(items)
			r.next = (at + 1) % len(items)
			if !yield(items[at]) {
				return
			}
		}
	}
}
