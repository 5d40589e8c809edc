package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/messages"
	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/safejson"
	"github.com/inboxd/inboxd/internal/part/postgres"

	"github.com/dustin/go-humanize/english"
)

// ArchiveCommand accesses the archive and the database directly. It needs no API token, because their credentials
// already give full access.
type ArchiveCommand struct {
	List    archiveList    `cmd:"" help:"List the days for which the archive contains messages."`
	Restore archiveRestore `cmd:"" help:"Copy archived messages back into the database for a limited time."`
	Replay  archiveReplay  `cmd:"" help:"Restore archived messages and deliver them again. An app that skips known IDs ignores them."`
}

// openArchive opens the archive. It is an error if none is configured.
func openArchive(settings *gateway.ArchiveSettings) (*retention.Archive, error) {
	a, err := settings.OpenArchive()
	if err == nil && a == nil {
		err = errors.New("no archive is configured: set --archive or INBOXD_ARCHIVE to the value that inboxd serve uses")
	}
	return a, err
}

type archiveList struct {
	cli.EnvFileFlag
	gateway.ArchiveSettings
	Day  string `arg:"" optional:"" placeholder:"DAY" help:"List only this day, such as 2026-01-31, or this month, such as 2026-01."`
	JSON bool   `help:"Print the result as JSON."`
}

func (cmd *archiveList) Run(ctx context.Context, c *cli.IO) error {
	store, err := openArchive(&cmd.ArchiveSettings)
	if err != nil {
		return err
	}
	list, err := store.Manifests(ctx, cmd.Day)
	if err != nil {
		return err
	}
	if cmd.JSON {
		document := map[string]any{"items": append([]retention.Manifest{}, list...)}
		return json.NewEncoder(safejson.Escaping(c.Out)).Encode(document)
	}
	table := tabwriter.NewWriter(c.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "DAY\tMESSAGES\tBYTES\tSOURCES\tARCHIVED")
	for _, m := range list {
		size := int64(0)
		for _, f := range m.Files {
			size += f.Bytes
		}
		fmt.Fprintf(table, "%s\t%d\t%d\t%s\t%s\n", m.Day, m.Messages, size,
			cli.Untrusted(strings.Join(slices.Sorted(maps.Keys(m.Sources)), " ")), m.MadeAt.Format(time.RFC3339))
	}
	return table.Flush()
}

// archiveSelection selects messages of one day in the archive.
type archiveSelection struct {
	cli.DatabaseFlags
	gateway.ArchiveSettings
	Day     string   `arg:"" placeholder:"DAY" help:"Day on which the messages were received, in UTC, such as 2026-01-31."`
	Source  string   `placeholder:"NAME" help:"Restore only messages of this source."`
	Message []string `placeholder:"ID" help:"Restore only these messages, given by inboxd's message number or by the provider's ID."`
	Days    int      `default:"7" help:"Number of days to keep the restored messages in the database."`
}

// These limit the messages and bytes that a restore buffers in memory.
const (
	restoreBatch = 200
	restoreBytes = 16 << 20
)

