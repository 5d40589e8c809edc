package providers

// Number is a JSON number exactly as the document has it.
type Number string

// Unclear replaces a JSON value that different parsers would read differently. Its text is the reason.
type Unclear string

// The values of Unclear.
const (
	Twice  Unclear = "its name is there twice" // in one object
	NoText Unclear = "it is no valid text"     // not UTF-8, or an unpaired surrogate
)
