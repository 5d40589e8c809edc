// Package affected tells an operator what a change of a source or handler does to stored messages and unfinished
// deliveries. Its functions return warnings, and none if nothing is affected. A change is never refused for them.
package affected

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
	"github.com/inboxd/inboxd/providers"
)

// BySource returns the warnings for a changed source. signs says whether handlers with as_provider use its secrets.
func BySource(
	ctx context.Context, conn pg.Conn, within *inbox.Reach, before, after *inbox.Source, signs bool,
) []string {
	var (
		isGone       = func(s inbox.Secret) bool { return !slices.Contains(after.Secrets, s) }
		newSecret    = signs && slices.ContainsFunc(before.Secrets, isGone)
		newScheme    = before.Provider != after.Provider || before.Variant != after.Variant
		mayChangeKey = newScheme || before.TenantKey != after.TenantKey || orderingKey(before) != orderingKey(after)
		warnings     = byRetention(ctx, conn, before, after)
	)
	if !newSecret && !mayChangeKey {
		return warnings
	}
	backlogs, err := backlogsOfSource(ctx, conn, within, after.ID)
	if err != nil {
		return append(warnings, notCounted(err))
	}
	for _, b := range backlogs {
		if b.AsProvider && newSecret && !b.Subscribed {
			warnings = append(warnings, b.String()+" It no longer has that source, so it never gets a new password or "+
				"token. A signature is made with the source's current secret. To end those deliveries, discard them.")
		} else if b.AsProvider && newSecret {
			warnings = append(warnings, b.String()+" They are now signed with the source's current secret, so the "+
				"app refuses them until it has that too. Then "+
				audience.Choose(ctx, "retry them.", "run: inboxd replay --failed --handler "+b.Handler))
		}
		if b.AsProvider && newScheme {
			warnings = append(warnings, b.String()+" They were received with the former provider or variant, but "+
				"are now sent by the new one's rules. If the app refuses them, change back until they have finished.")
		}
		if b.Ordered && mayChangeKey {
			warnings = append(warnings, b.String()+" They keep their ordering keys, so new messages with other keys "+
				"can overtake them. To keep the order, change back until they have finished.")
		}
	}
	return warnings
}

// orderingKey returns the key with which a source's settings replace that of its sheet.
func orderingKey(s *inbox.Source) string {
	var settings struct {
		OrderingKey any `json:"ordering_key"`
	}
	_ = json.Unmarshal(s.Settings, &settings) // they were validated
	return fmt.Sprint(settings.OrderingKey)
}

func byRetention(ctx context.Context, conn pg.Conn, before, after *inbox.Source) []string {
	was, is := before.Retention, after.Retention
	if is.MessageDays == 0 || (was.MessageDays != 0 && was.MessageDays <= is.MessageDays) {
		return nil
	}
	n, err := countExpired(ctx, conn, after.ID, is.MessageDays)
	if err != nil {
		return []string{notCounted(err)}
	}
	if n == 0 {
		return nil
	}
	advice := audience.Choose(ctx, fmt.Sprintf(`, set "Message retention" to %s.`, daysOrForever(was.MessageDays)),
		fmt.Sprintf(": inboxd sources change %s --message-days %d --outcome-days %d --key-days %d", after.Name,
			was.MessageDays, was.OutcomeDays, was.KeyDays))
	return []string{fmt.Sprintf("The source has %s beyond the new retention. Unless a delivery is unfinished, "+
		"they are deleted within an hour, and can't be replayed. Quarantined different bodies of that age are deleted "+
		"within a minute. To keep them%s", count(n, "message", "messages"), advice)}
}

// daysOrForever returns a retention as the console shows it.
func daysOrForever(days int) string {
	switch days {
	case 0:
		return "forever"
	case 1:
		return "1 day"
	}
	return fmt.Sprintf("%d days", days)
}

// ByDeletedSource returns the warnings for a source that is about to be deleted.
func ByDeletedSource(ctx context.Context, conn pg.Conn, within *inbox.Reach, source int64) (warnings []string) {
	backlogs, err := backlogsOfSource(ctx, conn, within, source)
	if err != nil {
		return []string{notCounted(err)}
	}
	for _, b := range backlogs {
		if b.AsProvider {
			warnings = append(warnings, b.String()+" The deleted source keeps its secret until they have finished. "+
				stillSigned)
		}
	}
	return warnings
}

const stillSigned = "They are signed as long as the handler's URL stays the same, but later replays aren't. " +
	"If the provider sends a password or token instead, they get neither a new one nor the value of a reference."

// ByHandler returns the warnings for a changed handler.
func ByHandler(
	ctx context.Context, conn pg.Conn, catalog *providers.Catalog, before, after *inbox.Handler,
) (warnings []string) {
	var (
		moved      = !bytes.Equal(before.Destination(), after.Destination())
		newSources = !slices.Equal(before.Sources, after.Sources)
		effects    = effectsOnAll(before, after)
	)
	if !newSources && !(moved && after.AsProvider) && len(effects) == 0 && before.Ordering == after.Ordering {
		return nil
	}
	backlogs, err := backlogsOfHandler(ctx, conn, after.ID)
	if err != nil {
		return []string{notCounted(err)}
	}
	all := backlog{Handler: after.Name}
	for _, b := range backlogs {
		all.N += b.N
		isFormer := b.Deleted || !after.SubscribesTo(b.Source)
		isLost := isFormer && !b.Deleted && before.SubscribesTo(b.Source)
		switch {
		case isFormer && after.AsProvider && moved:
			warnings = append(warnings, b.String()+" The handler no longer has that source, so they are signed only "+
				"for the URL that it had then. If the app refuses them, use that URL until they have finished.")
		case isLost && before.AsProvider && after.AsProvider:
			warnings = append(warnings, b.String()+" They are still sent. "+stillSigned)
		case isLost:
			warnings = append(warnings, b.String()+" They are still sent.")
		}
	}
	if slices.ContainsFunc(backlogs, func(b backlog) bool { return b.changesOrder(catalog, before, after) }) {
		effects = append(effects, "The ordering applies only to new messages, which can overtake them.")
	}
	if all.N > 0 {
		for _, effect := range effects {
			warnings = append(warnings, all.String()+" "+effect)
		}
	}
	return warnings
}

// effectsOnAll returns what a change means for all of a handler's unfinished deliveries, where that may be a surprise.
func effectsOnAll(before, after *inbox.Handler) (effects []string) {
	isGone := func(glob string) bool { return !slices.Contains(after.MessageTypes, glob) }
	fewerTypes := slices.ContainsFunc(before.MessageTypes, isGone) && isGone("*")
	if fewerTypes || (after.Expression != "" && after.Expression != before.Expression) {
		effects = append(effects, "They are still sent, because types and expressions select only new messages.")
	}
	beginsToPass := after.PassRejected && !before.PassRejected
	beginsToSkip := after.WhenParked == inbox.WhenParkedSkip && before.WhenParked != inbox.WhenParkedSkip
	if before.HasOrder() && (beginsToPass || beginsToSkip) {
		effects = append(effects, "The order is no longer strict, so they can pass one that is rejected or parked.")
	}
	if after.MaxAge != 0 && (before.MaxAge == 0 || after.MaxAge < before.MaxAge) {
		effects = append(effects, "Those that are older than the new maximum age are parked at their next failure.")
	}
	if after.MaxRetryCount != before.MaxRetryCount {
		effects = append(effects, "They keep the number of retries with which they were created.")
	}
	return effects
}

func notCounted(err error) string {
	return "The messages and deliveries that this change affects could not be counted: " + err.Error()
}
