package program

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/shell"
)

const retryCommand = "inboxd deliveries retry"

// explainEmptySelection explains why a job selected no deliveries. It prints the unfinished deliveries that match the
// filter, when they are due, and the command that retries them now.
func explainEmptySelection(c *commandIO, filter client.JobFilter, plan client.JobPlan) {
	if plan.Deliveries > 0 {
		return
	}
	if len(plan.Instead) == 0 {
		fmt.Fprintln(c.err, "No deliveries were selected.")
		return
	}
	var unfinished []string
	retryable := false
	for _, u := range plan.Instead {
		text := fmt.Sprintf("%d %s", u.Deliveries, u.Status)
		if u.AtLeast != nil {
			text = "at least " + text
		}
		if u.Status == client.DeliveryStatusFAILED && u.NextRetryTime != nil {
			text += ", next due " + shortLocalTime(*u.NextRetryTime)
		}
		unfinished = append(unfinished, text)
		retryable = retryable || u.Status == client.DeliveryStatusFAILED || u.Status == client.DeliveryStatusMANUALREQUIRED
	}
	fmt.Fprintln(c.err, "No deliveries were selected. Unfinished deliveries:", strings.Join(unfinished, "; "))
	if retryable {
		fmt.Fprintln(c.err, "To retry the failed deliveries now: "+retryCommand+filterArguments(filter))
	}
}

// hintFailed prints the retry command if FAILED deliveries match the filter. It only adds a hint after a command has
// succeeded, so it ignores errors. The same is true of hintHandlerBlocked.
func hintFailed(ctx context.Context, c *commandIO, api *client.Client, f client.JobFilter) {
	one, failed := 1, client.DeliveryStatusFAILED
	found, err := client.Read[client.DeliveryList](api.ListDeliveries(ctx, &client.ListDeliveriesParams{
		Status: &failed, Source: f.Source, Handler: f.Handler, MessageType: f.MessageType, MessageID: f.MessageID,
		BizKey: f.BizKey, OrderingKey: f.OrderingKey, ErrorClass: (*client.ListDeliveriesParamsErrorClass)(f.ErrorClass),
		ResponseStatus: f.ResponseStatus, From: f.From, To: f.To, Limit: &one,
		LastErrorClass:     (*client.ListDeliveriesParamsLastErrorClass)(f.LastErrorClass),
		LastResponseStatus: f.LastResponseStatus,
	}))
	if err == nil && len(found.Items) > 0 {
		fmt.Fprintln(c.err,
			"FAILED deliveries wait for their next scheduled retry. To retry them now: "+retryCommand+filterArguments(f))
	}
}

// hintHandlerBlocked prints a hint if the handler is paused or its circuit breaker is open.
func hintHandlerBlocked(ctx context.Context, c *commandIO, api *client.Client, name string) {
	h, err := client.Read[client.HandlerView](api.GetHandler(ctx, name))
	switch {
	case err != nil:
	case h.Paused:
		fmt.Fprintf(c.err, "%s is paused, so its messages wait. To send them: inboxd handlers resume %s\n", name, name)
	case h.Breaker != nil:
		fmt.Fprintf(c.err, "The breaker of %s is open, so its messages wait until a trial succeeds: %s\n",
			name, untrusted(h.Breaker.Reason))
	}
}

// shortLocalTime formats t in the local time zone. It omits the date if that is today.
func shortLocalTime(t time.Time) string {
	if t = t.Local(); t.Format(time.DateOnly) == time.Now().Format(time.DateOnly) {
		return t.Format("15:04")
	}
	return t.Format("2006-01-02 15:04")
}

// filterArguments returns the flags that select the same deliveries as f, except for the status. Each flag has a
// leading space.
func filterArguments(f client.JobFilter) string {
	var line strings.Builder
	for _, flag := range []struct {
		name  string
		value any
	}{
		{"--source", f.Source},
		{"--handler", f.Handler},
		{"--type", f.MessageType},
		{"--message-id", f.MessageID},
		{"--biz-key", f.BizKey},
		{"--ordering-key", f.OrderingKey},
		{"--error-class", f.ErrorClass},
		{"--response-status", f.ResponseStatus},
		{"--last-error-class", f.LastErrorClass},
		{"--last-response-status", f.LastResponseStatus},
		{"--from", f.From},
		{"--to", f.To},
	} {
		if value := reflect.ValueOf(flag.value); !value.IsNil() {
			text := fmt.Sprint(value.Elem())
			if at, ok := flag.value.(*time.Time); ok {
				text = at.Format(time.RFC3339Nano)
			}
			line.WriteString(" " + flag.name + " " + shell.QuoteIfNeeded(text))
		}
	}
	if len(f.Messages) > 0 {
		line.WriteString(" --messages " + strings.Join(f.Messages, ","))
	}
	if f.All != nil && *f.All {
		line.WriteString(" --all")
	}
	return line.String()
}
