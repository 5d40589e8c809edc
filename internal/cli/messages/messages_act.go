package messages

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/lib/jsontext"
)

// messagesAction creates a job for the messages that messages list shows with the same flags.
type messagesAction struct {
	cli.RemoteFlags
	messageFilter
	ToHandler []string `placeholder:"NAME,…" help:"Act only on the deliveries to these handlers. The default is the handler in --handler, or else all handlers."`
	jobFlags
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
	Note   *string `placeholder:"TEXT" help:"Longer note on this action, recorded in the audit log."`
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *messagesAction) Validate() error {
	if filters.Read(cmd.Common).HasCondition() == cmd.All {
		return errors.New("give either filter flags other than --status, such as --handler, or --all")
	}
	return nil
}

func (cmd *messagesAction) act(ctx context.Context, c *cli.IO, action client.NewJobAction, wait WaitFlags) error {
	if err := cmd.checkWait(wait); err != nil {
		return cli.UsageError{Err: err}
	}
	job := client.NewJob{
		Action: action, Filter: jobFilter(cmd), Handlers: []string{"*"}, Reason: cmd.Reason, Note: cmd.Note,
	}
	job.Filter.MessageStatus = cmd.statuses()
	if cmd.ToHandler != nil {
		job.Handlers = cmd.ToHandler
	} else if cmd.Handler != nil {
		job.Handlers = []string{*cmd.Handler}
	}
	return runJob(ctx, c, &cmd.RemoteFlags, cmd.jobFlags, wait, job)
}

type messagesRetry struct {
	messagesAction
	WaitFlags
}

func (cmd *messagesRetry) Run(ctx context.Context, c *cli.IO) error {
	return cmd.act(ctx, c, client.NewJobActionRetry, cmd.WaitFlags)
}

type messagesReplay struct {
	messagesAction
	WaitFlags
}

func (cmd *messagesReplay) Run(ctx context.Context, c *cli.IO) error {
	return cmd.act(ctx, c, client.NewJobActionReplay, cmd.WaitFlags)
}

type messagesDiscard struct{ messagesAction }

func (cmd *messagesDiscard) Run(ctx context.Context, c *cli.IO) error {
	return cmd.act(ctx, c, client.NewJobActionDiscard, WaitFlags{})
}

type messagesExport struct {
	cli.RemoteFlags
	messageFilter
}

// Run prints only whole messages. It omits the API's last line, because the exit status tells the same.
func (cmd *messagesExport) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	params := filters.To[client.ExportMessagesParams](cmd.Common)
	params.Status = cmd.Status
	response, err := api.ExportMessages(ctx, &params)
	if err != nil || response.StatusCode != http.StatusOK {
		_, err = client.Read[struct{}](response, err)
		return err
	}
	defer response.Body.Close()
	return copyExport(jsontext.Escaping(c.Out), c.Err, response.Body)
}

func copyExport(out, report io.Writer, export io.Reader) error {
	lines := bufio.NewReader(export)
	for n := 0; ; n++ {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return fmt.Errorf("the export is incomplete: it broke off after %s: %w",
				cli.Counted(n, "message", "messages"), err)
		}
		if !bytes.HasPrefix(line, []byte(`{"end":`)) {
			if _, err := out.Write(line); err != nil {
				return err
			}
			continue
		}
		var last struct {
			End struct {
				Messages int
				Searched *client.Searched
			}
		}
		if json.Unmarshal(line, &last) != nil || last.End.Messages != n {
			return fmt.Errorf("the export is incomplete: %d of %d messages have arrived", n, last.End.Messages)
		}
		writeSearched(report, last.End.Searched)
		fmt.Fprintf(report, "Exported %s.\n", cli.Counted(n, "message", "messages"))
		return nil
	}
}
