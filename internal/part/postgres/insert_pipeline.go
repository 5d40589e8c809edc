package postgres

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// call is a statement with its encoded parameters.
type call struct {
	*insertStatement
	values [][]byte
	each   func(row [][]byte) // nil if its rows aren't needed
}

// The statements around an insert. Each has its own snapshot, so the insert sees all that was committed in its lanes
// before they were locked.
var (
	lockStatement = newInsertStatement("inboxd_lock_lanes", delivery.LockLanesSQL)
	stepStatement = newInsertStatement("inboxd_step_lanes", delivery.AdvanceSQL)

	beginCall     = call{insertStatement: newInsertStatement("inboxd_begin", "BEGIN")}
	keepPlansCall = call{insertStatement: newInsertStatement("inboxd_keep_plans", pg.KeepPlansSettings)}
	commitCall    = call{insertStatement: newInsertStatement("inboxd_commit", "COMMIT")}

	// Behind a pooler, these begin each transaction.
	poolerCalls = []call{
		{insertStatement: newInsertStatement("", readCommitted)},
		{insertStatement: newInsertStatement("", ownSettings.transaction)},
	}
)

// oneTripRows is the largest batch for which a round trip costs more than advancing lanes that don't need it.
const oneTripRows = 16

// insertAndCommit is insertInLanes with a transaction of its own, for a batch without states and stopped routes. It
// takes one round trip, or two if it must see the insert's result first: a business key may turn out to be taken, and
// a large batch advances only the lanes that it hasn't started.
func (db *DB) insertAndCommit(
	ctx context.Context, conn *pgx.Conn, p *params, batch []inbox.Message,
) ([]inbox.Stored, error) {
	var settings []call
	if isUnnamed(conn) {
		settings = poolerCalls
	}
	in := newInsertion(p, batch)
	if !needsTransaction(batch) {
		return in.stored, in.run(ctx, conn, settings, nil)
	}
	defer rollBackIfOpen(ctx, conn)
	begin := slices.Concat([]call{beginCall}, settings, []call{keepPlansCall})
	if lanes := db.deliveries.LanesOf(batch); len(lanes) > 0 {
		begin = append(begin, onLanes(lockStatement, lanes))
	}
	end := func(toAdvance []inbox.Message) []call {
		if lanes := db.deliveries.LanesOf(toAdvance); len(lanes) > 0 {
			return []call{onLanes(stepStatement, lanes), commitCall}
		}
		return []call{commitCall}
	}
	if len(batch) <= oneTripRows && !slices.ContainsFunc(batch, func(m inbox.Message) bool { return m.BizKey != "" }) {
		return in.stored, in.run(ctx, conn, begin, end(batch))
	}
	if err := in.run(ctx, conn, begin, nil); err != nil {
		return nil, err
	}
	if err := recordDuplicates(ctx, conn, in.losers); err != nil {
		return nil, err
	}
	return in.stored, runCalls(ctx, conn, end(in.notAtHead))
}

func rollBackIfOpen(ctx context.Context, conn *pgx.Conn) {
	if conn.IsClosed() || conn.PgConn().TxStatus() == 'I' {
		return
	}
	if _, err := conn.Exec(ctx, "ROLLBACK"); err != nil {
		_ = conn.Close(ctx)
	}
}

// insertion collects the result of a batch's statement.
type insertion struct {
	params    *params
	batch     []inbox.Message
	stored    []inbox.Stored
	losers    map[int64]loser // by id
	notAtHead []inbox.Message // those that wait in a lane, or have no deliveries and may leave one empty
	versionOK bool
}

func newInsertion(p *params, batch []inbox.Message) *insertion {
	return &insertion{params: p, batch: batch, stored: make([]inbox.Stored, len(batch))}
}

// run sends the statement between other calls. If a business key may be taken, the transaction must stay open for
// recordDuplicates.
func (in *insertion) run(ctx context.Context, conn *pgx.Conn, before, after []call) error {
	insert := call{in.params.statement, in.params.values(), in.read}
	if err := runCalls(ctx, conn, slices.Concat(before, []call{insert}, after)); err != nil {
		return err
	}
	if !in.versionOK {
		return inbox.ErrStaleSnapshot
	}
	return nil
}

// read takes a result row of the batch's statement.
func (in *insertion) read(columns [][]byte) {
	row := decodeInserted(columns)
	in.versionOK = row.versionOK
	if row.no == 0 {
		return
	}
	m, s := &in.batch[row.no-1], &in.stored[row.no-1]
	*s = inbox.Stored{ID: row.id, Duplicate: row.duplicate}
	if row.bizKeyTaken {
		if in.losers == nil {
			in.losers = make(map[int64]loser)
		}
		in.losers[s.ID] = loser{m, s, row.receivedAt}
	}
	if row.keyed && (row.duplicate || row.bizKeyTaken || row.waitsInLane) {
		in.notAtHead = append(in.notAtHead, *m)
	}
	if row.claimSeq == 0 {
		return
	}
	m.ReceivedAt = row.receivedAt
	for i := range m.Routes {
		if r := &m.Routes[i]; r.HandlerID == row.handler {
			r.ClaimSeq = row.claimSeq
			r.LaneKey = in.params.db.sourceKeys.LaneKey(m)
		}
	}
}

var binary1 = []int16{pgx.BinaryFormatCode} // a single format code applies to all columns

// runCalls runs calls in one round trip, and returns the first error. Unless a transaction is open or begun, they are
// one together. Their rows aren't final until it returns, because the error of a commit arrives last.
func runCalls(ctx context.Context, conn *pgx.Conn, calls []call) (err error) {
	named := !isUnnamed(conn)
	for i := 0; named && i < len(calls); i++ {
		if _, err := conn.Prepare(ctx, calls[i].name, calls[i].sql); err != nil { // sent only once per connection
			return err
		}
	}
	pipeline := conn.PgConn().StartPipeline(ctx)
	defer func() { err = cmp.Or(err, pipeline.Close()) }()
	for _, c := range calls {
		if named {
			pipeline.SendQueryPrepared(c.name, c.values, binary1, binary1)
		} else {
			pipeline.SendQueryParams(c.sql, c.values, nil, binary1, binary1)
		}
		// An instance may freeze while it sends the bodies. Only after a Sync is its transaction idle, so that the
		// server ends it and frees the lanes.
		if c.insertStatement == lockStatement {
			pipeline.SendPipelineSync()
		}
	}
	if err := pipeline.Sync(); err != nil {
		return err
	}
	for len(calls) > 0 {
		results, err := pipeline.GetResults()
		if err != nil {
			return err
		}
		if _, isSync := results.(*pgconn.PipelineSync); isSync {
			continue
		}
		rows, ok := results.(*pgconn.ResultReader)
		if !ok {
			return fmt.Errorf("the insert returned an unexpected %T", results)
		}
		for calls[0].each != nil && rows.NextRow() {
			calls[0].each(rows.Values())
		}
		if _, err := rows.Close(); err != nil {
			return err
		}
		calls = calls[1:]
	}
	_, err = pipeline.GetResults()
	return err
}
