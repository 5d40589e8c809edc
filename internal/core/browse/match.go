package browse

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Sheets tells where a source's requests have their signature and their event. providers.Catalog implements it.
type Sheets interface {
	SignatureHeader(*inbox.Source) string
	ReadEvent(source *inbox.Source, contentType string, body []byte) (any, error)
}

// Reader is what a Matcher needs to read messages.
type Reader struct {
	Source      func(ctx context.Context, id int64) (*inbox.Source, error) // reads a source, even a deleted one
	Resolve     func(*inbox.Source) *inbox.Source                          // replaces references by the secrets
	Sheets      Sheets                                                     // nil means the built-in sheets
	Expressions inbox.Expressions
}

// Matcher finds the messages that contain a text and satisfy an expression. Lists, jobs and erasures all use it, so
// they find the same messages. It serves one page, and is not safe for concurrent use.
type Matcher struct {
	reader     Reader
	text       *TextSearch // nil if there is no text
	expression string
	sources    map[int64]*inbox.Source // cache; nil if the source no longer exists

	answersUntil *time.Time // nil unless WithAnswers was called

	examined int
	failed   []int  // the positions of the messages on which the expression failed, starting at 1
	failure  string // the error of the first of them
}

// NewMatcher returns a Matcher. An empty text or expression matches every message. NewTextSearch explains isAdmin.
func (r Reader) NewMatcher(text, expression string, isAdmin bool) *Matcher {
	m := &Matcher{reader: r, expression: expression, sources: make(map[int64]*inbox.Source)}
	if text != "" {
		m.text = NewTextSearch(text, isAdmin)
	}
	return m
}

// Find reports whether a message matches, with its headers, its body and its answers. answers may be nil.
type Find = func(ctx context.Context, m *inbox.Message, answers Answers) (bool, error)

// Find returns the function for Scan. It returns nil if there is neither a text nor an expression.
func (f *Matcher) Find() Find {
	if f.text == nil && f.expression == "" {
		return nil
	}
	return func(ctx context.Context, m *inbox.Message, answers Answers) (bool, error) {
		return f.matches(ctx, m, "message", answers)
	}
}

// Matches reports whether a message or a quarantined request matches. kind is as in Candidate.
func (f *Matcher) Matches(ctx context.Context, m *inbox.Message, kind string) (bool, error) {
	return f.matches(ctx, m, kind, nil)
}

func (f *Matcher) matches(ctx context.Context, m *inbox.Message, kind string, answers Answers) (bool, error) {
	f.examined++
	if m.Headers.IsErased() {
		return false, nil
	}
	if f.text != nil {
		if found, err := f.hasText(ctx, m, kind, answers); !found {
			return false, err
		}
	}
	if f.expression == "" {
		return true, nil
	}
	source, err := f.Source(ctx, m.SourceID)
	if err != nil {
		return false, err
	}
	answer := f.reader.Expressions.Evaluate(m, source, []string{f.expression})[0]
	if answer.Failure != "" {
		f.failed = append(f.failed, f.examined)
		f.failure = cmp.Or(f.failure, answer.Failure)
	}
	return answer.Yes, nil
}

// Source returns a source, or nil if it no longer exists.
func (f *Matcher) Source(ctx context.Context, id int64) (*inbox.Source, error) {
	if _, known := f.sources[id]; !known {
		source, err := f.reader.Source(ctx, id)
		if errors.Is(err, inbox.ErrNotFound) {
			source = nil
		} else if err != nil {
			return nil, err
		}
		f.sources[id] = source
	}
	return f.sources[id], nil
}

// hasText reads the message's source only if the search asks for it, which it rarely does.
func (f *Matcher) hasText(ctx context.Context, m *inbox.Message, kind string, answers Answers) (bool, error) {
	if f.reader.Sheets == nil {
		catalog, err := providers.Embedded()
		if err != nil {
			return false, err
		}
		f.reader.Sheets = catalog
	}

	var (
		source    *inbox.Source
		errSource error
	)
	c := Candidate{Message: m, Kind: kind, Position: f.examined}
	c.Signature = func() string {
		if source, errSource = f.Source(ctx, m.SourceID); source == nil {
			return ""
		}
		return f.reader.Sheets.SignatureHeader(source)
	}
	c.ReadEvent = func(contentType string, body []byte) (any, error) {
		if errSource == nil {
			source, errSource = f.Source(ctx, m.SourceID)
		}
		if source == nil || f.reader.Resolve == nil {
			return nil, inbox.ErrNotFound
		}
		return f.reader.Sheets.ReadEvent(f.reader.Resolve(source), contentType, body)
	}

	found := f.text.In(c)
	if errSource != nil { // the match may be in the signature
		return false, errSource
	}
	if found {
		return true, nil
	}
	return f.inAnswer(m, answers)
}

// Undecided returns on how many of the first n messages the expression failed, and the first error. A page ends before
// the messages that were examined beyond its last match.
func (f *Matcher) Undecided(n int) (count int, failure string) {
	count, _ = slices.BinarySearch(f.failed, n+1)
	if count == 0 {
		return 0, ""
	}
	return count, f.failure
}

// Unsearched is like TextSearch.Unsearched.
func (f *Matcher) Unsearched(n int) (count int, detail string) { return f.text.Unsearched(n) }
