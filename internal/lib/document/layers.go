package document

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"io"
	"iter"
	"regexp"
	"slices"
	"time"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
)

// This file removes the layers of encoding around the text in a document, for a search. It parses no format, so a
// damaged document or a wrong content type hides nothing. It shows the text after each layer, because a text that looks
// like an encoding may be none.

const (
	// A larger document is read in windows, so memory doesn't depend on its size. Windows overlap by more than any
	// encoding of a searched text needs.
	windowSize    = 4 << 20
	windowOverlap = 64 << 10

	maxLayers     = 12        // around one text
	maxCompressed = 2         // layers of compression around one text; each needs a window
	maxCharsets   = 4         // that one document declares
	maxShown      = 256 << 20 // bytes of all layers of one document
)

// The reasons why a document wasn't searched completely. Each continues a sentence whose subject is the document.
var (
	errBinary   = errors.New("is binary, or compressed in an unknown format")
	errCharset  = errors.New("has text in an unknown charset")
	errDamaged  = errors.New("has damaged or incomplete gzip")
	errNested   = errors.New("has too many nested encodings")
	errTooSlow  = errors.New("takes too long to decode")
	errTooLarge = errors.New("is too large after decoding")
)

// Finder searches documents for a text, below any combination of gzip, zlib, UTF-16, other charsets, base64,
// quoted-printable, and the escapes of JSON, forms and XML.
type Finder struct {
	// Match reports whether a UTF-8 text contains what is searched. The text may have invalid bytes. Match must not keep
	// it, and must itself accept "+" for a space.
	Match func(text []byte) bool
	// Whole yields the start and the end of each match in a text for which Match is true. If it is set, a match doesn't
	// count if it is only a part of a longer word, number or address.
	Whole func(text []byte) iter.Seq2[int, int]
	// Text is what is searched. It tells which decodings can't produce a match, and are skipped.
	Text string
	// Timeout limits the search of one document, unless it is 0.
	Timeout time.Duration
}

// Find reports whether the text is in a document. If it isn't, an error means that a part of the document couldn't be
// searched. contentType may be "".
func (f Finder) Find(doc []byte, contentType string) (bool, error) {
	s := finding{Finder: f, isASCII: isASCII([]byte(f.Text)), started: time.Now()}
	for i, r := range f.Text {
		s.hasPlus = s.hasPlus || r == '+'
		if _, size := decodeEscape(nil, []byte(f.Text[i:])); size > 0 {
			s.ownEscapes += string(r)
		}
		if r > ' ' {
			s.minBase64++
		}
	}
	s.minBase64 = max(s.minBase64*4/3, 8)
	if s.readsCharsets() {
		s.declare(charsetOf(contentType))
	}
	if s.document(doc, layer{}) {
		return true, nil
	}
	return false, s.err
}

// finding is the state of one call of Find.
type finding struct {
	Finder
	isASCII, hasPlus bool // of Text
	minBase64        int  // shorter base64 can't contain Text
	// ownEscapes has the first character of each part of Text that looks like an escape, as in C:\new.
	ownEscapes string

	charsets []encoding.Encoding // all that the document has declared so far
	started  time.Time
	shown    int   // bytes
	timedAt  int   // the value of shown when the clock was last read
	stopped  bool  // a limit was reached
	err      error // the first reason why a part wasn't searched
}

// layer describes how a text was obtained.
type layer struct {
	depth      int
	compressed int    // how many times it was decompressed
	guessed    bool   // it may be no text at all, such as an id that was read as base64
	converted  bool   // from another charset
	spaced     bool   // "+" was replaced by a space
	kept       string // escapes that start with these characters are no longer decoded
	continued  bool   // it is a later window, which can start anywhere
	cut        bool   // another window follows, so it can end anywhere

	hasDecodedPlus bool // a "+" in it may have been escaped, and is then no space
}

func (l layer) below() layer {
	l.depth++
	return l
}

// readsCharsets reports whether the charset matters. Even beside ASCII, it tells which neighbors are letters.
func (s *finding) readsCharsets() bool { return !s.isASCII || s.Whole != nil }

func (s *finding) skip(reason error) {
	if s.err == nil {
		s.err = reason
	}
}

