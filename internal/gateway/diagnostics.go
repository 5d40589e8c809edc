package gateway

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/tenants"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/blob"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/part/doctor"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// findings runs the checks of inboxd doctor from this instance's point of view.
func (g *Gateway) findings(ctx context.Context, within *inbox.Reach) []inbox.Finding {
	settings := &g.cfg.Settings
	known := settings.PublicURL != "" || len(settings.TrustedProxies) > 0
	found := doctor.Examine(ctx, instanceView{g.adminDB, g}, &doctor.Instance{
		ReadOnly:     settings.ReadOnly,
		Sealing:      settings.hasKeys(),
		Hidden:       !known && g.public != nil && g.public.local(),
		RefusedRatio: settings.RefusedRatio,
		Advisor:      advisor{g.checker(), g},
		Sheets:       g.catalog,
	}, within)
	if within != nil {
		return found
	}
	if g.reporter != nil {
		found = g.explainOutage(append(found, g.stoppedHeartbeat(ctx)...))
	}
	if settings.keyFileError() != nil {
		found = slices.Insert(found, 0, g.keyFileFinding())
	}
	return found
}

// explainOutage corrects the findings while the instance can't write. The database then has only outdated reports, by
// which no instance runs.
func (g *Gateway) explainOutage(found []inbox.Finding) []inbox.Finding {
	f, failing := g.reporter.DatabaseFailure()
	if !failing {
		return found
	}
	found = slices.DeleteFunc(found, func(f inbox.Finding) bool {
		return f.Kind == health.NoLeader || f.Kind == health.RoleMissing || f.Kind == health.InstanceSilent
	})
	if slices.ContainsFunc(found, func(f inbox.Finding) bool { return strings.HasPrefix(f.Kind, "database_") }) {
		return found
	}
	return slices.Insert(found, 0, inbox.Finding{
		Severity: inbox.SeverityError, Kind: "database_failing",
		Problem: "The database can't be written: " + f.Error + ".",
		Effect: "Requests may not be committed. An instance with a working spool keeps them there. Otherwise " +
			"providers must retry them.",
	})
}

// stoppedHeartbeat explains a heartbeat that stops although inboxd works.
func (g *Gateway) stoppedHeartbeat(ctx context.Context) []inbox.Finding {
	if g.cfg.Settings.HeartbeatURL == "" {
		return nil
	}
	handler, _ := health.UndeliveredNotice(ctx, g.adminDB.Pool()) // other findings explain a failing database
	if handler == "" {
		return nil
	}
	return []inbox.Finding{{
		Severity: inbox.SeverityWarning, Kind: "heartbeat_stopped", Handler: handler,
		Problem: "The heartbeat has stopped, because a notice has failed at the handler " + handler + ".",
		Effect:  "It goes on when that notice is delivered or discarded.",
		Commands: []string{
			"inboxd handlers ping " + handler, "inboxd replay --failed --handler " + handler,
			"inboxd parked discard --handler " + handler,
		},
	}}
}

// safeguards goes by this instance's settings. For a role that it lacks, it goes by the tasks that others report.
func (g *Gateway) safeguards(ctx context.Context) (connect.Installation, error) {
	system, err := g.adminDB.System(ctx)
	if err != nil {
		return connect.Installation{}, err
	}
	has := func(setting, role, task string) bool {
		return setting != "" || (!g.hasRole(role) && slices.ContainsFunc(system.Reports, func(i tally.Instance) bool {
			_, runs := i.Tasks[task]
			return runs
		}))
	}
	own, _ := blob.Open(g.cfg.Settings.Spool) // nil without the setting
	return connect.Installation{
		OwnSpool: own, Mistakes: g.cfg.Mistakes,
		Spools: slices.DeleteFunc(system.Spools, func(s tally.Spool) bool {
			return !s.InUse || !health.SpoolInUse(&s, system.At)
		}),
		Spool:     has(g.cfg.Settings.Spool, "ingest", "spool_sources"),
		Heartbeat: has(g.cfg.Settings.HeartbeatURL, "processor", "heartbeat"),
	}, nil
}

// instanceView wraps the database, and returns sources and handlers as this instance sees them.
type instanceView struct {
	*postgres.DB
	gateway *Gateway
}

func (c instanceView) Sources(ctx context.Context) ([]*inbox.Source, error) {
	sources, err := c.DB.Sources(ctx)
	return c.gateway.sourcesOfAll(sources), err
}

func (g *Gateway) checker() checker {
	return checker{g.catalog, g.adminDB, g.dialer, g.forwarder, g.cfg.Settings.queueDrivers()}
}

// advisor answers the questions of the package doctor that need the sheets.
type advisor struct {
	checker
	gateway *Gateway
}

// SignatureLifetime returns how long a source's own signature is valid, if as_provider would help the handler.
func (a advisor) SignatureLifetime(h *inbox.Handler, sourceID int64) time.Duration {
	source := a.gateway.snapshots.Current().SourceByID(sourceID)
	if source == nil || h.AsProvider || !asprovider.Fits(h) {
		return 0
	}
	return asprovider.UnrenewedLifetime(a.catalog, source)
}

// RefusalAdvice is connect.RefusalAdvice.
func (a advisor) RefusalAdvice(source *inbox.Source, reason string) (advice string, commands []string) {
	return connect.RefusalAdvice(a.catalog, source, reason)
}

