//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/checker"
)

// minFault is the shortest time for which a fault lasts.
const minFault = 5 * time.Second

// test is one run.
type test struct {
	*cluster
	clock    func() time.Duration // the time since the start
	senders  *senders
	handlers *handlers
	monitor  *monitor
	faults   []checker.Fault     // those that have been repaired
	stuck    []checker.Violation // the expected events that didn't happen

	absences             []checker.Absence
	doubleFaults, splits []checker.Period
}

// run runs the test and prints its report. It keeps the logs unless the test passes.
func run(ctx context.Context, o *options) (err error) {
	if err := errors.Join(os.Setenv("PATH", os.Getenv("PATH")+":/usr/sbin"), checkPrograms(o)); err != nil {
		return err
	}
	for o.Seed == 0 {
		o.Seed = uint64(rand.Uint32())
	}
	dir, err := os.MkdirTemp(o.Dir, "inboxd-chaos-")
	if err != nil {
		return err
	}
	// A node's processes are found by their working directory, which has no symbolic links.
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, o.Timeout, errors.New("the time of --timeout is over"))
	defer cancel()
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)

	start := time.Now()
	clock := func() time.Duration { return time.Since(start) }
	t := &test{
		cluster: &cluster{options: o, dir: dir, exited: abort},
		clock:   clock, senders: newSenders(o.Senders, !o.Spool, clock), monitor: newMonitor(clock),
	}
	t.handlers = &handlers{clock: clock, senders: t.senders}
	defer func() {
		t.stop()
		if err == nil {
			err = os.RemoveAll(dir)
			return
		}
		for _, n := range t.nodes() {
			_ = os.RemoveAll(n.Dir)
		}
		err = fmt.Errorf("%w\nThe seed was %d. The logs are in %s", err, o.Seed, dir)
	}()
	t.logf("starting the cluster in %s, with seed %d and %s replication", dir, o.Seed, o.Replication)
	if err := os.Chmod(dir, 0o711); err != nil { // PostgreSQL may run under another account
		return err
	}
	history, err := t.observe(ctx)
	if err != nil {
		return err
	}
	violations := append(t.stuck, checker.Check(history)...)
	if _, err := t.inboxd(ctx, "check"); err != nil {
		violations = append(violations, checker.Violation{Rule: "inconsistent", Text: err.Error()})
	}
	for _, instance := range t.instances {
		log, err := os.ReadFile(instance.logFile())
		if err != nil {
			return err
		}
		if repair := "repaired stranded deliveries"; bytes.Contains(log, []byte(repair)) {
			violations = append(violations, checker.Violation{Rule: "inconsistent", Text: instance.Name + " " + repair})
		}
	}
	report(os.Stdout, o, history, violations, clock())
	if len(violations) > 0 {
		return errViolated
	}
	return nil
}

// observe starts the cluster, injects the faults under load, and returns what happened.
func (t *test) observe(ctx context.Context) (_ *checker.History, err error) {
	if t.network, err = newNetwork(ctx, t.options.Loopback); err != nil {
		return nil, err
	}
	listener, err := t.network.listen(bridgeAddress)
	if err != nil {
		return nil, err
	}
	server := &http.Server{Handler: t.handlers}
	defer server.Close()
	go func() { _ = server.Serve(listener) }()
	if err := t.start(ctx, listener.Addr().String()); err != nil {
		return nil, err
	}

	background, cancel := context.WithCancel(ctx)
	var sending, monitoring sync.WaitGroup
	stop := func() { cancel(); sending.Wait(); monitoring.Wait() }
	defer stop()
	monitoring.Go(func() { t.monitor.run(background, t.instances, t.token) })
	if err := await(ctx, "the instances are ready", func() error {
		return t.monitor.readiness(t.instances, 0, true)
	}); err != nil {
		return nil, err
	}
	sending.Go(func() {
		t.senders.run(background, "http://"+t.balancer.Address.String()+"/in/shop", t.secret, t.options.Rate)
	})
	if err := t.injectAll(ctx); err != nil {
		return nil, err
	}
	t.senders.stopping.Store(true)
	sending.Wait()
	if t.options.Spool {
		if err := t.expect(ctx, "the spool is empty", t.spoolTakenIn(ctx)); err != nil {
			return nil, err
		}
	}
	if err := t.awaitDeliveries(ctx); err != nil {
		return nil, err
	}
	stop()
	history := &checker.History{
		Synchronous: t.options.synchronous(), Messages: t.senders.messages, Attempts: t.handlers.recorded(),
		Faults: t.faults, Spool: t.options.Spool, Absences: t.absences, DoubleFaults: t.doubleFaults,
		Splits: t.splits,
	}
	history.Readiness, history.Health = t.monitor.series()
	return history, t.attributeFailures(ctx, history.Messages)
}

// injectAll injects the faults one at a time, spread over the messages.
func (t *test) injectAll(ctx context.Context) error {
	selected, err := selectFaults(t.options)
	if err != nil {
		return err
	}
	random := rand.New(rand.NewPCG(t.options.Seed, 0))
	random.Shuffle(len(selected), func(i, j int) { selected[i], selected[j] = selected[j], selected[i] })
	timeline := 0
	for i := 0; ; i++ {
		if err := t.awaitMessages(ctx, t.options.Messages*(i+1)/(len(selected)+1)); err != nil {
			return err
		}
		w, err := t.awaitWhole(ctx)
		if err != nil {
			return err
		}
		if i > 0 {
			t.faults[i-1].End = w.safe
			t.faults[i-1].Failover = w.status.Timeline != timeline
		}
		timeline = w.status.Timeline
		if i == len(selected) {
			return nil
		}
		if err := pause(ctx, time.Duration(random.Int64N(int64(time.Second)))); err != nil {
			return err
		}
		if err := t.inject(ctx, selected[i], w); err != nil {
			return fmt.Errorf("%s: %w", selected[i].name, err)
		}
	}
}

