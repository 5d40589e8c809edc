package doctor

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	maxUnregisteredAge      = 24 * time.Hour
	maxUnregisteredFindings = 5
)

var instanceAdvice = map[string]string{
	health.RoleMissing:         "Start an instance that has this role in --roles.",
	health.TaskFailing:         "Fix the cause. The task is retried at least hourly.",
	health.HeartbeatUnknown:    "Copy the check's URL from the service to --heartbeat-url again.",
	health.PartitionsEnding:    "The list of background tasks shows why the task partitions fails.",
	health.PublicURLFailing:    "Check the URL's name, its certificate, and the proxy in front of inboxd.",
	health.CertificateExpiring: "Providers will refuse to connect then. Renew the certificate.",
	health.SpoolSpaceLow:       "If it fills up in an outage of the database, requests get 503. Free some space.",
}

// instances reports the problems of all instances, as they have reported them to the database.
func (e *examination) instances(v *inbox.Vitals, sources []*inbox.Source, handlers []*inbox.Handler) {
	all := v.Counts.Instances
	for _, p := range append(health.MissingRoles(all, sources, handlers, v.At), health.Installation(all, v.At)...) {
		severity := severityWarning
		effect := cmp.Or(instanceAdvice[p.Kind], "Read that instance's log.")
		switch {
		case p.Over:
			severity, effect = severityNote, "It works again."
		case p.Kind == health.InstanceSilent:
			severity, effect = severityNote, "It was killed, is frozen, or can't reach the database. Other instances "+
				"take over its deliveries. It accepts requests only if it still runs and has a spool."
		case p.Kind == health.InstanceSecrets:
			severity, effect = severityError, "It answers their requests with 503, and leaves their deliveries to "+
				"other instances. Give all instances the same --secret-keys, variables and files."
		case p.Severity == tally.Critical:
			severity = severityError
		}
		f := e.report(severity, p.Kind, p.Summary, effect)
		if p.Kind == health.TaskFailing || p.Kind == health.PartitionsEnding {
			f.OtherCommands = []inbox.OtherCommand{{Purpose: "To see the background tasks", Command: "inboxd system"}}
		}
	}
}

func (e *examination) secrets(ctx context.Context, store Store) {
	if e.instance != nil && !e.instance.Sealing {
		e.report(severityWarning, "no_sealing_key", "The instance has no key for encrypting secrets.",
			"No secret can be stored, so most sources and handlers can't be registered. If the setup has written a "+
				"file, restart the instance with --env-file and that file. Otherwise create a key and keep a copy of it.",
			"export INBOXD_SECRET_KEYS=$(inboxd secrets key)", inbox.ServePlain.Command())
	}
	if plain, err := store.PlainSecrets(ctx); err != nil {
		e.checkFailed("the encryption state of the secrets", err)
	} else if plain > 0 {
		e.report(severityWarning, "secrets_plain",
			formatCount(inbox.Count{N: int64(plain)}, "secret isn't encrypted.", "secrets aren't encrypted."),
			"Anyone with access to the database or a backup can read unencrypted secrets.", "inboxd secrets rekey",
		).Count = inbox.Count{N: int64(plain)}
	}
}

// listener checks that providers can reach the public listener. A source that has accepted a request is known to be
// reachable.
func (e *examination) listener(sources []*inbox.Source, stats *inbox.Stats) {
	if e.instance == nil || !e.instance.Hidden {
		return
	}
	for _, s := range sources {
		neverAccepted := func(t inbox.SourceStats) bool { return t.SourceID == s.ID && t.LastAccepted.IsZero() }
		usesListener := s.Enabled && s.PublicURL == "" && s.TakesRequests()
		if usesListener && slices.ContainsFunc(stats.Sources, neverAccepted) {
			e.report(severityWarning, "listener_hidden",
				"The public listener accepts requests only from this machine, and no public URL is configured.",
				"Providers can't reach the listener. The source "+s.Name+" hasn't received a message yet.",
				inbox.ServePublic.Command()).Source = s.Name
			return
		}
	}
}

// unregisteredPaths reports recent requests to unregistered paths that were probably meant for a source.
func (e *examination) unregisteredPaths(ctx context.Context, store Store, sources []*inbox.Source, now time.Time) {
	paths, err := store.UnregisteredPaths(ctx)
	if err != nil {
		e.checkFailed("the list of unregistered paths", err)
		return
	}
	reported := 0
	for _, p := range paths {
		if p.Likelihood == 0 || p.Reason == inbox.SourceDisabled || now.Sub(p.LastAt) > maxUnregisteredAge ||
			reported == maxUnregisteredFindings {
			continue
		}
		meant := inbox.MeantSource(p.Path, sources)
		if (p.Reason == tally.FurtherPath && meant != nil && meant.KeepPath) || (p.Reason == inbox.UnknownSource &&
			slices.ContainsFunc(sources, func(s *inbox.Source) bool { return p.Path == inbox.SourcePath(s.Name) })) {
			continue // the source has been changed or registered since then
		}
		reported++
		problem := "Requests arrive at " + strconv.Quote(p.Path) + ", which matches no source."
		effect := "If a provider sends these requests, correct the webhook URL at the provider."
		if p.Reason == tally.FurtherPath || p.Reason == tally.InvalidPath {
			effect = "They get 404, because " + inbox.Advice(p.Reason) + "."
		}
		if meant != nil {
			e.report(severityNote, "path_unknown", problem, effect, "inboxd sources get "+meant.Name).Source = meant.Name
		} else {
			e.report(severityNote, "path_unknown", problem, effect, "inboxd sources unregistered")
		}
	}
}
