package doctor

import (
	"context"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Exposures returns the findings about privileges of other roles on inboxd's tables and on outboxes.
func Exposures(ctx context.Context, store Store) []inbox.Finding {
	e := &examination{}
	e.exposures(ctx, store)
	return e.found
}

func (e *examination) exposures(ctx context.Context, store Store) {
	list, err := store.Exposures(ctx)
	if err != nil {
		e.checkFailed("the privileges on tables", err)
	}
	const ofService = "With an outbox, these roles may be able to read events, and to write events that handlers trust. " +
		"With inbox_seen, they can make a receiver skip deliveries. Run the command as the owner of the tables."
	for _, x := range list {
		api := ""
		if slices.Contains(strings.Split(x.Roles, ", "), "anon") {
			api = " On Supabase, the role anon applies to anyone who has the public API key."
		}
		switch {
		case x.Source != "":
			e.report(severityWarning, "outbox_exposed",
				"Other roles have privileges on the outbox of the source "+x.Source+", or on inbox_seen beside it: "+x.Roles,
				ofService+api, "psql SERVICE_DATABASE_URL -c "+ShellWord(x.Revoke)).Source = x.Source
		case x.Outbox:
			e.report(severityWarning, "outbox_exposed",
				"Other roles have privileges on an outbox or on inbox_seen in inboxd's database: "+x.Roles,
				ofService+api, psql(x.Revoke))
		default:
			e.report(severityWarning, "tables_exposed", "Other roles have privileges on inboxd's tables or sequences: "+x.Roles,
				"These roles may be able to read all messages, create API tokens or reset message numbers."+api+
					" The command changes only inboxd's objects.", psql(x.Revoke))
		}
	}
}