func (t *test) inject(ctx context.Context, f fault, w *whole) error {
	record := checker.Fault{Name: f.name, Safe: w.safe, Injected: t.clock()}
	steps := f.steps
	if steps == nil {
		steps = f.breakAndRepair
	}
	if err := steps(ctx, t, w, &record); err != nil {
		return err
	}
	t.logf("repaired")
	t.faults = append(t.faults, record)
	return nil
}

// breakAndRepair is the procedure of a fault that has one step.
func (f fault) breakAndRepair(ctx context.Context, t *test, w *whole, record *checker.Fault) error {
	victims := f.victims(w)
	for _, n := range victims {
		record.Victims = append(record.Victims, n.Name)
		if isInstance := slices.Contains(t.instances, n); isInstance && !f.action.keepsClients {
			defer t.noteAbsence(ctx, n)()
		} else if isInstance {
			defer func() { t.splits = append(t.splits, checker.Period{From: record.Injected, To: t.clock()}) }()
		}
		if err := f.action.inject(ctx, t, n); err != nil {
			return err
		}
	}
	t.logf("%s: %s", f.name, strings.Join(record.Victims, ", "))
	if err := t.expect(ctx, "the cluster has reacted to "+f.name, func() error {
		return f.until(ctx, t, victims, record.Injected)
	}); err != nil {
		return err
	}
	for _, n := range victims {
		if err := f.action.repair(ctx, t, n); err != nil {
			return err
		}
	}
	return nil
}

// expect is like await. If the event doesn't happen, the run continues and fails at its end, with the checker's report.
func (t *test) expect(ctx context.Context, what string, check func() error) error {
	err := await(ctx, what, check)
	if err != nil && ctx.Err() == nil {
		t.stuck = append(t.stuck, checker.Violation{Rule: "stuck", Text: err.Error()})
		return nil
	}
	return err
}

// awaitMessages waits until the given number of messages is acknowledged. It gives up only if there is no progress.
func (t *test) awaitMessages(ctx context.Context, want int) error {
	for before := t.senders.count(); before < want; before = t.senders.count() {
		if err := await(ctx, "more messages are acknowledged", func() error {
			if t.senders.count() == before {
				return errors.New("no sender gets a 200")
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// awaitWhole waits until every node works, and the standbys have caught up.
func (t *test) awaitWhole(ctx context.Context) (*whole, error) {
	w := &whole{}
	since := t.clock()
	if err := await(ctx, "the cluster is whole", func() (err error) {
		if err := errors.Join(t.senders.servedSince(since), t.monitor.readiness(t.instances, since, true),
			t.monitor.health(t.instances, "healthy", "degraded"), etcdWorks(ctx, t.etcd)); err != nil {
			return err
		}
		etcdLeader, err := t.etcdLeader(ctx)
		if err != nil {
			return err
		}
		w.etcd = append([]*node{etcdLeader}, without(t.etcd, etcdLeader)...)
		if w.leader, err = t.leadingInstance(ctx); err != nil {
			return err
		}
		if t.options.Spool {
			if err := t.storageWorks(ctx); err != nil {
				return err
			}
			t.proxy.use(t.storage)
			if w.storage, err = t.leadingStorage(ctx); err != nil {
				return err
			}
		}
		w.safe = t.clock()
		w.roles, err = t.replication(ctx)
		return err
	}); err != nil {
		return nil, err
	}
	if t.options.Spool { // the servers get a spooled message only when it is taken in
		takenIn := t.spoolTakenIn(ctx)
		if err := await(ctx, "the spool is taken in", func() (err error) {
			if err = takenIn(); err == nil {
				w.roles, err = t.replication(ctx)
			}
			return err
		}); err != nil {
			return nil, err
		}
	}
	return w, await(ctx, "the standbys have caught up", func() error { return w.replayed(ctx) })
}

// awaitDeliveries waits until inboxd has nothing left to deliver. The handlers can't tell, if a message is lost. It
// gives up only if the backlog doesn't shrink.
func (t *test) awaitDeliveries(ctx context.Context) error {
	t.logf("waiting for the last deliveries")
	for backlog, stuck := math.MaxInt, len(t.stuck); backlog > 0 && len(t.stuck) == stuck; {
		if err := errors.Join(pause(ctx, time.Second), t.expect(ctx, "all deliveries are finished", func() error {
			count, err := t.sql(ctx, "inboxd", "SELECT count(*) FROM delivery")
			if err != nil {
				return err
			}
			left, err := strconv.Atoi(count)
			if err != nil || left >= backlog {
				return fmt.Errorf("%s deliveries are unfinished", count)
			}
			backlog = left
			return nil
		})); err != nil {
			return err
		}
	}
	return nil
}

func (t *test) logf(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "%s %6.1f s %8d acknowledged %8d attempts  %s\n", time.Now().Format(time.TimeOnly),
		t.clock().Seconds(), t.senders.count(), len(t.handlers.recorded()), fmt.Sprintf(format, args...))
}
