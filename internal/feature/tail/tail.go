package tail

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// A tail reports the rows that have become visible since a PostgreSQL snapshot. Ids and times are assigned before the
// commit, so "everything after the last row" would miss transactions that commit late. The rows that a later snapshot
// shows and an earlier one doesn't are exactly those committed in between.
//
// This works only for rows that are never updated, such as messages and ledgers. The id of each event contains the
// position, so any instance can resume any stream without loss or repetition.
//
// A row's transaction id has no index, so the scan starts at a mark. A mark is an id and a time that precede the start
// of every transaction that the snapshot doesn't show. Marks are one or two seconds old. A transaction that has been
// open for longer is tracked with its own mark, and its rows are searched for once after it ends.
//
// PostgreSQL shows other roles' transactions only to members of pg_read_all_stats, which inboxd doesn't need. Without
// that role, a tail can miss rows that another role commits more than tailSlack after its transaction began.

// tailSlack is how long after its start a transaction is certain to be listed in pg_stat_activity.
const tailSlack = time.Second

// tailStep is the number of rows of a table that one poll scans.
const tailStep = 2_000

// tailMark is a lower bound. Every transaction that began at or after At writes rows with higher ids and no earlier
// times.
type tailMark struct {
	At time.Time `json:"t"`
	ID int64     `json:"n"`
}

// openTransaction is a transaction that began before a snapshot's mark and was still open when the snapshot was taken.
type openTransaction struct {
	PID   int32     `json:"p"`
	Began time.Time `json:"b"`
	Mark  tailMark  `json:"m"`

	wrote bool // it had written something when it was listed
}

// tailView is a snapshot, with the marks from which to search for the rows that it doesn't show: its own mark, and the
// mark of each open transaction.
type tailView struct {
	Snapshot string            `json:"s"`
	Mark     tailMark          `json:"m"`
	Young    tailMark          `json:"y"` // becomes Mark once it is older than tailSlack
	Open     []openTransaction `json:"o,omitempty"`
	Since    time.Time         `json:"q,omitzero"` // for an empty snapshot: report nothing earlier
}

// tailSpan is the range of rows committed between two snapshots, and how much of it has been reported.
type tailSpan struct {
	Until tailView   `json:"u"`
	From  tailMark   `json:"f"`
	To    tailMark   `json:"t"` // Until shows no later row
	Table int        `json:"k"` // an index into tailTables
	After tailRowKey `json:"a"`
}

// tailRowKey is a row's position in the order in which its table is reported. A message needs only its id.
type tailRowKey struct {
	At       time.Time `json:"t,omitzero"`
	ID       int64     `json:"n"`
	Handler  int64     `json:"h,omitempty"`
	ClaimSeq int64     `json:"c,omitempty"`
}

// tailPosition is the complete state of a tail, so that any instance can continue it.
type tailPosition struct {
	Seen tailView  `json:"v"`
	Span *tailSpan `json:"d,omitempty"` // nil if exactly the rows that Seen shows have been reported
}

func (p tailPosition) String() string {
	text, _ := json.Marshal(p) // numbers, times and strings always encode
	return string(text)
}

// snapshotPattern checks the syntax of a pg_snapshot. A match can still be an invalid snapshot.
var snapshotPattern = regexp.MustCompile(`^[0-9]{1,19}:[0-9]{1,19}:([0-9]{1,19}(,[0-9]{1,19})*)?$`)

func parseTailPosition(text string) (p tailPosition, err error) {
	if json.Unmarshal([]byte(text), &p) != nil || !snapshotPattern.MatchString(p.Seen.Snapshot) ||
		(p.Span != nil && (!snapshotPattern.MatchString(p.Span.Until.Snapshot) ||
			p.Span.Table < 0 || p.Span.Table >= len(tailTables))) {
		return tailPosition{}, fmt.Errorf("read the position: %w", inbox.ErrRefused)
	}
	return p, nil
}

// TailFrom returns the position at which to start a tail: at since, or now if since is zero.
func (db *DB) TailFrom(ctx context.Context, since time.Time) (string, error) {
	if since.IsZero() {
		view, err := db.firstView(ctx)
		if err != nil {
			return "", fmt.Errorf("begin a tail: %w", pg.MapError(err))
		}
		return tailPosition{Seen: view}.String(), nil
	}
	id, err := db.numberBefore(ctx, since)
	if err != nil {
		return "", fmt.Errorf("begin a tail: %w", pg.MapError(err))
	}
	mark := tailMark{At: since, ID: id}
	// This snapshot shows no rows.
	return tailPosition{Seen: tailView{Snapshot: "3:3:", Mark: mark, Young: mark, Since: since}}.String(), nil
}

