package messages

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

type messagesTimeline struct {
	cli.RemoteFlags
	ID string `arg:"" help:"The number that inboxd gave the message, or the ID that the provider gave it, such as evt_123."`
}

func (cmd *messagesTimeline) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := withMessage[client.Timeline](ctx, api, cmd.ID, func(number string) (*http.Response, error) {
		return api.GetTimeline(ctx, number)
	})
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "AT\tEVENT\tHANDLER\tDETAIL")
		sent := make(map[string]string)
		for _, r := range foldEvents(found.Events) {
			printSent(w, r.Event, sent)
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", cli.Stamp(r.firstAt), r.Kind, cli.OrDash(r.Handler), r.detail())
		}
		writeWaits(ctx, w, api, found.Message)
		for _, n := range found.NotRouted {
			fmt.Fprintf(w, "-\tnot routed\t%s\t%s\n", n.Handler, cli.Untrusted(n.Reason))
		}
	})
}

// eventDetail describes a timeline event. For an attempt it adds the duration and the response. For an operator's
// action it adds the actor, the job and the reason.
func eventDetail(e client.Event) cli.Untrusted {
	detail := cli.OrDash(e.Detail)
	if e.ResponseStatus != nil && (e.Kind == client.EventKindDone || detail == "") {
		detail = cli.Untrusted(fmt.Sprintf("answered %d", *e.ResponseStatus))
		if e.Detail != nil && *e.Detail != "" { // it was accepted late or out of order
			detail = cli.Untrusted(*e.Detail+"; ") + detail
		}
	}
	if e.Duration != nil {
		body := ""
		if e.ResponseBody != nil {
			body = *e.ResponseBody
		}
		return attemptDetail(string(detail), e.Duration, body)
	}
	if e.Actor != nil {
		detail += cli.Untrusted(" by " + *e.Actor)
	}
	if e.Job != nil {
		detail += cli.Untrusted(", job " + *e.Job)
	}
	if e.Reason != nil {
		detail += cli.Untrusted(": " + *e.Reason)
	}
	return detail
}

// foldedEvent is one event, or consecutive equal failures of one delivery. It has the last of them.
type foldedEvent struct {
	client.Event
	firstAt      time.Time
	times, extra int
}

// foldEvents merges consecutive equal failures of each delivery. Events of other deliveries don't interrupt a run.
// The responses' bodies aren't compared, because an error page often has a time or a request's id.
func foldEvents(events []client.Event) (rows []foldedEvent) {
	failure := func(e client.Event) []any { return []any{e.Kind, e.Detail, e.Class, e.SentBody, e.SentSize} }
	latest := make(map[cli.Untrusted]int) // the index of each delivery's last row
	for _, e := range events {
		at, known := latest[cli.OrDash(e.Delivery)]
		if !known || e.Kind != client.EventKindFailed || !reflect.DeepEqual(failure(e), failure(rows[at].Event)) {
			at = len(rows)
			rows = append(rows, foldedEvent{firstAt: e.At})
			latest[cli.OrDash(e.Delivery)] = at
		}
		rows[at].Event = e
		rows[at].times++
		if e.Extra != nil {
			rows[at].extra++
		}
	}
	return rows
}

func (r foldedEvent) detail() cli.Untrusted {
	switch detail := eventDetail(r.Event); {
	case r.times > 1 && r.extra > 0:
		repeats := fmt.Sprintf("%d times until %s, %d of them extra: ", r.times, cli.Stamp(r.At), r.extra)
		return cli.Untrusted(repeats) + detail
	case r.times > 1:
		return cli.Untrusted(fmt.Sprintf("%d times until %s: ", r.times, cli.Stamp(r.At))) + detail
	case r.extra > 0:
		return "an extra attempt: " + detail
	default:
		return detail
	}
}

// failures returns a delivery's attempts as the events that foldEvents needs.
func failures(attempts []client.Attempt) []client.Event {
	events := make([]client.Event, len(attempts))
	for i, a := range attempts {
		events[i] = client.Event{
			At: a.FinishedAt, Kind: client.EventKindFailed, Detail: &a.Error, Class: &a.Class, Duration: a.Duration,
			ResponseBody: &a.ResponseBody, Extra: a.Extra,
		}
	}
	return events
}

// writeWaits adds a row for each delivery of the message that waits. The timeline is complete without them, so errors
// are ignored.
func writeWaits(ctx context.Context, w io.Writer, api *client.Client, m client.Message) {
	if m.Status == client.StatusDONE {
		return
	}
	deliveries, _ := deliveriesOf(ctx, api, m.ID)
	for _, d := range deliveries {
		if d.FinishedAt != nil {
			continue
		}
		if found, _ := client.Read[client.DeliveryDetail](api.GetDelivery(ctx, d.ID)); found.Wait != nil {
			fmt.Fprintf(w, "-\twaits\t%s\t%s\n", d.Handler, waitText(found.Wait))
		}
	}
}

func waitText(w *client.Wait) string {
	if w.Until == nil {
		return w.Reason
	}
	return w.Reason + " The next attempt is due at " + cli.Stamp(*w.Until) + "."
}
