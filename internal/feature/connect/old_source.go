package connect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/providers"
)

// openURL is the difference of a source that anybody can feed.
var openURL = difference{
	setting: "path_token", flags: []string{"--new-path-token"}, serious: true,
	cost:     "Anybody can send it events, which your handlers then trust.",
	onlyWhen: []string{"you can enter the new URL at the provider at once, because the old one gets 404"},
}

func isOld(source *inbox.Source) bool {
	return !source.SafeDefaults && source.Enabled && source.TakesRequests()
}

// isOpen reports whether a source is from before 0.5.0, and anybody can send it events.
func isOpen(catalog *providers.Catalog, source *inbox.Source) bool {
	return isOld(source) && defaults.NeedsPathToken(catalog, source)
}

// OpenSource returns the finding about a source for which isOpen is true, unless that was accepted. It leaves out the
// other differences, so that its command and its acceptance are only about the URL.
func OpenSource(catalog *providers.Catalog, source *inbox.Source, accepted Acceptances) []Missing {
	old := oldObject{inbox.KindSource, source.Name, Subject{Source: source.ID}}
	if !isOpen(catalog, source) || accepted.has(openURL.key(), old.subject) {
		return nil
	}

	m := old.missing()
	m.keys = []string{openURL.key()}
	m.Severity = inbox.SeverityWarning
	m.Problem = "Anybody can send events to the source " + source.Name + ", because its URL isn't secret."
	m.Effect = "Its provider's requests don't prove that they come from your account. Run the command only when " +
		openURL.onlyWhen[0] + ". Events that the provider doesn't retry are lost in between. " + changeTheFile
	m.Commands = []string{old.change(openURL.flags)}
	return []Missing{m}
}

// OldSource returns the finding about a source from before 0.5.0, if it lacks some of today's defaults. It returns none
// while OpenSource has one. handlers must also have those that the caller can't see, because a change affects them too.
func (s *Safeguards) OldSource(
	ctx context.Context, catalog *providers.Catalog, source *inbox.Source, handlers []*inbox.Handler,
	accepted Acceptances,
) ([]Missing, error) {
	if !isOld(source) || OpenSource(catalog, source, accepted) != nil {
		return nil, nil
	}
	stored := storedSource{catalog: catalog, Source: source, handlers: handlers}
	stored.ordered = slices.DeleteFunc(slices.Clone(handlers), func(h *inbox.Handler) bool {
		return !keepsOrder(catalog, h, source)
	})
	if len(stored.differences()) == 0 {
		return nil, nil
	}

	var err error
	if stored.unsettled, err = s.isUnsettled(ctx, source, stored.ordered); err != nil {
		return nil, err
	}
	old := oldObject{inbox.KindSource, source.Name, Subject{Source: source.ID}}
	return []Missing{old.finding(stored.differences(), accepted)}, nil
}

// findUnsettled is true while new keys would do harm. They could overtake unfinished deliveries, and the replay for a
// broken order wouldn't find the messages that have them. The leader may not have found the latest break yet.
const findUnsettled = `
SELECT EXISTS (SELECT FROM unnest(@handlers::bigint[]) AS h (id)
               CROSS JOIN LATERAL (SELECT FROM ` + pg.UnfinishedOfH + ` AS d WHERE source_id = @source LIMIT 1) AS d)
    OR EXISTS (SELECT FROM order_break WHERE source_id = @source AND handler_id = ANY (@handlers))
    OR EXISTS (SELECT FROM outcome AS o
               WHERE finished_at > (SELECT swept_to FROM order_sweep) AND source_id = @source
                 AND handler_id + 0 = ANY (@handlers) AND ` + pg.MayBeOutOfTurn + `)`

func (s *Safeguards) isUnsettled(
	ctx context.Context, source *inbox.Source, ordered []*inbox.Handler,
) (unsettled bool, _ error) {
	if len(ordered) == 0 {
		return false, nil
	}
	ids := pg.Column(ordered, func(h **inbox.Handler) int64 { return (*h).ID })
	args := pgx.StrictNamedArgs{"source": source.ID, "handlers": ids}
	if err := s.Pool.QueryRow(ctx, findUnsettled, pg.Planned, args).Scan(&unsettled); err != nil {
		return false, fmt.Errorf("look for unfinished deliveries of %s: %w", source.Name, pg.MapError(err))
	}
	return unsettled, nil
}

// storedSource has the facts that decide which changes of a source are safe.
type storedSource struct {
	*inbox.Source
	catalog           *providers.Catalog
	handlers, ordered []*inbox.Handler // all handlers, and those that keep this source's order
	unsettled         bool
}

