package messages

import (
	"context"
	"slices"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// A retry puts a failed delivery back into its lane, ahead of the newer ones that wait there. So it can overwrite only
// a message that has overtaken it. This file searches for one, in a limited number of requests. If those don't settle
// the question, it assumes that there is one.

const (
	// maxKeysAsked is the number of ordering keys up to which each has its own search. More keys usually mean an outage,
	// in which the handler has accepted little. One search for all of them is then shorter.
	maxKeysAsked = 20

	// receiptSlack is how much earlier a message with a higher number may have been received.
	receiptSlack = 5 * time.Second
)

// lane identifies the deliveries that a handler gets in order.
type lane struct{ handler, source, key string }

func laneOf(d client.Delivery) lane {
	if d.OrderingKey == nil {
		return lane{}
	}
	return lane{d.Handler, d.Source, *d.OrderingKey}
}

// retriedBy returns the deliveries that a retry with this filter selects.
func retriedBy(ctx context.Context, api *client.Client, f client.JobFilter) (failed []client.Delivery, complete bool) {
	statuses := []client.DeliveryStatus{client.DeliveryStatusMANUALREQUIRED}
	if f.Failed != nil {
		statuses = append(statuses, client.DeliveryStatusFAILED)
	}
	return listForHint(ctx, api, filters.To[client.ListDeliveriesParams](f), statuses...)
}

// wasOvertaken reports whether one of the ordered handlers has got a newer message of a failed delivery's key. Late
// deliveries don't count, because they have their own note.
func wasOvertaken(ctx context.Context, api *client.Client, failed []client.Delivery, ordered []string) bool {
	oldest := map[lane]client.Delivery{}
	for _, d := range failed {
		if d.OrderingKey == nil || isLate(d) || !slices.Contains(ordered, d.Handler) {
			continue
		}
		if other, known := oldest[laneOf(d)]; !known || isNewer(other, d) {
			oldest[laneOf(d)] = d
		}
	}
	overtakes := func(d client.Delivery) bool {
		first, known := oldest[laneOf(d)]
		return known && isNewer(d, first)
	}

	for search, since := range searchesFor(oldest) {
		params := client.ListDeliveriesParams{Handler: &search.handler, From: new(since.Add(-receiptSlack))}
		if search.key != "" {
			params.Source = &search.source
			params.OrderingKey = &search.key
		}
		sent, complete := listForHint(ctx, api, params, client.DeliveryStatusPROCESSING, client.DeliveryStatusDONE)
		if !complete || slices.ContainsFunc(sent, overtakes) {
			return true
		}
	}
	return false
}

// searchesFor returns the lanes to search, and from which time of receipt. A lane without a key means all of its
// handler's.
func searchesFor(oldest map[lane]client.Delivery) map[lane]time.Time {
	searches := map[lane]time.Time{}
	for _, d := range oldest {
		search := laneOf(d)
		if len(oldest) > maxKeysAsked {
			search = lane{handler: d.Handler}
		}
		searches[search] = instant.EarliestSet(searches[search], d.ReceivedAt)
	}
	return searches
}

func isNewer(a, b client.Delivery) bool {
	first, _ := inbox.ParseMessage(a.Message) // the server has formatted both numbers
	second, _ := inbox.ParseMessage(b.Message)
	return first > second
}

// listForHint lists the deliveries with each of the statuses. complete is false after an error, or if there are too
// many pages.
func listForHint(
	ctx context.Context, api *client.Client, params client.ListDeliveriesParams, statuses ...client.DeliveryStatus,
) (found []client.Delivery, complete bool) {
	params.Limit = new(500)
	for _, status := range statuses {
		params.Status = &status
		for pages := 1; ; pages++ {
			page, err := client.Read[client.DeliveryList](api.ListDeliveries(ctx, &params))
			if err != nil || (page.Next != nil && pages == hintPages) {
				return nil, false
			}
			found = append(found, page.Items...)
			params.Cursor = page.Next
			if page.Next == nil {
				break
			}
		}
	}
	return found, true
}
