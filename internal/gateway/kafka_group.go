package gateway

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/kafkagroup"
	"github.com/inboxd/inboxd/internal/inbox"
)

// withGroupMembers adds the Kafka sources outside the reach. A judge needs them to find a shared consumer group.
func (g *Gateway) withGroupMembers(
	ctx context.Context, sources []*inbox.Source, reach *inbox.Reach,
) ([]*inbox.Source, error) {
	if !slices.ContainsFunc(sources, kafkagroup.IsMember) {
		return sources, nil
	}
	all, err := g.adminDB.Sources(ctx)
	others := slices.DeleteFunc(all, func(s *inbox.Source) bool { return reach.Source(s.ID) || !kafkagroup.IsMember(s) })
	return slices.Concat(sources, others), err
}
