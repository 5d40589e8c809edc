package messages

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
)

// GapsCommand is `inboxd gaps`.
type GapsCommand struct {
	List    gapsList    `cmd:"" help:"List the sources whose providers list their events, and up to when each is complete."`
	Get     gapsGet     `cmd:"" help:"Show a source's latest check, its missing events, and what its check needs."`
	Check   gapsCheck   `cmd:"" help:"Compare the provider's event list with the inbox now. Exits with status 1 if events remain missing or the check fails."`
	Cancel  gapsCancel  `cmd:"" help:"Cancel a check. Events that it has already stored stay stored."`
	Dismiss gapsDismiss `cmd:"" help:"Stop reporting a source's missing events, without taking them in."`
}

type gapsList struct{ cli.RemoteFlags }

func (cmd *gapsList) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := client.Read[client.GapsList](api.ListGaps(ctx))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintln(w, "SOURCE\tCHECKED UNTIL\tMISSING\tREFUSED\tOTHER TYPES\tLATEST CHECK\tSUMMARY")
		for _, g := range found.Items {
			until, check := "-", "-"
			if g.CheckedUntil != nil {
				until = cli.Stamp(*g.CheckedUntil)
			}
			if g.Check != nil {
				check = fmt.Sprintf("%s %s, %d stored", g.Check.ID, checkStatus(*g.Check), g.Check.Stored)
			}
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\t%s\t%s\n", g.Source, until, cli.FormatCount(g.Missing),
				cli.FormatCount(g.Refused), len(g.OtherTypes), check, cli.OneLine(g.Summary))
		}
	})
}

func checkStatus(check client.GapCheck) string {
	switch {
	case check.Status != client.JobRunning:
		return string(check.Status)
	case check.WaitUntil != nil:
		return "waiting until " + cli.Stamp(*check.WaitUntil)
	case check.Queued:
		return "queued"
	}
	return "running " + cli.Percent(check.Progress)
}

// PrintCompleteness prints up to when a source is complete. It prints nothing for a source that reads a queue or an
// outbox, or if the request fails.
func PrintCompleteness(ctx context.Context, w io.Writer, api *client.Client, source client.Source) {
	if source.Queue != "" || source.Provider == inbox.ProviderOutbox {
		return
	}
	if g, err := client.Read[client.Gaps](api.GetGaps(ctx, source.Name)); err == nil {
		fmt.Fprintf(w, "\n%s\n", cli.OneLine(g.Summary))
		if g.State != client.GapsUnsupported {
			fmt.Fprintf(w, "    inboxd gaps get %s\n", source.Name)
		}
	}
}

type gapsGet struct {
	cli.RemoteFlags
	cli.PageFlags
	Source string `arg:""`
}

// gapsWithEvents is a source's state together with its oldest missing events.
type gapsWithEvents struct {
	client.Gaps
	Events []client.GapEvent `json:"events"`
}

func (cmd *gapsGet) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	g, err := client.Read[client.Gaps](api.GetGaps(ctx, cmd.Source))
	if err != nil {
		return err
	}
	events, err := cli.Collect(c, cmd.PageFlags, func(cursor *string, limit int) ([]client.GapEvent, *string, error) {
		params := &client.ListGapEventsParams{Cursor: cursor, Limit: &limit}
		page, err := client.Read[client.GapEventList](api.ListGapEvents(ctx, cmd.Source, params))
		return page.Items, page.Next, err
	})
	if err != nil {
		return err
	}
	return cmd.Show(c, gapsWithEvents{g, events.Items}, func(w io.Writer) {
		fmt.Fprintln(w, cli.OneLine(g.Summary))
		if g.CheckedFrom != nil && g.CheckedUntil != nil {
			fmt.Fprintf(w, "Checks have compared the time from %s to %s.\n", cli.Stamp(*g.CheckedFrom),
				cli.Stamp(*g.CheckedUntil))
		}
		if len(g.OtherTypes) > 0 {
			fmt.Fprintf(w, "Listed types that don't count, because the source has never had them: %s\n",
				cli.Untrusted(strings.Join(g.OtherTypes, ", ")))
		}
		if g.Check != nil {
			fmt.Fprintln(w)
			gapCheckTable(w, *g.Check)
		}
		gapEventTable(w, events.Items)
		printEventList(w, g)
	})
}

