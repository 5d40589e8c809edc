package gateway

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/handlerkind"
	"github.com/inboxd/inboxd/internal/health"
	"github.com/inboxd/inboxd/internal/lib/alert"
)

var ownSource = &inbox.Source{Name: inbox.OwnSource}

// openAlarm lets the instance report an outage of the database to the handlers of its latest snapshot.
func (g *Gateway) openAlarm(context.Context) error {
	if g.reporter != nil {
		g.alarm = &health.Alarm{
			Instance: g.owner, Failure: g.reporter.DatabaseFailure, Fate: g.fateOfRequests, Clock: g.snapshots.Now,
			Handlers: g.alarmHandlers, Send: g.sendUnstored, Predecessor: g.reporter.Predecessor,
		}
		g.tasks = append(g.tasks, g.alarm.Task())
	}
	return nil
}

func (g *Gateway) fateOfRequests() string {
	switch {
	case !g.hasRole("ingest"):
		return ""
	case g.canSpool():
		return "Webhooks wait in the spool. "
	}
	return "Providers get 503, so events that they don't send again are lost. "
}

// alarmMessage returns the message of the alarm's notice for a handler. One without Incidents gets other types.
func alarmMessage(h *inbox.Handler, n inbox.Notice) *inbox.Message {
	if !h.Incidents {
		plain := alert.DatabaseRepaired
		if n.Type == inbox.NoticeIncidentOpened {
			plain = alert.DatabaseFailing
		}
		n.ID, n.Type = plain+strings.TrimPrefix(n.ID, string(n.Type)), inbox.NoticeType(plain)
		n.Incident, n.Severity = "", ""
	}
	body, _ := json.Marshal(n) // it has only texts, and a time of our own clock
	return &inbox.Message{MessageID: n.ID, MessageType: string(n.Type), ContentType: "application/json", Body: body}
}

// alarmHandlers returns the handlers that get the notice over HTTP.
func (g *Gateway) alarmHandlers(n inbox.Notice) []*inbox.Handler {
	if !g.active.Load() {
		return nil
	}
	snapshot := g.snapshots.Current()
	return slices.DeleteFunc(slices.Clone(snapshot.Handlers), func(h *inbox.Handler) bool {
		if !isOverHTTP(h) || !h.SubscribesTo(inbox.OwnSource) || h.Paused || h.SecretFault != "" {
			return true
		}
		m := alarmMessage(h, n)
		answer, asked := inbox.Ask(snapshot.Expressions, ownSource, m, []*inbox.Handler{h})[h.ID]
		return !h.Subscribes(inbox.OwnSource, m.MessageType) || asked && !answer.Yes
	})
}

func isOverHTTP(h *inbox.Handler) bool {
	kind := handlerkind.Of(h)
	return kind == handlerkind.Alert || kind == handlerkind.HTTP
}

// alarmReachedAll implements health.WatcherConfig.Told. The alarm can't reach a queue, a function or a pull handler.
func (g *Gateway) alarmReachedAll(at time.Time) bool {
	return g.alarm.Told(at) && !slices.ContainsFunc(g.snapshots.Current().Handlers, func(h *inbox.Handler) bool {
		return h.Incidents && h.SubscribesTo(inbox.OwnSource) && !isOverHTTP(h)
	})
}

// sendUnstored makes one attempt with a notice that has no delivery.
func (g *Gateway) sendUnstored(ctx context.Context, h *inbox.Handler, number int64, n inbox.Notice) error {
	m, err := g.forwarder.Outgoing(ctx, h, ownSource, alarmMessage(h, n))
	if err != nil {
		return fmt.Errorf("build the notice for %s: %w", h.Name, err)
	}
	c := inbox.Claim{DeliveryID: inbox.DeliveryID{Message: number, Handler: h.ID}, Installation: g.installation()}
	switch r := g.forwarder.Forward(ctx, h, inbox.OwnSource, c, m); r.Verdict {
	case inbox.VerdictDone:
	case inbox.VerdictPermanent:
		g.cfg.Log.Warn().Str("handler", h.Name).Str("error", r.Error).Msg("a notice about the database was refused")
	default:
		return fmt.Errorf("tell %s about the database: %s", h.Name, cmp.Or(r.Error, "it has asked to wait"))
	}
	return nil
}
