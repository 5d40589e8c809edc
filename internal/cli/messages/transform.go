package messages

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/safejson"
)

// shownTransforms is how many messages handlers try prints with their input and output.
const shownTransforms = 3

// PrintTransformed prints the input and the output of the newest messages that a transform was tested on.
func PrintTransformed(w io.Writer, items []client.TriedMessage) {
	shown := 0
	for _, m := range items {
		if m.Output == nil && m.TransformError == nil {
			continue
		}
		shown++
		if shown > shownTransforms {
			fmt.Fprintln(w, "\nSee another message with --message, or all of them with --json.")
			return
		}
		fmt.Fprintf(w, "\nMessage %s\n", m.Message)
		if m.Input != nil {
			fmt.Fprintf(w, "  input:  %s\n", shownBody(*m.Input))
		}
		if m.Output != nil {
			fmt.Fprintf(w, "  output: %s\n", shownBody(*m.Output))
		} else {
			fmt.Fprintf(w, "  error:  %s\n", cli.Untrusted(*m.TransformError))
		}
	}
}

// shownBody returns a body as one line that is safe for a terminal. JSON remains valid JSON.
func shownBody(body string) string {
	var compact bytes.Buffer
	if json.Compact(&compact, []byte(body)) != nil {
		return cli.Untrusted(body).String()
	}
	var safe strings.Builder
	_, _ = safejson.Escaping(&safe).Write(compact.Bytes()) // a Builder never fails
	return safe.String()
}

// printSent prints the body that a timeline event has, unless the delivery's previous attempt had the same one. sent
// has the latest body of each delivery.
func printSent(w io.Writer, e client.Event, sent map[string]string) {
	if e.SentBody == nil || e.SentSize == nil || e.Delivery == nil || e.ClaimSeq == nil {
		return
	}
	shown := shownBody(*e.SentBody)
	if *e.SentSize > len(*e.SentBody) {
		shown = fmt.Sprintf("%d bytes; print them with: inboxd deliveries body %s --claim-seq %d",
			*e.SentSize, *e.Delivery, *e.ClaimSeq)
	}
	if sent[*e.Delivery] != shown {
		sent[*e.Delivery] = shown
		fmt.Fprintf(w, "%s\tsent\t%s\t%s\n", cli.Stamp(e.At), cli.OrDash(e.Handler), shown)
	}
}

type deliveriesBody struct {
	cli.RemoteFlags
	ID       string `arg:"" help:"ID of the delivery, such as 1042.3."`
	ClaimSeq *int64 `placeholder:"N" help:"Print the body of the attempt with this claim number. The default is the latest attempt."`
}

func (cmd *deliveriesBody) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	resp, err := api.GetSentBody(ctx, cmd.ID, &client.GetSentBodyParams{ClaimSeq: cmd.ClaimSeq})
	if err != nil || resp.StatusCode != http.StatusOK {
		_, err = client.Read[struct{}](resp, err)
		return err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	return c.WriteBody(body)
}
