package messages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/webhookid"

	"github.com/dustin/go-humanize/english"
)

// messagesErase erases one message, or creates an erasure for all messages that match its filter.
type messagesErase struct {
	cli.RemoteFlags
	ID *string `arg:"" optional:"" help:"The number that inboxd gave the message, or the provider's ID, such as evt_123. Omit it to select messages with filter flags."`
	messageFilter

	DiscardUnfinished bool    `help:"Discard unfinished deliveries. Without this flag, their messages are reported and left."`
	DryRun            bool    `help:"Show what would be erased and left, but change nothing."`
	Yes               bool    `help:"Don't ask for confirmation in a terminal."`
	Detach            bool    `help:"Start the erasure and return without waiting for it to finish."`
	Reason            *string `placeholder:"TEXT" help:"Reason for the erasure, recorded in the audit log. Required except for a dry run. Don't name the person."`
	Note              *string `placeholder:"TEXT" help:"Longer note on the erasure, recorded in the audit log."`
}

func (cmd *messagesErase) filter() client.ErasureFilter {
	f := filters.To[client.ErasureFilter](cmd.Common)
	f.Status = cmd.statuses()
	return f
}

// Validate rejects invalid combinations of flags. kong calls it after parsing.
func (cmd *messagesErase) Validate() error {
	many := filters.Read(cmd.Common).HasCondition() || cmd.Status != nil
	switch {
	case cmd.ID != nil && *cmd.ID == "":
		return errors.New("the id is empty")
	case many == (cmd.ID != nil):
		return errors.New("give either an id or filter flags such as --text")
	case cmd.Reason == nil && !cmd.DryRun:
		return errors.New("--reason is required, because an erasure can't be undone")
	case cmd.Detach && (cmd.DryRun || !many):
		return errors.New("--detach needs filter flags, and can't be combined with --dry-run")
	}
	return nil
}

func (cmd *messagesErase) Run(ctx context.Context, c *cli.IO, api *client.Client) error {
	if c.Keyboard == nil {
		c.Keyboard = cli.Keyboard(c.Out, c.Err)
	}
	if cmd.Expression != nil && cmd.Text == nil {
		fmt.Fprintln(c.Err, "note: the quarantine may have other requests of the customer. To erase those too, use --text.")
	}
	noteRelated(ctx, c, api, cmd.Key)

	var selection *string // what the operator has confirmed
	if cmd.DryRun || (c.Keyboard != nil && !cmd.Yes && !cmd.JSON) {
		plan, err := cmd.plan(ctx, api)
		if err == nil {
			err = cmd.Show(c, plan, func(w io.Writer) { writeErasureReport(w, plan, "Would erase") })
		}
		if err != nil || cmd.DryRun {
			return err
		}
		if plan.Next != nil {
			fmt.Fprintln(c.Err, "Counting has stopped here. The erasure also covers the other matches that exist now.")
		}
		if !c.Confirm(ctx, "This can't be undone. Erase?") {
			return errors.New("nothing was erased")
		}
		selection = plan.Selection
	}
	if cmd.ID != nil {
		report, err := cmd.eraseOne(ctx, api, client.Erase{Selection: selection})
		if err != nil {
			return err
		}
		if len(report.Messages) == 0 {
			fmt.Fprintln(c.Err, "The message was already erased.")
		}
		return cmd.Show(c, report, func(w io.Writer) { writeErasureReport(w, report, "Erased") })
	}
	erasure, err := client.Read[client.Erasure](api.CreateErasure(ctx, client.NewErasure{
		Filter: cmd.filter(), DiscardUnfinished: &cmd.DiscardUnfinished, Reason: cmd.Reason, Note: cmd.Note,
		Selection: selection,
	}))
	if err != nil {
		return err
	}
	if cmd.Detach {
		return showErasure(c, cmd.PrintFlags, erasure)
	}
	return awaitErasure(ctx, c, &cmd.RemoteFlags, api, erasure.ID)
}

func (cmd *messagesErase) eraseOne(
	ctx context.Context, api *client.Client, request client.Erase,
) (client.ErasureReport, error) {
	if err := checkUnambiguous(ctx, api, *cmd.ID); err != nil {
		return client.ErasureReport{}, err
	}
	request.DiscardUnfinished = &cmd.DiscardUnfinished
	request.Reason = cmd.Reason
	request.Note = cmd.Note
	return withMessage[client.ErasureReport](ctx, api, *cmd.ID, func(number string) (*http.Response, error) {
		return api.EraseMessage(ctx, number, request)
	})
}

// checkUnambiguous refuses a name that is the number of one message and the provider's ID of another. Other commands
// prefer the number, but a wrong guess here would erase the wrong message.
func checkUnambiguous(ctx context.Context, api *client.Client, name string) error {
	reference, number := messageReference(name)
	if number == 0 {
		return nil
	}
	sameID, err := client.Read[client.MessageList](api.ListMessages(ctx, &client.ListMessagesParams{MessageID: &name}))
	other := slices.IndexFunc(sameID.Items, func(m client.Message) bool { return m.ID != inbox.FormatMessage(number) })
	if err != nil || other < 0 {
		return err
	}
	_, err = client.Read[client.MessageHead](api.GetMessageHead(ctx, reference))
	if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Status == http.StatusNotFound {
		return nil
	}
	_, otherNumber := messageReference(sameID.Items[other].ID)
	return cmp.Or(err, error(cli.UsageError{Err: fmt.Errorf("%s is the number of one message and the provider's ID of "+
		"another; write %s or %s",
		cli.Untrusted(name), webhookid.Format("", number), webhookid.Format("", otherNumber))}))
}

