package faults

import (
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const bucketLatency = 10 * time.Millisecond

// Store returns what a process sees of a bucket or a folder. Its calls have names such as "store put requests",
// so that the calls for one folder can fail alone.
func (p *Process) Store(real blob.Store) blob.Store { return store{p, real} }

type store struct {
	process *Process
	real    blob.Store
}

func callStore[T any](ctx context.Context, s store, operation, name string, effect func() (T, error)) (T, error) {
	if blob.IsFolder(s.real) {
		ctx = context.WithoutCancel(ctx) // nothing interrupts a call that waits for a disk
	} else if !periodic.Sleep(ctx, bucketLatency) {
		var none T
		return none, ctx.Err()
	}

	folder, _, _ := strings.Cut(name, "/")
	return Call(ctx, s.process, "store "+operation+" "+folder, effect)
}

func (s store) change(ctx context.Context, operation, name string, effect func() error) error {
	_, err := callStore(ctx, s, operation, name, func() (any, error) { return nil, effect() })
	return err
}

func (s store) Put(ctx context.Context, name string, content []byte) error {
	content = slices.Clone(content)
	return s.change(ctx, "put", name, func() error { return s.real.Put(ctx, name, content) })
}

func (s store) Get(ctx context.Context, name string, limit int64) ([]byte, error) {
	return callStore(ctx, s, "get", name, func() ([]byte, error) { return s.real.Get(ctx, name, limit) })
}

func (s store) Delete(ctx context.Context, name string) error {
	return s.change(ctx, "delete", name, func() error { return s.real.Delete(ctx, name) })
}

func (s store) List(ctx context.Context, folder string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		names, err := callStore(ctx, s, "list", folder, func() ([]string, error) { return s.names(ctx, folder) })
		if err != nil {
			yield("", err)
			return
		}

		for _, name := range names {
			if !yield(name, nil) {
				return
			}
		}
	}
}

func (s store) names(ctx context.Context, folder string) (names []string, _ error) {
	for name, err := range s.real.List(ctx, folder) {
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

func (s store) RemoveAbandoned(ctx context.Context, folder, extension string, before time.Time) error {
	return s.change(ctx, "tidy", folder, func() error { return s.real.RemoveAbandoned(ctx, folder, extension, before) })
}

func (s store) String() string { return s.real.String() }
