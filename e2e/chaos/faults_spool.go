//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/checker"
)

// killStorage also takes the gateway out of the proxy, until the cluster is whole again.
var killStorage = action{
	inject: func(_ context.Context, t *test, n *node) error {
		n.kill()
		t.proxy.use(without(*t.proxy.gateways.Load(), n))
		return nil
	},
	repair: kill.repair,
}

// procedure injects and repairs a fault that has several steps. It adds the victims to the record.
type procedure func(ctx context.Context, t *test, w *whole, record *checker.Fault) error

// trapDelay is how long a caught instance lives on. An instance that doesn't wait for the storage answers meanwhile.
const trapDelay = 250 * time.Millisecond

// killAtRequest kills the instance that sends a certain request to the storage, during or after an outage of the
// database. The instance stays down until the others have taken in the spool.
func killAtRequest(method string, executed bool) procedure {
	return func(ctx context.Context, t *test, _ *whole, record *checker.Fault) error {
		if err := t.admitConnections(ctx, false); err != nil {
			return err
		}
		if err := t.expectSpooling(ctx); err != nil {
			return err
		}
		wait := t.proxy.arm(method, executed)
		if method == http.MethodDelete { // files are deleted only when the database is back
			if err := t.admitConnections(ctx, true); err != nil {
				return err
			}
		}
		victim, err := wait(ctx)
		if err != nil {
			return err
		}
		if err := pause(ctx, trapDelay); err != nil {
			return err
		}
		record.Victims = []string{victim.Name}
		t.logf("%s: %s", record.Name, victim.Name)
		defer t.noteAbsence(ctx, victim)()
		victim.kill()
		if err := t.admitConnections(ctx, true); err != nil {
			return err
		}
		if err := t.expectTakenIn(ctx); err != nil {
			return err
		}
		return victim.start(t.network)
	}
}

// killStorageInOutage kills all of PostgreSQL's servers, and then a machine of the storage. That machine stays down
// until the spool is taken in, so its files must be listed and read from other copies.
func killStorageInOutage(ctx context.Context, t *test, w *whole, record *checker.Fault) error {
	for _, n := range slices.Concat(t.databases, w.storage) {
		record.Victims = append(record.Victims, n.Name)
	}
	t.logf("%s: %s", record.Name, strings.Join(record.Victims, ", "))
	for _, n := range t.databases {
		n.kill()
	}
	if err := t.expectSpooling(ctx); err != nil {
		return err
	}
	from := t.clock()
	for _, n := range w.storage {
		if err := killStorage.inject(ctx, t, n); err != nil {
			return err
		}
	}
	// Nothing can be stored while the masters elect a leader, so 503 is the right answer then.
	if err := t.expect(ctx, "the storage can be written to again", func() error {
		return spooling(ctx, t, nil, from)
	}); err != nil {
		return err
	}
	t.doubleFaults = append(t.doubleFaults, checker.Period{From: from, To: t.clock()})
	for _, n := range t.databases {
		if err := n.start(t.network); err != nil {
			return err
		}
	}
	if err := t.expectTakenIn(ctx); err != nil {
		return err
	}
	for _, n := range w.storage {
		if err := n.start(t.network); err != nil {
			return err
		}
	}
	return nil
}

// admitConnections starts or ends an outage of the database. It takes effect at once, unlike a failover.
func (c *cluster) admitConnections(ctx context.Context, admit bool) error {
	statements := []string{fmt.Sprint("ALTER DATABASE inboxd ALLOW_CONNECTIONS ", admit)}
	if !admit {
		statements = append(statements, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'inboxd'")
	}
	_, err := c.sql(ctx, "postgres", statements...)
	return err
}

func (t *test) expectSpooling(ctx context.Context) error {
	since := t.clock()
	return t.expect(ctx, "requests are spooled", func() error { return t.senders.spooledSince(since) })
}

// expectTakenIn waits until the database is back, and has all requests of the outage.
func (t *test) expectTakenIn(ctx context.Context) error {
	since := t.clock()
	takenIn := t.spoolTakenIn(ctx)
	return t.expect(ctx, "the spool is taken in", func() error {
		if err := t.senders.servedSince(since); err != nil {
			return err
		}
		return takenIn()
	})
}

// spooling returns nil if all instances are ready, and every sender gets 200s from the spool.
func spooling(_ context.Context, t *test, _ []*node, injected time.Duration) error {
	since := injected + minFault
	return errors.Join(t.senders.spooledSince(since), t.monitor.readiness(t.instances, since, true))
}

// noteAbsence records that the test takes the instance out of service. Call back after the repair. It waits until the
// instance is ready, because HAProxy may mark it as down until then, and end requests that it had tried there.
func (t *test) noteAbsence(ctx context.Context, n *node) (back func()) {
	from := t.clock()
	return func() {
		repaired := t.clock()
		// If the instance stays away, the next wait for the whole cluster reports that.
		_ = await(ctx, n.Name+" is ready", func() error { return t.monitor.readiness([]*node{n}, repaired, true) })
		period := checker.Period{From: from, To: t.clock()}
		t.absences = append(t.absences, checker.Absence{Node: n.Name, Period: period})
	}
}
