package api

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Store is the database interface of the API. Its methods return the errors of package inbox.
type Store interface {
	SourceStore
	UnregisteredStore
	HandlerStore
	MessageStore
	TaskStore
	JobStore
	QuarantineStore
	LedgerStore
	AuditStore
	StatsStore
	TailStore
	TokenStore
	SessionStore
	ReachStore
	ErasureStore
	RetryStore
	// Pool returns the store's connections, or its transaction within an apply, for the SQL of features.
	Pool() pg.Pool
}

// SourceStore stores sources. Unless stated otherwise, a name refers to a source that isn't deleted.
type SourceStore interface {
	Sources(ctx context.Context) ([]*inbox.Source, error)
	// SourceStats returns request statistics for the enabled sources within reach.
	SourceStats(ctx context.Context, within *inbox.Reach) ([]inbox.SourceStats, error)
	// QueueStates returns the state of each queue that an enabled source within reach reads.
	QueueStates(ctx context.Context, within *inbox.Reach) ([]inbox.QueueState, error)
	Source(ctx context.Context, name string) (*inbox.Source, error)
	// LockTable returns the facts that limit a source's retention.
	LockTable(ctx context.Context) (inbox.LockTable, error)
	CreateSource(ctx context.Context, by inbox.Actor, s *inbox.Source) error
	// ChangeSource calls change with the source and stores the result, unless change fails. The update is atomic.
	ChangeSource(
		ctx context.Context, by inbox.Actor, name string, change func(s *inbox.Source, now time.Time) error,
	) (*inbox.Source, error)
	// ChangeSourceSecrets is like ChangeSource, but stores only the secrets and records action in the audit log.
	// change receives the database's current time.
	ChangeSourceSecrets(
		ctx context.Context, by inbox.Actor, action inbox.Action, name string,
		change func(s *inbox.Source, now time.Time) error,
	) (*inbox.Source, error)
	// DeleteSource fails with ErrConflict if the source's quarantine has authentic requests, unless discard is set.
	DeleteSource(ctx context.Context, by inbox.Actor, name string, discard bool) error
	// AuditTest records in the audit log that a test event is sent to the source.
	AuditTest(ctx context.Context, by inbox.Actor, source *inbox.Source) error
	// SourceByID returns a source, even if it is deleted.
	SourceByID(ctx context.Context, id int64) (*inbox.Source, error)
	// SourceNamed returns the id of the source with this name. If no current source has the name, it returns the id of
	// a deleted source.
	SourceNamed(ctx context.Context, name string) (int64, error)
	// ResolveSource replaces the references among a source's secrets by their values.
	ResolveSource(*inbox.Source) *inbox.Source
}

// HandlerStore stores handlers. Its methods work like those of SourceStore.
type HandlerStore interface {
	Handlers(ctx context.Context) ([]*inbox.Handler, error)
	Handler(ctx context.Context, name string) (*inbox.Handler, error)
	CreateHandler(ctx context.Context, by inbox.Actor, h *inbox.Handler) error
	ChangeHandler(
		ctx context.Context, by inbox.Actor, name string, change func(*inbox.Handler) error,
	) (*inbox.Handler, error)
	ChangeHandlerSecrets(
		ctx context.Context, by inbox.Actor, action inbox.Action, name string,
		change func(h *inbox.Handler, now time.Time) error,
	) (*inbox.Handler, error)
	// DeleteHandler fails with ErrConflict if the handler has a backlog, unless discard is set.
	DeleteHandler(ctx context.Context, by inbox.Actor, name string, discard bool) error
	HandlerNamed(ctx context.Context, name string) (int64, error)
	// BlockedKeys lists the ordering keys that a failed delivery blocks, starting after the given lane. Pass next as
	// after to get the following page.
	BlockedKeys(
		ctx context.Context, within *inbox.Reach, handler int64, after inbox.Lane, limit int,
	) (keys []inbox.BlockedKey, next inbox.Lane, err error)
}

// MessageStore reads messages and deliveries, and changes the status of deliveries. An action that the delivery's
// status doesn't allow fails with ErrConflict.
type MessageStore interface {
	ListMessages(
		ctx context.Context, f inbox.Filter, after inbox.DeliveryID, limit int,
	) (inbox.Page[*inbox.MessageState], error)
	// SearchMessages is like ListMessages, but returns only messages for which find returns true. It also reports how
	// far it has scanned.
	SearchMessages(
		ctx context.Context, f inbox.Filter, find browse.Find, after inbox.DeliveryID, limit int,
	) (inbox.Page[*inbox.MessageState], inbox.Searched, error)
	Message(ctx context.Context, id int64) (*inbox.MessageState, error)
	// Items returns the reader for a source's messages, or nil if their items never have other types.
	Items(sourceID int64) inbox.ItemReader
	// MessageHead is Message without the body.
	MessageHead(ctx context.Context, id int64) (*inbox.MessageState, error)
	ListDeliveries(
		ctx context.Context, f inbox.Filter, after inbox.DeliveryID, limit int,
	) (inbox.Page[inbox.DeliveryState], error)
	// SearchDeliveries is to ListDeliveries what SearchMessages is to ListMessages.
	SearchDeliveries(
		ctx context.Context, f inbox.Filter, find browse.Find, after inbox.DeliveryID, limit int,
	) (inbox.Page[inbox.DeliveryState], inbox.Searched, error)
	// AddPayloads reads the headers and bodies of messages. A message that was deleted in the meantime gets none.
	AddPayloads(ctx context.Context, messages []*inbox.MessageState) error
	AddLookupValues(ctx context.Context, messages []*inbox.MessageState) error
	Firsts(ctx context.Context, messages []*inbox.MessageState) (map[inbox.DeliveryID]browse.Firsts, error)
	// Related returns the newest other messages with the source, tenant and ordering key of one of the given ones.
	Related(ctx context.Context, to []*inbox.MessageState) (related []*inbox.MessageState, more bool, err error)
	Delivery(ctx context.Context, id inbox.DeliveryID) (*inbox.DeliveryDetail, error)
	// ParkedCauses groups a handler's parked deliveries by cause. Handler 0 selects all handlers.
	ParkedCauses(ctx context.Context, within *inbox.Reach, handler int64) ([]inbox.ParkedCause, error)
	Retry(ctx context.Context, by inbox.Actor, id inbox.DeliveryID, claimSeq int64) (inbox.DeliveryState, error)
	Finish(
		ctx context.Context, by inbox.Actor, id inbox.DeliveryID, claimSeq int64, result inbox.Status,
	) (inbox.DeliveryState, error)
	// FinishFailed is like Finish, but also ends a FAILED delivery.
	FinishFailed(
		ctx context.Context, by inbox.Actor, id inbox.DeliveryID, claimSeq int64, result inbox.Status,
	) (inbox.DeliveryState, error)
	Replay(ctx context.Context, by inbox.Actor, message int64, handlers []int64) ([]inbox.DeliveryState, error)
	// PlanReplay returns the deliveries that Replay would create, without changing anything.
	PlanReplay(ctx context.Context, by inbox.Actor, message int64, handlers []int64) ([]inbox.DeliveryState, error)
}
