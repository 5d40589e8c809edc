package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/safejson"
)

// SpoolCommand accesses the spool directly, so that most of it works while the database is down. It needs no API
// token, because the store's credentials and the keys already give full access.
type SpoolCommand struct {
	Status  spoolStatus  `cmd:"" help:"Show what waits for the database, and list the files that wait for an operator."`
	Show    spoolShow    `cmd:"" help:"Print the messages of files that wait for an operator, as JSON Lines."`
	Retry   spoolRetry   `cmd:"" help:"Let the instances take in files that wait for an operator."`
	Discard spoolDiscard `cmd:"" help:"Delete files that wait for an operator. Their requests are lost."`
	Adopt   spoolAdopt   `cmd:"" help:"Make the spool belong to this database, after a move. Its instances then take in the requests."`
	Dismiss spoolDismiss `cmd:"" help:"End the finding about a spool that no instance uses any more. No file is deleted."`
}

// SpoolFlags locate the spool and the keys of its files.
type SpoolFlags struct {
	Spool string `type:"url" placeholder:"URL" help:"The spool of inboxd serve: file:///folder or s3://bucket/prefix?endpoint=https://…&region=…."`
	gateway.SecretSettings
}

// OpenSpool returns the spool's files.
func (f *SpoolFlags) OpenSpool() (spool.Files, error) {
	if f.Spool == "" {
		return spool.Files{}, errors.New("no spool is configured: set --spool or INBOXD_SPOOL to the value that " +
			"inboxd serve uses")
	}
	store, err := blob.Open(f.Spool)
	if err != nil {
		return spool.Files{}, fmt.Errorf("--spool: %w", err)
	}
	secrets, err := f.Secrets()
	if err == nil && secrets.Keys.Empty() {
		err = errors.New("the spool is encrypted: set --secret-keys or INBOXD_SECRET_KEYS to the keys of inboxd serve")
	}
	return spool.Files{Store: store, Keys: secrets.Keys}, err
}

type spoolStatus struct {
	cli.EnvFileFlag
	SpoolFlags
	JSON bool `help:"Print the result as JSON."`
}

// spoolReport is the output of inboxd spool status.
type spoolReport struct {
	Files    int64      `json:"files"`
	Requests int64      `json:"requests"`
	Bytes    int64      `json:"bytes"`
	OldestAt time.Time  `json:"oldest_at,omitzero"`
	CopiedAt time.Time  `json:"sources_copied_at,omitzero"`
	CopyErr  string     `json:"sources_error,omitempty"`
	Held     []heldFile `json:"held"`
}

type heldFile struct {
	File     string       `json:"file"`
	Source   string       `json:"source,omitempty"`
	Requests int          `json:"requests"`
	Reason   spool.Reason `json:"reason"`
	Detail   string       `json:"detail,omitempty"`
}

func sourceOfHeld(h *spool.Held) string {
	if h.Reason == spool.Unreadable {
		return ""
	}
	return h.Requests[0].Source
}

func (cmd *spoolStatus) Run(ctx context.Context, c *cli.IO) error {
	files, err := cmd.OpenSpool()
	if err != nil {
		return err
	}
	m, err := files.Measure(ctx)
	if err != nil {
		return err
	}
	r := spoolReport{Files: m.Files, Requests: m.Requests, Bytes: m.Bytes, OldestAt: m.OldestAt, Held: []heldFile{}}
	copied, err := files.ReadSources(ctx)
	r.CopiedAt = copied.At.UTC()
	if err != nil {
		r.CopyErr = err.Error()
	}
	if err := files.EachHeld(ctx, func(h *spool.Held) error {
		r.Held = append(r.Held, heldFile{h.Name, sourceOfHeld(h), len(h.Requests), h.Reason, h.Detail})
		return nil
	}); err != nil {
		return err
	}
	if cmd.JSON {
		return json.NewEncoder(safejson.Escaping(c.Out)).Encode(r)
	}
	return r.write(c)
}

var heldAdvice = map[spool.Reason]string{
	spool.SourceDeleted: "create a source with that name, and run: inboxd spool retry --reason source_deleted --accept",
	spool.SecretRemoved: "if the requests are genuine, run: inboxd spool retry --reason secret_removed --accept",
	spool.Refused:       "PostgreSQL refuses an id, a type or a key; save them with: inboxd spool show --reason refused",
	spool.Unreadable:    "if a key or an upgrade was missing, run: inboxd spool retry --reason unreadable",
}

