package listen

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/safejson"
)

// lineOutput is the output of listen without a terminal. Events go to standard output, and everything else goes to
// standard error. With json, everything is a line of JSON on standard output.
type lineOutput struct {
	io     *cli.IO
	json   bool
	failed chan error // receives the first write error; never closed

	mu          sync.Mutex // guards the streams and unreachable
	unreachable bool       // the local service is unreachable
}

// newLineOutput prints the summary, and returns the output.
func newLineOutput(c *cli.IO, asJSON bool, s summary) *lineOutput {
	l := &lineOutput{io: c, json: asJSON, failed: make(chan error, 1)}
	if asJSON {
		l.encode(struct {
			jsonLine
			summary
		}{newJSONLine("listening"), s})
	} else {
		fmt.Fprintln(c.Err, strings.Join(s.lines(), "\n"))
	}
	l.connected(s.API)
	return l
}

// jsonLine has the fields that each line of JSON begins with.
type jsonLine struct {
	Kind string    `json:"kind"`
	Time time.Time `json:"time"`
}

func newJSONLine(kind string) jsonLine { return jsonLine{kind, time.Now().UTC()} }

func (l *lineOutput) run(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case err := <-l.failed:
		return fmt.Errorf("write the output: %w", err)
	}
}

func (l *lineOutput) check(err error) {
	if err != nil && len(l.failed) == 0 {
		l.failed <- err
	}
}

func (l *lineOutput) encode(line any) {
	encoder := json.NewEncoder(safejson.Escaping(l.io.Out))
	encoder.SetEscapeHTML(false)
	l.check(encoder.Encode(line))
}

// status prints a line that isn't an event. The caller holds mu.
func (l *lineOutput) status(kind, text string) {
	if !l.json {
		fmt.Fprintf(l.io.Err, "%s  %s\n", time.Now().Format(time.TimeOnly), cli.Printable(text))
		return
	}
	l.encode(struct {
		jsonLine
		Text string `json:"text"`
	}{newJSONLine(kind), text})
}

func (l *lineOutput) connected(api string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.status("connected", "Connected to "+api)
}

func (l *lineOutput) disconnected(reason error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.status("disconnected", disconnectedText(reason))
}

func disconnectedText(reason error) string { return "Disconnected, reconnecting: " + reason.Error() }

func (l *lineOutput) notice(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.status("notice", text)
}

// attempted prints an event's final attempt. If the event is retried, it also prints the first attempt.
func (l *lineOutput) attempted(a *attempt) {
	l.mu.Lock()
	defer l.mu.Unlock()
	waits := !a.connected && a.retry
	if waits && !l.unreachable {
		l.status("unreachable", "Events wait until the local service is reachable: "+a.err.Error())
	}
	l.unreachable = waits
	if waits || (a.retry && a.number > 1) {
		return
	}
	if !l.json {
		_, err := fmt.Fprintln(l.io.Out, a.line(0, 0))
		l.check(err)
		return
	}
	line := struct {
		jsonLine
		Message     string    `json:"message"`
		ReceivedAt  time.Time `json:"received_at"`
		Source      string    `json:"source"`
		MessageType string    `json:"message_type"`
		Attempt     int       `json:"attempt"`
		OK          bool      `json:"ok"`
		Status      int       `json:"status,omitempty"`
		Error       string    `json:"error,omitempty"`
		DurationMS  float64   `json:"duration_ms"`
		Retry       bool      `json:"retry"`
	}{
		newJSONLine("event"), a.event.ID, a.event.ReceivedAt, a.event.Source, a.event.MessageType, a.number,
		a.succeeded(), a.status, "", float64(a.duration.Microseconds()) / 1000, a.retry,
	}
	if a.err != nil {
		line.Error = a.err.Error()
	}
	l.encode(line)
}

// webhookID returns the id that inboxd has given the message.
func (e *event) webhookID() string {
	for _, h := range e.Headers {
		if h.Name == "Webhook-Id" {
			return h.Value
		}
	}
	return e.ID
}

// line returns an attempt's time, source, type, status and duration. It pads the source and the type to the widths.
func (a *attempt) line(sourceWidth, typeWidth int) string {
	e, layout := a.event, time.TimeOnly
	if e.ReceivedAt.Local().Format(time.DateOnly) != time.Now().Format(time.DateOnly) {
		layout = time.DateTime
	}
	status, took := "---", "-"
	if a.status != 0 {
		status = strconv.Itoa(a.status)
	}
	if a.connected {
		took = a.duration.Round(100 * time.Microsecond).String()
	}
	line := fmt.Sprintf("%s  %-*s  %-*s  %s  %7s  %s", e.ReceivedAt.Local().Format(layout),
		sourceWidth, cli.Untrusted(e.Source), typeWidth, cli.Untrusted(e.MessageType), status, took,
		cli.Untrusted(e.webhookID()))
	if a.replay > 0 {
		line += "  resent"
	}
	if result := a.responseHeader.Get("Inbox-Result"); result != "" {
		line += "  inbox-result: " + cli.Printable(result)
	}
	if a.retry {
		line += "  will retry"
	}
	if a.err != nil {
		line += "  " + cli.Printable(a.err.Error())
	}
	return line
}

// outcome returns the status line of the response, or why there was none.
func (a *attempt) outcome() string {
	if a.err != nil {
		return "No response: " + a.err.Error()
	}
	return fmt.Sprintf("%d %s in %s", a.status, http.StatusText(a.status), a.duration.Round(100*time.Microsecond))
}
