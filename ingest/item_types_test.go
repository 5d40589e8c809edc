package ingest

import "testing"

// A release that routes by the first item spools no item types.
func TestSpooledRequestIsRoutedByItsItems(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "none", `{"items": {"in": "json:$"}, "message_type": "{json:[0].type}"}`)
	w.Exec(t, `UPDATE handler SET message_types = '{second}'`)
	requests := w.spooled(t, `a:[{"type":"first"},{"type":"second"}]`)
	requests[0].Messages[0].ItemTypes = nil

	if err := w.server.takeSpooled(t.Context(), requests); err != nil {
		t.Fatal(err)
	}

	w.want(t, `first:[{"type":"first"},{"type":"second"}]`, 0)
}
