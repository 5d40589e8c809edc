package main

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/receiver"
)

// A service's own test needs no inboxd, because receiver.NewRequest signs its deliveries.
func TestRepeatIsSkipped(t *testing.T) {
	t.Parallel()
	const secret = "whsec_dGVzdA=="
	ctx := t.Context()
	db, err := pgxpool.New(ctx, pgtest.New(t).URL)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec(ctx, receiver.Schema+stockSchema); err != nil {
		t.Fatal(err)
	}
	handler, err := receiver.NewHandler(once(db, "stock", takeFromStock), secret)
	if err != nil {
		t.Fatal(err)
	}

	for _, id := range []string{"msg_1", "msg_1", "msg_2"} {
		d := receiver.Delivery{ID: id, MessageType: "order.paid", Body: []byte(`{"article": "cup"}`)}
		request, err := receiver.NewRequest(ctx, "/", secret, d)
		if err != nil {
			t.Fatal(err)
		}
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, request)
		if response.Code != http.StatusNoContent {
			t.Fatalf("%s got %d, want 204", id, response.Code)
		}
	}

	var sold int
	if err := db.QueryRow(ctx, `SELECT sum(sold) FROM stock`).Scan(&sold); err != nil || sold != 2 {
		t.Errorf("sold = %d, %v, want 2", sold, err)
	}
}
