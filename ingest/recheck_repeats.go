package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// A sender retries each request that inboxd refuses, so the quarantine may have one event many times. With a {fresh}
// id, each copy would become a message. So a Recheck accepts only the oldest of equal requests. The others may be
// events of their own, so they stay for an operator, with the reason inbox.Repeated.

// findRepeats returns the requests that are equal to one in the page, except for the one to accept. That is the oldest
// which the filter selects. The repeats need not be in the page, or match the filter.
func (c *Recheck) findRepeats(
	ctx context.Context, f inbox.QuarantineFilter, page []inbox.Quarantined,
) (repeats []int64, _ error) {
	snapshot := c.Snapshots.Current()
	var ids []int64
	for _, q := range page {
		if !isLeftOut(&q, f) && c.missesRetries(snapshot, q.SourceID) {
			ids = append(ids, q.ID)
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}

	sameBody, err := c.Store.SameBody(ctx, ids)
	if err != nil || len(sameBody) == 0 {
		return nil, err
	}
	equal, err := c.groupEqual(ctx, snapshot, sameBody)
	if err != nil {
		return nil, err
	}
	selected, err := c.selectedAmong(ctx, f, sameBody)
	if err != nil {
		return nil, err
	}

	for _, group := range equal {
		first := slices.IndexFunc(group, func(id int64) bool { return selected[id] })
		isInPage := slices.ContainsFunc(group, func(id int64) bool { return slices.Contains(ids, id) })
		if first < 0 || !isInPage {
			continue
		}
		for i, id := range group {
			if i != first && !slices.Contains(f.IDs, id) {
				repeats = append(repeats, id)
			}
		}
	}
	return repeats, nil
}

// missesRetries reports whether a source may take its sender's retries for new events.
func (c *Recheck) missesRetries(snapshot *inbox.Snapshot, sourceID int64) bool {
	source := snapshot.SourceByID(sourceID)
	if source == nil || !source.TakesRequests() {
		return false
	}
	verifier, err := c.verifiers.of(snapshot, source, c.Configure)
	return err == nil && verifier.MissesRetries()
}

// groupEqual verifies requests, and groups the authentic ones that have a {fresh} id. Each group has the oldest first.
func (c *Recheck) groupEqual(ctx context.Context, snapshot *inbox.Snapshot, ids []int64) (map[string][]int64, error) {
	list, err := c.Store.ListQuarantineFrom(ctx, inbox.QuarantineFilter{IDs: ids}, 0, len(ids))
	if err != nil {
		return nil, err
	}

	equal := make(map[string][]int64)
	for len(list) > 0 {
		var part []int64
		for _, q := range list[:groupSize(list)] {
			part = append(part, q.ID)
		}
		list = list[len(part):]

		requests, err := c.Store.QuarantinedByID(ctx, part)
		if err != nil {
			return nil, err
		}
		for _, id := range part {
			if requests[id] == nil {
				continue
			}
			if s, _, _ := c.read(snapshot, requests[id], true); s != nil && s.retryKey != "" {
				equal[s.retryKey] = append(equal[s.retryKey], id)
			}
		}
	}
	return equal, nil
}

// retryKey returns what a verified request shares with its retries, or "" if it has no {fresh} id.
func retryKey(snapshot *inbox.Snapshot, s *submission, items []providers.Item, body []byte) string {
	if !slices.ContainsFunc(items, func(item providers.Item) bool { return item.FreshID != "" }) {
		return ""
	}

	hash := sha256.New()
	for i, item := range items {
		tenant := ""
		if s.source.TenantKey != "" && snapshot.Tenant != nil {
			tenant = snapshot.Tenant(s.source, &s.messages[i])
		}
		id := cmp.Or(item.FreshID, item.MessageID)
		_, _ = fmt.Fprintf(hash, "%q %q %q %q %q ", id, item.MessageType, item.OrderingKey, item.QueryHash, tenant)
	}
	_, _ = fmt.Fprintf(hash, "%d %s", s.source.ID, body)
	return string(hash.Sum(nil))
}

// selectedAmong returns those of the requests that a Recheck with the filter would verify, on any page.
func (c *Recheck) selectedAmong(ctx context.Context, f inbox.QuarantineFilter, ids []int64) (map[int64]bool, error) {
	among := f
	if len(f.IDs) == 0 {
		among.IDs = ids
	}
	list, err := c.Store.ListQuarantineFrom(ctx, among, 0, len(among.IDs))

	selected := make(map[int64]bool)
	for _, q := range list {
		selected[q.ID] = !isLeftOut(&q, f)
	}
	return selected, err
}
