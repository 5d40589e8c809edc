package retention

import (
	"context"
	"time"
)

// ExportStore is the database interface of an Exporter.
type ExportStore interface {
	// ExportDay calls each for the messages of an expired day whose numbers are greater than after, until each returns
	// false. It returns the value of after for the next call, or 0 at the end. Messages with unfinished deliveries
	// stay in the database: they are skipped, and their numbers are returned in unfinished.
	ExportDay(
		ctx context.Context, day *ExpiredDay, after int64, each func(*ArchivedMessage) (more bool, err error),
	) (next int64, unfinished []int64, err error)
}

// Exporter writes the expired messages of a day to an archive.
type Exporter struct {
	Store   ExportStore
	Archive *Archive
}

// Export archives the messages of a day whose retention period has ended. It skips messages with unfinished deliveries
// and returns their numbers; the caller must not remove those messages. To limit the load, it pauses after each page
// for as long as the page took. It returns ErrUnfinished if more than MaxUnfinished messages are
// unfinished.
func (e *Exporter) Export(ctx context.Context, day *ExpiredDay) (messages int, unfinished []int64, err error) {
	w, err := e.Archive.newWriter(day.Day)
	if err != nil {
		return 0, nil, err
	}
	defer w.encoder.Close()
	for after := int64(0); ; {
		started := time.Now()
		next, left, err := e.Store.ExportDay(ctx, day, after, func(m *ArchivedMessage) (more bool, err error) {
			err = w.add(m)
			return !w.full(), err
		})
		if err != nil {
			return 0, nil, err
		}
		unfinished = append(unfinished, left...)
		if len(unfinished) > MaxUnfinished {
			return 0, nil, ErrUnfinished
		}
		if next == 0 {
			return w.manifest.Messages, unfinished, w.close(ctx)
		}
		after = next
		if w.full() {
			if err := w.flush(ctx); err != nil {
				return 0, nil, err
			}
		}
		select {
		case <-ctx.Done():
			return 0, nil, ctx.Err()
		case <-time.After(time.Since(started)):
		}
	}
}
