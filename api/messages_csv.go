package api

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spreadsheet"
)

// This file has the columns of a CSV export.

// csvRow is a message as a list shows it.
type csvRow struct {
	*inbox.MessageState
	status     string
	deliveries []inbox.DeliveryState
	firsts     map[inbox.DeliveryID]browse.Firsts
}

var csvColumns = []struct {
	name string
	cell func(csvRow) string
}{
	{"id", func(r csvRow) string { return inbox.FormatMessage(r.ID) }},
	{"received_at", func(r csvRow) string { return csvTime(r.ReceivedAt) }},
	{"status", func(r csvRow) string { return r.status }},
	{"source", func(r csvRow) string { return spreadsheet.Text(r.Source) }},
	{"message_type", func(r csvRow) string { return spreadsheet.Text(r.MessageType) }},
	{"message_id", func(r csvRow) string { return spreadsheet.Text(r.MessageID) }},
	{"biz_key", func(r csvRow) string { return spreadsheet.Text(r.BizKey) }},
	{"ordering_key", func(r csvRow) string { return spreadsheet.Text(r.OrderingKey) }},
	{"tenant", func(r csvRow) string { return spreadsheet.Text(r.Tenant) }},
	{"deliveries", csvRow.deliveriesCell},
	{"event_time", func(r csvRow) string { return csvTime(r.EventTime) }},
	{"content_type", func(r csvRow) string { return spreadsheet.Text(r.ContentType) }},
	{"body_size", func(r csvRow) string { return strconv.Itoa(r.BodySize) }},
	{"duplicate_of", func(r csvRow) string { return or(someMessage(r.DupOf), "") }},
	{"test", func(r csvRow) string { return strconv.FormatBool(r.Test) }},
	{"erased_at", func(r csvRow) string { return csvTime(r.ErasedAt) }},
	{"lookup_values", csvRow.lookupValuesCell},
	{"first_failed_at", func(r csvRow) string {
		return r.firstsCell(func(f browse.Firsts) string { return csvTime(f.FailedAt) })
	}},
	{"first_failure", func(r csvRow) string {
		return spreadsheet.Text(r.firstsCell(func(f browse.Firsts) string { return f.Failure }))
	}},
	{"first_accepted_at", func(r csvRow) string {
		return r.firstsCell(func(f browse.Firsts) string { return csvTime(f.AcceptedAt) })
	}},
}

func csvHeader(fields []string) (names []string) {
	for _, column := range csvColumns {
		names = append(names, column.name)
	}
	for _, field := range fields {
		names = append(names, spreadsheet.Text(field))
	}
	return names
}

// csvCells returns a message's row in a list that is filtered by handler, or by none if that is 0.
func csvCells(m *inbox.MessageState, handler int64, firsts map[inbox.DeliveryID]browse.Firsts) []string {
	row := listedRow(m, handler)
	row.firsts = firsts
	cells := make([]string, len(csvColumns))
	for i, column := range csvColumns {
		cells[i] = column.cell(row)
	}
	return cells
}

// listedRow gives a message the status that a list shows. In a handler's list, that is the status of its delivery.
// Elsewhere a message with a discarded delivery doesn't pass for DONE.
func listedRow(m *inbox.MessageState, handler int64) csvRow {
	for _, d := range m.Deliveries {
		if d.DeliveryID.Handler == handler {
			return csvRow{MessageState: m, status: string(d.Status), deliveries: []inbox.DeliveryState{d}}
		}
	}

	row := csvRow{MessageState: m, status: string(m.Status), deliveries: m.Deliveries}
	if m.Status == inbox.Done && m.Discarded {
		row.status = string(inbox.Discarded)
		if slices.ContainsFunc(m.Deliveries, func(d inbox.DeliveryState) bool { return d.Status == inbox.Done }) {
			row.status = "PARTLY_DISCARDED"
		}
	}
	return row
}

// deliveriesCell returns a text such as "DONE books, FAILED crm". A status begins it, so it is no formula or date.
func (r csvRow) deliveriesCell() string {
	parts := make([]string, len(r.deliveries))
	for i, d := range r.deliveries {
		parts[i] = string(d.Status) + " " + d.Handler
	}
	return strings.Join(parts, ", ")
}

func (r csvRow) lookupValuesCell() string {
	values := make([]string, len(r.LookupValues))
	for i, v := range r.LookupValues {
		values[i] = v.Value
	}
	return spreadsheet.Text(strings.Join(values, ", "))
}

// firstsCell returns a fact of the row's delivery. If the row has several, each fact is followed by its handler,
// because a healthy handler's time would otherwise pass for that of the failed one.
func (r csvRow) firstsCell(fact func(browse.Firsts) string) string {
	var parts []string
	for _, d := range r.deliveries {
		text := fact(r.firsts[d.DeliveryID])
		if len(r.deliveries) == 1 {
			return text
		}
		if text != "" {
			parts = append(parts, text+" ("+d.Handler+")")
		}
	}
	return strings.Join(parts, ", ")
}

// csvTime returns RFC 3339 with a fixed width, so that a column sorts by time.
func csvTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format("2006-01-02T15:04:05.000000Z")
}
