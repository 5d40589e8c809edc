package api

import (
	"context"

	"github.com/inboxd/inboxd/internal/feature/outboxreader"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Tasks gives access to the tasks in a service's outbox.
type Tasks interface {
	// Parked lists parked tasks in order of their numbers, starting after the given number.
	Parked(ctx context.Context, after int64, limit int) ([]inbox.OutboxTask, error)
	// Retry and Discard fail with ErrNotFound if the task isn't parked.
	Retry(ctx context.Context, id int64) error
	Discard(ctx context.Context, id int64) error
	Close()
}

// TaskStore records operators' actions on tasks in the audit log.
type TaskStore interface {
	AuditTask(ctx context.Context, by inbox.Actor, action inbox.Action, source *inbox.Source, task int64) error
}

// outbox opens the outbox of a source; the caller closes it.
func (s *server) outbox(ctx context.Context, name string) (*inbox.Source, Tasks, error) {
	source, err := s.cfg.Store.Source(ctx, name)
	if err != nil {
		return nil, nil, orNotFound(err, "source", name)
	}
	if source.Kind() != inbox.SourceOutbox {
		return nil, nil, conflict("The source %s has no outbox: its provider is %s.", name, source.Provider)
	}
	tasks, err := s.cfg.Tasks(ctx, source)
	return source, tasks, err
}

// ListTasks handles GET /sources/{name}/tasks.
func (s *server) ListTasks(ctx context.Context, request ListTasksRequestObject) (ListTasksResponseObject, error) {
	after, err := parseNumberCursor("tasks", request.Name, request.Params.Cursor)
	if err != nil {
		return nil, err
	}
	_, tasks, err := s.outbox(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	defer tasks.Close()
	limit := or(request.Params.Limit, defaultLimit)
	found, err := tasks.Parked(ctx, after, limit+1)
	if err != nil {
		return nil, err
	}
	list := ListTasks200JSONResponse{Items: []Task{}}
	if len(found) > limit {
		found = found[:limit]
		list.Next = encodeCursor("tasks", request.Name, inbox.FormatMessage(found[limit-1].ID))
	}
	for _, t := range found {
		list.Items = append(list.Items, Task{
			ID: inbox.FormatMessage(t.ID), MessageID: t.MessageID, MessageType: t.MessageType, BizKey: some(t.BizKey),
			OrderingKey: some(t.OrderingKey), CreatedAt: t.CreatedAt.UTC(), RetryCount: t.RetryCount,
			LastError: t.LastError, BodySize: t.BodySize,
		})
	}
	return list, nil
}

// RetryTask handles POST /sources/{name}/tasks/{id}/retry.
func (s *server) RetryTask(ctx context.Context, request RetryTaskRequestObject) (RetryTaskResponseObject, error) {
	return RetryTask204Response{}, s.changeTask(ctx, request.Name, request.ID, inbox.TaskRetry, request.Body, Tasks.Retry)
}

// DiscardTask handles POST /sources/{name}/tasks/{id}/discard.
func (s *server) DiscardTask(ctx context.Context, request DiscardTaskRequestObject) (DiscardTaskResponseObject, error) {
	err := s.changeTask(ctx, request.Name, request.ID, inbox.TaskDiscard, request.Body, Tasks.Discard)
	return DiscardTask204Response{}, err
}

func (s *server) changeTask(
	ctx context.Context, name, number string, action inbox.Action, why *Reason,
	change func(Tasks, context.Context, int64) error,
) error {
	id, err := messageNumber(number)
	if err != nil {
		return orNotFound(err, "parked task", number)
	}
	source, tasks, err := s.outbox(ctx, name)
	if err != nil {
		return err
	}
	defer tasks.Close()
	if found, err := tasks.Parked(ctx, id-1, 1); err != nil || len(found) == 0 || found[0].ID != id {
		if err == nil {
			err = inbox.ErrNotFound
		}
		return orNotFound(err, "parked task", number)
	}
	// The two databases can't share a transaction. Write the audit entry first, so that no change exists without an
	// entry.
	if err := s.cfg.Store.AuditTask(ctx, withReason(actor(ctx), why), action, source, id); err != nil {
		return err
	}
	return orNotFound(change(tasks, ctx, id), "parked task", number)
}

// enableOutbox lets a source read an outbox although it has seen another installation there.
func (s *server) enableOutbox(ctx context.Context, name string) error {
	source, err := s.cfg.Store.Source(ctx, name)
	if err != nil || source.Kind() != inbox.SourceOutbox {
		return err
	}
	return outboxreader.Enable(ctx, s.cfg.Store.Pool(), source.ID)
}
