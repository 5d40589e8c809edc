package providers

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
)

// anyRoot begins the name of a text that is below the root element, whatever that is called. No XML name has an
// asterisk.
const anyRoot = "*"

// xmlPlan has the names of the texts to extract from a document. A name consists of the names of elements, joined with
// dots. That of an attribute adds @ and the attribute's name.
type xmlPlan struct {
	names     map[string]bool
	longest   int  // the length of the longest name
	needsRoot bool // a name begins with anyRoot
}

// xmlText is the text of an element or attribute.
type xmlText struct {
	text    string
	unclear bool // it occurs twice, or has child elements
}

func (p *xmlPlan) add(name string) {
	if p.names == nil {
		p.names = map[string]bool{}
	}
	p.names[name] = true
	p.longest = max(p.longest, len(name))
	p.needsRoot = p.needsRoot || strings.HasPrefix(name, anyRoot)
}

// scan returns the wanted texts that a document has, or nil if it is invalid. encoding/xml doesn't expand entities that
// the document defines.
func (p *xmlPlan) scan(doc []byte) map[string]xmlText {
	s := xmlScanner{plan: p, texts: map[string]xmlText{}}
	if p.needsRoot {
		s.root = rootName(string(doc))
	}
	dec := xml.NewDecoder(bytes.NewReader(trimBOM(doc)))
	var text []byte
	parent := false // the element that ends next has child elements
	for {
		token, err := dec.Token()
		if errors.Is(err, io.EOF) {
			return s.texts
		}
		if err != nil {
			return nil
		}
		switch t := token.(type) {
		case xml.StartElement:
			s.push('.', t.Name.Local)
			if len(s.levels) > maxDepth {
				return nil
			}
			text, parent = text[:0], false
			for _, a := range t.Attr {
				s.push('@', a.Name.Local)
				s.pop([]byte(a.Value), false)
			}
		case xml.CharData:
			text = append(text, t...)
		case xml.EndElement:
			s.pop(bytes.TrimSpace(text), parent)
			text, parent = text[:0], true
		}
	}
}

// xmlScanner has the state of a scan. Its work for an element doesn't depend on the length of the parents' names.
type xmlScanner struct {
	plan   *xmlPlan
	root   string
	texts  map[string]xmlText
	name   []byte // of the current element or attribute
	levels []xmlLevel
	key    []byte // a buffer for a name that begins with anyRoot
}

type xmlLevel struct {
	start    int  // where its part of the name begins
	likeRoot bool // the name and the root's name are equal, as far as both go
}

// push enters an element or an attribute.
func (s *xmlScanner) push(separator byte, name string) {
	level := xmlLevel{start: len(s.name), likeRoot: true}
	if len(s.levels) > 0 {
		s.name = append(s.name, separator)
		level.likeRoot = s.levels[len(s.levels)-1].likeRoot
	}
	s.name = append(s.name, name...)
	if end := min(len(s.name), len(s.root)); level.start < end {
		level.likeRoot = level.likeRoot && string(s.name[level.start:end]) == s.root[level.start:end]
	}
	s.levels = append(s.levels, level)
}

// pop leaves the current element or attribute, and keeps its text if that is wanted.
func (s *xmlScanner) pop(text []byte, parent bool) {
	level := s.levels[len(s.levels)-1]
	s.keep(s.name, text, parent)
	if below := len(s.name) - len(s.root); level.likeRoot && below >= 0 && below < s.plan.longest {
		s.key = append(append(s.key[:0], anyRoot...), s.name[len(s.root):]...)
		s.keep(s.key, text, parent)
	}
	s.name = s.name[:level.start]
	s.levels = s.levels[:len(s.levels)-1]
}

func (s *xmlScanner) keep(name, text []byte, parent bool) {
	if len(name) > s.plan.longest || !s.plan.names[string(name)] {
		return
	}
	switch known, again := s.texts[string(name)]; {
	case known.unclear:
	case again || parent:
		s.texts[string(name)] = xmlText{unclear: true}
	default:
		s.texts[string(name)] = xmlText{text: string(text)}
	}
}
