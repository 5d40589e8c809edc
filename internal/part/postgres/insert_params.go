package postgres

import (
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/quarantine"
	"github.com/inboxd/inboxd/internal/inbox"
)

// insertParameters are the parameters of the statements that store a batch. A statement names them as @source_id, and
// only those that it names are numbered and encoded.
var insertParameters = map[string]parameter{
	"version": {"bigint", func(p *params) { p.int8(p.version) }},
	"token":   {"uuid", func(p *params) { p.buf = append(p.buf, p.hold.Token[:]...) }},
	"owner":   {"text", func(p *params) { p.buf = append(p.buf, p.hold.Owner...) }},

	"starts_lanes": {"boolean", func(p *params) { p.flag(!p.quarantined) }},

	"source_id":    perMessage("bigint[]", func(p *params, m *inbox.Message) { p.element8(m.SourceID) }),
	"message_id":   perMessage("text[]", func(p *params, m *inbox.Message) { p.text(m.MessageID) }),
	"message_type": perMessage("text[]", func(p *params, m *inbox.Message) { p.text(m.MessageType) }),
	"event_time":   perMessage("timestamptz[]", func(p *params, m *inbox.Message) { p.time(m.EventTime) }),
	"biz_key":      perMessage("text[]", func(p *params, m *inbox.Message) { p.textOrNull(m.BizKey) }),
	"biz_scope":    perMessage("text[]", func(p *params, m *inbox.Message) { p.textOrNull(m.BizScope) }),
	"ordering_key": perMessage("text[]", func(p *params, m *inbox.Message) { p.textOrNull(m.OrderingKey) }),
	"content_type": perMessage("text[]", func(p *params, m *inbox.Message) { p.text(m.ContentType) }),
	"headers":      perMessage("bytea[]", func(p *params, m *inbox.Message) { p.bytes(m.Headers) }),
	"body":         perMessage("bytea[]", func(p *params, m *inbox.Message) { p.bytes(m.Body) }),
	"routed":       perMessage("boolean[]", func(p *params, m *inbox.Message) { p.bool(len(m.Routes) > 0) }),
	"query_hash":   perMessage("bytea[]", func(p *params, m *inbox.Message) { p.bytes(m.Headers.QueryHash()) }),
	"hashes": perMessage("bytea[]", func(p *params, m *inbox.Message) {
		var hashes [32]byte // one array for both, because most messages have no hash of the type
		p.bytes(m.TypeRule.AppendHash(append(hashes[:0], m.BodyHash[:]...), m.MessageType))
	}),
	"number":     perReserved("bigint[]", func(p *params, number *int64) { p.element8(*number) }),
	"arrived_at": perArrival("timestamptz[]", func(p *params, at *time.Time) { p.time(*at) }),
	"tenant": ifAny(hasPacing,
		perMessage("text[]", func(p *params, m *inbox.Message) { p.textOrNull(m.Tenant) })),
	"lane_key": ifAny(hasPacing,
		perMessage("text[]", func(p *params, m *inbox.Message) { p.textOrNull(p.db.sourceKeys.LaneKey(m)) })),

	"route_no":        perRoute("bigint[]", func(p *params, r *batchRoute) { p.element8(r.no) }),
	"handler_id":      perRoute("bigint[]", func(p *params, r *batchRoute) { p.element8(r.HandlerID) }),
	"max_retry_count": perRoute("integer[]", func(p *params, r *batchRoute) { p.element4(int32(r.MaxRetryCount)) }),
	"in_order":        perRoute("boolean[]", func(p *params, r *batchRoute) { p.bool(r.InOrder) }),
	"lease":           perRoute("interval[]", func(p *params, r *batchRoute) { p.interval(r.lease) }),
	"delay": ifAny(hasPacing,
		perRoute("interval[]", func(p *params, r *batchRoute) { p.interval(r.Delay) })),
	"by_tenant": ifAny(hasPacing,
		perRoute("boolean[]", func(p *params, r *batchRoute) { p.bool(r.ByTenant) })),
	"state_key": ifAny(hasPacing,
		perRoute("bytea[]", func(p *params, r *batchRoute) { p.textOrNull(r.stateKey) })),

	"lookup_no":    perLookup("bigint[]", func(p *params, v *batchLookup) { p.element8(v.no) }),
	"lookup_key":   perLookup("text[]", func(p *params, v *batchLookup) { p.text(v.Key) }),
	"lookup_value": perLookup("text[]", func(p *params, v *batchLookup) { p.text(v.Value) }),

	// These are for delivery.LockLanesSQL and delivery.AdvanceSQL.
	"again":    {"boolean", func(p *params) { p.flag(false) }}, // new messages get the highest numbers
	"handlers": perLane("bigint[]", func(p *params, l *inbox.Lane) { p.element8(l.HandlerID) }),
	"sources":  perLane("bigint[]", func(p *params, l *inbox.Lane) { p.element8(l.SourceID) }),
	"keys":     perLane("text[]", func(p *params, l *inbox.Lane) { p.text(l.OrderingKey) }),
}

type parameter struct {
	sqlType string
	encode  func(*params)
}

var (
	perMessage = arrayOf(func(p *params) []inbox.Message { return p.messages })
	perRoute   = arrayOf(func(p *params) []batchRoute { return p.routes })
	perLookup  = arrayOf(func(p *params) []batchLookup { return p.lookups })
	perLane    = arrayOf(func(p *params) []inbox.Lane { return p.lanes })

	perReserved = arrayOf(func(p *params) []int64 { return p.reserved })
	perArrival  = arrayOf(func(p *params) []time.Time { return p.arrivals })
)

