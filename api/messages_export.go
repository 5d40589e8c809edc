package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spreadsheet"
)

const (
	exportPage         = 500
	exportPageTimeout  = time.Minute // to read a page or a piece, including the wait for other searches
	exportWriteTimeout = time.Minute // per line; a slower client is disconnected
)

// exportResponse writes the stream.
type exportResponse func(w http.ResponseWriter) error

// VisitExportMessagesResponse implements ExportMessagesResponseObject.
func (f exportResponse) VisitExportMessagesResponse(w http.ResponseWriter) error { return f(w) }

// ExportMessages handles GET /export/messages.
func (s *server) ExportMessages(
	ctx context.Context, request ExportMessagesRequestObject,
) (ExportMessagesResponseObject, error) {
	p := request.Params
	sel, err := s.messageSelection(ctx, p, p.Status, p.Job)
	if err != nil {
		return nil, err
	}
	isCSV := or(p.Format, ExportJSONLines) == ExportCSV
	if err := checkExportFields(p.Field, isCSV); err != nil {
		return nil, err
	}
	if err := s.checkJobHasEnded(ctx, sel.Job); err != nil {
		return nil, err
	}
	return exportResponse(func(w http.ResponseWriter) error {
		leave, err := s.streams.enter(ctx)
		if err != nil {
			return err
		}
		defer leave()
		e := messageExport{
			server: s, sel: sel, w: w, isCSV: isCSV, hasEndLine: !isCSV || or(p.EndLine, false), fields: p.Field,
			signatures: make(map[int64]string), fieldReaders: make(map[int64]fieldReader),
		}
		if err = e.run(ctx); err == nil || !e.started {
			return err
		}
		if ctx.Err() == nil {
			s.cfg.Logger.Warn().Err(err).Int("messages", e.end.Messages).Msg("an export was broken off")
		}
		if !e.hasEndLine { // the client may keep what it has, and a proxy may hide the abort
			_ = e.extendDeadline()
			_, _ = io.WriteString(w, spreadsheet.IncompleteRow)
			_ = http.NewResponseController(w).Flush()
		}
		panic(http.ErrAbortHandler) // a regular end would tell the client that it has everything
	}), nil
}

// messageExport writes one export.
type messageExport struct {
	*server
	sel        selection
	w          http.ResponseWriter
	isCSV      bool
	hasEndLine bool
	fields     []string // the templates of the columns that the caller has added
	started    bool     // the response has begun, so it can't report an error

	// These are caches, by source.
	signatures   map[int64]string
	fieldReaders map[int64]fieldReader

	end struct {
		Messages int       `json:"messages"`
		Searched *Searched `json:"searched,omitempty"`
	}
}

func (e *messageExport) run(ctx context.Context) error {
	control := http.NewResponseController(e.w)
	// The listener's read timeout is meant for short requests, and would end the stream.
	if err := control.SetReadDeadline(time.Time{}); err != nil {
		return err
	}
	for after := (inbox.DeliveryID{}); !e.started || after.Message != 0; {
		page, err := e.readPage(ctx, after)
		if err != nil {
			return err
		}
		if !e.started {
			if err := e.start(); err != nil {
				return err
			}
		}
		if err := e.writePage(ctx, page.Items); err != nil {
			return err
		}
		if err := errors.Join(e.extendDeadline(), control.Flush()); err != nil {
			return err
		}
		after = page.Next
	}
	if !e.hasEndLine {
		return nil
	}
	return e.writeLine(map[string]any{"end": e.end})
}

// start begins the response.
func (e *messageExport) start() error {
	e.started = true
	header := e.w.Header()
	header.Set("X-Accel-Buffering", "no")
	if !e.isCSV {
		header.Set("Content-Type", "application/jsonl")
		header.Set("Content-Disposition", `attachment; filename="messages.jsonl"`)
		return nil
	}

	header.Set("Content-Type", "text/csv; charset=utf-8")
	header.Set("Content-Disposition", `attachment; filename="messages.csv"`)
	return errors.Join(e.extendDeadline(), spreadsheet.WriteHeader(e.w, csvHeader(e.fields)))
}

