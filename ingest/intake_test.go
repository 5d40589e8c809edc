package ingest

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

func newTestIntake(limit int64) *intake {
	return &intake{limit: limit, gauge: newMetrics(prometheus.NewRegistry()).intake}
}

// TestStillUploadsGiveWay: the longest-stalled uploads are evicted, only as many as needed, and never an active
// upload.
func TestStillUploadsGiveWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const each = 100
		i := newTestIntake(4 * each)
		var (
			ended []string
			given sync.WaitGroup
		)
		begin := func(name string) *upload {
			if !i.reserve(each) {
				t.Fatalf("%s has no room", name)
			}
			var up *upload
			up = i.startUpload(each, func() {
				ended = append(ended, name)
				given.Go(func() { _ = up.done() }) // as its reader does
			})
			time.Sleep(time.Millisecond)
			return up
		}
		moving := begin("moving")
		begin("first")
		begin("second")
		begin("third")
		time.Sleep(stallTimeout)
		moving.progress(minUploadBytes)
		if !i.reserve(2 * each) {
			t.Error("two that are still didn't give way")
		}
		given.Wait()
		if !slices.Equal(ended, []string{"first", "second"}) {
			t.Errorf("%v were ended, want the first and the second", ended)
		}
		if moving.done() != nil || i.used.Load() != 4*each || i.queued.Load() != 0 || i.wanted != 0 || i.aborting != 0 {
			t.Errorf("afterwards: %+v", i)
		}
	})
}

// TestRoomIsWaitedFor: while the intake is full of messages that wait for a commit, a body waits only briefly for
// space. Two bodies that wait for each other's space don't deadlock.
func TestRoomIsWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := newTestIntake(100)
		if !i.reserve(100) || i.reserve(1) {
			t.Fatal("there is room for 100 bytes and no more")
		}
		time.AfterFunc(time.Second, func() { i.release(60) })
		began := time.Now()
		if !i.reserve(50) || time.Since(began) != time.Second {
			t.Errorf("room that was given back after a second was taken after %s", time.Since(began))
		}
		i.release(90) // all
		one := i.startUpload(0, func() {})
		other := i.startUpload(0, func() {})
		if !one.grow(50) || !other.grow(50) {
			t.Fatal("there is room for two")
		}
		var wg sync.WaitGroup
		var grown [2]bool
		for n, up := range []*upload{one, other} {
			wg.Go(func() {
				time.Sleep(time.Duration(n) * time.Millisecond)
				grown[n] = up.grow(50)
				if !grown[n] && up.done() == nil {
					i.release(50) // as its reader does
				}
			})
		}
		wg.Wait()
		if grown != [2]bool{false, true} {
			t.Errorf("of two that wait for each other grew %v, want the one that waits less long", grown)
		}
	})
}
