// Package doctor checks an installation, and reports each problem with the steps to fix it. It explains the health
// of sources and handlers, which internal/feature/health decides. A check that can't run is reported as a finding too.
package doctor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Store is the database interface of the checks. Its methods must stay fast regardless of the number of rows.
type Store interface {
	Condition(ctx context.Context) (*inbox.Condition, error)
	LockTable(ctx context.Context) (inbox.LockTable, error)
	System(ctx context.Context) (*inbox.System, error)
	// Vitals returns all measurements for assessing health.
	Vitals(ctx context.Context, within *inbox.Reach) (*inbox.Vitals, error)
	Sources(ctx context.Context) ([]*inbox.Source, error)
	Handlers(ctx context.Context) ([]*inbox.Handler, error)
	PlainSecrets(ctx context.Context) (int, error)
	UnregisteredPaths(ctx context.Context) ([]inbox.UnregisteredPath, error)
	// Exposures lists the privileges of other roles on inboxd's tables and on outboxes.
	Exposures(ctx context.Context) ([]inbox.Exposure, error)
	Pool() pg.Pool
}

// Instance describes the configuration of the instance that runs the checks.
type Instance struct {
	ReadOnly bool // the instance is read-only, so its database may be a standby
	Sealing  bool // the instance has a key for encrypting secrets
	// Hidden is true if the public listener is reachable only from this machine, and no public URL or proxy is
	// configured.
	Hidden bool

	RefusedRatio float64            // see Judge.RefusedRatio
	Advisor      Advisor            // see Judge.Advisor
	Sheets       *providers.Catalog // see Judge.Sheets
}

// examination collects findings.
type examination struct {
	instance *Instance // nil if no running instance is available
	found    []inbox.Finding
}

const (
	severityError   = inbox.SeverityError
	severityWarning = inbox.SeverityWarning
	severityNote    = inbox.SeverityNote
)

// report adds a finding. The returned pointer is valid until the next finding is added.
func (e *examination) report(severity inbox.Severity, kind, problem, effect string, commands ...string) *inbox.Finding {
	e.found = append(e.found, inbox.Finding{
		Severity: severity, Kind: kind, Problem: sentence(problem), Effect: effect, Commands: commands,
	})
	return &e.found[len(e.found)-1]
}

func (e *examination) checkFailed(what string, err error) {
	e.report(severityWarning, "not_examined", fmt.Sprintf("Could not read %s: %s.", what, err),
		"This check was skipped, so there may be more problems than are listed here.")
}

// Examine runs all checks and returns the findings, most severe first. within limits the checks to some sources and
// handlers; nil means everything. instance is nil if no running instance is available.
func Examine(ctx context.Context, store Store, instance *Instance, within *inbox.Reach) []inbox.Finding {
	e := &examination{instance: instance}
	e.examine(ctx, store, within)
	sortFindings(e.found)
	return e.found
}

// sortFindings sorts findings by severity, most severe first.
func sortFindings(found []inbox.Finding) { slices.SortStableFunc(found, bySeverity) }

func bySeverity(a, b inbox.Finding) int {
	order := []inbox.Severity{severityError, severityWarning, severityNote}
	return slices.Index(order, a.Severity) - slices.Index(order, b.Severity)
}

func (e *examination) examine(ctx context.Context, store Store, within *inbox.Reach) {
	var system *inbox.System
	if within == nil {
		asked := time.Now()
		condition, refused := store.Condition(ctx)
		if refused == nil {
			e.clock(condition.At, asked, time.Now())
			e.database(condition)
			if !condition.Migrated {
				e.report(severityError, "schema_old", "The database doesn't contain inboxd's tables.",
					noWritesEffect, "inboxd migrate up")
				return
			}
			e.locks(ctx, store)
		}
		var err error
		switch system, err = store.System(ctx); {
		case err == nil:
			e.system(system)
		case e.poolFull(refused):
			return
		case refused != nil:
			e.report(severityError, "database_away", fmt.Sprintf("The database can't be used: %s.", refused), noWritesEffect,
				psql("SELECT 1"))
			return
		default:
			e.checkFailed("the state of the system", err)
		}
		if refused != nil && !e.poolFull(refused) {
			e.report(severityError, "connections_refused",
				fmt.Sprintf("The database refuses new connections from inboxd: %s.", refused),
				"Running instances keep using their existing connections. An instance that starts now can't commit requests.",
				psql("SELECT 1"))
		}
	}
	sources, errSources := store.Sources(ctx)
	handlers, errHandlers := store.Handlers(ctx)
	vitals, errVitals := store.Vitals(ctx, within)
	if err := errors.Join(errSources, errHandlers, errVitals); err != nil {
		if system == nil || system.Schema.Applied >= system.Schema.Known { // otherwise the old schema is the cause
			e.checkFailed("sources, handlers and deliveries", err)
		}
		return
	}
	judge := Judge{Sources: sources, Handlers: handlers, Vitals: vitals}
	if e.instance != nil {
		judge.RefusedRatio = e.instance.RefusedRatio
		judge.Advisor = e.instance.Advisor
		judge.Sheets = e.instance.Sheets
	}
	if judge.Sheets == nil {
		var err error
		if judge.Sheets, err = providers.Embedded(); err != nil {
			e.checkFailed("the providers' sheets", err)
		}
	}
	if vitals.Counts.HeldBy != "" {
		e.heldCopy(vitals.Counts.HeldBy, judge.Assess(within))
		return
	}
	if within == nil {
		if system != nil {
			e.growth(system, sources)
			e.spools(system)
		}
		e.instances(vitals, sources, handlers)
		e.secrets(ctx, store)
		e.exposures(ctx, store)
		e.listener(sources, &vitals.Stats)
		e.unregisteredPaths(ctx, store, sources, vitals.At)
	}
	for _, a := range judge.Assess(within) {
		e.found = append(e.found, a.Findings...)
	}
	e.misspelledTypes(ctx, store, within, sources, handlers)
	e.keylessSources(ctx, store, &judge, within)
}
