package counted

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// The limits of a selection, with all its pages. A few kilobytes of text can stand for a million items.
const (
	maxItems    = 1_500_000
	maxExpanded = 16 << 20 // in bytes after decompression
	maxRest     = 2 << 20  // in bytes; enough for 100,000 attempts in flight

	// maxJobItems is twice what a job's dry run counts, which has only one page. A job records all counted deliveries
	// that it has passed in one statement, so it would never end with many more.
	maxJobItems = 200_000
)

// The errors of Parse. They complete a sentence that begins with the name of the field.
var (
	ErrMalformed   = errors.New("isn't the selection of a dry run")
	ErrOtherAction = errors.New("is from the dry run of another action")
	ErrTooLarge    = errors.New("is too large")
)

// Parse reads a selection, or those of a dry run's pages, joined with commas in their order. It returns nil for "".
func Parse(action, text string) (*Set, error) {
	if text == "" {
		return nil, nil
	}

	// Counting first refuses a selection before it takes any memory, and lets the others take only what they need.
	counter := parser{action: action}
	if err := counter.readPages(text); err != nil {
		return nil, err
	}

	p := parser{action: action, items: make([]Item, counter.count)}
	if err := p.readPages(text); err != nil {
		return nil, err
	}

	slices.SortFunc(p.items, Item.compare)
	return &Set{Action: action, Items: slices.Compact(p.items), Rest: p.rest}, nil
}

// Check returns the error that Parse would return for a text that isn't empty. It keeps no items.
func Check(action, text string) error {
	counter := parser{action: action}
	return counter.readPages(text)
}

// parser reads the pages of a selection once.
type parser struct {
	action string
	items  []Item // has room for all items; nil if they are only counted
	count  int    // of the items in the pages so far
	rest   *Rest  // the last page says where the dry run has stopped

	expanded io.LimitedReader // the current page, with the bytes that all pages have left
}

func (p *parser) readPages(text string) error {
	most := maxJobItems
	if p.action == Dismiss || p.action == Erase || p.action == Verify {
		most = maxItems
	}

	p.expanded.N = maxExpanded
	for part := range strings.SplitSeq(text, ",") {
		if p.open(part) != nil {
			return ErrMalformed
		}

		err := p.readPage()
		switch {
		case p.expanded.N == 0:
			return fmt.Errorf("%w: the limit is %d MiB after decompression", ErrTooLarge, maxExpanded>>20)
		case err != nil:
			return err
		case p.count > most:
			return fmt.Errorf("%w: the limit for this action is %d items", ErrTooLarge, most)
		}
	}
	return nil
}

// open begins a page. It reuses the decompressor, which is much larger than a usual page.
func (p *parser) open(text string) error {
	packed, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return err
	}

	if used, ok := p.expanded.R.(zlib.Resetter); ok {
		return used.Reset(bytes.NewReader(packed), nil)
	}
	p.expanded.R, err = zlib.NewReader(bytes.NewReader(packed))
	return err
}

// readPage reads the JSON of the type page.
func (p *parser) readPage() error {
	var in struct {
		Action                string
		Steps, Handlers, Runs column
		Rest                  jsontext.Value
	}
	var id int64
	if p.items != nil {
		items := p.items[p.count:]
		in.Steps.set = func(i int, step int64) {
			id += step
			items[i].ID = id
		}
		in.Handlers.set = func(i int, handler int64) { items[i].Handler = handler }
		in.Runs.set = func(i int, run int64) { items[i].Run = int(run) }
	}

	err := json.UnmarshalRead(&p.expanded, &in)
	if err != nil || in.Handlers.length != in.Steps.length || in.Runs.length != in.Steps.length {
		return ErrMalformed
	}
	if in.Action != p.action {
		return ErrOtherAction
	}

	p.count += in.Steps.length
	p.rest = nil
	if len(in.Rest) > maxRest || (in.Rest != nil && json.Unmarshal(in.Rest, &p.rest) != nil) {
		return ErrMalformed
	}
	return nil
}

// column is an array of numbers that is passed on while it is read.
type column struct {
	set    func(i int, value int64) // may be nil
	length int
}

// UnmarshalJSONFrom implements json.UnmarshalerFrom.
func (c *column) UnmarshalJSONFrom(from *jsontext.Decoder) error {
	start, err := from.ReadToken()
	if err != nil || start.Kind() == 'n' {
		return err
	}
	if start.Kind() != '[' {
		return ErrMalformed
	}

	for ; from.PeekKind() == '0'; c.length++ {
		text, err := from.ReadValue()
		if err != nil {
			return err
		}
		value, err := strconv.ParseInt(string(text), 10, 64)
		if err != nil {
			return err
		}
		if c.set != nil {
			c.set(c.length, value)
		}
	}

	if end, err := from.ReadToken(); err != nil || end.Kind() != ']' {
		return ErrMalformed
	}
	return nil
}
