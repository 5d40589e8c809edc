package expression

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"cel.dev/cel-go/common/types/ref"

	"github.com/inboxd/inboxd/internal/lib/document"
)

// An evaluation has two budgets, and neither depends on a clock.
//
// CEL counts the steps of the expression itself; see costs and transformCosts. It can't see what a step costs within
// the message: finding a field, hashing a key, parsing a number. All values of a message therefore belong to a meter,
// which counts that work. One unit is about as slow as scanning one byte.
const (
	workPerStep = 320 // allowed for each step that the language allows
	workPerByte = 8   // allowed for each byte of the body

	baseMemory    = 16 << 20 // bytes that a meter may keep for any message
	memoryPerByte = 2        // and for each byte of the body
)

// The work of single operations, apart from the bytes that they scan or allocate.
const (
	valueWork     = 16    // converting a value
	sortWork      = 128   // sorting one key
	lowerCaseWork = 8     // converting one byte to lower case
	slowFloatWork = 16384 // see parseFloat
)

// The errors of an evaluation that the meter has stopped. They say nothing about whether the expression is true.
var (
	errWork   = &failure{"reading this message takes too long"}
	errMemory = &failure{"reading this message takes too much memory"}
)

// meter limits the work and the memory of reading one message. It is not safe for concurrent use.
type meter struct {
	language *language
	bodySize int // 0 until the body is read

	work    int64 // of the current evaluation
	stopped error // why the current evaluation was stopped

	// kept has the JSON values that were expensive to read, so that a loop doesn't pay for them again. It is the only
	// owner of their indexes, so clearing it frees them.
	kept   map[document.JSON]*kept
	memory int // of kept, in bytes
}

// kept is what a meter keeps of a JSON value. Its kind decides which fields are set.
type kept struct {
	scalar    ref.Val
	positions []int32          // of a list's elements or an object's members; see twice
	names     []string         // of an object's members
	byName    map[string]int32 // indexes of names; nil for a small object
}

// find returns the index of a member, or -1.
func (k *kept) find(name string) int {
	if k.byName == nil {
		return slices.Index(k.names, name)
	}
	if i, ok := k.byName[name]; ok {
		return int(i)
	}
	return -1
}

// The approximate sizes of what is kept, in bytes.
const (
	keptSize    = 192
	memberSize  = 76
	elementSize = 4
)

// run calls evaluate with a new budget of work. It returns evaluate's error, or the reason why it was stopped.
func (m *meter) run(evaluate func() error) (err error) {
	m.work = 0
	m.stopped = nil
	defer func() {
		if m.stopped != nil {
			_ = recover() // CEL may have recovered already
			err = m.stopped
		}
	}()
	return evaluate()
}

// stop ends the evaluation with a panic, as CEL's own limit does. An error value wouldn't end it: exists and || go on.
func (m *meter) stop(reason error) {
	m.stopped = reason
	panic(reason)
}

// charge stops the evaluation if the work exceeds its budget.
func (m *meter) charge(work int) {
	m.work += int64(work)
	if m.work > workPerStep*m.language.maxSteps+workPerByte*int64(m.bodySize) {
		m.stop(errWork)
	}
}

// reserve makes room for keeping a value. It stops the evaluation if the value alone is too large.
func (m *meter) reserve(size int) {
	size += keptSize
	limit := baseMemory + memoryPerByte*m.bodySize
	if size > limit {
		m.stop(errMemory)
	}
	m.charge(size)
	if m.kept == nil || m.memory+size > limit {
		m.kept = make(map[document.JSON]*kept)
		m.memory = 0
	}
	m.memory += size
}

// parseFloat charges for the numbers on which strconv is a thousand times slower than usual: those beyond the range of
// normal floats, and those that are both long and very large or small.
func (m *meter) parseFloat(text string) (float64, error) {
	const (
		smallestNormal = 0x1p-1022
		longText       = 20 // strconv's fast path is certain of 19 digits
	)
	double, err := strconv.ParseFloat(text, 64)
	digits, exponent := text, ""
	if i := strings.IndexAny(text, "eE"); i >= 0 {
		digits, exponent = text[:i], text[i+1:]
	}
	size := math.Abs(double)
	outOfRange := math.IsInf(double, 0) || (size < smallestNormal && len(exponent) > len("-99"))
	if outOfRange || (len(digits) >= longText && (size < 1e-30 || size > 1e30)) {
		m.charge(slowFloatWork)
	}
	return double, err
}
