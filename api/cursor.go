package api

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A cursor contains a position and a checksum of the list and the filter. The token's reach isn't part of
// the checksum, because it is looked up again for each page.

// formatCursor encodes a position as an opaque cursor, so that clients don't depend on its format.
func formatCursor(list string, f inbox.Filter, position inbox.DeliveryID) *string {
	if position.Message == 0 {
		return nil
	}
	f.Within = nil
	return encodeCursor(list, f, position.String())
}

// parseCursor decodes a cursor. It refuses a cursor that belongs to another list or filter.
func parseCursor(list string, f inbox.Filter, text *string) (position inbox.DeliveryID, err error) {
	if text == nil {
		return position, nil
	}
	f.Within = nil
	rest, err := decodeCursor(list, f, *text)
	if err != nil {
		return position, err
	}
	_, err = fmt.Sscanf(rest, "%d.%d", &position.Message, &position.Handler)
	if err != nil || position.String() != rest ||
		position.Message <= 0 || position.Message == math.MaxInt64 || position.Handler < 0 {
		return inbox.DeliveryID{}, badCursor(unknownCursor)
	}
	return position, nil
}

// parseNumberCursor decodes a cursor whose position is a row's number. It returns 0 for the first page.
func parseNumberCursor(list string, filter any, text *string) (after int64, err error) {
	if text == nil {
		return 0, nil
	}
	position, err := decodeCursor(list, filter, *text)
	if err != nil {
		return 0, err
	}
	if after, err = messageNumber(position); err != nil {
		return 0, badCursor(unknownCursor)
	}
	return after, nil
}

// cursorChecksum identifies a list and a filter. It detects mistakes, and doesn't protect against forged cursors.
func cursorChecksum(list string, filter any) string {
	sum := sha256.Sum256([]byte(list + " " + setFields(reflect.ValueOf(filter))))
	return base64.RawURLEncoding.EncodeToString(sum[:6])
}

// setFields prints a filter without the fields that aren't set. So a cursor stays valid when a release adds a field.
func setFields(filter reflect.Value) string {
	if !filter.IsValid() {
		return fmt.Sprint(nil)
	}
	if filter.Kind() != reflect.Struct || filter.Type() == reflect.TypeFor[time.Time]() {
		return fmt.Sprint(filter)
	}

	var set []string
	for field, value := range filter.Fields() {
		if !value.IsZero() {
			set = append(set, field.Name+":"+strconv.Quote(setFields(value)))
		}
	}
	slices.Sort(set)
	return strings.Join(set, " ")
}

func encodeCursor(list string, filter any, position string) *string {
	text := base64.RawURLEncoding.EncodeToString([]byte(cursorChecksum(list, filter) + " " + position))
	return &text
}

func decodeCursor(list string, filter any, text string) (position string, err error) {
	plain, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return "", badCursor(unknownCursor)
	}
	checksum, position, ok := strings.Cut(string(plain), " ")
	if !ok {
		return "", badCursor(unknownCursor)
	}
	if checksum != cursorChecksum(list, filter) {
		return "", badCursor("is a foreign cursor: it belongs to another list or to other filters; repeat the filters " +
			"of the previous page")
	}
	return position, nil
}

const unknownCursor = "isn't one that this list has returned; start again at its first page"

func badCursor(detail string) error {
	return &apiError{kind: ProblemBadRequest, fields: []FieldError{{Field: "cursor", Detail: detail}}}
}

func formatLedgerCursor(list string, f inbox.LedgerFilter, position inbox.LedgerPosition) *string {
	if position == (inbox.LedgerPosition{}) {
		return nil
	}
	f.Within = nil
	return encodeCursor(list, f, ledgerPosition(position))
}

func ledgerPosition(p inbox.LedgerPosition) string {
	return fmt.Sprintf("%d.%s.%d", p.FinishedAt.UnixMicro(), p.DeliveryID, p.ClaimSeq)
}

func parseLedgerCursor(list string, f inbox.LedgerFilter, text *string) (position inbox.LedgerPosition, err error) {
	if text == nil {
		return position, nil
	}
	f.Within = nil
	rest, err := decodeCursor(list, f, *text)
	if err != nil {
		return position, err
	}
	var micro int64
	_, err = fmt.Sscanf(rest, "%d.%d.%d.%d", &micro, &position.Message, &position.Handler, &position.ClaimSeq)
	// PostgreSQL accepts later times, but JSON can't represent a year after 9999.
	position.FinishedAt = time.UnixMicro(micro).UTC()
	if err != nil || ledgerPosition(position) != rest || micro <= 0 ||
		position.FinishedAt.Year() > 9999 || position.Message <= 0 {
		return inbox.LedgerPosition{}, badCursor(unknownCursor)
	}
	return position, nil
}
