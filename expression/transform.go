package expression

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"

	"github.com/inboxd/inboxd/inbox"
)

// The limits of a transform. None depends on a clock, so a transform has the same result on every instance.
const (
	maxTransformSize = 4000      // characters of the transform
	maxTransformCost = 1_000_000 // see transformCosts
	maxInput         = 4 << 20   // bytes of a body that a transform reads
	maxOutput        = 1 << 20   // bytes of the result, and of each string that a transform builds
	maxOutputDepth   = 100       // levels of objects and lists in the result
	maxItems         = 100_000   // elements of a list that one call builds
)

// largeBody is the size from which parsing a body needs so much memory that only a few are parsed concurrently.
const largeBody = 64 << 10

// Transformer compiles, caches and evaluates transforms. It is safe for concurrent use. It shares no limit with an
// Evaluator, so a transform never delays the routing of new messages.
type Transformer struct {
	programs *cache[*transform]
	sheets   sheets

	// turns has a semaphore of size 1 for each handler id. A handler's transform therefore uses at most one CPU, whatever
	// the handler's concurrency is.
	turns sync.Map
	large chan struct{} // semaphore for evaluations on large bodies, one per CPU
}

// NewTransformer returns a Transformer. signature is as in New.
func NewTransformer(signature func(*inbox.Source) string) (*Transformer, error) {
	env, err := newTransformEnv()
	if err != nil {
		return nil, fmt.Errorf("set up transforms: %w", err)
	}
	builtin, err := builtinSheets(signature)
	if err != nil {
		return nil, fmt.Errorf("set up transforms: %w", err)
	}
	return &Transformer{
		programs: newCache(func(text string) (*transform, error) { return compileTransform(env, text) }),
		sheets:   builtin, large: make(chan struct{}, runtime.GOMAXPROCS(0)),
	}, nil
}

// ReadEventsWith is like Evaluator.ReadEventsWith.
func (t *Transformer) ReadEventsWith(read func(source *inbox.Source, contentType string, body []byte) (any, error)) {
	t.sheets.readEvent = read
}

// Check validates a transform. Its InvalidError contains the position of the mistake.
func (t *Transformer) Check(text string) error {
	_, err := t.programs.program(text)
	return err
}

// Transform returns the JSON that the handler's transform builds from a message. source is nil if it no longer exists.
// If ctx ends before the evaluation starts, the error is ctx.Err(). No error contains a part of the message.
func (t *Transformer) Transform(
	ctx context.Context, h *inbox.Handler, source *inbox.Source, m *inbox.Message,
) ([]byte, error) {
	program, err := t.programs.program(h.Transform)
	if err != nil {
		return nil, fmt.Errorf("this release of inboxd can't compile the handler's transform: %w", err)
	}
	semaphores := []chan struct{}{t.turn(h.ID)}
	if len(m.Body) >= largeBody || inbox.IsEncoded(m.Body) {
		semaphores = append(semaphores, t.large)
	}
	for _, semaphore := range semaphores {
		select {
		case semaphore <- struct{}{}:
			defer func() { <-semaphore }()
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	input := &message{Message: m, sheets: &t.sheets, source: source, adapter: exactAdapter{}, maxBody: maxInput}
	body, err := program.run(input)
	if err != nil {
		return nil, fmt.Errorf("the transform failed: %w", err)
	}
	return body, nil
}

func (t *Transformer) turn(handler int64) chan struct{} {
	turn, ok := t.turns.Load(handler)
	if !ok {
		turn, _ = t.turns.LoadOrStore(handler, make(chan struct{}, 1))
	}
	return turn.(chan struct{})
}

// transform is a compiled transform.
type transform struct {
	text    string
	tree    *cel.Ast
	program cel.Program
}

func (t *transform) run(input *message) ([]byte, error) {
	result, _, err := t.program.Eval(input)
	if err == nil {
		return encode(result)
	}
	reason := explain(err, t.text)
	if failed, ok := errors.AsType[*types.Err](err); ok {
		if at := t.tree.NativeRep().SourceInfo().GetStartLocation(failed.NodeID()); at.Line() > 0 {
			reason = fmt.Sprintf("line %d, column %d: %s", at.Line(), at.Column()+1, reason)
		}
	}
	return nil, errors.New(reason)
}
