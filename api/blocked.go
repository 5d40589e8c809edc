package api

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/inbox"
)

// ListBlockedKeys handles GET /handlers/{name}/blocked.
func (s *server) ListBlockedKeys(
	ctx context.Context, request ListBlockedKeysRequestObject,
) (ListBlockedKeysResponseObject, error) {
	after, err := parseLaneCursor(request.Name, request.Params.Cursor)
	if err != nil {
		return nil, err
	}
	h, err := s.cfg.Store.Handler(ctx, request.Name)
	if err != nil {
		return nil, orNotFound(err, "handler", request.Name)
	}
	keys, next, err := s.cfg.Store.BlockedKeys(ctx, within(ctx), h.ID, after, or(request.Params.Limit, defaultLimit))
	if err != nil {
		return nil, err
	}
	list := ListBlockedKeys200JSONResponse{Items: make([]BlockedKey, len(keys))}
	for i, k := range keys {
		list.Items[i] = BlockedKey{
			Source: k.Source, OrderingKey: k.OrderingKey, Delivery: inbox.DeliveryID{Message: k.Head, Handler: h.ID}.String(),
			ClaimSeq: k.ClaimSeq, Status: BlockedKeyStatus(k.Status), ReceivedAt: k.ReceivedAt.UTC(),
			NextRetryTime: someTime(k.NextRetryTime), LastError: some(k.LastError), Waiting: showCount(k.Waiting),
		}
	}
	if next != (inbox.Lane{}) {
		list.Next = encodeCursor("blocked", request.Name, fmt.Sprintf("%d %s", next.SourceID, next.OrderingKey))
	}
	return list, nil
}

func parseLaneCursor(handler string, text *string) (after inbox.Lane, err error) {
	if text == nil {
		return after, nil
	}
	position, err := decodeCursor("blocked", handler, *text)
	if err != nil {
		return after, err
	}
	source, key, _ := strings.Cut(position, " ")
	after.OrderingKey = key
	if after.SourceID, err = strconv.ParseInt(source, 10, 64); err != nil ||
		key == "" || !utf8.ValidString(key) || strings.Contains(key, "\x00") {
		return after, badCursor(unknownCursor)
	}
	return after, nil
}
