// Package expression evaluates handlers' expressions on messages. Expressions use a subset of CEL whose cost is
// bounded: CEL counts their steps, and a meter counts the work and the memory of reading the message.
//
// It also evaluates handlers' transforms, which read a message in the same way and build a JSON body. The files
// transform*.go contain their language and their limits.
package expression

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"unicode"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/inboxd/inboxd/internal/inbox"
)

// MaxSize is the maximum length of an expression, in characters.
const MaxSize = 1000

// Evaluator compiles, caches and evaluates expressions. It is safe for concurrent use. The messages of one source use
// at most half of the CPUs, and don't wait for those of other sources unless their bodies are large.
type Evaluator struct {
	env      *cel.Env
	programs *cache[*compiled]
	sheets   sheets
	gate     *gate // by source
}

// New returns an Evaluator. signature returns the name of a source's signature header, or "" if it has none. That
// header is hidden from expressions.
func New(signature func(*inbox.Source) string) (*Evaluator, error) {
	env, err := newEnv()
	if err != nil {
		return nil, fmt.Errorf("set up expressions: %w", err)
	}
	builtin, err := builtinSheets(signature)
	if err != nil {
		return nil, fmt.Errorf("set up expressions: %w", err)
	}
	return &Evaluator{
		programs: newCache(func(text string) (*compiled, error) { return compileText(env, text) }),
		env:      env, sheets: builtin, gate: newGate(max(1, runtime.GOMAXPROCS(0)/2)),
	}, nil
}

// ReadEventsWith sets the function that provides the variable event. The default is providers.Catalog.ReadEvent with
// the built-in sheets. Its errors must contain no part of the message. Call ReadEventsWith before the first evaluation.
func (e *Evaluator) ReadEventsWith(read func(source *inbox.Source, contentType string, body []byte) (any, error)) {
	e.sheets.readEvent = read
}

// Check validates an expression. Its error contains the position of the mistake.
func (e *Evaluator) Check(text string) error {
	_, err := e.programs.program(text)
	return err
}

// Evaluate implements inbox.Expressions.
func (e *Evaluator) Evaluate(m *inbox.Message, source *inbox.Source, texts []string) []inbox.Answer {
	answers := make([]inbox.Answer, len(texts))
	e.withInput(context.Background(), m, source, func(input *message) {
		for i, text := range texts {
			answers[i] = e.answer(input, text)
		}
	})
	return answers
}

// withInput calls evaluate with the variables of a message when it is the source's turn, unless ctx ends first.
func (e *Evaluator) withInput(ctx context.Context, m *inbox.Message, source *inbox.Source, evaluate func(*message)) {
	var owner int64
	if source != nil {
		owner = source.ID
	}
	input := &message{Message: m, sheets: &e.sheets, source: source, language: expressions}
	_ = e.gate.pass(ctx, owner, m, func() { evaluate(input) }) // only the context's end is an error
}

func (e *Evaluator) answer(input *message, text string) inbox.Answer {
	c, err := e.programs.program(text)
	if err != nil {
		return inbox.Answer{Failure: "this release of inboxd can't compile the expression"}
	}
	var result ref.Val
	err = input.run(func() (err error) {
		result, _, err = c.program.Eval(input)
		return err
	})
	if yes, ok := result.(types.Bool); ok && err == nil {
		return inbox.Answer{Yes: bool(yes)}
	}
	return inbox.Answer{Failure: explain(err, text) + runHint(c.tree, err), Stopped: input.stopped != nil}
}

// explain describes why an expression failed. CEL's own errors can contain values from the message, so explain
// replaces them with fixed texts.
func explain(err error, text string) string {
	if err == nil {
		return "the result is neither true nor false"
	}
	if known, ok := errors.AsType[*failure](err); ok {
		return known.Error()
	}
	celText := err.Error()
	if key, ok := strings.CutPrefix(celText, "no such key: "); ok && strings.Contains(text, key) &&
		!strings.ContainsFunc(key, unicode.IsControl) {
		return celText // the key appears in the expression, so it reveals nothing from the message
	}
	for _, known := range []struct{ text, reason string }{
		{"no such key", "no such key"},
		{"index out of bounds", "a list index is out of range"},
		{"no such overload", "a value has the wrong type"},
		{"unsupported index type", "a value has the wrong type"},
		{"actual cost limit exceeded", "the evaluation takes too long on this message"},
		{"optional.none() dereference", "value() was called on a missing field"},
		{"division by zero", "division by zero"},
		{"modulus by zero", "division by zero"},
		{"overflow", "a number is out of range"},
	} {
		if strings.Contains(celText, known.text) {
			return known.reason
		}
	}
	return "a value can't be converted or used in this way"
}

// failure is an error from this package. Its text contains no message data, so it is safe to show.
type failure struct{ text string }

func (f *failure) Error() string { return f.text }

func fail(text string) *types.Err { return types.WrapErr(&failure{text}).(*types.Err) }
