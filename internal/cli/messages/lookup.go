package messages

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// LookupCommand is `inboxd lookup`.
type LookupCommand struct {
	cli.RemoteFlags
	cli.PageFlags
	Keys []string `arg:"" name:"key" help:"Value to search for: that of a source's lookup key, such as an order number; a business key or an ordering key; the ID that the provider gave a message; or its webhook-id. Several values give one timeline."`
}

// maxKeys is the limit of GET /lookup: key, and 20 times other_key.
const maxKeys = 21

// Validate rejects too many keys. kong calls it after parsing.
func (cmd *LookupCommand) Validate() error {
	if len(cmd.Keys) > maxKeys {
		return fmt.Errorf("give at most %d keys, not %d", maxKeys, len(cmd.Keys))
	}
	return nil
}

// lookupResult is the JSON output of a lookup.
type lookupResult struct {
	cli.List[client.Found]
	Related     []client.Found `json:"related,omitempty"`
	MoreRelated bool           `json:"more_related,omitempty"`
}

// addRelated adds the related messages of a page, except those that an earlier page had.
func (r *lookupResult) addRelated(page client.FoundList) {
	r.Related = append(r.Related, page.Related...)
	slices.SortFunc(r.Related, newestFirst)
	r.Related = slices.CompactFunc(r.Related, func(a, b client.Found) bool { return a.Message.ID == b.Message.ID })
	r.MoreRelated = r.MoreRelated || page.MoreRelated
}

func newestFirst(a, b client.Found) int {
	_, x := messageReference(a.Message.ID)
	_, y := messageReference(b.Message.ID)
	return cmp.Compare(y, x)
}

func lookupParams(keys []string) *client.LookUpParams {
	params := &client.LookUpParams{Key: keys[0]}
	if others := keys[1:]; len(others) > 0 {
		params.OtherKey = &others
	}
	return params
}

// Run prints the messages that have one of the keys, and the related ones.
func (cmd *LookupCommand) Run(ctx context.Context, c *cli.IO, api *client.Client) (err error) {
	params := lookupParams(cmd.Keys)
	var (
		latest client.FoundList
		found  lookupResult
	)
	found.List, err = cli.Collect(c, cmd.PageFlags, func(cursor *string, limit int) ([]client.Found, *string, error) {
		params.Cursor = cursor
		params.Limit = &limit
		latest, err = client.Read[client.FoundList](api.LookUp(ctx, params))
		found.addRelated(latest)
		return latest.Items, latest.Next, err
	})
	if err != nil {
		return err
	}
	for _, source := range latest.Indexing {
		c.Warn(fmt.Sprintf("the stored messages of %s are still being indexed, so older ones may be missing", source))
	}
	unknown, err := cmd.unknownKeys(ctx, api, found.Items)
	if err != nil {
		return err
	}

	all := slices.Concat(found.Items, found.Related)
	timeline := slices.SortedFunc(slices.Values(all), newestFirst)
	return cmd.Show(c, found, func(w io.Writer) {
		if len(timeline) > 0 {
			lookupTimeline(w, cli.StatusesFor(c.Out), timeline)
		}
		for _, key := range unknown {
			fmt.Fprintf(w, "No message has %s as a key or as the provider's ID.\n", cli.Untrusted(key))
		}
		fmt.Fprintln(w)
		if latest.Next != nil {
			fmt.Fprintln(w, "These are the newest matches. Add --all for the older ones.")
		}
		if found.MoreRelated {
			fmt.Fprintln(w, "These are the newest related messages. Add their ordering key and --all for the older ones.")
		}
		if len(found.Related) > 0 {
			fmt.Fprintln(w, "Related messages only share a match's ordering key. An action with --key leaves them out.")
		}
		writeRetryHint(w, timeline)
		writeOtherKeys(w, all)
		for _, key := range cmd.Keys {
			writeNumbered(ctx, w, api, key, all)
		}
		text := slices.Concat(unknown, cmd.Keys)[0]
		fmt.Fprintln(w, "To search bodies and headers: inboxd messages list", shell.Flag("--text", text))
		if len(found.Items) == 0 {
			fmt.Fprintln(w, "To make a field a key: inboxd sources change SOURCE --lookup-key '{json:PATH}'")
		}
	})
}

// noteRelated says if a lookup of an action's keys shows more than the action covers. An error only costs the note.
func noteRelated(ctx context.Context, c *cli.IO, api *client.Client, keys []string) {
	if len(keys) == 0 {
		return
	}
	params := lookupParams(keys)
	params.Limit = new(cli.MaxPage)
	page, err := client.Read[client.FoundList](api.LookUp(ctx, params))
	if err != nil || len(page.Related) == 0 {
		return
	}

	var numbers []string
	for _, f := range slices.Backward(page.Related) {
		numbers = append(numbers, f.Message.ID)
	}
	fmt.Fprintln(c.Err, "note: --key leaves out the related messages that inboxd lookup shows. To include them, "+
		"run the command a second time, and replace it with --messages", strings.Join(numbers, ","))
	if page.MoreRelated {
		fmt.Fprintln(c.Err, "Those are only the newest related messages.")
	}
}

