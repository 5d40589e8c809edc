package health

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	heartbeatEvery   = time.Minute
	heartbeatTimeout = 10 * time.Second
)

// Heartbeat returns the task that calls target every minute while the Watcher works and notices get through. The
// service behind target raises the alarm when the calls stop. target is a secret, so no error contains it.
func (w *Watcher) Heartbeat(client *http.Client, target string) periodic.Task {
	return periodic.Task{Name: "heartbeat", Step: func(ctx context.Context) (time.Duration, error) {
		if !w.Works() || limited(ctx, w.cfg.Store.CanNotify) != nil {
			return reportEvery, periodic.ErrSkipped
		}

		started := time.Now()
		err := beat(ctx, client, target)
		if errors.Is(err, errUnknownCheck) {
			w.cfg.Note(HeartbeatUnknown, started, err)
			return heartbeatEvery / 4, err
		}

		w.cfg.Note(HeartbeatUnknown, started, nil)
		w.cfg.Note(TaskHeartbeat, started, err)
		if err != nil {
			return heartbeatEvery / 4, err
		}
		return heartbeatEvery - time.Since(started), nil
	}}
}

// errUnknownCheck is an answer with the status 200, which users of Healthchecks.io report for an unknown check.
var errUnknownCheck = errors.New(`the heartbeat's service answers "OK (not found)", so nobody watches the calls`)

func beat(ctx context.Context, client *http.Client, target string) error {
	ctx, cancel := context.WithTimeout(ctx, heartbeatTimeout)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return errors.New("it isn't a valid URL")
	}

	answer, err := client.Do(request)
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		return withURL.Err
	}
	if err != nil {
		return err
	}
	defer answer.Body.Close()

	if body, _ := io.ReadAll(io.LimitReader(answer.Body, 4096)); strings.HasPrefix(string(body), "OK (not found)") {
		return errUnknownCheck
	}
	if answer.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("it answered %d", answer.StatusCode)
	}
	return nil
}