// Tail returns the events after a position, oldest first. Within one poll, messages come first, then failed attempts,
// then outcomes. It uses only the filter's statuses, source, handler, message type and Within. It returns ErrRefused
// if the position is invalid.
func (db *DB) Tail(ctx context.Context, f inbox.Filter, position string) (page inbox.TailPage, err error) {
	p, err := parseTailPosition(position)
	if err != nil {
		return page, err
	}
	if p.Span == nil {
		if p.Span, err = db.nextSpan(ctx, p.Seen); err != nil {
			return page, fmt.Errorf("poll for new events: %w", err)
		}
	}
	return db.readSpan(ctx, f, p)
}

// TailUntil is like Tail, but stops at until, the later position of another tail. Once the page has no More, its Next
// is that position, and both tails continue identically.
func (db *DB) TailUntil(ctx context.Context, f inbox.Filter, position, until string) (page inbox.TailPage, err error) {
	p, err := parseTailPosition(position)
	if err != nil {
		return page, err
	}
	other, err := parseTailPosition(until)
	if err != nil {
		return page, err
	}
	if p.Span == nil {
		if p.Span, err = db.spanUntil(ctx, p.Seen, other.Seen); err != nil {
			return page, fmt.Errorf("poll for new events: %w", pg.MapError(err))
		}
	}
	return db.readSpan(ctx, f, p)
}

// spanUntil returns the span between two views. It is unknown which of the first view's open transactions had ended by
// the second, so the span starts at the earliest of their marks.
func (db *DB) spanUntil(ctx context.Context, seen, until tailView) (*tailSpan, error) {
	now, err := db.readMoment(ctx)
	if err != nil {
		return nil, err
	}
	from := tailMark{At: instant.Earliest(seen.Mark.At, until.Mark.At), ID: seen.Mark.ID}
	for _, t := range seen.Open {
		from = tailMark{At: instant.Earliest(from.At, t.Mark.At), ID: min(from.ID, t.Mark.ID)}
	}
	return &tailSpan{Until: until, From: from, To: now.mark}, nil
}

// readSpan returns the next events of a position's span.
func (db *DB) readSpan(ctx context.Context, f inbox.Filter, p tailPosition) (page inbox.TailPage, err error) {
	for span := p.Span; span.Table < len(tailTables); {
		part, err := tailTables[span.Table](ctx, db, f, p.Seen, span)
		if err != nil {
			return page, fmt.Errorf("read new events: %w", pg.MapError(err))
		}
		for _, e := range part.events {
			span.After = e.key
			e.After = p.String()
			page.Events = append(page.Events, e.TailEvent)
		}
		if part.full {
			span.After = part.last
			page.Next = p.String()
			page.More = true
			return page, nil
		}
		span.Table++
		span.After = tailRowKey{}
	}
	page.Next = tailPosition{Seen: p.Span.Until}.String()
	return page, nil
}

// readTailMoment takes a snapshot, and then lists the open transactions and reads the last message id. The id may be
// slightly older than the time, by far less than tailSlack.
const readTailMoment = `
SELECT pg_current_snapshot()::text, s.id, clock_timestamp(), o.pids, o.began, o.wrote
FROM (SELECT CASE WHEN is_called THEN last_value ELSE last_value - 1 END AS id FROM inbox_message_id) AS s
CROSS JOIN (SELECT coalesce(array_agg(pid), '{}') AS pids, coalesce(array_agg(xact_start), '{}') AS began,
                   coalesce(array_agg(backend_xid IS NOT NULL), '{}') AS wrote
            FROM pg_stat_activity
            WHERE datname = current_database() AND backend_type = 'client backend' AND xact_start IS NOT NULL
              AND pid <> pg_backend_pid()) AS o`

// tailMoment is the result of readTailMoment.
type tailMoment struct {
	snapshot string
	mark     tailMark // taken just after the snapshot
	open     []openTransaction
}

// find returns the transaction as it was listed at this moment, or nil.
func (m *tailMoment) find(t openTransaction) *openTransaction {
	if i := slices.IndexFunc(m.open, t.same); i >= 0 {
		return &m.open[i]
	}
	return nil
}

