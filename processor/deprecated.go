package processor

import (
	"context"
	"crypto/x509"
	"net/http"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/feature/jobs"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/forward" //nolint:depguard // these names have moved there
	"github.com/inboxd/inboxd/internal/part/leader"  //nolint:depguard // these names have moved there
)

// This file keeps the old names of declarations that moved to other packages. Relays, RelaysConfig and NewRelays can't
// be kept: they moved to relay, which imports this package.

// Forwarder has moved.
//
// Deprecated: Use forward.Forwarder.
type Forwarder = forward.Forwarder

// ForwarderConfig has moved.
//
// Deprecated: Use forward.Config.
type ForwarderConfig = forward.Config

// Function has moved.
//
// Deprecated: Use forward.Function.
type Function = forward.Function

// Archiver has moved.
//
// Deprecated: Use leader.Archiver.
type Archiver = leader.Archiver

// JobStore has moved.
//
// Deprecated: The gateway runs jobs.
type JobStore = jobs.Store

// Jobs has moved.
//
// Deprecated: The gateway runs jobs.
type Jobs = jobs.Runner

// JobsConfig has moved.
//
// Deprecated: The gateway runs jobs.
type JobsConfig = jobs.Config

// Leader has moved.
//
// Deprecated: Use leader.Leader.
type Leader = leader.Leader

// LeaderConfig has moved.
//
// Deprecated: Use leader.Config.
type LeaderConfig = leader.Config

// LeaderStore has moved.
//
// Deprecated: Use leader.Store.
type LeaderStore = leader.Store

// LeaseStore has moved.
//
// Deprecated: Use leader.LeaseStore.
type LeaseStore = leader.LeaseStore

// ReclaimStore has moved.
//
// Deprecated: Use leader.ReclaimStore.
type ReclaimStore = leader.ReclaimStore

// Retention has moved.
//
// Deprecated: Use leader.Retention.
type Retention = leader.Retention

// RetentionConfig has moved.
//
// Deprecated: Use leader.RetentionConfig.
type RetentionConfig = leader.RetentionConfig

// RetentionStore has moved.
//
// Deprecated: Use leader.RetentionStore.
type RetentionStore = leader.RetentionStore

// Teller has moved.
//
// Deprecated: Use leader.Teller.
type Teller = leader.Teller

// Vacuum has moved.
//
// Deprecated: Use leader.Vacuum.
type Vacuum = leader.Vacuum

// VacuumConfig has moved.
//
// Deprecated: Use leader.VacuumConfig.
type VacuumConfig = leader.VacuumConfig

// VacuumStore has moved.
//
// Deprecated: Use leader.VacuumStore.
type VacuumStore = leader.VacuumStore

// NewForwarder has moved.
//
// Deprecated: Use forward.New.
func NewForwarder(cfg forward.Config) *forward.Forwarder { return forward.New(cfg) }

// NewLeader has moved.
//
// Deprecated: Use leader.New.
func NewLeader(cfg leader.Config) *leader.Leader { return leader.New(cfg) }

// NewJobs has moved.
//
// Deprecated: The gateway runs jobs.
func NewJobs(cfg jobs.Config) *jobs.Runner { return jobs.NewRunner(cfg) }

// NewRetention has moved.
//
// Deprecated: Use leader.NewRetention.
func NewRetention(cfg leader.RetentionConfig) *leader.Retention { return leader.NewRetention(cfg) }

// NewVacuum has moved.
//
// Deprecated: Use leader.NewVacuum.
func NewVacuum(cfg leader.VacuumConfig) *leader.Vacuum { return leader.NewVacuum(cfg) }

// Certificate has moved.
//
// Deprecated: Use forward.Certificate.
func Certificate(c *inbox.TLSCredential) *x509.Certificate { return forward.Certificate(c) }

// ProviderHeader has moved.
//
// Deprecated: Use forward.ProviderHeader.
func ProviderHeader(m *inbox.Message) http.Header { return forward.ProviderHeader(m) }

// Check returns an error if the HTTP handler's URL, secrets or credentials are unusable.
//
// Deprecated: Use forward.Forwarder.Check.
func Check(h *inbox.Handler) error { return forward.New(forward.Config{}).Check(h) }

// Functions is a Carrier that calls handler functions. It passes deliveries for all other handlers to Next.
//
// Deprecated: Set forward.Config.Functions.
type Functions struct {
	Named  map[string]forward.Function
	Next   Carrier
	Logger zerolog.Logger
}

// Serves reports false if the handler is a function that this program doesn't have, and true otherwise.
func (f *Functions) Serves(h *inbox.Handler) bool {
	name, ok := h.Function()
	return !ok || f.Named[name] != nil
}

// Forward calls the handler's function.
func (f *Functions) Forward(
	ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	if _, ok := h.Function(); !ok {
		return f.Next.Forward(ctx, h, source, c, m)
	}
	return forward.New(forward.Config{Functions: f.Named, Logger: f.Logger}).Forward(ctx, h, source, c, m)
}

// Inbox stores the events of outboxes.
//
// Deprecated: Use relay.Inbox.
type Inbox interface {
	Accept(ctx context.Context, source *inbox.Source, messages []inbox.Message) ([]inbox.Stored, error)
}

// OutboxStates stores the states of outboxes.
//
// Deprecated: Use relay.States.
type OutboxStates interface {
	SaveOutboxState(ctx context.Context, sourceID int64, state inbox.OutboxState) error
}

// TaskStore gives access to the tasks of one outbox.
//
// Deprecated: Use relay.Store.
type TaskStore interface {
	Store
	leader.LeaseStore
	leader.ReclaimStore
	OrderedClaimed(ctx context.Context) (bool, error)
	Sweep(ctx context.Context, keep time.Duration, page int) (int, error)
	State(ctx context.Context, limit int) (inbox.OutboxState, error)
	Close()
}