// AlsoUnsigned reports whether the source's provider sends unsigned requests beside its webhooks.
func (a advisor) AlsoUnsigned(source *inbox.Source) bool {
	return a.catalog.Setup(source).AlsoUnsigned
}

// KeyFit returns the kind of a source's ordering key.
func (a advisor) KeyFit(source *inbox.Source) inbox.KeyFit { return a.catalog.KeyFit(source) }

// SeparatingKey returns the tenant key that would end the shared order of a source's tenants, or "".
func (a advisor) SeparatingKey(source *inbox.Source) string {
	return tenants.SeparatingKey(a.catalog, source)
}

// SettingsForVersions is connect.SettingsForVersions.
func (advisor) SettingsForVersions(source *inbox.Source) json.RawMessage {
	return connect.SettingsForVersions(source)
}

// Handlers returns the handlers in the snapshot, which the leader also uses. Reading thousands of handlers and
// decrypting their secrets would take longer than all other checks together.
func (c instanceView) Handlers(ctx context.Context) ([]*inbox.Handler, error) {
	if handlers := c.gateway.snapshots.Current().Handlers; len(handlers) > 0 {
		return c.gateway.handlersOfAll(handlers), nil
	}
	return c.DB.Handlers(ctx) // the snapshot may not be loaded yet
}

// markUnverifiable sets SecretFault on the sources whose requests this instance can't verify. For example, a secret
// file may have changed, or a sheet may be missing.
func (g *Gateway) markUnverifiable(sources []*inbox.Source) []*inbox.Source {
	sources = slices.Clone(sources)
	for i, s := range sources {
		if !s.Enabled || !s.TakesRequests() || s.SecretFault != "" {
			continue
		}
		if err := g.checker().CheckSource(s); err != nil {
			faulty := *s
			faulty.SecretFault = err.Error()
			sources[i] = &faulty
		}
	}
	return sources
}

func (g *Gateway) judge(sources []*inbox.Source, handlers []*inbox.Handler, vitals *inbox.Vitals) *doctor.Judge {
	return &doctor.Judge{
		Sources: g.sourcesOfAll(sources), Handlers: g.handlersOfAll(handlers), Vitals: vitals,
		RefusedRatio: g.cfg.Settings.RefusedRatio, Advisor: advisor{g.checker(), g}, Sheets: g.catalog,
	}
}

// sourceHealth returns the health of each of the sources. Its findings name only handlers within the reach.
func (g *Gateway) sourceHealth(
	ctx context.Context, sources []*inbox.Source, within *inbox.Reach,
) ([]inbox.Assessment, error) {
	reach := &inbox.Reach{Sources: make([]int64, len(sources)), Handlers: []int64{}}
	for i, s := range sources {
		reach.Sources[i] = s.ID
	}
	slices.Sort(reach.Sources)
	vitals, err := g.adminDB.Vitals(ctx, reach)
	if err != nil {
		return nil, err
	}
	if sources, err = g.withGroupMembers(ctx, sources, reach); err != nil {
		return nil, err
	}
	handlers := g.snapshots.Current().Handlers
	for _, h := range handlers { // a source's finding names those whose expression has left messages out
		if h.Expression != "" && within.Handler(h.ID) {
			reach.Handlers = append(reach.Handlers, h.ID)
		}
	}
	slices.Sort(reach.Handlers)
	return g.judge(sources, handlers, vitals).Assess(reach)[:len(reach.Sources)], nil
}

// handlerHealth returns the health of each handler. It counts only deliveries from the sources in within.
func (g *Gateway) handlerHealth(
	ctx context.Context, handlers []*inbox.Handler, within *inbox.Reach,
) ([]inbox.Assessment, error) {
	reach := &inbox.Reach{}
	if within != nil {
		*reach = *within
	}
	if len(handlers) == 1 {
		reach.Handlers = []int64{handlers[0].ID}
	}
	vitals, err := g.adminDB.HandlerVitals(ctx, reach)
	if err != nil {
		return nil, err
	}
	all, err := g.withTwin(ctx, handlers, within)
	if err != nil {
		return nil, err
	}
	judge := g.judge(nil, all, vitals)
	judge.Sources = g.snapshots.Current().Sources // for the advice; they aren't assessed
	return judge.Assess(&inbox.Reach{Sources: []int64{}})[:len(handlers)], nil
}

// withTwin adds to a single handler the one that sends the same messages to its URL, so that its health shows that.
func (g *Gateway) withTwin(
	ctx context.Context, handlers []*inbox.Handler, within *inbox.Reach,
) ([]*inbox.Handler, error) {
	if len(handlers) != 1 {
		return handlers, nil
	}
	isHidden := func(h *inbox.Handler) bool { return !within.Handler(h.ID) }
	visible := slices.DeleteFunc(slices.Clone(g.snapshots.Current().Handlers), isHidden)
	name := inbox.Twins(visible)[handlers[0].Name]
	if name == "" {
		return handlers, nil
	}
	twin, err := g.adminDB.Handler(ctx, name) // with its references unresolved, like the other
	if errors.Is(err, inbox.ErrNotFound) {
		return handlers, nil
	}
	return []*inbox.Handler{handlers[0], twin}, err
}
