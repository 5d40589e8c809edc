package health

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/copyhold"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/alert"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// HoldAlarm tells the handlers of notices that a held database gets real webhooks, because it may be production. Its
// notices are the only ones that pass the hold. Like those of Alarm, they have no deliveries.
type HoldAlarm struct {
	Instance   string
	Store      copyhold.Alarms
	Active     func() bool // the instance knows that its database isn't held
	GotWebhook func() bool
	Show       func(raised bool)
	Clock      func() time.Time
	Handlers   func(inbox.Notice) []*inbox.Handler // that subscribe to the notice
	Send       SendFunc

	liftedAt time.Time // when this instance first tried to end the alert
	over     bool      // the instance is active, and has found no alarm
}

// Task returns the HoldAlarm's background task.
func (a *HoldAlarm) Task() periodic.Task {
	return periodic.Task{Name: "hold_alarm", Step: func(ctx context.Context) (time.Duration, error) {
		if err := a.step(ctx); err != nil {
			return alarmRetry, fmt.Errorf("report whether a held database gets webhooks: %w", err)
		}
		return reportEvery, nil
	}}
}

func (a *HoldAlarm) step(ctx context.Context) error {
	if a.over {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, copyhold.AlarmLease-reportEvery)
	defer cancel()

	active := a.Active()
	if !active && a.GotWebhook() {
		if err := a.Store.Raise(ctx); err != nil {
			return err
		}
	}

	stored, err := a.Store.Lease(ctx)
	if err != nil {
		return err
	}
	a.over = active && stored == nil
	a.Show(stored != nil && stored.Held)
	if stored == nil || !stored.Leased {
		return nil
	}

	failure := a.tell(ctx, stored)

	// A timeout or a shutdown must not lose what was sent.
	ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), reportEvery)
	defer cancel()
	if !stored.Held {
		a.liftedAt = cmp.Or(a.liftedAt, a.Clock())
		if len(stored.Told) == 0 || a.Clock().Sub(a.liftedAt) > resolveFor {
			return a.Store.End(ctx)
		}
	}
	return errors.Join(failure, a.Store.Save(ctx, stored.Told))
}

// tell opens the alert at the handlers that lack it. After the lift, it ends the alert at those that have it.
func (a *HoldAlarm) tell(ctx context.Context, stored *copyhold.Alarm) error {
	number, notice := a.notice(stored)
	handlers := slices.DeleteFunc(a.Handlers(notice), func(h *inbox.Handler) bool {
		return slices.Contains(stored.Told, h.ID) == stored.Held
	})

	reached, err := a.Send.toAll(ctx, handlers, number, notice)
	if stored.Held {
		stored.Told = append(stored.Told, reached...)
	} else {
		stored.Told = slices.DeleteFunc(stored.Told, func(id int64) bool { return slices.Contains(reached, id) })
	}
	return err
}

// notice gives each alarm its own subject, because a copy sends under production's name and must end none of its
// alerts.
func (a *HoldAlarm) notice(stored *copyhold.Alarm) (number int64, n inbox.Notice) {
	id := stored.RaisedAt.UnixMilli()
	number = unstoredBase + 2*id
	n = inbox.Notice{
		Type: inbox.NoticeIncidentOpened, At: stored.RaisedAt.UTC(), Incident: fmt.Sprint(alert.HoldIncident, id),
		Severity: string(tally.Critical),
		Text: fmt.Sprintf("The database %s gets webhooks, but it is held as a copy, so the instance %s stores them and "+
			"delivers nothing. If this is production, lift the hold; inboxd doctor has the command. "+
			"Otherwise stop the webhooks to this copy, because production doesn't get them.",
			a.Store.Address, a.Instance),
	}

	if !stored.Held {
		number++
		n.Type = inbox.NoticeIncidentClosed
		n.At = a.Clock().UTC()
		n.Text = "The hold of the database " + a.Store.Address + " is lifted, so its messages are delivered."
	}

	n.ID = fmt.Sprintf("%s/%s/%d", n.Type, n.Incident, number)
	return number, n
}
