package messages

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/lib/safejson"
	"github.com/inboxd/inboxd/internal/lib/spreadsheet"

	"github.com/dustin/go-humanize/english"
)

type messagesExport struct {
	cli.RemoteFlags
	messageFilter
	historyFilter
	Format client.ExportMessagesParamsFormat `enum:"jsonl,csv" default:"jsonl" help:"Print JSON Lines with headers and bodies (jsonl), or the rows of the list for a spreadsheet (csv)."`
	Field  []string                          `sep:"none" placeholder:"TEMPLATE" help:"Add a column to the CSV, by a template such as '{json:data.object.amount}'. Repeat the flag for further columns."`
}

// Run prints only whole messages. It omits the API's last line, because the exit status tells the same.
func (cmd *messagesExport) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	params := filters.To[client.ExportMessagesParams](cmd)
	params.Status = cmd.Status
	params.Job = cmd.Job
	params.Field = cmd.Field
	if cmd.Format == client.ExportCSV {
		params.Format = &cmd.Format
		params.EndLine = new(true)
	}
	noteRelated(ctx, c, api, cmd.Key)
	response, err := api.ExportMessages(ctx, &params)
	if err != nil || response.StatusCode != http.StatusOK {
		_, err = client.Read[struct{}](response, err)
		return err
	}
	defer response.Body.Close()

	if cmd.Format == client.ExportCSV {
		return copyCSV(c.WriteBody, c.Err, response.Body)
	}
	return copyExport(safejson.Escaping(c.Out), c.Err, response.Body)
}

// copyExport copies JSON Lines.
func copyExport(out, report io.Writer, export io.Reader) error {
	lines := bufio.NewReader(export)
	read := func() ([]byte, error) { return lines.ReadBytes('\n') }
	write := func(line []byte) error {
		_, err := out.Write(line)
		return err
	}
	return copyMessages(write, report, read)
}

// copyCSV marks an incomplete export in the output too, because a file outlasts the exit status.
func copyCSV(write func([]byte) error, report io.Writer, export io.Reader) (err error) {
	defer func() {
		if err != nil {
			_ = write([]byte(spreadsheet.IncompleteRow)) // the first error says more
		}
	}()

	lines := bufio.NewReader(export)
	header, err := readRow(lines)
	if err != nil {
		return brokeOff(0, err)
	}
	if err := write(header); err != nil {
		return err
	}
	return copyMessages(write, report, func() ([]byte, error) { return readRow(lines) })
}

// readRow returns the bytes of a CSV row, or the end line. A row goes on while a quoted cell is open.
func readRow(lines *bufio.Reader) (row []byte, err error) {
	for {
		line, err := lines.ReadBytes('\n')
		row = append(row, line...)
		isOpen := bytes.Count(row, []byte(`"`))%2 == 1
		if err != nil || !isOpen || isEndLine(row) {
			return row, err
		}
	}
}

func isEndLine(line []byte) bool { return bytes.HasPrefix(line, []byte(`{"end":`)) }

// copyMessages writes each message that read returns, and checks their number against the end line.
func copyMessages(write func([]byte) error, report io.Writer, read func() ([]byte, error)) error {
	for n := 0; ; n++ {
		line, err := read()
		if err != nil {
			return brokeOff(n, err)
		}
		if !isEndLine(line) {
			if err := write(line); err != nil {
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
		fmt.Fprintf(report, "Exported %s.\n", english.Plural(n, "message", "messages"))
		return nil
	}
}

func brokeOff(messages int, err error) error {
	return fmt.Errorf("the export is incomplete: it broke off after %s: %w",
		english.Plural(messages, "message", "messages"), err)
}