// maxSelectionSize is the size in bytes at which counting for a confirmation stops. A request has at most 1 MiB.
const maxSelectionSize = 512 << 10

// plan returns the result of a dry run, with its pages combined. It has Next if counting has stopped early.
func (cmd *messagesErase) plan(ctx context.Context, api *client.Client) (client.ErasureReport, error) {
	if cmd.ID != nil {
		return cmd.eraseOne(ctx, api, client.Erase{DryRun: new(true)})
	}
	all := client.ErasureReport{Messages: []client.ErasureItem{}, Quarantined: []string{}, Searched: &client.Searched{}}
	request := client.NewErasure{Filter: cmd.filter(), DiscardUnfinished: &cmd.DiscardUnfinished, DryRun: new(true)}
	seenMessages := make(map[string]bool)
	seenRequests := make(map[string]bool)
	var selection strings.Builder
	for {
		page, err := client.Read[client.ErasureReport](api.CreateErasure(ctx, request))
		if err != nil {
			return all, err
		}
		for _, m := range page.Messages {
			if !seenMessages[m.ID] {
				all.Messages = append(all.Messages, m)
				seenMessages[m.ID] = true
			}
		}
		for _, id := range page.Quarantined {
			if !seenRequests[id] {
				all.Quarantined = append(all.Quarantined, id)
				seenRequests[id] = true
			}
		}
		all.PartialMessages = append(all.PartialMessages, page.PartialMessages...)
		all.PartialRequests = append(all.PartialRequests, page.PartialRequests...)
		all.LeftRequests = append(all.LeftRequests, page.LeftRequests...)
		addSearched(all.Searched, page.Searched)
		selection.WriteString("," + *page.Selection)
		all.Selection = new(selection.String()[1:])

		request.Cursor = page.Next
		all.Next = page.Next
		if page.Next == nil || (!cmd.DryRun && selection.Len() > maxSelectionSize) {
			break
		}
	}

	// One page can spare what another erases, as the copy of a match or because it has a match's id.
	isCovered := func(id string) bool { return seenMessages[id] || seenRequests[id] }
	all.PartialMessages = slices.DeleteFunc(all.PartialMessages, isCovered)
	all.PartialRequests = slices.DeleteFunc(all.PartialRequests, isCovered)
	all.LeftRequests = slices.DeleteFunc(all.LeftRequests, isCovered)
	return all, nil
}

// shownNumbers is how many message numbers a line of a report lists. --json has all of them.
const shownNumbers = 10

func someNumbers(numbers []string) string {
	if len(numbers) > shownNumbers {
		return strings.Join(numbers[:shownNumbers], " ") + " …"
	}
	return strings.Join(numbers, " ")
}

// writeErasureReport groups the erased messages by source and type, and the left ones by the reason.
func writeErasureReport(w io.Writer, r client.ErasureReport, verb string) {
	groups := make(map[string][]string)
	left := make(map[string][]string)
	erased, discarded := 0, 0
	for _, m := range r.Messages {
		if m.Left != nil {
			left[*m.Left] = append(left[*m.Left], m.ID)
			continue
		}
		group := m.Source + "\t" + cli.Untrusted(m.MessageType).String()
		groups[group] = append(groups[group], m.ID)
		erased++
		discarded += m.Unfinished
	}
	if erased > 0 {
		fmt.Fprintln(w, "SOURCE\tTYPE\tMESSAGES\tNUMBERS")
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		fmt.Fprintf(w, "%s\t%d\t%s\n", group, len(groups[group]), someNumbers(groups[group]))
	}
	fmt.Fprintf(w, "%s %s, %s and %s.\n", verb, english.Plural(erased, "message", "messages"),
		english.Plural(len(r.Quarantined), "quarantined request", "quarantined requests"),
		english.Plural(discarded, "unfinished delivery", "unfinished deliveries"))
	for _, why := range slices.Sorted(maps.Keys(left)) {
		fmt.Fprintf(w, "Would leave %s (%s). %s\n", english.Plural(len(left[why]), "message", "messages"),
			someNumbers(left[why]), cli.Untrusted(why))
	}
	writeLeftRequests(w, "Would leave", r.LeftRequests)
	writePartial(w, "Would leave", len(r.PartialMessages)+len(r.PartialRequests), r.PartialMessages, r.PartialRequests)
	if s := r.Searched; s != nil {
		fmt.Fprintf(w, "Searched %d messages and quarantined requests.\n", s.Messages)
		if s.Failure != nil {
			fmt.Fprintf(w, "The expression failed on %d of them, which are not selected. First error: %s\n", s.Failed,
				cli.Untrusted(*s.Failure))
		}
		writeUnsearched(w, s.Unsearched, s.UnsearchedDetail)
	}
}