// mayHaveEnded reports whether a transaction may have ended between two moments. PostgreSQL briefly keeps listing a
// transaction that other sessions already see as ended, but no longer as one that has written.
func mayHaveEnded(t openTransaction, before, after *tailMoment) bool {
	was := before.find(t)
	is := after.find(t)
	return is == nil || was == nil || (was.wrote && !is.wrote)
}

func (t openTransaction) same(o openTransaction) bool {
	return o.PID == t.PID && o.Began.Equal(t.Began)
}

func (db *DB) readMoment(ctx context.Context) (*tailMoment, error) {
	var (
		m     tailMoment
		pids  []int32
		began []time.Time
		wrote []bool
	)
	err := db.pool.QueryRow(ctx, readTailMoment).Scan(&m.snapshot, &m.mark.ID, &m.mark.At, &pids, &began, &wrote)
	for i, pid := range pids {
		m.open = append(m.open, openTransaction{PID: pid, Began: began[i], wrote: wrote[i]})
	}
	return &m, err
}

// twoMoments reads two moments, and the caller uses the second one's snapshot. A transaction that ends between them
// may or may not be in that snapshot.
func (db *DB) twoMoments(ctx context.Context) (before, after *tailMoment, err error) {
	if before, err = db.readMoment(ctx); err == nil {
		after, err = db.readMoment(ctx)
	}
	return before, after, err
}

// firstView returns a view of the present. No earlier marks were recorded, so its marks are conservative estimates.
func (db *DB) firstView(ctx context.Context) (tailView, error) {
	before, after, err := db.twoMoments(ctx)
	if err != nil {
		return tailView{}, err
	}
	view := tailView{Snapshot: after.snapshot, Mark: tailMark{At: before.mark.At.Add(-tailSlack)}, Young: before.mark}
	if view.Mark.ID, err = db.numberBefore(ctx, view.Mark.At); err != nil {
		return view, err
	}
	for _, t := range before.open {
		if t.Began.Before(view.Mark.At) {
			t.Mark.At = t.Began
			if t.Mark.ID, err = db.numberBefore(ctx, t.Began); err != nil {
				return view, err
			}
			view.Open = append(view.Open, t)
		}
	}
	return view, nil
}

// numberBefore returns a message id below the ids of all transactions that began at t or later.
func (db *DB) numberBefore(ctx context.Context, t time.Time) (int64, error) {
	id, err := pg.FirstAt(ctx, db.pool, t.Add(-pg.ClockSkew))
	return id - 1, err
}

// nextSpan returns the span from a view to the present.
func (db *DB) nextSpan(ctx context.Context, seen tailView) (*tailSpan, error) {
	before, after, err := db.twoMoments(ctx)
	if err != nil {
		return nil, pg.MapError(err)
	}
	until := tailView{Snapshot: after.snapshot, Mark: seen.Mark, Young: seen.Young}
	if before.mark.At.Sub(seen.Young.At) >= tailSlack {
		until.Mark = seen.Young
		until.Young = before.mark
	}
	if snapshotXmax(after.snapshot) < snapshotXmax(seen.Snapshot) {
		return nil, errForeignPosition
	}
	from := seen.Mark
	if now := before.mark.At; now.Before(seen.Young.At) {
		// The clock was set back, so restart the times from now.
		from.At = now.Add(-tailSlack)
		until.Mark.At = from.At
		until.Young.At = now
	}
	for _, t := range seen.Open {
		if mayHaveEnded(t, before, after) {
			from = tailMark{At: instant.Earliest(from.At, t.Mark.At), ID: min(from.ID, t.Mark.ID)}
		}
	}
	for _, t := range before.open {
		if t.Began.Before(until.Mark.At) {
			t.Mark = seen.Mark // it began after this mark, or it would already be tracked
			if i := slices.IndexFunc(seen.Open, t.same); i >= 0 {
				t.Mark = seen.Open[i].Mark
			}
			until.Open = append(until.Open, t)
		}
	}
	return &tailSpan{Until: until, From: from, To: after.mark}, nil
}

// errForeignPosition means that a position refers to transactions that the database hasn't reached. The database was
// restored to an earlier state, or is a different one.
var errForeignPosition = fmt.Errorf("the position doesn't belong to this database: %w", inbox.ErrRefused)

// snapshotXmax returns the transaction id below which all of a snapshot's transactions lie.
func snapshotXmax(snapshot string) uint64 {
	_, rest, _ := strings.Cut(snapshot, ":")
	text, _, _ := strings.Cut(rest, ":")
	n, _ := strconv.ParseUint(text, 10, 64)
	return n
}
