package gateway

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/startgate"
)

// This file lets the requests that would get 503 behind the closed gate wait for finishStart.

const startPoll = 50 * time.Millisecond

// afterStart lets a request wait while the instance is starting, for as long as needsDatabase is true of it.
func (g *Gateway) afterStart(needsDatabase func(*http.Request) bool, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if g.starting.Load() {
			ctx, cancel := context.WithTimeout(r.Context(), startgate.Patience)
			g.awaitStart(ctx, func() bool { return needsDatabase(r) })
			cancel()
		}
		next.ServeHTTP(w, r)
	})
}

// awaitStart returns at once if the database is down, because that may last for hours.
func (g *Gateway) awaitStart(ctx context.Context, isNeeded func() bool) {
	for g.starting.Load() && isNeeded() {
		err := g.readiness.ready(ctx)
		databaseWorks := err == nil || errors.Is(err, startgate.ErrClosed)
		if !databaseWorks || !periodic.Sleep(ctx, startPoll) {
			return
		}
	}
}

// callsAPI is true of a request to the API that has credentials. A script sends one as soon as /readyz passes. inboxd's
// commands first send one without credentials, which needs no database, and they must not wait twice.
func callsAPI(r *http.Request) bool {
	hasCredentials := r.Header.Get("Authorization") != "" || r.Header.Get("Cookie") != ""
	return hasCredentials && strings.HasPrefix(r.URL.Path, "/api/v1/")
}

// missesSpool is true of a webhook that can't be spooled: the spool doesn't work, or --apply has yet to create the
// source.
func (g *Gateway) missesSpool(r *http.Request) bool {
	path, isWebhook := strings.CutPrefix(r.URL.Path, "/in/")
	if !isWebhook {
		return false
	}
	if !g.spoolPassed.Load() || !g.canSpool() {
		return true
	}
	source, _, _ := strings.Cut(path, "/")
	return g.sourcesCopy.Current().Source(source) == nil
}