// restore copies the selected messages into the database and returns their numbers.
func (cmd *archiveSelection) restore(ctx context.Context, out io.Writer, db *postgres.DB) (chosen []int64, err error) {
	if _, err := time.Parse(time.DateOnly, cmd.Day); err != nil {
		return nil, fmt.Errorf("%q is not a date: use the form 2026-01-31", cmd.Day)
	}
	if cmd.Days < 1 {
		return nil, errors.New("--days must be 1 or more")
	}
	store, err := openArchive(&cmd.ArchiveSettings)
	if err != nil {
		return nil, err
	}
	list, err := store.Manifests(ctx, cmd.Day)
	if err != nil {
		return nil, err
	}
	var (
		batch    []*retention.ArchivedMessage
		size     int
		restored int
	)
	put := func() error {
		if len(batch) == 0 {
			return nil
		}
		ids, err := db.Restore(ctx, batch, time.Duration(cmd.Days)*24*time.Hour)
		restored += len(ids)
		batch, size = nil, 0
		return err
	}
	for i := range list {
		if cmd.Source != "" && list[i].Sources[cmd.Source] == 0 {
			continue
		}
		err := store.Read(ctx, &list[i], func(m *retention.ArchivedMessage) error {
			id, ok, err := cmd.selects(m)
			if err != nil || !ok {
				return err
			}
			chosen = append(chosen, id)
			batch = append(batch, m)
			size += len(m.Body)
			if len(batch) == restoreBatch || size >= restoreBytes {
				return put()
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	if err := put(); err != nil {
		return nil, err
	}
	if len(chosen) == 0 {
		return nil, fmt.Errorf("the archive has no matching message for %s", cmd.Day)
	}
	erased, err := db.ErasedAmong(ctx, chosen)
	if err != nil {
		return nil, err
	}
	rest := "the rest"
	if len(erased) > 0 {
		rest = english.Plural(len(erased), "was", "were") + " erased, and the rest"
	}
	_, err = fmt.Fprintf(out, "restored %d of %d messages; %s were already stored or have been received again\n",
		restored, len(chosen), rest)
	return chosen, err
}

func (cmd *archiveSelection) selects(m *retention.ArchivedMessage) (id int64, ok bool, err error) {
	var row struct {
		ID        int64  `json:"id"`
		MessageID string `json:"message_id"`
	}
	if err := json.Unmarshal(m.Row, &row); err != nil {
		return 0, false, fmt.Errorf("read an archived message: %w", err)
	}
	named := len(cmd.Message) == 0 || slices.Contains(cmd.Message, row.MessageID) ||
		slices.Contains(cmd.Message, strconv.FormatInt(row.ID, 10))
	return row.ID, named && (cmd.Source == "" || cmd.Source == m.Source), nil
}

type archiveRestore struct{ archiveSelection }

func (cmd *archiveRestore) Run(ctx context.Context, c *cli.IO) error {
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = cmd.restore(ctx, c.Out, db)
	return err
}

type archiveReplay struct {
	archiveSelection
	ToHandler   string `placeholder:"NAME" help:"Deliver only to this handler, instead of those that had each message."`
	AllHandlers bool   `help:"Allow a replay that reaches several handlers."`
	Pace        int    `placeholder:"N" help:"Maximum deliveries per second; 0 means no limit."`
	messages.WaitFlags
}

func (cmd *archiveReplay) Run(ctx context.Context, c *cli.IO) error {
	db, err := postgres.Open(ctx, cmd.DatabaseURL, 2) // creating a job takes two connections
	if err != nil {
		return err
	}
	defer db.Close()
	day, _ := time.Parse(time.DateOnly, cmd.Day) // restore reports an invalid date
	job := &inbox.Job{
		Action: inbox.JobReplay, Pace: cmd.Pace, Source: cmd.Source, ToHandlerName: cmd.ToHandler,
		Filter: inbox.Filter{Status: inbox.Done, From: day, To: day.AddDate(0, 0, 1)},
	}
	if cmd.ToHandler != "" {
		if job.ToHandler, err = db.HandlerNamed(ctx, cmd.ToHandler); err != nil {
			return err
		}
	}
	chosen, err := cmd.restore(ctx, c.Out, db)
	if err != nil {
		return err
	}
	if cmd.Source != "" {
		if job.Filter.SourceID, err = db.SourceNamed(ctx, cmd.Source); err != nil {
			return err
		}
	}
	if len(cmd.Message) > 0 {
		job.Filter.Messages = chosen
	}
	if err := cmd.checkReach(ctx, db, job); err != nil {
		return err
	}
	if err := db.CreateJob(ctx, cli.CommandLineActor(), job); err != nil {
		return err
	}
	if _, err := fmt.Fprintf(c.Out, "job %d delivers them again; see inboxd jobs get %[1]d\n", job.ID); err != nil {
		return err
	}
	return cmd.AwaitStoredJob(ctx, c, db, job.ID)
}

// checkReach applies the API's rule for a replay to several handlers, because this command doesn't use the API.
func (cmd *archiveReplay) checkReach(ctx context.Context, db *postgres.DB, job *inbox.Job) error {
	if cmd.AllHandlers || job.NamesHandlers() || !job.RepeatsWork() {
		return nil
	}
	plan, err := db.PlanJob(ctx, job)
	if err != nil {
		return err
	}
	registered, err := db.Handlers(ctx)
	if err != nil {
		return err
	}
	if why := job.ReachesSeveral(plan.Handlers, plan.AtLeast, registered); why != "" {
		return fmt.Errorf("nothing was sent. %s Add --to-handler NAME, or --all-handlers", why)
	}
	return nil
}