func (e *messageExport) writePage(ctx context.Context, messages []*inbox.MessageState) error {
	write := e.writeDetail
	if e.isCSV {
		var err error
		if write, err = e.rowWriter(ctx, messages); err != nil {
			return err
		}
	}
	for rest := messages; len(rest) > 0; {
		n, _ := browse.Piece(rest)
		if err := e.writePiece(ctx, rest[:n], write); err != nil {
			return err
		}
		rest = rest[n:]
	}
	return nil
}

// messageWriter writes one message of an export.
type messageWriter func(context.Context, *inbox.MessageState) error

// rowWriter reads what the rows of a page have besides the list's columns, and returns their writer.
func (e *messageExport) rowWriter(ctx context.Context, page []*inbox.MessageState) (messageWriter, error) {
	read, cancel := context.WithTimeout(ctx, exportPageTimeout)
	defer cancel()
	firsts, err := e.cfg.Store.Firsts(read, page)
	if err != nil {
		return nil, err
	}
	if err := e.cfg.Store.AddLookupValues(read, page); err != nil {
		return nil, err
	}

	return func(ctx context.Context, m *inbox.MessageState) error {
		added, err := e.fieldCells(ctx, m)
		if err != nil {
			return err
		}
		if err := e.extendDeadline(); err != nil {
			return err
		}
		return spreadsheet.WriteRow(e.w, append(csvCells(m, e.sel.HandlerID, firsts), added...))
	}, nil
}

// readPage also ends the export if the instance stops or the token is no longer valid.
func (e *messageExport) readPage(
	ctx context.Context, after inbox.DeliveryID,
) (page inbox.Page[*inbox.MessageState], err error) {
	ctx, cancel := context.WithTimeout(ctx, exportPageTimeout)
	defer cancel()
	if e.started {
		select {
		case <-e.cfg.Draining:
			return page, errors.New("the instance is stopping")
		default:
		}
		if e.sel.Within, err = e.currentReach(ctx); err != nil {
			return page, err
		}
	}
	page, searched, err := e.selectedMessages(ctx, e.sel, after, exportPage)
	if all := e.end.Searched; all != nil && searched != nil {
		searched.Messages = all.Messages + searched.Messages
		searched.Failed = all.Failed + searched.Failed
		searched.Unsearched = some(or(all.Unsearched, 0) + or(searched.Unsearched, 0))
		searched.Failure = cmp.Or(all.Failure, searched.Failure)
		searched.UnsearchedDetail = cmp.Or(all.UnsearchedDetail, searched.UnsearchedDetail)
	}
	e.end.Searched = searched
	return page, err
}

// writePiece reads the payloads of a few messages if the export needs them, writes the messages, and frees them.
func (e *messageExport) writePiece(ctx context.Context, piece []*inbox.MessageState, write messageWriter) error {
	needsPayloads := !e.isCSV || len(e.fields) > 0
	if needsPayloads {
		read, cancel := context.WithTimeout(ctx, exportPageTimeout)
		defer cancel()
		if err := e.cfg.Store.AddPayloads(read, piece); err != nil {
			return err
		}
	}
	for _, m := range piece {
		if needsPayloads && m.Body == nil && m.BodySize > 0 {
			continue // retention has just removed it
		}
		if err := write(ctx, m); err != nil {
			return err
		}
		m.Headers = nil
		m.Body = nil
		e.end.Messages++
	}
	return nil
}

func (e *messageExport) writeDetail(ctx context.Context, m *inbox.MessageState) (err error) {
	signature, known := e.signatures[m.SourceID]
	if !known {
		if signature, err = e.signatureHeader(ctx, m.SourceID); err != nil {
			return err
		}
		e.signatures[m.SourceID] = signature
	}
	return e.writeLine(showDetail(m, showHead(m, signature)))
}

func (e *messageExport) writeLine(value any) error {
	if err := e.extendDeadline(); err != nil {
		return err
	}
	return json.NewEncoder(e.w).Encode(value)
}

func (e *messageExport) extendDeadline() error {
	return http.NewResponseController(e.w).SetWriteDeadline(time.Now().Add(exportWriteTimeout))
}

// checkJobHasEnded refuses the export of a running job, which would look complete. id is 0 for no job.
func (s *server) checkJobHasEnded(ctx context.Context, id int64) error {
	if id == 0 {
		return nil
	}
	job, err := s.cfg.Store.Job(ctx, id)
	if err == nil && job.Status == inbox.JobRunning {
		return conflict("The job %d is still running, so the export would lack some of its messages. Wait for its end.", id)
	}
	return err
}