// document searches bytes that may be compressed or UTF-16.
func (s *finding) document(doc []byte, l layer) bool {
	if IsCompressed(doc) {
		found, err := s.decompress(doc, l)
		if found || err == nil {
			return found
		}
		if IsGzip(doc) { // unlike gzip, zlib has a header with which a text can start
			s.skip(errDamaged)
		}
	}
	if order := utf16Of(doc); order != nil {
		if found, _ := s.stream(order.NewDecoder().Reader(bytes.NewReader(doc)), l.below()); found {
			return true
		}
		l.guessed = true
	}
	for ; len(doc) > windowSize && !s.stopped; doc, l.continued = doc[windowSize-windowOverlap:], true {
		part := l
		part.cut = true
		if s.window(doc[:windowSize], part) {
			return true
		}
	}
	return !s.stopped && s.window(doc, l)
}

// utf16Of returns the encoding of a document that starts with a byte order mark or an ASCII character in UTF-16.
func utf16Of(doc []byte) encoding.Encoding {
	switch UTF16Order(doc) {
	case binary.LittleEndian:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case binary.BigEndian:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	}
	return nil
}

// decompress searches as much of a compressed document as can be read. It returns the error that ended the reading.
func (s *finding) decompress(doc []byte, l layer) (found bool, err error) {
	l = l.below()
	if l.compressed == maxCompressed {
		s.skip(errNested)
		return false, nil
	}
	l.compressed++
	if !s.spend(64 << 10) { // a decompressor is expensive even if it produces nothing
		return false, nil
	}
	var from io.Reader
	if IsGzip(doc) {
		from, err = gzip.NewReader(bytes.NewReader(doc))
	} else {
		from, err = zlib.NewReader(bytes.NewReader(doc))
	}
	if err != nil {
		return false, err
	}
	buffered := bufio.NewReader(from)
	start, _ := buffered.Peek(3) // the next read repeats an error
	from = buffered
	if IsCompressed(start) {
		inner, err := io.ReadAll(io.LimitReader(from, windowSize))
		return s.document(inner, l), err
	}
	if order := utf16Of(start); order != nil {
		from = order.NewDecoder().Reader(from)
	}
	return s.stream(from, l)
}

// stream searches the text that a reader produces, window by window.
func (s *finding) stream(from io.Reader, l layer) (found bool, err error) {
	var window bytes.Buffer
	for !s.stopped {
		_, err := io.CopyN(&window, from, int64(windowSize-window.Len()))
		part := l
		part.cut = l.cut || err == nil
		if s.window(window.Bytes(), part) {
			return true, nil
		}
		if errors.Is(err, io.EOF) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		window.Next(windowSize - windowOverlap)
		l.continued = true
	}
	return false, nil
}

// window searches a text, and notes if it is none.
func (s *finding) window(text []byte, l layer) bool {
	if isBinary(text) {
		if l.guessed {
			return s.show(text, l)
		}
		s.skip(errBinary) // a part of it can still be text, such as the fields beside a file
	}
	return s.text(text, l)
}

// isBinary reports whether bytes are no text in UTF-8, or in another charset that contains ASCII.
func isBinary(text []byte) bool {
	if utf8.Valid(text) {
		return bytes.Count(text, []byte{0}) > len(text)/4
	}
	return slices.ContainsFunc(text, func(b byte) bool { return b < '\t' || (b > '\r' && b < ' ' && b != 0x1b) })
}

func isASCII(text []byte) bool {
	return !slices.ContainsFunc(text, func(b byte) bool { return b >= utf8.RuneSelf })
}

func (s *finding) show(text []byte, l layer) bool {
	return s.spend(len(text)) && s.Match(text) && (s.Whole == nil || s.hasWhole(text, l))
}

// spend counts work in bytes, and reports whether the search may continue.
func (s *finding) spend(size int) bool {
	s.shown += size
	if s.shown > maxShown {
		s.stopped = true
		s.skip(errTooLarge)
	} else if s.Timeout > 0 && s.shown-s.timedAt >= windowOverlap {
		s.timedAt = s.shown
		if time.Since(s.started) > s.Timeout {
			s.stopped = true
			s.skip(errTooSlow)
		}
	}
	return !s.stopped
}