func (s *storedSource) differences() (found []difference) {
	p, ok := s.catalog.Provider(s.Provider)
	if !ok {
		return nil // the ordinary findings report that
	}
	if isOpen(s.catalog, s.Source) {
		found = append(found, openURL)
	}
	return slices.Concat(found, s.variant(p), s.ofSheet(), s.secretForOrder())
}

// forNewKeys returns the condition for a change of ordering keys, unless it holds.
func (s *storedSource) forNewKeys() []string {
	if !s.unsettled {
		return nil
	}
	return []string{"its ordered handlers have no unfinished deliveries and no broken order, because new events " +
		"could overtake those"}
}

func (s *storedSource) variant(p *providers.Provider) []difference {
	v, _ := p.Variant(cmp.Or(s.Variant, p.Unnamed))
	if v.ReplacedBy == "" {
		return nil
	}
	next := v
	for next.ReplacedBy != "" {
		next, _ = p.Variant(next.ReplacedBy)
	}
	after := *s.Source
	after.Variant = next.Name
	addsParents := next.ParentKey != v.ParentKey && s.catalog.OwnKey(&after) != nil

	d := difference{
		setting: "variant", flags: []string{"--variant " + next.Name}, onlyWhen: s.forNewKeys(),
		cost: "Its variant may give events a wrong id, type or key.",
	}
	if addsParents {
		d.cost = "A refund can reach the app before its payment, for example. With the newer variant, handlers and " +
			"queues get the payment's ordering key for both."
	}
	if addsParents && slices.ContainsFunc(s.ordered, func(h *inbox.Handler) bool { return !h.PassRejected }) {
		d.onlyWhen = append(d.onlyWhen, "no handler has strict order, because a rejected refund would block its payment")
	}
	if next.MessageID != v.MessageID {
		d.onlyWhen = append(d.onlyWhen, "the provider will resend no earlier event, because that would get a new id "+
			"and be delivered again")
	}
	if next.MessageType != v.MessageType {
		d.onlyWhen = append(d.onlyWhen, "each handler subscribes to the new types")
	}
	if changesBody(s.catalog, s.Source, next.Name, s.handlers) {
		d.onlyWhen = append(d.onlyWhen, "each handler expects the new bodies, because the variant splits requests "+
			"differently")
	}

	// Only a parent key is known to be all that a variant adds.
	isOnlyParents := addsParents && v.ReplacedBy == next.Name && next.Duplicate == v.Duplicate
	if !isOnlyParents {
		d.onlyWhen = append(d.onlyWhen, "you have read the provider's notes on its present variant")
		d.readFirst = "inboxd providers show " + p.Name + " " + shell.Flag("--variant", v.Name)
	}
	return []difference{d}
}

// settingTexts has the cost and the condition for each default in a source's settings.
var settingTexts = map[string]struct{ cost, onlyWhen string }{
	"duplicate": {
		"During an upgrade of the API version, only the first of an event's two versions is delivered.",
		"each app can take an event once in each version",
	},
	"keep_query": {
		"The app doesn't get the key that it has added to the URL's query.",
		"inboxd may store that key, and the provider will resend no earlier request",
	},
}

func (s *storedSource) ofSheet() (found []difference) {
	sheet := defaults.OfSheet(s.catalog, s.Source)
	if s.TenantKey == "" && sheet.TenantKey != "" {
		found = append(found, difference{
			setting: "tenant_key", flags: []string{shell.Flag("--tenant-key", sheet.TenantKey)}, onlyWhen: s.forNewKeys(),
			cost: "If several accounts share the source, their equal ids share an ordering key.",
		})
	}
	for _, name := range slices.Sorted(maps.Keys(sheet.Settings)) {
		if members(s.Settings)[name] != nil {
			continue
		}
		settings := with(s.Settings, name, sheet.Settings[name])
		found = append(found, difference{
			setting: name, inSheet: true, flags: []string{shell.Flag("--settings", string(settings))},
			cost: settingTexts[name].cost, onlyWhen: []string{settingTexts[name].onlyWhen},
		})
	}
	return found
}

// secretForOrder has a difference if the source can't read its ordering key. A reference may stand for that secret.
func (s *storedSource) secretForOrder() []difference {
	needs := s.catalog.Setup(s.Source).OrderNeeds
	if needs == "" || len(s.Secrets) == 0 || slices.ContainsFunc(s.Secrets, inbox.Secret.Reference) {
		return nil
	}
	return []difference{{
		setting: needs, command: inbox.AddSecretCommand(s.Name),
		cost:     "Its events aren't ordered without the secret " + needs + ".",
		onlyWhen: []string{"you can enter it as " + needs + "=KEY"},
	}}
}
