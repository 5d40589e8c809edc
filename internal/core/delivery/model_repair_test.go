package delivery_test

import (
	"slices"

	"github.com/jackc/pgx/v5"
	"pgregory.net/rapid"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file is the model of the transitions "repair" and "drop repair". Any accepted message may be repaired here.
// TestNoRepairStartsAnother in internal/feature/orderbreak has the rule that chooses one.

// modelRepair is what a delivery shows again when its repair is dropped.
type modelRepair struct {
	status            inbox.Status
	retries, replayNo int
	fence             int64
}

func (m *model) mayRepair(d *modelDelivery) bool {
	return d.inLane() && d.accepted && d.status.Finished()
}

// repair is the transition "repair". It returns false if the lane isn't empty.
func (m *model) repair(d *modelDelivery) bool {
	if slices.ContainsFunc(m.deliveries, func(o *modelDelivery) bool { return o.lane() == d.lane() && o.holdsLane() }) {
		return false
	}
	m.seen["repair"]++
	d.repair = &modelRepair{d.status, d.retries, d.replayNo, d.fence}
	d.startRun()
	d.requested = false
	m.enqueue(d)
	return true
}

// startRun gives a replay its number. The number and the fence of a dropped repair aren't used again.
func (d *modelDelivery) startRun() {
	d.replayNo = max(d.replayNo, d.dropped.replayNo) + 1
	d.fence = max(d.fence, d.dropped.fence)
}

// dropRepair is the transition "drop repair".
func (m *model) dropRepair(d *modelDelivery) {
	m.seen["drop repair"]++
	before := d.repair
	d.repair = nil
	d.dropped = modelRepair{replayNo: d.replayNo, fence: d.fence}
	d.status = before.status
	d.retries = before.retries
	d.replayNo = before.replayNo
	d.fence = before.fence
}

func (r *modelRun) repair(t *rapid.T) {
	d := drawFrom(t, "delivery", r.filter(r.mayRepair)...)
	r.log("repair %s", d)
	target := delivery.Target{
		SourceID: r.db.SourceID, Lane: d.message.orderKey,
		Message: d.message.id, Handler: d.handler.id,
	}
	row := r.db.Pool.QueryRow(t.Context(), `SELECT received_at FROM inbox_message WHERE id = $1`, d.message.id)
	r.must(t, row.Scan(&target.ReceivedAt))

	var created bool
	r.must(t, pgx.BeginFunc(t.Context(), r.db.Pool, func(tx pgx.Tx) (err error) {
		created, err = delivery.Repair(t.Context(), tx, target, func() (bool, error) { return true, nil })
		return err
	}))
	if want := r.model.repair(d); created != want {
		failModel(t, "Repair = %t, want %t", created, want)
	}
}
