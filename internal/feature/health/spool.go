package health

import (
	"context"
	"fmt"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/tally"

	"github.com/dustin/go-humanize/english"
)

// spoolSilent is how long a spool may go unmeasured. Measuring a large one takes a minute, and so does the pause.
const spoolSilent = 3 * time.Minute

// SpoolInUse reports whether an instance still looks at a spool.
func SpoolInUse(s *tally.Spool, now time.Time) bool { return now.Sub(s.MeasuredAt) <= spoolSilent }

// SpoolStuck returns an error if requests wait in a spool that isn't being emptied: no instance looks at it, or its
// oldest request keeps getting older.
func SpoolStuck(s *tally.Spool, now time.Time) error {
	var why string
	switch {
	case s.Files == 0:
		return nil
	case !SpoolInUse(s, now):
		why = fmt.Sprintf("no instance has used it since %s did at %s", s.Instance, formatTime(s.MeasuredAt))
	case s.Age(s.MeasuredAt) < patience || s.MeasuredAt.Sub(s.GainedAt) < patience:
		return nil
	case s.Error != "":
		why = s.Error
	default:
		why = "the database takes them more slowly than they arrive"
	}

	return fmt.Errorf("%s has %s, the oldest from %s; %s",
		s.Location, english.Plural(int(s.Requests), "request", ""), formatTime(s.OldestAt), why)
}

// emptySpoolSilent is spoolSilent for a spool that was empty, which is measured every few seconds.
const emptySpoolSilent = 45 * time.Second

// SpoolUnwatched returns an error if a spool may have got requests since it was last seen empty.
func SpoolUnwatched(s *tally.Spool, now time.Time) error {
	if !s.InUse || s.Files > 0 || now.Sub(s.MeasuredAt) <= emptySpoolSilent {
		return nil
	}
	return fmt.Errorf("%s may have requests, because no instance has reported on it since %s was using it at %s",
		s.Location, s.Instance, formatTime(s.MeasuredAt))
}

// SpoolHeld returns an error if files of a spool wait for an operator.
func SpoolHeld(s *tally.Spool) error {
	if s.HeldFiles == 0 {
		return nil
	}
	return fmt.Errorf("%s holds %s with %s for an operator",
		s.Location, english.Plural(int(s.HeldFiles), "file", ""), english.Plural(int(s.HeldRequests), "request", ""))
}

// SpoolSpace returns an error if a folder's disk is over 90 % full, and can't take a spool of the size maxBytes.
func SpoolSpace(location string, free, used uint64, maxBytes int64) error {
	if free >= uint64(maxBytes) || free >= used/9 {
		return nil
	}
	return fmt.Errorf("the disk of the spool %s is %d %% full, and has %s free",
		location, 100*used/(used+free), humanize.IBytes(free))
}

const readSpoolReports = `
SELECT id, location, instance, measured_at, gained_at, files, requests, bytes, max_bytes, oldest_at, held_files,
       held_requests, error, in_use
FROM spool WHERE location <> '' AND (files + held_files > 0 OR in_use OR measured_at > now() - interval '2 minutes')
ORDER BY location, id`

// SpoolReports returns the spools that instances use, and those that weren't left empty for certain.
func SpoolReports(ctx context.Context, conn pg.Conn) ([]tally.Spool, error) {
	rows, _ := conn.Query(ctx, readSpoolReports)
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (s tally.Spool, err error) {
		err = row.Scan(&s.ID, &s.Location, &s.Instance, &s.MeasuredAt, &s.GainedAt, &s.Files, &s.Requests, &s.Bytes,
			&s.MaxBytes, pg.Nullable(&s.OldestAt), &s.HeldFiles, &s.HeldRequests, &s.Error, &s.InUse)
		return s, err
	})
	if err != nil {
		return nil, fmt.Errorf("read the spools' sizes: %w", pg.MapError(err))
	}
	return list, nil
}
