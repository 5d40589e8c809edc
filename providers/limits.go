package providers

import (
	"fmt"
	"slices"

	"github.com/goccy/go-yaml/token"
)

// The limits of a sheet, which docs/sheets.md states. The YAML parser stores the whole path of each value, so without
// them its memory grows with the square of the text's size. They are therefore checked on the tokens, before it runs.
const (
	maxSheetBytes  = 256 << 10
	maxSheetTokens = 20_000
	maxSheetDepth  = 32
	maxKeyBytes    = 256
)

// checkShape refuses a sheet that exceeds a limit. It leaves syntax errors to the parser.
func checkShape(file string, tokens token.Tokens) error {
	var open nesting
	for i, t := range tokens {
		open.pass(t)
		switch {
		case open.depth() > maxSheetDepth:
			return fmt.Errorf("%s:%d: the values are nested more than %d levels deep", file, t.Position.Line, maxSheetDepth)
		case keyLength(t) > maxKeyBytes:
			return fmt.Errorf("%s:%d: a key is longer than %d bytes", file, t.Position.Line, maxKeyBytes)
		case i == maxSheetTokens:
			return fmt.Errorf("%s: the sheet has more than %d keys, values, comments and punctuation marks",
				file, maxSheetTokens)
		}
	}
	return nil
}

// keyLength returns the length of the key that a colon ends, or 0 for another token.
func keyLength(t *token.Token) int {
	if t.Type != token.MappingValueType {
		return 0
	}
	for key := t.Prev; key != nil; key = key.Prev {
		if key.Type != token.CommentType {
			return len(key.Value)
		}
	}
	return 0
}

// nesting has the lists and objects that are open at a token, the outermost first.
type nesting []collection

type collection struct {
	opener token.Type
	column int // of its dashes or keys, unless it is in brackets
	depth  int
}

func (c collection) isBracket() bool {
	return c.opener == token.SequenceStartType || c.opener == token.MappingStartType
}

func (n nesting) innermost() collection {
	if len(n) == 0 {
		return collection{}
	}
	return n[len(n)-1]
}

func (n nesting) depth() int { return n.innermost().depth }

// pass must be called for each token in turn.
func (n *nesting) pass(t *token.Token) {
	switch t.Type {
	case token.SequenceStartType, token.MappingStartType:
		*n = append(*n, collection{opener: t.Type, depth: n.depth() + 1})
	case token.CollectEntryType:
		*n = (*n)[:n.lastBracket()+1]
	case token.SequenceEndType, token.MappingEndType:
		*n = (*n)[:max(n.lastBracket(), 0)]
	case token.SequenceEntryType, token.MappingKeyType:
		n.beginEntry(t.Type, t.Position.Column)
	case token.MappingValueType:
		if t.Prev != nil {
			n.beginEntry(t.Type, t.Prev.Position.Column)
		}
	}
}

// lastBracket returns the index of the innermost bracket, or -1.
func (n nesting) lastBracket() int {
	for i, c := range slices.Backward(n) {
		if c.isBracket() {
			return i
		}
	}
	return -1
}

// beginEntry handles a dash or a key. It ends the collections that are indented as far or further.
func (n *nesting) beginEntry(opener token.Type, column int) {
	for len(*n) > 0 {
		c := n.innermost()
		// A list's dashes may stand in the column of its key.
		isItsKey := c.column == column && c.opener == token.MappingValueType && opener == token.SequenceEntryType
		if c.isBracket() || c.column < column || isItsKey {
			break
		}
		*n = (*n)[:len(*n)-1]
	}

	depth := n.depth() + 1
	if n.innermost().opener == token.MappingStartType {
		depth = n.depth() // the brace has counted this object
	}
	*n = append(*n, collection{opener, column, depth})
}
