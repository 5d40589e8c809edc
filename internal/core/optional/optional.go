// Package optional declares interfaces that the parts find by type assertion. A new method on a released interface
// would break programs, and a new exported interface would be promised for ever. Here, gateway/optional_interfaces.go
// can check that the real implementations still match.
package optional

import (
	"context"
	"encoding/json"
	"time"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// PoolOwner is an api.Store that lends its connections to a feature.
type PoolOwner interface {
	Pool() pg.Pool
}

// DryRunAuditor extends api.Store. Without it, no dry run compares secrets.
type DryRunAuditor interface {
	AuditDryRun(ctx context.Context, by inbox.Actor, owner string, compared []string) error
}

// AuditSummarizer is an api.Store that supports the parameter summary.
type AuditSummarizer interface {
	SummarizeAudit(ctx context.Context, f inbox.AuditFilter, after int64, limit int) (inbox.AuditPage, error)
}

// FailedFinisher is an api.Store that can end a FAILED delivery.
type FailedFinisher interface {
	FinishFailed(context.Context, inbox.Actor, inbox.DeliveryID, int64, inbox.Status) (inbox.DeliveryState, error)
}

// PayloadStore extends api.Store, for searches of deliveries and for exports.
type PayloadStore interface {
	// SearchDeliveries is to ListDeliveries what SearchMessages is to ListMessages.
	SearchDeliveries(
		ctx context.Context, f inbox.Filter, find browse.Find, after inbox.DeliveryID, limit int,
	) (inbox.Page[inbox.DeliveryState], inbox.Searched, error)
	// AddPayloads reads the headers and bodies of messages. A message that was deleted in the meantime gets none.
	AddPayloads(ctx context.Context, messages []*inbox.MessageState) error
}

// SecretResolver extends api.Store, for searches.
type SecretResolver interface {
	// ResolveSource replaces the references among a source's secrets by their values.
	ResolveSource(*inbox.Source) *inbox.Source
}

// HistoryRecounter is an api.Store that supports the parameter exact.
type HistoryRecounter interface {
	RecountHistory(
		ctx context.Context, f inbox.HistoryFilter, steps []inbox.HistoryStep,
	) (recounted []inbox.HistoryStep, exact []string, err error)
}

// ExpressionAdvisor extends api.Expressions. It finds comparisons that are probably mistakes.
type ExpressionAdvisor interface {
	Warnings(ctx context.Context, m *inbox.Message, source *inbox.Source, text string) []string
}

// RefusalAdvisor extends doctor.SecretAdvisor and leader.Store.
type RefusalAdvisor interface {
	// RefusalAdvice is inbox.Advice, fitted to the source's sheet. Any commands replace the usual remedy for the reason.
	// The source may be nil.
	RefusalAdvice(source *inbox.Source, reason string) (advice string, commands []string)
}

// SignatureAdvisor extends doctor.SecretAdvisor.
type SignatureAdvisor interface {
	// SignatureLifetime returns how long the signature of a source's provider is valid. It returns 0 if as_provider
	// can't help the handler with this source.
	SignatureLifetime(h *inbox.Handler, sourceID int64) time.Duration
}

// TenantAdvisor extends doctor.SecretAdvisor.
type TenantAdvisor interface {
	// SeparatingKey returns the tenant key that would end the shared order of a source's tenants, or "".
	SeparatingKey(*inbox.Source) string
}

// UnsignedAdvisor extends doctor.SecretAdvisor and leader.Store.
type UnsignedAdvisor interface {
	// AlsoUnsigned reports whether the source's provider sends unsigned requests beside its webhooks.
	AlsoUnsigned(*inbox.Source) bool
}

// DuplicateAdvisor extends doctor.SecretAdvisor.
type DuplicateAdvisor interface {
	// SettingsForVersions returns the settings with which a source delivers an event once in each API version. It returns
	// nil if the source doesn't need them.
	SettingsForVersions(*inbox.Source) json.RawMessage
}

// EarlyRetrier extends leader.Store, for handlers with pass_rejected.
type EarlyRetrier interface {
	RetryEarly(ctx context.Context, handler int64, page int) (int, error)
}

// PendingClaimer extends processor.Store, for attempts that go past an open breaker.
type PendingClaimer interface {
	ClaimPending(
		ctx context.Context, owner string, token inbox.Token, want inbox.Want, onlyProbe bool,
	) ([]inbox.Claim, time.Time, error)
}

// SlotWatcher extends processor.Store. Through it, health learns of the limits of internal/core/retries.
type SlotWatcher interface {
	// WatchSlots is called once. The Store may call report at any time afterwards.
	WatchSlots(report tally.SlotReport)
}

// HeadStore extends processor.PullStore. Without it, all claimed messages are loaded.
type HeadStore interface {
	MessageHeads(ctx context.Context, messages pg.IDSpan) (map[int64]browse.Head, error)
}

// SoleConsumerStore is a relay.QueueStore that keeps a note with the lease: whether the source's reader is the queue's
// only consumer. Only the lease's owner can change it.
type SoleConsumerStore interface {
	SoleConsumer(ctx context.Context, sourceID int64) (bool, error)
	SetSoleConsumer(ctx context.Context, sourceID int64, owner string, sole bool) error
}

// SharingReader is a queue.Reader that needs that note to tell its predecessor from another program's consumer.
type SharingReader interface {
	NoteSoleConsumer(load func(context.Context) (bool, error), save func(context.Context, bool) error)
}

// RefusableReader is a queue.Reader whose broker can refuse the messages that it has, while polls that find none
// succeed. So only a stored message shows that such a refusal has ended.
type RefusableReader interface {
	// IsRefusal reports whether an error of Next is such a refusal.
	IsRefusal(error) bool
}

// RefusalStore extends relay.States. It keeps a source's refusal for all instances, as part of the queue's problem.
// Without it, the next empty poll ends the report.
type RefusalStore interface {
	// QueueRefusal returns the cause of the refusal, or "" if there is none.
	QueueRefusal(ctx context.Context, sourceID int64) (string, error)
	// SaveQueueRefusal does nothing if the source has been changed since it was loaded.
	SaveQueueRefusal(ctx context.Context, source *inbox.Source, cause string) error
	EndQueueRefusal(ctx context.Context, sourceID int64) error
}
