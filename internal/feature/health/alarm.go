package health

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/alert"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Alarm tells the handlers of notices that the database has failed for a minute. An incident can't do that, because
// its notices are stored first. Each instance has an Alarm, which sends the notices itself and keeps them in memory.
type Alarm struct {
	Instance string
	Failure  func() (tally.Failure, bool) // see Reporter.DatabaseFailure
	Fate     func() string                // sentences about the instance's requests, with a space after them, or ""
	Refuses  func() bool                  // the instance takes webhooks, and has no spool for an outage
	Clock    func() time.Time
	Handlers func(inbox.Notice) []*inbox.Handler // that subscribe to the notice
	Send     SendFunc
	// Predecessor is Reporter.Predecessor. An instance that has stopped during an outage can't end its own alarm.
	Predecessor func() (stoppedAt time.Time, sawOutage, known bool)

	toldAt    atomic.Pointer[time.Time] // when an alarm last lasted that all its handlers had got; nil if none has
	inherited bool                      // the predecessor has been considered
	onlyPaged bool                      // the notice is only for the handlers at which an alert stays open

	notice inbox.Notice   // the latest; zero if none is due
	number int64          // of that notice
	told   map[int64]bool // the handlers that have got it
	since  time.Time      // the start of its outage
}

// Told reports whether all its handlers have got the alarm of an outage that still lasted at the given time. It is
// safe for concurrent use.
func (a *Alarm) Told(at time.Time) bool {
	toldAt := a.toldAt.Load()
	return toldAt != nil && !toldAt.Before(at)
}

const (
	alarmRetry   = 15 * time.Second
	resolveFor   = time.Hour // how long the notice of the repair is retried
	unstoredBase = 1 << 52   // no stored message has such a number
)

// Task returns the Alarm's background task.
func (a *Alarm) Task() periodic.Task {
	return periodic.Task{Name: "database_alarm", Step: func(ctx context.Context) (time.Duration, error) {
		a.follow()
		if err := a.tell(ctx); err != nil {
			return alarmRetry, err
		}
		return reportEvery, nil
	}}
}

// follow replaces the notice when an outage has lasted long enough, and when it is over.
func (a *Alarm) follow() {
	f, failing := a.Failure()
	switch open := a.notice.Type == inbox.NoticeIncidentOpened; {
	case !open && failing && f.Until.Sub(f.Since) >= patience:
		a.since = f.Since
		text := fmt.Sprintf("%sThe instance %s hasn't been able to write to the database since %s: %s.",
			a.Fate(), a.Instance, formatTime(f.Since), tally.Quote(f.Error))
		a.replace(inbox.NoticeIncidentOpened, 0, text+nextSteps([]string{doctorCommand}))
	case open && !failing:
		a.inherited = true
		a.close()
	case !open && !failing && !a.inherited:
		a.inherit()
	case !open && a.Clock().Sub(a.notice.At) > resolveFor:
		a.notice = inbox.Notice{}
	}
}

func (a *Alarm) close() {
	a.replace(inbox.NoticeIncidentClosed, 1, fmt.Sprintf("The instance %s can write to the database again, after "+
		"a failure that began at %s.", a.Instance, formatTime(a.since)))
}

// inherit ends the alarm that an earlier instance may have raised. If this instance hasn't seen the outage, the other
// may just have crashed. Then only PagerDuty is told, which ignores the end of an alert that it doesn't have.
func (a *Alarm) inherit() {
	stoppedAt, sawOutage, known := a.Predecessor()
	a.inherited = known
	if stoppedAt.IsZero() {
		return
	}
	a.since = stoppedAt
	a.close()
	a.onlyPaged = !sawOutage

	// No incident follows if this instance has seen only the end of the outage.
	if sawOutage && a.Refuses() {
		a.notice.NeedsAction = true
		a.notice.Text = uncountedText(a.since, a.notice.At) + " " + tally.SendAgain + nextSteps([]string{doctorCommand})
	}
}

// replace derives the notice's ids from the minute in which the outage began, so that instances usually agree on them.
func (a *Alarm) replace(t inbox.NoticeType, step int64, text string) {
	a.number = unstoredBase + 2*(a.since.Unix()/60) + step
	a.told = make(map[int64]bool)
	a.onlyPaged = false
	a.notice = inbox.Notice{
		ID: fmt.Sprintf("%s/%s/%d", t, alert.DatabaseIncident, a.number), Type: t, At: a.Clock().UTC(), Text: text,
		Incident: alert.DatabaseIncident, Severity: string(tally.Critical),
	}
}

// tell sends the notice to the handlers that lack it.
func (a *Alarm) tell(ctx context.Context) error {
	if a.notice.ID == "" {
		return nil
	}

	handlers := slices.DeleteFunc(a.Handlers(a.notice), func(h *inbox.Handler) bool {
		createdAfterClosing := h.CreatedAt.After(a.notice.At) && a.notice.Type == inbox.NoticeIncidentClosed
		isNotPaged := a.onlyPaged && h.Format != inbox.FormatPagerDuty
		return a.told[h.ID] || createdAfterClosing || isNotPaged
	})

	reached, err := a.Send.toAll(ctx, handlers, a.number, a.notice)
	for _, id := range reached {
		a.told[id] = true
	}

	if err == nil && len(a.told) > 0 && a.notice.Type == inbox.NoticeIncidentOpened {
		a.toldAt.Store(new(a.Clock()))
	}
	return err
}

// SendFunc makes one attempt with a notice that isn't stored, and returns nil if it needs no further one. number stands
// in for the number of a stored message.
type SendFunc func(ctx context.Context, h *inbox.Handler, number int64, n inbox.Notice) error

// toAll sends to the handlers concurrently, so that none waits for another.
func (send SendFunc) toAll(
	ctx context.Context, handlers []*inbox.Handler, number int64, n inbox.Notice,
) (reached []int64, _ error) {
	failures := make([]error, len(handlers))
	var sending sync.WaitGroup
	for i, h := range handlers {
		sending.Go(func() { failures[i] = send(ctx, h, number, n) })
	}
	sending.Wait()

	for i, h := range handlers {
		if failures[i] == nil {
			reached = append(reached, h.ID)
		}
	}
	return reached, errors.Join(failures...)
}
