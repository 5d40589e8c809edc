package gapcheck

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A provider answers any valid key with a list, even if that is the list of another mode, account or endpoint. So a
// check first matches the list with the source: it looks for one of the source's own webhooks in it.
//
// A source can serve several endpoints, of which the list covers only one. Each endpoint has its own secret, so the
// secret that verified a webhook stands for its endpoint.

// errForeignList means that the list lacks webhooks that it would have if it were the source's.
var errForeignList = setupError{errors.New("the provider's list has none of the source's latest webhooks, so it " +
	"proves nothing and nothing is stored from it; make sure that the API key and its config belong to the webhook's " +
	"account, mode and endpoint, and that the list covers this kind of event")}

const (
	// unmatchedNote is removed from a stored note, so its words can't change.
	unmatchedNote = "No webhook of the source has been found in the list yet, so the list proves nothing."

	unmatchedProblem = "no webhook of the source has been found in the list yet, so the list may be another " +
		"endpoint's; check again after one webhook has arrived"
)

const (
	searchesPerSecret = 4
	searchMargin      = 15 * time.Minute // between a webhook's times and the time at which the list has it
	longestRetry      = 72 * time.Hour   // how long before its arrival a webhook without an event time is searched
)

// webhook is a message that the source has received from its provider.
type webhook struct {
	number     int64
	messageID  string
	secret     string // the id of the secret that verified it; "" if the provider's scheme has none
	receivedAt time.Time
	eventTime  time.Time // zero if it has none
}

// time returns about when the webhook's event happened.
func (w *webhook) time() time.Time {
	if w.eventTime.IsZero() || w.eventTime.After(w.receivedAt) {
		return w.receivedAt
	}
	return w.eventTime
}

type span struct{ from, to time.Time }

func around(at time.Time, margin time.Duration) span { return span{at.Add(-margin), at.Add(margin)} }

// spans returns where a list may have the webhook. A short span comes first, because a busy account has many pages in
// the others.
func (w *webhook) spans() []span {
	if w.eventTime.IsZero() {
		return []span{{w.receivedAt.Add(-longestRetry), w.receivedAt.Add(searchMargin)}}
	}
	return []span{around(w.time(), time.Second), around(w.time(), searchMargin), around(w.receivedAt, searchMargin)}
}

// match finds out whether the list is the source's, and chooses the webhook whose form fetched events must have. It
// returns errForeignList if the list is another one.
func (c *check) match(ctx context.Context) error {
	all, err := c.cfg.Store.recentWebhooks(ctx, c.SourceID)
	if err != nil {
		return err
	}
	secret, err := c.matchingSecret(ctx, all)
	foreign := errors.Is(err, errForeignList)
	if err != nil && !foreign {
		return err
	}
	if !c.DryRun {
		if err := c.cfg.Store.saveMatch(ctx, c.GapCheck, secret, foreign); err != nil {
			return err
		}
	}
	if foreign {
		return errForeignList
	}
	c.matched = secret != nil
	c.hasWebhooks = len(all) > 0
	c.Note = strings.TrimSpace(strings.TrimSuffix(c.Note, unmatchedNote))
	if !c.matched {
		c.Note = strings.TrimSpace(c.Note + " " + unmatchedNote)
	}
	if !c.Store || len(all) == 0 {
		return nil
	}
	latest := max(slices.IndexFunc(all, func(w webhook) bool { return c.matched && w.secret == *secret }), 0)
	c.model, err = c.cfg.Store.webhookRequest(ctx, &all[latest])
	return err
}

// matchingSecret returns the id of a secret whose webhooks the list has. It returns nil if it can't tell.
func (c *check) matchingSecret(ctx context.Context, all []webhook) (*string, error) {
	now := c.cfg.Now()
	earliest, _ := (&inbox.Source{}).EarliestGap(c.list.Back(), now) // key_days doesn't matter for kept messages
	wanted := slices.DeleteFunc(slices.Clone(all), func(w webhook) bool {
		return w.time().Before(earliest) || w.receivedAt.Before(c.source.ComparableFrom)
	})
	// A removed secret may be that of an earlier endpoint, such as the one of the test mode.
	if slices.ContainsFunc(wanted, func(w webhook) bool { return c.hasSecret(w.secret) }) {
		wanted = slices.DeleteFunc(wanted, func(w webhook) bool { return !c.hasSecret(w.secret) })
	}
	due := func(w webhook) bool { return now.Sub(w.time()) >= inbox.GapSettle } // providers list some events late

	// An earlier match stands while the endpoint sends nothing, however long it is down.
	known, err := c.cfg.Store.matchedSecret(ctx, c.SourceID)
	if err != nil {
		return nil, err
	}
	if known != nil && c.hasSecret(*known) &&
		!slices.ContainsFunc(wanted, func(w webhook) bool { return w.secret == *known && due(w) }) {
		return known, nil
	}
	found, err := c.search(ctx, wanted, span{earliest, now})
	if found == nil && err == nil && slices.ContainsFunc(wanted, due) {
		err = errForeignList
	}
	return found, err
}

func (c *check) hasSecret(id string) bool {
	return id == "" || slices.ContainsFunc(c.source.SecretInfo, func(s inbox.SecretInfo) bool { return s.ID == id })
}

// search reads the list at the times of the latest webhooks, until it finds any of them. It returns the id of that
// webhook's secret, or nil.
func (c *check) search(ctx context.Context, webhooks []webhook, reach span) (*string, error) {
	secrets := make(map[string]*string, len(webhooks)) // by message id
	for _, w := range webhooks {
		secrets[w.messageID] = &w.secret
	}
	for _, s := range searchSpans(webhooks, reach) {
		for event, err := range c.list.List(ctx, s.from, s.to) {
			if _, ok := unreadable(err); err != nil && !ok {
				return nil, err
			}
			secret := secrets[event.ID]
			if secret == nil && event.Item != nil {
				secret = secrets[event.Item.FormerID]
			}
			if secret != nil {
				return secret, nil
			}
		}
	}
	return nil, nil
}

// searchSpans returns the spans of a few webhooks of each secret. It takes webhooks from different times, because
// providers don't list the test events of their dashboards.
func searchSpans(webhooks []webhook, reach span) (spans []span) {
	covered := func(from, to time.Time) bool {
		return slices.ContainsFunc(spans, func(s span) bool { return !from.Before(s.from) && !to.After(s.to) })
	}
	searches := make(map[string]int) // by secret
	for _, w := range webhooks {
		if searches[w.secret] == searchesPerSecret || covered(w.time(), w.time()) {
			continue
		}
		searches[w.secret]++
		for _, s := range w.spans() {
			if s.from.Before(reach.from) {
				s.from = reach.from
			}
			if s.to.After(reach.to) {
				s.to = reach.to
			}
			if s.from.Before(s.to) && !covered(s.from, s.to) {
				spans = append(spans, s)
			}
		}
	}
	return spans
}

// mayStore reports whether the list is trusted enough to store an event of a type from it. A source without webhooks
// has nothing to match. For it, a type that the operator has named is enough, or a listed event in the quarantine.
func (c *check) mayStore(messageType string) bool {
	return c.matched || (!c.hasWebhooks && (c.source.NamesGapType(messageType) || c.listsRefused))
}
