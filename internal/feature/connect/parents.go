package connect

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/providers"
)

// A variant that adds a parent key corrects no id or type, and a change to it lets new messages overtake a backlog.
// So a stored source gets a note about it instead of a warning, and only while the change is safe.

// newestWithoutParents follows the variants that replace v, and stops before one that adds a parent key.
func newestWithoutParents(p *providers.Provider, v providers.Variant) providers.Variant {
	for v.ReplacedBy != "" {
		next, _ := p.Variant(v.ReplacedBy)
		if next.ParentKey != v.ParentKey {
			break
		}
		v = next
	}
	return v
}

// isUnsettled is true while new keys would do harm. They could overtake unfinished deliveries, and the replay for a
// broken order wouldn't find the messages that have them. The leader may not have found the latest break yet.
const isUnsettled = `
SELECT EXISTS (SELECT FROM unnest(@handlers::bigint[]) AS h (id)
               CROSS JOIN LATERAL (SELECT FROM ` + pg.UnfinishedOfH + ` AS d WHERE source_id = @source LIMIT 1) AS d)
    OR EXISTS (SELECT FROM order_break WHERE source_id = @source AND handler_id = ANY (@handlers))
    OR EXISTS (SELECT FROM outcome AS o
               WHERE finished_at > (SELECT swept_to FROM order_sweep) AND source_id = @source
                 AND handler_id + 0 = ANY (@handlers) AND ` + pg.MayBeOutOfTurn + `)`

// SuggestParents returns the notes about the ordering and parent keys of enabled sources. It names only handlers that
// the caller may change, but handlers must also have the others.
func (s *Safeguards) SuggestParents(
	ctx context.Context, catalog *providers.Catalog, sources []*inbox.Source, handlers []*inbox.Handler,
	mayChange func(*inbox.Handler) bool,
) (notes []inbox.Finding, _ error) {
	noted := map[int64]bool{} // a handler may have several sources
	for _, source := range sources {
		ordered := slices.DeleteFunc(slices.Clone(handlers), func(h *inbox.Handler) bool { return !keepsOrder(h, source) })
		if !source.Enabled || len(ordered) == 0 {
			continue
		}
		notes = append(notes, missingSecretNotes(catalog, source)...)
		if catalog.OwnKey(source) != nil {
			for _, h := range ordered {
				if passesSlowly(h) && mayChange(h) && !noted[h.ID] {
					notes = append(notes, passAfterNote(h, source))
					noted[h.ID] = true
				}
			}
		}
		wouldWait := func(h *inbox.Handler) bool { return !h.PassRejected || (passesSlowly(h) && !mayChange(h)) }
		flags := flagsForParents(catalog, source, handlers)
		if flags == "" || slices.ContainsFunc(ordered, wouldWait) {
			continue
		}
		var unsettled bool
		ids := pg.Column(ordered, func(h **inbox.Handler) int64 { return (*h).ID })
		args := pgx.StrictNamedArgs{"source": source.ID, "handlers": ids}
		if err := s.Pool.QueryRow(ctx, isUnsettled, pg.Planned, args).Scan(&unsettled); err != nil {
			return nil, fmt.Errorf("look for unfinished deliveries of %s: %w", source.Name, pg.MapError(err))
		}
		if !unsettled {
			notes = append(notes, parentsNote(source.Name, flags, ordered))
		}
	}
	return notes, nil
}

// missingSecretNotes has a note if the source can't read its ordering key. A reference may stand for the needed secret.
func missingSecretNotes(catalog *providers.Catalog, source *inbox.Source) []inbox.Finding {
	needs := catalog.Setup(source).OrderNeeds
	if needs == "" || len(source.Secrets) == 0 || slices.ContainsFunc(source.Secrets, inbox.Secret.Reference) {
		return nil
	}
	return []inbox.Finding{{
		Severity: inbox.SeverityNote, Kind: "no_ordering", Source: source.Name,
		Problem:  "The source " + source.Name + " lacks the secret " + needs + ", so its events aren't ordered.",
		Effect:   "After an outage, an old event can overwrite a newer state. Enter the secret as " + needs + "=KEY.",
		Commands: []string{"inboxd sources secrets add " + source.Name + " --secret-file -"},
	}}
}

func parentsNote(source, flags string, ordered []*inbox.Handler) inbox.Finding {
	var commands []string
	for _, h := range ordered {
		if passesSlowly(h) {
			commands = append(commands, passSooner(h))
		}
	}
	return inbox.Finding{
		Severity: inbox.SeverityNote, Kind: "no_parent_key", Source: source,
		Problem: "The source " + source + " doesn't order events together with those of their parent.",
		Effect: "After an outage, a refund can reach the app before its payment, for example. The newer variant " +
			"prevents that, and keeps all ids and types. Handlers and queues then get the parent's ordering key. " +
			"Change it only while this note is shown, because new events could overtake unfinished ones.",
		Commands: append(commands, "inboxd sources change "+source+" "+flags),
	}
}

// flagsForParents returns the flags that give a source the variant with a parent key. It returns "" if there is no
// such variant, if the source must first change to a corrected one, if it has an ordering key of its own, or if one of
// the handlers would get another body.
func flagsForParents(catalog *providers.Catalog, source *inbox.Source, handlers []*inbox.Handler) string {
	p, ok := catalog.Provider(source.Provider)
	if !ok {
		return ""
	}
	v, _ := p.Variant(cmp.Or(source.Variant, p.Unnamed))
	if v.ReplacedBy == "" || newestWithoutParents(p, v).Name != v.Name {
		return ""
	}
	next, _ := p.Variant(newest(p, v.Name))
	after := *source
	after.Variant = next.Name
	if catalog.OwnKey(&after) == nil || changesBody(catalog, source, next.Name, handlers) {
		return ""
	}
	// A lookup finds a message by its ordering key. A child loses that, so the variant suggests a lookup key for it.
	return variantFlags(source.LookupKeys, v, next)
}
