package api

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spreadsheet"
	"github.com/inboxd/inboxd/providers"
)

// This file has the columns that a caller adds to a CSV export.

type fieldReader = func(*inbox.Message) []inbox.LookupValue

func checkExportFields(fields []string, isCSV bool) error {
	if len(fields) > 0 && !isCSV {
		return invalid("field", "needs the format csv")
	}
	for _, field := range fields {
		if err := providers.CheckField(field); err != nil {
			return invalid("field", fmt.Sprintf("%q: %v", field, err))
		}
	}
	return nil
}

// fieldCells returns the added cells of a message that has its payload.
func (e *messageExport) fieldCells(ctx context.Context, m *inbox.MessageState) (cells []string, err error) {
	cells = make([]string, len(e.fields))
	if len(e.fields) == 0 || m.Headers.IsErased() {
		return cells, nil
	}
	if e.fieldReaders[m.SourceID] == nil {
		if e.fieldReaders[m.SourceID], err = e.newFieldReader(ctx, m.SourceID); err != nil {
			return nil, err
		}
	}

	values := e.fieldReaders[m.SourceID](&m.Message)
	for i, field := range e.fields {
		if n := slices.IndexFunc(values, func(v inbox.LookupValue) bool { return v.Key == field }); n >= 0 {
			cells[i] = spreadsheet.Amount(values[n].Value)
		}
	}
	return cells, nil
}

// newFieldReader decrypts events only for an admin, who could also make the field a lookup key. The API shows no other
// role a decrypted event.
func (e *messageExport) newFieldReader(ctx context.Context, id int64) (fieldReader, error) {
	source, err := e.cfg.Store.SourceByID(ctx, id)
	if errors.Is(err, inbox.ErrNotFound) {
		source = &inbox.Source{}
	} else if err != nil {
		return nil, err
	}

	readable := *e.cfg.Store.ResolveSource(source)
	if !isAdmin(ctx) {
		readable.Secrets = nil
	}
	return e.cfg.Catalog.FieldReader(&readable, e.fields), nil
}