// unknownKeys returns the keys that no message has. The timeline can't tell, because it shows one match per message.
func (cmd *LookupCommand) unknownKeys(ctx context.Context, api *client.Client, all []client.Found) ([]string, error) {
	if len(all) == 0 {
		return cmd.Keys, nil
	}
	if len(cmd.Keys) == 1 || cmd.JSON {
		return nil, nil
	}

	var unknown []string
	for _, key := range cmd.Keys {
		page, err := client.Read[client.FoundList](api.LookUp(ctx, &client.LookUpParams{Key: key, Limit: new(1)}))
		if err != nil {
			return nil, err
		}
		if len(page.Items) == 0 && page.Next == nil {
			unknown = append(unknown, key)
		}
	}
	return unknown, nil
}

// lookupTimeline prints messages from oldest to newest, with a row for each delivery.
func lookupTimeline(w io.Writer, name cli.StatusNamer, found []client.Found) {
	fmt.Fprintln(w, "RECEIVED\tSOURCE\tTYPE\tMESSAGE\tMATCH\tHANDLER\tSTATUS\tLAST ERROR")
	for _, f := range slices.Backward(found) {
		m := f.Message
		columns := fmt.Sprintf("%s\t%s\t%s\t%s\t%s", cli.Stamp(m.ReceivedAt), m.Source, cli.Untrusted(m.MessageType),
			m.ID, matchText(m.Match))
		if len(f.Deliveries) == 0 {
			fmt.Fprintf(w, "%s\t-\t%s\t-\n", columns, name(string(m.Status)))
		}
		for _, d := range f.Deliveries {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", columns, d.Handler, name(string(d.Status)), cli.OrDash(d.LastError))
			columns = "\t\t\t\t"
		}
	}
}

// writeRetryHint prints the commands for the newest message with a delivery that has failed.
func writeRetryHint(w io.Writer, found []client.Found) {
	for _, f := range found {
		if m := f.Message; m.Status == client.StatusMANUALREQUIRED || m.Status == client.StatusFAILED {
			fmt.Fprintf(w, "Message %[1]s has a failed delivery. To see why: inboxd messages timeline %[1]s. "+
				"To retry it: inboxd replay --failed %[1]s\n", m.ID)
			return
		}
	}
}

// matchWords names the places of a match whose names in the API aren't words.
var matchWords = map[string]string{
	"lookup_key": "lookup key", "biz_key": "business key", "ordering_key": "ordering key", "message_id": "provider's ID",
	"webhook_id": "webhook-id", "related": "related by ordering key",
}

// matchText says why a message was found. m is nil if no part of it has matched by itself.
func matchText(m *client.Match) string {
	switch {
	case m == nil:
		return "-"
	case m.Key != nil:
		return cli.Untrusted(*m.Key + " = " + m.Text).String()
	case matchWords[m.In] != "":
		return cli.Untrusted(matchWords[m.In] + " = " + m.Text).String()
	}
	text := "«" + m.Text + "»"
	if m.Before != nil {
		text = *m.Before + text
	}
	if m.After != nil {
		text += *m.After
	}
	// Quoting would make JSON unreadable. The table escapes all control characters but these.
	return strings.NewReplacer("\t", " ", "\n", " ").Replace(m.In + ": " + text)
}

// searchTable prints the result of a search. That of a text search shows what has matched.
func searchTable(w io.Writer, name cli.StatusNamer, messages []client.Message) {
	if len(messages) == 0 || messages[0].Match == nil {
		messageTable(w, name, messages)
		return
	}
	var table strings.Builder
	messageTable(&table, name, messages)
	rows := strings.Split(table.String(), "\n")
	fmt.Fprintf(w, "%s\tMATCH\n", rows[0])
	for i, m := range messages {
		fmt.Fprintf(w, "%s\t%s\n", rows[i+1], matchText(m.Match))
	}
}

// maxOtherKeys limits the values that a lookup suggests.
const maxOtherKeys = 8

// writeOtherKeys prints the other keys of the messages. They lead to sources that don't know the first value, as a
// carrier knows only the tracking number.
func writeOtherKeys(w io.Writer, found []client.Found) {
	var others []string
	for _, f := range found {
		for _, key := range f.OtherKeys {
			if text := cli.Untrusted(key).String(); !slices.Contains(others, text) {
				others = append(others, text)
			}
		}
	}
	if len(others) > maxOtherKeys {
		others = append(others[:maxOtherKeys], "…")
	}
	if len(others) > 0 {
		fmt.Fprintln(w, "Other keys of these messages:", strings.Join(others, ", "))
		fmt.Fprintln(w, "Add them to this command to see their messages in the same timeline.")
	}
}

// writeNumbered mentions the message that has the key as its number. It stays out of the timeline, because
// message 123 is rarely about order 123.
func writeNumbered(ctx context.Context, w io.Writer, api *client.Client, key string, found []client.Found) {
	reference, number := messageReference(key)
	if number == 0 {
		return
	}
	head, err := client.Read[client.MessageHead](api.GetMessageHead(ctx, reference))
	m := head.Message
	if err != nil || slices.ContainsFunc(found, func(f client.Found) bool { return f.Message.ID == m.ID }) {
		return // usually there is no such message, and the lookup itself has succeeded
	}
	fmt.Fprintf(w, "If you meant inboxd's own message number %s (source %s, type %s): inboxd messages timeline %s\n",
		m.ID, m.Source, cli.OrDash(&m.MessageType), m.ID)
}
