package browse

import (
	"bytes"
	"sort"
	"strings"
	"unicode/utf8"
)

// Excerpt shows where a search has found its text in a message. The texts are decoded as the search read them.
type Excerpt struct {
	In                  string // body, header, path, query, envelope or answer
	Before, Text, After string
}

// excerptContext is how many bytes an Excerpt has on each side of the match, and maxExcerpt limits the match itself.
const (
	excerptContext = 40
	maxExcerpt     = 200
)

// KeepExcerpts makes the search store an excerpt of each message that it finds, by number. in may be nil.
func (f *Matcher) KeepExcerpts(in map[int64]Excerpt) {
	s := f.text
	if s == nil || in == nil {
		return
	}
	s.excerpts = in
	matches := s.finder.Match
	s.finder.Match = func(text []byte) bool {
		found := matches(text)
		if found {
			s.latest = excerptOf(text, matches)
		}
		return found
	}
}

// found keeps the excerpt of the latest match, and returns true.
func (s *TextSearch) found(c Candidate, in string) bool {
	if s.excerpts != nil {
		s.latest.In = in
		s.excerpts[c.ID] = s.latest
	}
	return true
}

// excerptOf returns the first match in a text. A search ignores case, escapes and some white space, so the match is
// located by asking for the shortest part that still matches.
func excerptOf(text []byte, matches func([]byte) bool) Excerpt {
	from, to := windowOf(text, matches)
	end := from + sort.Search(to-from, func(n int) bool { return matches(text[from : from+n]) })
	start := end - sort.Search(end-from, func(n int) bool { return matches(text[end-n : end]) })
	// Keep to the match's line, which is one header or one member of indented JSON.
	before := text[bytes.LastIndexByte(text[:start], '\n')+1 : start]
	after, _, _ := bytes.Cut(text[end:], []byte("\n"))
	return Excerpt{
		Before: strings.TrimLeft(lastBytes(before, excerptContext), " "), Text: firstBytes(text[start:end], maxExcerpt),
		After: strings.TrimRight(firstBytes(after, excerptContext), " "),
	}
}

// windowOf narrows a large text down to a part that matches, so that it isn't searched again in each step.
func windowOf(text []byte, matches func([]byte) bool) (from, to int) {
	const step, overlap = 32 << 10, 4 << 10
	for from := 0; len(text) > step && from < len(text); from += step {
		if to := min(from+step+overlap, len(text)); matches(text[from:to]) {
			return from, to
		}
	}
	return 0, len(text)
}

func firstBytes(text []byte, n int) string {
	if len(text) <= n {
		return oneLine(text)
	}
	for n > 0 && !utf8.RuneStart(text[n]) {
		n--
	}
	return oneLine(text[:n]) + "…"
}

func lastBytes(text []byte, n int) string {
	if len(text) <= n {
		return oneLine(text)
	}
	for n > 0 && !utf8.RuneStart(text[len(text)-n]) {
		n--
	}
	return "…" + oneLine(text[len(text)-n:])
}

// oneLine returns valid UTF-8 with a space in place of each control character.
func oneLine(text []byte) string {
	return string(bytes.Map(func(r rune) rune { return max(r, ' ') }, text))
}
