package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// How long a change must last before it is announced. This way, restarting or deploying a handler alerts nobody, and a
// flapping handler is announced only once.
const (
	problemLasts  = time.Minute
	recoveryLasts = 2 * time.Minute
)

// alarmOf returns the type of notice that an assessment calls for, or "" if it needs none.
func alarmOf(a *inbox.Assessment) inbox.NoticeType {
	switch down := a.State == inbox.HealthFailing || a.State == inbox.HealthUnknown; {
	case down && a.HandlerID != 0:
		return inbox.NoticeHandlerFailing
	case down:
		return inbox.NoticeSourceStalled
	case slices.ContainsFunc(a.Findings, isUnrouted):
		return inbox.NoticeSourceUnrouted
	}
	return ""
}

func isUnrouted(f inbox.Finding) bool { return f.Kind == inbox.FindingUnrouted }

// dueNotices records in r when the health began to differ from the announced state. Once the difference has lasted
// long enough, it returns the notices to send. Their ids are derived from r, so the next leader's would be duplicates.
func dueNotices(r *inbox.HealthRecord, a *inbox.Assessment, wasIdle bool, now time.Time) (notices []inbox.Notice) {
	alarm := alarmOf(a)
	// Pausing is not a recovery. Neither is discarding a handler's failed deliveries, which makes it idle.
	inactive := a.State == inbox.HealthPaused || (a.State == inbox.HealthIdle && a.HandlerID != 0)
	// If it fails after it was idle, that is another problem, although no recovery was announced in between.
	again := alarm != "" && alarm == r.Announced && a.HandlerID != 0 &&
		(wasIdle || (!r.ChangedAt.IsZero() && r.ChangedAt.Equal(a.Since)))
	if (alarm == r.Announced && !again) || inactive {
		r.ChangedAt = time.Time{}
		return nil
	}
	if r.ChangedAt.IsZero() {
		r.ChangedAt = now
	}
	recovered, lasts := r.Announced != "" && !again && alarm != inbox.NoticeSourceStalled, problemLasts
	if recovered {
		lasts = recoveryLasts
	}
	if now.Sub(r.ChangedAt) < lasts {
		return nil
	}
	noun := "source"
	recovery := inbox.NoticeSourceRecovered
	template := inbox.Notice{Source: a.Name}
	if a.HandlerID != 0 {
		noun = "handler"
		recovery = inbox.NoticeHandlerRecovered
		template = inbox.Notice{Handler: a.Name}
	}
	add := func(t inbox.NoticeType, text string) {
		template.ID = fmt.Sprintf("%s/%d/%d", t, max(a.SourceID, a.HandlerID), r.ChangedAt.UnixMicro())
		template.Type = t
		template.Text = text
		notices = append(notices, template)
	}
	if recovered {
		text := fmt.Sprintf("The %s %s has recovered, and is %s.", noun, a.Name, a.State)
		if a.State == inbox.HealthDegraded {
			text += " " + a.Findings[0].Problem
		}
		add(recovery, text)
	}
	if alarm != "" {
		add(alarm, alarmText(noun, a, alarm))
	}
	return notices
}

func alarmText(noun string, a *inbox.Assessment, alarm inbox.NoticeType) string {
	sentences := []string{fmt.Sprintf("The health of the %s %s is %s.", noun, a.Name, a.State)}
	for _, f := range a.Findings {
		if f.Severity != inbox.SeverityNote && isUnrouted(f) == (alarm == inbox.NoticeSourceUnrouted) {
			sentences = append(sentences, f.Problem)
		}
	}
	return strings.Join(sentences, " ") + " Run `inboxd doctor` to see what to do."
}
