package usage

import "github.com/alecthomas/kong"

// The tests need all commands, which the package root has. It imports this package, so they are external tests.

const (
	CommonTopic = commonTopic
	HelpWidth   = helpWidth
)

var (
	ChoicesOf       = choicesOf
	Code            = code
	DefaultOf       = defaultOf
	Examples        = examples
	ExamplesOf      = examplesOf
	Leaves          = leaves
	ListedFlags     = listedFlags
	OtherCommands   = otherCommands
	SimilarCommands = similarCommands
	Visible         = visible
	WriteHelp       = writeHelp
)

// ForgetRepeats lets a parser read a flag as if for the first time.
func ForgetRepeats(flag *kong.Flag) {
	if w, ok := flag.Mapper.(*repeatWatcher); ok {
		w.last = nil
		w.differs = false
	}
}
