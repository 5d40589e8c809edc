// Package tasks is the relay's access to a service's outbox table. It claims tasks, records results, counts the
// backlog, and retries or discards parked tasks for operators.
package tasks

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// Store is the outbox of one source, in PostgreSQL or MySQL. Its errors wrap those of package inbox and say what the
// operator should check. They never contain the URL or a row's content. Each of Claim, Lead and Reclaim must be called
// from only one goroutine.
type Store interface {
	// Claim claims ready tasks, oldest due first, and returns the database's time. Each Want's HandlerID is a track:
	// inbox.PlainTasks or inbox.OrderedTasks. Claim may return claims of plain tasks along with an error.
	Claim(ctx context.Context, owner string, token inbox.Token, wants []inbox.Want) ([]inbox.Claim, time.Time, error)
	// Messages reads the claimed events, keyed by task id. Body is nil if it exceeds the source's limit, or if the
	// event's text columns can't be read.
	Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error)
	// Record stores each result if its claim is still valid. It is safe to repeat.
	Record(ctx context.Context, owner string, results []inbox.Result) ([]inbox.Recorded, error)
	// Reclaim releases up to page expired claims, and records each as a failed attempt.
	Reclaim(ctx context.Context, owner string, page int, delay func(track int64, retryCount int) time.Duration) (
		[]inbox.Recorded, error)

	// Lead acquires or renews the leader lease for owner. It returns the term, or 0 if another instance is the leader.
	Lead(ctx context.Context, owner string, lease time.Duration) (term int64, err error)
	// Yield releases owner's leader lease.
	Yield(ctx context.Context, owner string) error
	// ReadLease returns the leader lease's last owner, its end and the database's time.
	ReadLease(ctx context.Context) (owner string, expires, now time.Time, err error)
	// Check finds faults that don't make a claim fail, but that cause events to wait forever or be lost.
	Check(ctx context.Context) error
	// OrderedClaimed reports whether any instance has a claim on an ordered task.
	OrderedClaimed(ctx context.Context) (bool, error)
	// Sweep deletes up to page tasks that finished more than keep ago, and returns how many it deleted.
	Sweep(ctx context.Context, keep time.Duration, page int) (int, error)
	// State counts the pending and the parked tasks, each up to limit.
	State(ctx context.Context, limit int) (inbox.OutboxState, error)

	// Parked lists up to limit parked tasks with ids greater than after, in order of id.
	Parked(ctx context.Context, after int64, limit int) ([]inbox.OutboxTask, error)
	// Retry makes a parked task ready again and resets its retry count. It returns ErrNotFound if the task isn't parked.
	Retry(ctx context.Context, id int64) error
	// Discard deletes a parked task, so its event is never sent. It returns ErrNotFound if the task isn't parked.
	Discard(ctx context.Context, id int64) error

	// Close closes the pool, after waiting for the connections that are in use.
	Close()
}

const (
	connectTimeout = 3 * time.Second // unless the URL sets one
	connections    = 4               // one for claims, two for results, one for the leader's work
)

// Open creates a Store from the source's settings, its body limit, and its first secret, which is the database's URL.
// It doesn't connect until a connection is needed, so it fails only on invalid configuration.
func Open(ctx context.Context, source *inbox.Source) (Store, error) {
	settings, err := inbox.ReadOutboxSettings(source)
	if err != nil {
		return nil, err
	}
	if len(source.Secrets) == 0 || source.Secrets[0].Blank() {
		return nil, &inbox.InvalidError{Field: "secrets", Detail: needsURL}
	}
	at, err := dsn.ParseStored(saved.URL(source.Secrets[0].Reveal()))
	if err != nil {
		return nil, badURL(err)
	}
	if at.Engine == dsn.MySQL {
		return openMySQL(at, source, settings)
	}
	return openPostgreSQL(ctx, at, source, settings)
}

// Check returns an error if Open would, or if the URL still contains a placeholder. It doesn't connect.
func Check(ctx context.Context, source *inbox.Source) error {
	store, err := Open(ctx, source)
	if err != nil {
		return err
	}
	store.Close()
	if _, err := dsn.Parse(saved.URL(source.Secrets[0].Reveal())); err != nil {
		return badURL(err)
	}
	return nil
}

const needsURL = "must have the URL of the service's database"

func badURL(reason error) error {
	return &inbox.InvalidError{Field: "secrets", Detail: needsURL + ": " + reason.Error()}
}