func (r *spoolReport) write(c *cli.IO) error {
	table := tabwriter.NewWriter(c.Out, 0, 0, 2, ' ', 0)
	waiting := "nothing"
	copied := r.CopiedAt.Format(time.RFC3339)
	if r.Files > 0 {
		waiting = fmt.Sprintf("%d requests in %d files, %s, since %s",
			r.Requests, r.Files, humanize.IBytes(uint64(r.Bytes)), r.OldestAt.Format(time.RFC3339))
	}
	if r.CopyErr != "" {
		copied = cli.OneLine(r.CopyErr)
	}
	fmt.Fprintf(table, "waits for the database\t%s\ncopy of the sources\t%s\n", waiting, copied)
	if len(r.Held) == 0 {
		fmt.Fprintln(table, "waits for an operator\tnothing")
		return table.Flush()
	}
	fmt.Fprintln(table, "\nFILE\tSOURCE\tREQUESTS\tREASON")
	var reasons []spool.Reason
	for _, h := range r.Held {
		fmt.Fprintf(table, "%s\t%s\t%d\t%s\n", cli.Untrusted(h.File), h.Source, h.Requests,
			strings.TrimSuffix(string(h.Reason)+": "+cli.OneLine(h.Detail), ": "))
		if !slices.Contains(reasons, h.Reason) {
			reasons = append(reasons, h.Reason)
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, reason := range reasons {
		fmt.Fprintf(c.Err, "%s: %s\n", reason, heldAdvice[reason])
	}
	return nil
}

// heldSelection selects files that wait for an operator.
type heldSelection struct {
	cli.EnvFileFlag
	SpoolFlags
	Files  []string `arg:"" optional:"" placeholder:"FILE" help:"Files, as inboxd spool status lists them."`
	Source string   `placeholder:"NAME" help:"Select the files of this source."`
	Reason string   `placeholder:"REASON" help:"Select the files with this reason: source_deleted, secret_removed, refused or unreadable."`
}

// each calls do for each selected file. It is an error if there is none.
func (s *heldSelection) each(ctx context.Context, do func(spool.Files, *spool.Held) error) (n int, err error) {
	if len(s.Files) == 0 && s.Source == "" && s.Reason == "" {
		return 0, errors.New("nothing is selected: give files, --source or --reason; inboxd spool status lists them")
	}
	files, err := s.OpenSpool()
	if err != nil {
		return 0, err
	}
	err = files.EachHeld(ctx, func(h *spool.Held) error {
		if (len(s.Files) > 0 && !slices.Contains(s.Files, h.Name)) || (s.Source != "" && s.Source != sourceOfHeld(h)) ||
			(s.Reason != "" && s.Reason != string(h.Reason)) {
			return nil
		}
		n++
		return do(files, h)
	})
	if err == nil && n == 0 {
		err = errors.New("no file that waits for an operator matches; inboxd spool status lists them")
	}
	return n, err
}

type spoolShow struct{ heldSelection }

func (cmd *spoolShow) Run(ctx context.Context, c *cli.IO) error {
	out := json.NewEncoder(safejson.Escaping(c.Out))
	_, err := cmd.each(ctx, func(_ spool.Files, h *spool.Held) error {
		if h.Requests == nil {
			return fmt.Errorf("%s can't be read: %s", cli.Untrusted(h.Name), h.Detail)
		}
		for _, r := range h.Requests {
			for _, m := range r.Messages {
				if r.Whole {
					m.Body = r.Body
				}
				if err := out.Encode(map[string]any{
					"file": h.Name, "source": r.Source, "received_at": r.ArrivedAt.UTC(), "client": r.Client,
					"message_id": m.MessageID, "message_type": m.MessageType, "content_type": m.ContentType,
					"body_base64": m.Body,
				}); err != nil {
					return err
				}
			}
		}
		return nil
	})
	return err
}

type spoolRetry struct {
	heldSelection
	Accept bool `help:"Store the requests in the source that now has their source's name, even if their secret was removed."`
}

func (cmd *spoolRetry) Run(ctx context.Context, c *cli.IO) error {
	n, err := cmd.each(ctx, func(files spool.Files, h *spool.Held) error { return files.Retry(ctx, h, cmd.Accept) })
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(c.Out, "%d files wait for the database again; check with: inboxd spool status\n", n)
	return err
}

type spoolDiscard struct {
	heldSelection
	Yes bool `help:"Confirm that the requests are to be lost."`
}

func (cmd *spoolDiscard) Run(ctx context.Context, c *cli.IO) error {
	n, err := cmd.each(ctx, func(files spool.Files, h *spool.Held) error {
		switch {
		case h.Reason == spool.Unreadable && len(cmd.Files) == 0: // perhaps only this command can't read it
			return fmt.Errorf("%s can't be read, so it is deleted only by its name: %s", cli.Untrusted(h.Name),
				h.Detail)
		case !cmd.Yes:
			return nil
		}
		return files.Discard(ctx, h)
	})
	switch {
	case err != nil:
		return err
	case !cmd.Yes:
		return fmt.Errorf("this would delete %d files whose requests were acknowledged: add --yes to confirm", n)
	}
	_, err = fmt.Fprintf(c.Out, "%d files deleted\n", n)
	return err
}
