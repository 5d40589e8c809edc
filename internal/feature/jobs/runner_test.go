package jobs_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/feature/jobs"
	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
)

// jobFake is a database with one job. Each message has one delivery, and the handlers alternate.
type jobFake struct {
	job     inbox.Job
	handler func(message int64) int64
	room    map[int64]int
	refused int64 // the message that the database refuses
	moved   []int64
	pages   []int // how many deliveries each page moved
	err     error // the error that every page returns
	selects int
}

func (f *jobFake) RunningJobs(context.Context) ([]inbox.Job, error) {
	if f.job.Status != inbox.JobRunning {
		return nil, nil
	}
	return []inbox.Job{f.job}, nil
}

func (f *jobFake) SelectForJob(_ context.Context, j *inbox.Job, limit int) (s inbox.JobSelection, _ error) {
	f.selects++
	for id := j.Cursor + 1; id < j.Top && len(s.Messages) < limit; id++ {
		s.Messages = append(s.Messages, inbox.JobMessage{ID: id, Items: []inbox.JobItem{{HandlerID: f.handler(id)}}})
		s.Next = id
		if id == j.Top-1 {
			s.Next = 0
		}
	}
	return s, nil
}

func (f *jobFake) MoveForJob(_ context.Context, j *inbox.Job, page inbox.JobPage) (int, error) {
	switch {
	case f.err != nil:
		return 0, f.err
	case j.Cursor != f.job.Cursor || f.job.Status != inbox.JobRunning:
		return 0, inbox.ErrConflict
	}
	moved := 0
	for _, m := range page.Messages {
		if page.Refused != "" {
			continue
		}
		if m.ID == f.refused {
			return 0, fmt.Errorf("a row: %w", inbox.ErrRefused)
		}
		moved++
	}
	if moved > 0 {
		f.pages = append(f.pages, moved)
		for _, m := range page.Messages {
			f.moved = append(f.moved, m.ID)
		}
	}
	f.job.Cursor = page.Cursor
	if page.Refused != "" {
		f.job.Error = page.Refused
	}
	if page.Cursor == 0 {
		f.job.Status = inbox.JobEnded
	}
	return moved, nil
}

func (f *jobFake) FailJob(_ context.Context, _ int64, why string) error {
	f.job.Status, f.job.Error = inbox.JobFailed, why
	return nil
}

func (f *jobFake) JobRooms(_ context.Context, handlers []int64, most int) (rooms []inbox.JobRoom, _ error) {
	for _, h := range handlers {
		room, ok := f.room[h]
		if !ok {
			room = most
		}
		rooms = append(rooms, inbox.JobRoom{HandlerID: h, Room: room})
	}
	return rooms, nil
}

func newJobFake(messages int64) *jobFake {
	return &jobFake{
		job:     inbox.Job{ID: 1, Action: inbox.JobRetry, Status: inbox.JobRunning, Top: messages + 1},
		handler: func(int64) int64 { return 1 }, room: map[int64]int{},
	}
}

type testRunner struct {
	*jobs.Runner
	metrics *prometheus.Registry
}

func newTestJobs(store jobs.Store, leading func() bool) (r testRunner, ready *int) {
	r.metrics = prometheus.NewRegistry()
	ready = new(int)
	r.Runner = jobs.NewRunner(jobs.Config{
		Store: store, Leading: leading, Ready: func() { *ready++ }, Registerer: r.metrics,
	})
	return r, ready
}

func (r testRunner) turn(ctx context.Context) (time.Duration, error) { return jobs.Turn(ctx, r.Runner) }

// metric returns the value of the gauge or counter that has these label values.
func (r testRunner) metric(t *testing.T, name string, labels ...string) float64 {
	t.Helper()
	families, err := r.metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			var values []string
			for _, label := range m.GetLabel() {
				values = append(values, label.GetValue())
			}
			if family.GetName() == name && slices.Equal(values, labels) {
				return m.GetGauge().GetValue() + m.GetCounter().GetValue()
			}
		}
	}
	t.Fatalf("there is no metric %s%v", name, labels)
	return 0
}

func yes() bool { return true }

func upTo(n int64) []int64 {
	ids := make([]int64, n)
	for i := range ids {
		ids[i] = int64(i + 1)
	}
	return ids
}

func TestJobsMoveEverythingOnce(t *testing.T) {
	f := newJobFake(1234)
	r, ready := newTestJobs(f, yes)
	for range 4 {
		_, _ = r.turn(t.Context())
	}
	if f.job.Status != inbox.JobEnded || !slices.Equal(f.moved, upTo(1234)) ||
		!slices.Equal(f.pages, []int{500, 500, 234}) || *ready != 3 {
		t.Errorf("the job is %+v after pages of %v; Ready was called %d times", f.job, f.pages, *ready)
	}
	if n := r.metric(t, "inboxd_job_deliveries_total", "retry", "moved"); n != 1234 {
		t.Errorf("%v deliveries were counted", n)
	}
	if n := r.metric(t, "inboxd_jobs"); n != 0 || jobs.Selections(r.Runner) != 0 {
		t.Errorf("%v jobs are running, %d remembered", n, jobs.Selections(r.Runner))
	}
}

// slowJobs is a database on which each turn takes more than a second.
type slowJobs struct{ *jobFake }

func (f slowJobs) RunningJobs(ctx context.Context) ([]inbox.Job, error) {
	time.Sleep(1500 * time.Millisecond)
	return f.jobFake.RunningJobs(ctx)
}

func TestJobsOnlyWhileLeading(t *testing.T) { synctest.Test(t, jobsOnlyWhileLeading) }

