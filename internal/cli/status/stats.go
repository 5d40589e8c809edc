package status

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

// StatsCommand is `inboxd stats`.
type StatsCommand struct {
	cli.RemoteFlags
	Minutes *int `placeholder:"N" help:"Calculate rates and latencies over this many past minutes. The default is 5."`
}

// Run prints the statistics.
func (cmd *StatsCommand) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := client.Read[client.Stats](api.GetStats(ctx, &client.GetStatsParams{Minutes: cmd.Minutes}))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintf(w, "RATES OVER %s\tRECEIVED\tATTEMPTS\tFAILED\tFINISHED\n", found.Window)
		fmt.Fprintf(w, "per minute\t%s\t%s\t%s\t%s\n", rate(found.Received), rate(found.Attempts),
			rate(found.Failed), rate(found.Ended))
		fmt.Fprintln(w, "\nHANDLER\tPAUSED\tPENDING\tFAILED\tPROCESSING\tWAITING\tPARKED\tBACKLOG\tLONGEST WAIT\t"+
			"DELIVERED/MIN\tFAILED ATTEMPTS/MIN\tP50\tP95\tP99")
		for _, h := range found.Handlers {
			p50, p95, p99 := "-", "-", "-"
			if h.EndToEnd != nil {
				p50, p95, p99 = h.EndToEnd.P50, h.EndToEnd.P95, h.EndToEnd.P99
			}
			fmt.Fprintf(w, "%s\t%t\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", h.Handler, h.Paused, backlogColumns(h.Backlog),
				cli.OrDash(h.Waited), rate(h.Done), rate(h.Failed), p50, p95, p99)
		}
		fmt.Fprintf(w, "all\t-\t%s\t\n", backlogColumns(found.Backlog))
		fmt.Fprintln(w, "\nSOURCE\tACCEPTED\tREFUSED\tLAST ACCEPTED\tSILENT")
		for _, s := range found.Sources {
			fmt.Fprintf(w, "%s\t%d\t%d\t%s\t%t\n", s.Source, s.Accepted, s.Refused, stampOrDash(s.LastAccepted), s.Silent)
		}
		if len(found.Outboxes) > 0 {
			fmt.Fprintln(w, "\nOUTBOX\tPENDING\tOLDEST DUE\tPARKED\tPROBLEM")
		}
		for _, o := range found.Outboxes {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n",
				o.Source, cli.FormatCount(o.Pending), stampOrDash(o.OldestDue), cli.FormatCount(o.Parked),
				cli.OrDash(o.Problem))
		}
		if len(found.Queues) > 0 {
			fmt.Fprintln(w, "\nQUEUE\tLAG\tOLDEST\tHELD\tPROBLEM")
		}
		for _, q := range found.Queues {
			lag := "-"
			if q.CountedAt != nil {
				lag = strconv.FormatInt(q.Lag, 10)
			}
			fmt.Fprintf(w, "%s\t%s\t%s\t%d\t%s\n", q.Source, lag, stampOrDash(q.Oldest), q.Held, cli.OrDash(q.Problem))
		}
		if len(found.Parking) == 0 {
			return
		}
		fmt.Fprintln(w, "\nPLACE\tHANDLER\tSOURCE\tCOUNT\tOLDEST")
		for _, p := range found.Parking {
			n := "-"
			if p.Count != nil {
				n = cli.FormatCount(*p.Count)
			}
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", p.Place, cli.OrDash(p.Handler), cli.OrDash(p.Source), n,
				stampOrDash(p.Oldest))
		}
	})
}

// backlogColumns returns the number of unfinished deliveries by status, and their sum.
func backlogColumns(b client.Backlog) (columns string) {
	for _, c := range backlogCounts(b) {
		columns += cli.FormatCount(c) + "\t"
	}
	return columns + cli.FormatCount(BacklogSum(b))
}

func backlogCounts(b client.Backlog) []client.Count {
	return []client.Count{b.Pending, b.Failed, b.Processing, b.Waiting, b.ManualRequired}
}

// BacklogSum adds up the counts of all statuses.
func BacklogSum(b client.Backlog) (sum client.Count) {
	for _, c := range backlogCounts(b) {
		sum.Count += c.Count
		sum.AtLeast = cmp.Or(sum.AtLeast, c.AtLeast)
		sum.Estimated = cmp.Or(sum.Estimated, c.Estimated)
	}
	return sum
}

func rate(r client.Rate) string {
	text := strconv.FormatFloat(r.PerMinute, 'f', 1, 64)
	if r.Estimated != nil && *r.Estimated {
		return "~" + text
	}
	return text
}

func stampOrDash(t *time.Time) string {
	if t == nil {
		return "-"
	}
	return cli.Stamp(*t)
}

// SystemCommand is `inboxd system`.
type SystemCommand struct{ cli.RemoteFlags }

// Run prints the state of the instances and the database.
func (cmd *SystemCommand) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	found, err := client.Read[client.System](api.GetSystem(ctx))
	if err != nil {
		return err
	}
	return cmd.Show(c, found, func(w io.Writer) {
		fmt.Fprintf(w, "version\t%s\nanswered by\t%s\nPostgreSQL\t%s\n", found.Version, found.Instance, found.Postgresql)
		fmt.Fprintf(w, "schema\t%d of %d\n", found.Schema.Applied, found.Schema.Known)
		fmt.Fprintf(w, "commits\tsynchronous_commit is %s\n", found.Durability.SynchronousCommit)
		for _, risk := range found.Durability.Risks {
			fmt.Fprintf(w, "RISK\t%s\n", risk)
		}
		leader := "none; the last was " + found.Leader.Owner
		if found.Leader.Leading {
			leader = found.Leader.Owner
		}
		fmt.Fprintf(w, "leader\t%s\n", leader)
		if s := found.OldestSnapshot; s != nil {
			fmt.Fprintf(w, "oldest snapshot\t%s %s, open for %s, %d transactions since\n",
				s.Kind, s.Name, cli.OrDash(s.Open), s.Transactions)
		}
		for _, s := range found.Spools {
			fmt.Fprintf(w, "spool\t%s: %d requests in %d bytes, the oldest from %s; %d files wait for an operator\n",
				cli.Untrusted(s.Location), s.Requests, s.Bytes, stampOrDash(s.OldestAt), s.HeldFiles)
		}
		fmt.Fprintln(w, "\nINSTANCE\tLEADER\tCLAIMS")
		for _, i := range found.Instances {
			fmt.Fprintf(w, "%s\t%t\t%d\n", i.Owner, i.Leading, i.Claims)
		}
		fmt.Fprintln(w, "\nTABLE\tROWS\tBYTES\tPARTITIONS\tPARTITIONED UNTIL")
		for _, t := range found.Tables {
			fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%s\n", t.Name, cli.FormatCount(t.Rows), t.Bytes, len(t.Partitions),
				stampOrDash(t.Until))
		}
		fmt.Fprintln(w, "\nTASK\tINSTANCE\tLAST SUCCESS\tFAILING SINCE\tLAST ERROR AT\tLAST ERROR")
		for _, t := range found.Tasks {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", t.Name, t.Instance, stampOrDash(t.LastSuccessAt),
				stampOrDash(t.FailingSince), stampOrDash(t.LastErrorAt), cli.Untrusted(cli.OrDash(t.LastError)))
		}
	})
}
