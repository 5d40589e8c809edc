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
	ReadUnverified(*inbox.Source) func(request *inbox.Message) []inbox.Message
}

// Reader is what a Matcher needs to read messages.
type Reader struct {
	Source      func(ctx context.Context, id int64) (*inbox.Source, error) // reads a source, even a deleted one
	Resolve     func(*inbox.Source) *inbox.Source                          // replaces references by the secrets
	Sheets      Sheets                                                     // nil means the built-in sheets
	Expressions Expressions
}

// Expressions evaluates the expressions of searches.
type Expressions interface {
	inbox.Expressions
	// Literals returns the strings and numbers with which a valid expression compares a message.
	Literals(text string) []string
}

// Matcher finds the messages that contain a text and satisfy an expression. Lists, jobs and erasures all use it, so
// they find the same messages. It serves one page, and is not safe for concurrent use.
type Matcher struct {
	reader     Reader
	text       *TextSearch // nil if there is no text
	expression string
	sources    map[int64]*inbox.Source // cache; nil if the source no longer exists

	answersUntil *time.Time // nil unless WithAnswers was called

	whole          *TextSearch // nil unless NotingPartial was called
	partial        map[int64]bool
	requestReaders map[int64]func(*inbox.Message) []inbox.Message // by source

	examined int
	failed   []int  // the positions of the messages on which the expression failed, starting at 1
	failure  string // the error of the first of them
}

// NewMatcher returns a Matcher. An empty text or expression matches every message. NewTextSearch explains isAdmin.
func (r Reader) NewMatcher(text, expression string, isAdmin bool) *Matcher {
	m := &Matcher{
		reader: r, expression: expression, sources: make(map[int64]*inbox.Source), partial: make(map[int64]bool),
		requestReaders: make(map[int64]func(*inbox.Message) []inbox.Message),
	}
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
	return f.matches
}

func (f *Matcher) matches(ctx context.Context, m *inbox.Message, answers Answers) (bool, error) {
	f.examined++
	if m.Headers.IsErased() {
		return false, nil
	}
	if found, err := f.hasText(ctx, m, "message", answers); !found {
		return false, err
	}
	return f.satisfies(ctx, *m)
}

// satisfies reports whether the expression is true of one of the messages, which count as one for Undecided.
func (f *Matcher) satisfies(ctx context.Context, messages ...inbox.Message) (bool, error) {
	if f.expression == "" {
		return true, nil
	}
	source, err := f.Source(ctx, messages[0].SourceID)
	if err != nil {
		return false, err
	}

	failure := ""
	for i := range messages {
		answer := f.reader.Expressions.Evaluate(&messages[i], source, []string{f.expression})[0]
		if answer.Yes {
			return true, nil
		}
		failure = cmp.Or(failure, answer.Failure)
	}
	if failure != "" {
		f.failed = append(f.failed, f.examined)
		f.failure = cmp.Or(f.failure, failure)
	}
	return false, nil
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

// hasText reports whether a message has the text, or there is none. kind is as in Candidate.
func (f *Matcher) hasText(ctx context.Context, m *inbox.Message, kind string, answers Answers) (bool, error) {
	if f.text == nil {
		return true, nil
	}

	found := false
	err := f.withCandidate(ctx, m, kind, func(c Candidate) {
		found = f.text.In(c)
		if found && f.whole != nil && !f.whole.In(c) {
			f.partial[m.ID] = true
		}
	})
	if err != nil { // the match may be in the signature
		return false, err
	}
	if found {
		return true, nil
	}
	return f.inAnswer(m, answers)
}

func (f *Matcher) loadSheets() error {
	if f.reader.Sheets != nil {
		return nil
	}
	catalog, err := providers.Embedded()
	if err == nil {
		f.reader.Sheets = catalog
	}
	return err
}

// withCandidate reads the message's source only if the search asks for it, which it rarely does.
func (f *Matcher) withCandidate(ctx context.Context, m *inbox.Message, kind string, search func(Candidate)) error {
	if err := f.loadSheets(); err != nil {
		return err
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

	search(c)
	return errSource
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
func (f *Matcher) Unsearched(n int) (count int, detail string) {
	count, detail = f.text.Unsearched(n)
	// A whole match may be in the part of a body that couldn't be read.
	partial, partialDetail := f.whole.Unsearched(n)
	return count + partial, cmp.Or(detail, partialDetail)
}