func jobsOnlyWhileLeading(t *testing.T) {
	f := newJobFake(1000)
	started := time.Now()
	leading := func() bool { return time.Since(started).Truncate(2*time.Second) == 10*time.Second }
	r, _ := newTestJobs(slowJobs{f}, leading)
	go func() { _ = r.Run(t.Context()) }()
	time.Sleep(time.Minute)
	synctest.Wait()
	if !slices.Equal(f.pages, []int{500}) || jobs.Selections(r.Runner) != 0 {
		t.Errorf("pages of %v, want one: while it led", f.pages)
	}
	if n := r.metric(t, "inboxd_jobs"); n != 0 {
		t.Errorf("%v jobs are running at one that doesn't lead", n)
	}
}

// TestJobsLeaveRoom: no page adds more to a handler than it has room for.
func TestJobsLeaveRoom(t *testing.T) {
	f := newJobFake(20)
	f.handler = func(id int64) int64 { return 1 + id%2 }
	f.room = map[int64]int{1: 3, 2: 500}
	r, _ := newTestJobs(f, yes)
	_, _ = r.turn(t.Context()) // 1, 2 … 7: three of handler 1; then its fourth has no room
	f.room[1] = 0
	if rest, _ := r.turn(t.Context()); rest != jobs.RoomPoll {
		// Message 9 belongs to handler 2, but message 8 comes first.
		t.Errorf("without room it rests for %s, want %s", rest, jobs.RoomPoll)
	}
	f.room[1] = -2
	_, _ = r.turn(t.Context())
	if !slices.Equal(f.pages, []int{7}) {
		t.Errorf("pages of %v, want one of 7", f.pages)
	}
	f.room[1] = 500
	_, _ = r.turn(t.Context())
	if f.job.Status != inbox.JobEnded || !slices.Equal(f.moved, upTo(20)) || f.selects != 1 {
		t.Errorf("the job is %+v, %d selections", f.job, f.selects)
	}

	// A job that ends deliveries needs no free capacity, and can unblock other deliveries.
	f = newJobFake(20)
	f.job.Action = inbox.JobDiscard
	f.room[1] = 0
	r, ready := newTestJobs(f, yes)
	_, _ = r.turn(t.Context())
	if f.job.Status != inbox.JobEnded || *ready != 1 {
		t.Errorf("the discard is %+v; Ready was called %d times", f.job, *ready)
	}
}

func TestJobsKeepPace(t *testing.T) {
	f := newJobFake(10)
	f.job.Pace = 4
	r, _ := newTestJobs(f, yes)
	_, _ = r.turn(t.Context())
	f.job.Wait = jobs.RoomPoll
	if rest, _ := r.turn(t.Context()); rest != jobs.RoomPoll {
		t.Errorf("it rests for %s, want until the pace allows more", rest)
	}
	f.job.Wait = 0
	_, _ = r.turn(t.Context())
	_, _ = r.turn(t.Context())
	if !slices.Equal(f.pages, []int{4, 4, 2}) || f.selects != 1 {
		t.Errorf("pages of %v from %d selections", f.pages, f.selects)
	}
}

// TestJobsSkipWhatIsRefused: a row that the database refuses is skipped, and doesn't fail the job.
func TestJobsSkipWhatIsRefused(t *testing.T) {
	f := newJobFake(1000)
	f.refused = 700
	r, _ := newTestJobs(f, yes)
	for range 100 {
		_, _ = r.turn(t.Context())
	}
	want := slices.DeleteFunc(upTo(1000), func(id int64) bool { return id == 700 })
	if f.job.Status != inbox.JobEnded || !slices.Equal(f.moved, want) || f.job.Error == "" {
		t.Errorf("the job is %+v, %d were moved", f.job, len(f.moved))
	}
	if n := r.metric(t, "inboxd_job_deliveries_total", "retry", "skipped"); n != 1 {
		t.Errorf("%v were counted as skipped", n)
	}
}

func TestJobsOutlastTheDatabase(t *testing.T) {
	f := newJobFake(1000)
	f.err = inbox.ErrUnavailable
	r, _ := newTestJobs(f, yes)
	for range 20 {
		if rest, _ := r.turn(t.Context()); rest != jobs.JobPoll {
			t.Fatalf("without a database it rests for %s", rest)
		}
	}
	// A commit with an unknown outcome did succeed, as the job's row shows.
	f.err = nil
	f.job.Cursor = 100
	for range 20 {
		_, _ = r.turn(t.Context())
	}
	if f.job.Status != inbox.JobEnded || !slices.Equal(f.moved, upTo(1000)[100:]) {
		t.Errorf("the job is %+v, %d were moved", f.job, len(f.moved))
	}
}

func TestJobsFailWhatTheyCantRead(t *testing.T) {
	f := newJobFake(10)
	f.job.Broken = true
	r, _ := newTestJobs(f, yes)
	_, _ = r.turn(t.Context())
	if f.job.Status != inbox.JobFailed || f.job.Error == "" || len(f.moved) != 0 {
		t.Errorf("the job is %+v", f.job)
	}
}

func TestJobsEndWithTheirContext(t *testing.T) {
	f := newJobFake(10)
	f.err = errors.New("not now")
	r, _ := newTestJobs(f, yes)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.Run(ctx); err != nil {
		t.Errorf("Run = %v", err)
	}
}

func TestARepairAddsItsMessagesTogether(t *testing.T) {
	f := newJobFake(20)
	f.job.Action = inbox.JobReplay
	f.job.Filter = orderbreak.RepairFilter(inbox.Filter{}, upTo(20))
	f.room[1] = 3
	r, _ := newTestJobs(f, yes)
	_, _ = r.turn(t.Context())
	if !slices.Equal(f.pages, []int{20}) {
		t.Errorf("pages of %v, want one of 20", f.pages)
	}
}
