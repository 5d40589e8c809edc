package browse

import (
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file has what an erasure needs beyond a search: whole matches, and the messages of quarantined requests.

// newWholeSearch is like NewTextSearch for an admin, but doesn't find the text as a part of a longer word, number or
// address.
func newWholeSearch(text string) *TextSearch {
	s := NewTextSearch(text, true)
	s.finder.Whole = inbox.NewText(text).Matches
	return s
}

// FindIn reports whether a search finds the text in s, and whether it is more than a part of a longer word there.
func FindIn(s, text string) (found, isWhole bool) {
	found = NewTextSearch(text, true).has([]byte(s))
	return found, found && newWholeSearch(text).has([]byte(s))
}

// NotingPartial makes the Matcher examine each match of its text for IsPartial.
func (f *Matcher) NotingPartial() *Matcher {
	if f.text != nil {
		f.whole = newWholeSearch(f.text.finder.Text)
	}
	return f
}

// IsPartial reports whether a message or request that has matched contains the text only as a part of a longer word,
// number or address.
func (f *Matcher) IsPartial(id int64) bool { return f.partial[id] }

// MessagesOf returns the messages in a quarantined request, with their keys. They aren't verified.
func (f *Matcher) MessagesOf(ctx context.Context, request *inbox.Message) ([]inbox.Message, error) {
	if f.requestReaders[request.SourceID] == nil {
		source, err := f.Source(ctx, request.SourceID)
		if err != nil || source == nil {
			return []inbox.Message{*request}, err
		}
		if err := f.loadSheets(); err != nil {
			return nil, err
		}
		f.requestReaders[request.SourceID] = f.reader.Sheets.ReadUnverified(f.reader.Resolve(source))
	}
	return f.requestReaders[request.SourceID](request), nil
}

// MatchesRequest reports whether a quarantined request has the text, and one of its messages satisfies the expression.
func (f *Matcher) MatchesRequest(ctx context.Context, request *inbox.Message, messages []inbox.Message) (bool, error) {
	f.examined++
	if found, err := f.hasText(ctx, request, "quarantined request", nil); !found {
		return false, err
	}
	return f.satisfies(ctx, messages...)
}

// minIdentifier is the length from which a value may identify somebody. A shorter one is in many requests by chance.
const minIdentifier = 4

// Identifiers returns the values in the expression that look like an address, an id or a full name. A single word, as
// in body.status == "paid", is in the requests of other customers too.
func (f *Matcher) Identifiers() []string {
	return slices.DeleteFunc(f.reader.Expressions.Literals(f.expression), func(literal string) bool {
		literal = strings.TrimSpace(literal)
		return utf8.RuneCountInString(literal) < minIdentifier || !strings.ContainsAny(literal, "@0123456789 ")
	})
}

// HasOneOf reports whether a quarantined request contains one of the texts, and whether one of them is whole there.
func (f *Matcher) HasOneOf(
	ctx context.Context, request *inbox.Message, texts []string,
) (found, isWhole bool, err error) {
	err = f.withCandidate(ctx, request, "quarantined request", func(c Candidate) {
		isWhole = slices.ContainsFunc(texts, func(text string) bool {
			has := text != "" && NewTextSearch(text, true).In(c)
			found = found || has
			return has && newWholeSearch(text).In(c)
		})
	})
	return found, isWhole, err
}
