package expression

import (
	"context"
	"errors"
	"fmt"

	"cel.dev/cel-go/common/types"

	"github.com/inboxd/inboxd/internal/inbox"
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

// Transformer compiles, caches and evaluates transforms. It is safe for concurrent use. It shares no limit with an
// Evaluator, so a transform never delays the routing of new messages.
type Transformer struct {
	programs *cache[*transform]
	sheets   sheets
	gate     *gate // by handler, so a transform uses at most one CPU, whatever its handler's concurrency is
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
		sheets:   builtin, gate: newGate(1),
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
	input := &message{Message: m, sheets: &t.sheets, source: source, language: transforms}
	var body []byte
	var failed error
	if err := t.gate.pass(ctx, h.ID, m, func() { body, failed = program.run(input) }); err != nil {
		return nil, err
	}
	if failed != nil {
		return nil, fmt.Errorf("the transform failed: %w", failed)
	}
	return body, nil
}

// transform is a compiled transform.
type transform compiled

func (t *transform) run(input *message) (body []byte, err error) {
	err = input.run(func() error {
		result, _, err := t.program.Eval(input)
		if err != nil {
			return t.explain(err)
		}
		body, err = encode(result, &input.meter)
		return err
	})
	return body, err
}

// explain returns the reason of a failure, with its position in the transform.
func (t *transform) explain(err error) error {
	reason := explain(err, t.text) + runHint(t.tree, err)
	if failed, ok := errors.AsType[*types.Err](err); ok {
		if at := t.tree.NativeRep().SourceInfo().GetStartLocation(failed.NodeID()); at.Line() > 0 {
			reason = fmt.Sprintf("line %d, column %d: %s", at.Line(), at.Column()+1, reason)
		}
	}
	return errors.New(reason)
}
