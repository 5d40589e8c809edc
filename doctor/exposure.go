package doctor

import (
	"context"

	"github.com/inboxd/inboxd/inbox"
)

// ExposureStore is an optional extension of Store that lists the privileges of other roles on inboxd's tables and on
// outboxes.
type ExposureStore interface {
	Exposures(ctx context.Context) ([]inbox.Exposure, error)
}

// Exposures returns the findings about privileges of other roles on inboxd's tables and on outboxes.
func Exposures(ctx context.Context, store Store) []inbox.Finding {
	e := &examination{}
	e.exposures(ctx, store)
	return e.found
}

func (e *examination) exposures(ctx context.Context, store Store) {
	privileges, ok := store.(ExposureStore)
	if !ok {
		return
	}
	list, err := privileges.Exposures(ctx)
	if err != nil {
		e.checkFailed("the privileges on tables", err)
	}
	const (
		api      = " On Supabase, the role anon applies to anyone who has the public API key."
		ofOutbox = "These roles may be able to read events, and to write events that handlers trust." + api
	)
	for _, x := range list {
		switch {
		case x.Source != "":
			e.report(severityWarning, "outbox_exposed",
				"Other roles have privileges on the outbox of the source "+x.Source+": "+x.Roles, ofOutbox,
				"psql SERVICE_DATABASE_URL -c "+ShellWord(x.Revoke)).Source = x.Source
		case x.Outbox:
			e.report(severityWarning, "outbox_exposed",
				"Other roles have privileges on an outbox in inboxd's database: "+x.Roles, ofOutbox, psql(x.Revoke))
		default:
			e.report(severityWarning, "tables_exposed", "Other roles have privileges on inboxd's tables: "+x.Roles,
				"These roles may be able to read all messages and create API tokens."+api+" If you revoke the default "+
					"privileges, other new tables of the same owner will need a GRANT. A separate schema for inboxd avoids that.",
				psql(x.Revoke))
		}
	}
}