// text searches a text and all layers below it.
func (s *finding) text(text []byte, l layer) bool {
	for isCopy := false; ; l, isCopy = l.below(), true {
		if l.depth > maxLayers {
			s.skip(errNested)
			return false
		}
		if found := s.show(text, l); found || s.stopped {
			return found
		}
		if s.readsCharsets() && !l.converted && s.inCharsets(text, l) {
			return true
		}
		// Once "%2B" is decoded, Match can't tell it from a space.
		if s.hasPlus && !l.spaced && bytes.IndexByte(text, '+') >= 0 && bytes.IndexByte(text, '%') >= 0 {
			l.spaced = true
			if s.text(bytes.ReplaceAll(text, []byte("+"), []byte(" ")), l.below()) {
				return true
			}
		}
		if s.ownEscapes != "" && l.kept == "" {
			literal := l.below()
			literal.kept = s.ownEscapes
			literal.hasDecodedPlus = true
			if rest, changed := removeEscapes(text, literal.kept, false); changed && s.text(rest, literal) {
				return true
			}
		}
		pluses := s.countPluses(text)
		var changed bool
		text, changed = removeEscapes(text, l.kept, isCopy)
		if !changed {
			return l.kept == "" && s.inBase64(text, l)
		}
		l.hasDecodedPlus = l.hasDecodedPlus || s.countPluses(text) > pluses
	}
}

// charsetLabel finds a charset in a content type, a form's field, a multipart form's field and an XML declaration.
var charsetLabel = regexp.MustCompile(`^(?:_?["']?\s*=\s*["']?|_?"\r\n\r\n)([\w.:-]{2,40})`)

// inCharsets searches a text in each charset that the document declares. It tries windows-1252 if the text isn't UTF-8
// and there is no such charset.
func (s *finding) inCharsets(text []byte, l layer) bool {
	for _, word := range []string{"charset", "Charset", "CHARSET", "encoding"} {
		for rest, found := text, true; found; {
			_, rest, found = bytes.Cut(rest, []byte(word))
			if found {
				if label := charsetLabel.FindSubmatch(rest[:min(len(rest), 50)]); label != nil {
					s.declare(string(label[1]))
				}
			}
		}
	}
	if isASCII(text) && bytes.IndexByte(text, 0x1b) < 0 { // ISO-2022-JP has only ASCII and escape sequences
		return false
	}
	charsets := s.charsets
	// A window can start and end within a character.
	if len(charsets) == 0 && !s.isASCII && !utf8.Valid(trimPartialRunes(text)) {
		charsets = []encoding.Encoding{charmap.Windows1252}
		if !l.guessed {
			s.skip(errCharset)
		}
	}
	l.converted = true
	for _, charset := range charsets {
		if s.stopped {
			break
		}
		if converted, err := charset.NewDecoder().Bytes(text); err == nil && s.text(converted, l.below()) {
			return true
		}
	}
	return false
}

func trimPartialRunes(text []byte) []byte {
	if len(text) < windowOverlap {
		return text
	}
	return bytes.TrimFunc(text, func(r rune) bool { return r == utf8.RuneError })
}

// declare notes a charset, unless its label is unknown or a form of Unicode.
func (s *finding) declare(label string) {
	charset, err := htmlindex.Get(label)
	if err != nil || slices.Contains(s.charsets, charset) {
		return
	}
	switch name, _ := htmlindex.Name(charset); {
	case name == "utf-8" || name == "utf-16le" || name == "utf-16be" || name == "replacement":
	case len(s.charsets) == maxCharsets:
		s.skip(errCharset)
	default:
		s.charsets = append(s.charsets, charset)
	}
}

// inBase64 searches each part of a text that could be base64, such as a field of Pub/Sub or the payload of a JWS.
func (s *finding) inBase64(text []byte, l layer) bool {
	below := l.below()
	below.guessed = true
	below.converted = false
	below.continued = false
	var decoded []byte
	for start, end := range base64Runs(text, s.minBase64) {
		below.cut = l.cut && len(text)-end < 16
		shifts := 1
		if l.continued && start < 16 { // the window may have cut the base64, or an escape in it
			shifts = 4
			below.continued = true
		}
		for shift := range shifts {
			decoded = appendBase64(decoded[:0], text[start+shift:end])
			if s.document(decoded, below) {
				return true
			}
		}
		below.continued = false
		if s.stopped {
			break
		}
	}
	return false
}