// arrayOf returns a function that declares an array with one element for each of the rows.
func arrayOf[T any](rowsOf func(*params) []T) func(string, func(*params, *T)) parameter {
	return func(sqlType string, element func(*params, *T)) parameter {
		oid := elementOIDs[sqlType]
		return parameter{sqlType, func(p *params) {
			rows := rowsOf(p)
			p.array(oid, len(rows))
			for i := range rows {
				element(p, &rows[i])
			}
		}}
	}
}

// ifAny leaves an array empty unless a message needs it. The statement then reads its elements as NULL.
func ifAny(needs func(inbox.Message) bool, array parameter) parameter {
	oid := elementOIDs[array.sqlType]
	return parameter{array.sqlType, func(p *params) {
		if slices.ContainsFunc(p.messages, needs) {
			array.encode(p)
		} else {
			p.array(oid, 0)
		}
	}}
}

// insertStatement is a statement that stores a batch, with its parameters in the order of their numbers.
type insertStatement struct {
	name, sql  string
	parameters []parameter
}

// newInsertStatement replaces each @name with a number and a type, such as $2::bigint[].
func newInsertStatement(name, sql string) *insertStatement {
	s := &insertStatement{name: name}
	numbers := make(map[string]int)
	s.sql = regexp.MustCompile(`@\w+`).ReplaceAllStringFunc(sql, func(placeholder string) string {
		parameter, known := insertParameters[placeholder[1:]]
		if !known {
			panic("insertParameters lacks " + placeholder)
		}
		if numbers[placeholder] == 0 {
			s.parameters = append(s.parameters, parameter)
			numbers[placeholder] = len(s.parameters)
		}
		return fmt.Sprintf("$%d::%s", numbers[placeholder], parameter.sqlType)
	})
	return s
}

// params is a batch with the statement that stores it, and that statement's encoded parameters.
type params struct {
	encoder
	statement *insertStatement

	db       *DB
	version  int64
	hold     inbox.Hold // of the routes that have a lease
	messages []inbox.Message
	routes   []batchRoute
	lookups  []batchLookup
	lanes    []inbox.Lane
	objects  []delivery.ObjectID // those whose states the batch has

	versionCopies []int64 // the messages that are stored only if their API version is new, by index

	quarantined bool
	reserved    []int64     // the numbers of the first messages, if they come from the quarantine
	arrivals    []time.Time // the times of receipt; a missing or zero one means now
}

type batchRoute struct {
	*inbox.Route
	no       int64         // the position of its message, from 1
	lease    time.Duration // 0 unless the insert may claim the delivery
	stateKey string
}

type batchLookup struct {
	inbox.LookupValue
	no int64
}

var paramsPool = sync.Pool{New: func() any { return new(params) }}

// insertParams chooses the statement for a batch, and encodes its parameters. quarantined is nil unless the batch
// comes from the quarantine.
func (db *DB) insertParams(version int64, batch []inbox.Message, quarantined *quarantine.Arrival) *params {
	p := paramsPool.Get().(*params)
	p.db = db
	p.version = version
	p.messages = batch
	if quarantined != nil {
		p.quarantined = true
		p.reserved = quarantined.Numbers[:min(len(batch), len(quarantined.Numbers))]
		p.arrivals = quarantined.ReceivedAt[:len(p.reserved)]
	} else if slices.ContainsFunc(batch, isSpooled) {
		p.arrivals = pg.Column(batch, spooledAt)
	}
	if quarantined == nil || !quarantined.Approved {
		p.versionCopies = db.versionCopies(batch)
	}
	for i := range batch {
		m := &batch[i]
		no := int64(i + 1)
		for j := range m.Routes {
			p.addRoute(m, batchRoute{Route: &m.Routes[j], no: no})
		}
		for _, v := range m.LookupValues {
			p.lookups = append(p.lookups, batchLookup{v, no})
		}
	}
	kind := batchKind{keyed: needsTransaction(batch), single: p.isSingle(), lookup: len(p.lookups) > 0}
	p.encodeFor(insertStatements[kind])
	return p
}

func (p *params) encodeFor(statement *insertStatement) {
	p.statement = statement
	p.encoder = encoder{p.buf[:0], p.ends[:0]}
	for _, parameter := range statement.parameters {
		parameter.encode(p)
		p.end()
	}
}

// onLanes returns a call of lockStatement or stepStatement.
func onLanes(statement *insertStatement, lanes []inbox.Lane) call {
	p := &params{lanes: lanes}
	p.encodeFor(statement)
	return call{insertStatement: statement, values: p.values()}
}

func (p *params) addRoute(m *inbox.Message, r batchRoute) {
	if r.Hold != nil && r.Stopped == "" && !isPaced(*r.Route) {
		p.hold = *r.Hold
		r.lease = r.Hold.Lease
	}
	if r.LatestOnly {
		r.stateKey = p.db.sourceKeys.StateKey(m)
	}
	if r.stateKey != "" {
		p.objects = append(p.objects, delivery.ObjectOf(r.HandlerID, m.SourceID, r.stateKey))
	}
	p.routes = append(p.routes, r)
}

// keptParams is the largest buffer that is reused. It fits a typical batch, but not one with a large body.
const keptParams = 2 << 20

// free returns the buffers to the pool. The values are invalid afterwards.
func (p *params) free() {
	if cap(p.buf) <= keptParams {
		*p = params{encoder: encoder{p.buf[:0], p.ends[:0]}, routes: p.routes[:0], lookups: p.lookups[:0]}
		paramsPool.Put(p)
	}
}
