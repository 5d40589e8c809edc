package connect

import (
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Installation has the safeguards that are settings of the instances.
type Installation struct {
	Spool, Heartbeat bool
	OwnSpool         blob.Store    // of the instance that answers; nil if it has none
	Spools           []tally.Spool // those that instances use
	Mistakes         []string      // in the settings of the instance that answers
}

const (
	restart   = " Restart inboxd after the command. If you don't use its setup, start the server with "
	useBucket = "inboxd setup --spool 's3://BUCKET/PREFIX?region=REGION'"
	useFolder = "inboxd setup --spool file:///FOLDER"
)

// Review returns the safeguards that the installation lacks. handlers must be all of its handlers.
func (i Installation) Review(handlers []*inbox.Handler) []Missing {
	found := i.reviewSpool()
	alerts := func(h *inbox.Handler) bool { return h.SubscribesTo(inbox.OwnSource) && !h.Paused }
	if !slices.ContainsFunc(handlers, alerts) {
		found = append(found, missing("no_alerts", "No active handler gets inboxd's alerts.",
			"Nobody is told when an app is down or a provider's requests are refused.",
			"inboxd handlers create alerts --source inboxd --format slack --to-file -"))
	}
	if !i.Heartbeat {
		found = append(found, missing("no_heartbeat", "inboxd has no heartbeat.",
			"Nobody is told when inboxd itself is down."+restart+"--heartbeat-url.",
			"inboxd setup --heartbeat-url URL"))
	}
	if len(i.Mistakes) > 0 {
		found = append(found, missing("setting_doubtful", strings.Join(i.Mistakes, " "),
			"Correct the setting, and restart inboxd. Move a key or a spool to its new place first."))
	}
	return found
}

func (i Installation) reviewSpool() (found []Missing) {
	if !i.Spool {
		return []Missing{missing("no_spool", "inboxd has no spool, which keeps webhooks while the database is down.",
			"During such an outage, providers get 503, and events that they don't send again are lost. Use a "+
				"bucket, or on a single machine a folder. A folder that doesn't survive a restart, as on hosted "+
				"platforms, loses acknowledged events."+restart+"--spool.", useBucket, useFolder)}
	}
	if folder, ok := i.OwnSpool.(blob.Folder); ok && folder.WhyTemporary() != "" {
		found = append(found, missing("spool_temporary", "The spool "+folder.String()+" "+folder.WhyTemporary()+".",
			"A restart during an outage of the database can erase it, with events that were acknowledged. Use a "+
				"bucket, or a folder on a disk that lasts."+restart+"--spool.", useBucket, useFolder))
	}
	if len(i.Spools) > 1 {
		var places []string
		for _, s := range i.Spools {
			places = append(places, s.Location+" at "+s.Instance)
		}
		found = append(found, missing("spools_differ",
			"The instances use different spools: "+strings.Join(places, ", ")+".",
			"Order holds only within one spool, and a folder is emptied only by its own machine. Give all instances "+
				"one bucket."+restart+"--spool.", useBucket))
	}
	return found
}
