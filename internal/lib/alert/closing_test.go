package alert

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/testing/alerttest"
)

func TestChatShowsThatSomethingIsLeft(t *testing.T) {
	t.Parallel()
	for format, hasColor := range map[string]bool{"slack": false, "teams": true, "discord": true} {
		fake := alerttest.New(t, format)
		send(t, format, fake, console, Notice{Type: incidentUpdated, Severity: warning, Handler: "books"})
		send(t, format, fake, console, Notice{Type: incidentClosed, Severity: critical, Handler: "books"})
		send(t, format, fake, console, Notice{Type: incidentClosed, Severity: critical, Handler: "books", NeedsAction: true})

		shown := fake.Shown()
		warned, allWell, left := shown[0], shown[1], shown[2]
		if !strings.Contains(left.Text, "Action needed: incident closed for handler books") ||
			strings.Contains(left.Text, "Resolved") {
			t.Errorf("%s shows %q, want a title that asks for action", format, left.Text)
		}
		if hasColor && (left.Color != warned.Color || left.Color == allWell.Color) {
			t.Errorf("%s shows the color %s, want %s and not %s", format, left.Color, warned.Color, allWell.Color)
		}
	}
}

func TestPagerDutyOnlyResolvesIfSomethingIsLeft(t *testing.T) {
	t.Parallel()
	for _, severity := range []string{critical, warning} {
		fake := alerttest.New(t, "pagerduty")
		n := Notice{ID: "incident.opened/12/1", Type: incidentOpened, Severity: severity, Handler: "books"}
		send(t, "pagerduty", fake, console, n)
		before := len(fake.Shown())

		n.ID = "incident.closed/12/2"
		n.Type = incidentClosed
		n.NeedsAction = true
		send(t, "pagerduty", fake, console, n)
		for _, event := range fake.Shown()[before:] {
			if event.Action != "resolve" {
				t.Errorf("after a %s incident, PagerDuty gets %+v, want only resolves", severity, event)
			}
		}
		if open := fake.OpenIncidents(); open != 0 {
			t.Errorf("after a %s incident, %d alerts are open, want none", severity, open)
		}
	}
}

const dryRun = "inboxd replay --handler books --out-of-order --dry-run"

func TestStepsOutlastALongText(t *testing.T) {
	t.Parallel()
	text := "The cause. " + strings.Repeat(alerttest.Hostile, 200) + " Next steps: `" + dryRun + "`."
	for _, format := range alerttest.Formats {
		fake := alerttest.New(t, format)
		send(t, format, fake, console, Notice{ID: "x/1/1", Type: incidentOpened, Handler: "books", Text: text})

		want := 1
		if format == "pagerduty" {
			want = 2 // in the summary and in the details
		}
		if got := fake.Shown()[0].Text; strings.Count(got, dryRun) != want || strings.Count(got, "The cause.") != want {
			t.Errorf("%s shows %q, want the cause and the command", format, got)
		}
	}
}

func TestOnlyTheStepsOutlastAQuotedBacktick(t *testing.T) {
	t.Parallel()
	const steps = " Next steps: `inboxd lookup a.b`, then `" + dryRun + "`."
	for _, quoted := range []string{"", "`", "`a.b`", "` `x` `", "`.", "``"} {
		text := "The cause: " + strings.Repeat("word "+quoted, 300) + "." + steps
		if got := fit(text, 300, nil); !strings.HasPrefix(got, "The cause: ") || !strings.HasSuffix(got, " …"+steps) {
			t.Errorf("with %q in the error, the text is %q", quoted, got)
		}
	}
}

func TestNoCommandIsCut(t *testing.T) {
	t.Parallel()
	text := "Look first with `" + dryRun + "`, because the app gets some events twice."
	for limit := 10; limit < len(text); limit++ {
		if got := fit(text, limit, nil); strings.Contains(got, "replay") && !strings.Contains(got, dryRun) {
			t.Errorf("the cut at %d left a part of the command: %q", limit, got)
		}
	}
}

func TestDeletedHandlerLinksToItsDiscards(t *testing.T) {
	t.Parallel()
	d := Delivery{Console: "https://inboxd.example/console"}
	got := d.link(&Notice{Type: incidentClosed, Handler: "books", NeedsAction: true, Discarded: 12, Deleted: "books~7"})
	if want := d.Console + "/messages?handler=books~7&status=DISCARDED"; got != want {
		t.Errorf("the link is %s, want %s", got, want)
	}
}