// printEventList prints what a check proves, and what it needs if it is off or fails.
func printEventList(w io.Writer, g client.Gaps) {
	if g.List == nil {
		return
	}
	fmt.Fprintf(w, "\nWhen nothing is missing: %s\n", cli.OneLine(g.List.Proves))
	if g.State != client.GapsOff && g.Error == nil {
		return
	}
	fmt.Fprintf(w, "\nAPI key: %s\nLeast right: %s\n", cli.OneLine(g.List.Key), cli.OneLine(g.List.Right))
	command := []string{"inboxd sources change", g.Source, "--api-key-file FILE"}
	for _, f := range g.List.Config {
		fmt.Fprintf(w, "--api-config %s: %s\n", cli.Untrusted(f.Name), cli.OneLine(f.About))
		if f.Required {
			command = append(command, fmt.Sprintf("--api-config %s=VALUE", cli.Untrusted(f.Name)))
		}
	}
	fmt.Fprintf(w, "    %s\n", strings.Join(command, " "))
}

func gapCheckTable(w io.Writer, check client.GapCheck) {
	fmt.Fprintln(w, "CHECK\tCAUSE\tSINCE\tUNTIL\tSTATUS\tLISTED\tMISSING\tREFUSED\tSTORED\tOTHER TYPES\tUNREADABLE")
	fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%d\t%d\t%d\t%d\t%d\t%d\n", check.ID, cli.Untrusted(check.Cause),
		cli.Stamp(check.Since),
		cli.Stamp(check.Until), checkStatus(check), check.Listed, check.Missing, check.Refused, check.Stored,
		check.Other, check.Unreadable)
	if check.Note != nil {
		fmt.Fprintln(w, cli.OneLine(*check.Note))
	}
	if check.Error != nil {
		fmt.Fprintln(w, "The check failed:", cli.OneLine(*check.Error))
	}
}

func gapEventTable(w io.Writer, events []client.GapEvent) {
	if len(events) == 0 {
		return
	}
	fmt.Fprintln(w, "\nTIME\tMISSING MESSAGE ID\tTYPE\tREFUSED REQUEST\tPROBLEM")
	for _, e := range events {
		problem := "-"
		if e.Problem != nil {
			problem = cli.OneLine(*e.Problem)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", cli.Stamp(e.Time), cli.Untrusted(e.MessageID),
			cli.Untrusted(e.MessageType), cli.OrDash(e.Request), problem)
	}
	if slices.ContainsFunc(events, func(e client.GapEvent) bool { return e.Problem != nil }) {
		fmt.Fprintln(w, "If the problem is another API version, inboxd gaps check includes it with --store --other-version.")
	}
}

type gapsCheck struct {
	cli.RemoteFlags
	Source       string     `arg:""`
	Since        *time.Time `placeholder:"TIME" help:"Begin at this time, such as 3d. By default the check begins an hour before the previous one ended, or at the oldest missing event."`
	Until        *time.Time `placeholder:"TIME" help:"End at this time. The default is 15 minutes ago, because younger events may still be on their way."`
	DryRun       bool       `xor:"store" help:"Only show what is missing. Nothing is stored, and the source's health doesn't change."`
	Store        bool       `xor:"store" help:"Take the missing events in and deliver them, even if the source's --on-gap is report."`
	Refused      bool       `help:"When storing, also fetch events whose requests are in the quarantine."`
	Dismissed    bool       `help:"Also count or store events that were dismissed."`
	OtherVersion bool       `help:"When storing, also take events that are listed in another API version than the webhooks have."`
	Detach       bool       `help:"Start the check and return without waiting for it to finish."`
	Reason       *string    `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *gapsCheck) request() client.NewGapCheck {
	ifSet := func(flag bool) *bool {
		if !flag {
			return nil
		}
		return &flag
	}
	return client.NewGapCheck{
		Since: cmd.Since, Until: cmd.Until, DryRun: ifSet(cmd.DryRun), Store: ifSet(cmd.Store), Reason: cmd.Reason,
		Refused: ifSet(cmd.Refused), Dismissed: ifSet(cmd.Dismissed), OtherVersion: ifSet(cmd.OtherVersion),
	}
}

// stalledCheck is how long the command waits for a check that makes no progress, as without a leader.
const stalledCheck = 15 * time.Minute

func (cmd *gapsCheck) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	check, err := client.Read[client.GapCheck](api.CreateGapCheck(ctx, cmd.Source, cmd.request()))
	if err != nil {
		return err
	}
	if id := check.ID; !cmd.Detach {
		err = follow(ctx, c, stalledCheck, func() (progress string, done bool, err error) {
			check, err = client.Read[client.GapCheck](api.GetGapCheck(ctx, cmd.Source, id))
			return fmt.Sprintf("Check %s is %s: %d listed, %d missing, %d stored", id, checkStatus(check), check.Listed,
				check.Missing+check.Refused, check.Stored), check.Status != client.JobRunning, err
		})
		if err != nil {
			return fmt.Errorf("check %s was created and continues, see `inboxd gaps get %s`: %w", id, cmd.Source, err)
		}
	}
	if err := cmd.Show(c, check, func(w io.Writer) { printCheckResult(w, check) }); err != nil {
		return err
	}
	if !cmd.Detach && (check.Status != client.JobDone || check.Missing+check.Refused+check.Unreadable > 0) {
		return cli.ExitError(1)
	}
	return nil
}

func printCheckResult(w io.Writer, check client.GapCheck) {
	gapCheckTable(w, check)
	gapEventTable(w, check.Sample)
	if more := check.Missing + check.Refused - int64(len(check.Sample)); more > 0 && len(check.Sample) > 0 {
		fmt.Fprintf(w, "and %d more\n", more)
	}
	if len(check.OtherTypes) > 0 {
		fmt.Fprintln(w, "\nOTHER TYPE\tEVENTS")
		for _, name := range slices.Sorted(maps.Keys(check.OtherTypes)) {
			fmt.Fprintf(w, "%s\t%d\n", cli.Untrusted(name), check.OtherTypes[name])
		}
		fmt.Fprintf(w, "The source has never had these types, so they don't count as missing. To count one:\n"+
			"    inboxd sources change %s --gap-types TYPE\n", check.Source)
	}
	if check.Refused > 0 {
		fmt.Fprintf(w, "\nThe quarantine has requests with listed events, which almost certainly means a wrong secret. "+
			"After you fix it:\n    inboxd quarantine verify --source %s\n", check.Source)
	}
	if check.Missing > 0 && !check.Store {
		fmt.Fprintf(w, "\nNothing was stored. To take the missing events in:\n"+
			"    inboxd gaps check %s --since %s --store\n", check.Source, cli.Stamp(check.Since))
	}
}

type gapsCancel struct {
	cli.RemoteFlags
	Source string  `arg:""`
	ID     string  `arg:"" help:"Number of the check, as inboxd gaps list shows it."`
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *gapsCancel) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	why := client.Reason{Reason: cmd.Reason}
	check, err := client.Read[client.GapCheck](api.CancelGapCheck(ctx, cmd.Source, cmd.ID, why))
	if err != nil {
		return err
	}
	return cmd.Show(c, check, func(w io.Writer) { gapCheckTable(w, check) })
}

type gapsDismiss struct {
	cli.RemoteFlags
	Source string  `arg:""`
	Reason *string `placeholder:"TEXT" help:"Reason for this action, recorded in the audit log."`
}

func (cmd *gapsDismiss) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	result, err := client.Read[client.DismissedGaps](api.DismissGaps(ctx, cmd.Source, client.Reason{Reason: cmd.Reason}))
	if err != nil {
		return err
	}
	return cmd.Show(c, result, func(w io.Writer) { fmt.Fprintln(w, "Dismissed events:", result.Dismissed) })
}
