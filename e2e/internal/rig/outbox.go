package rig

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/outbox"
)

// ShopDatabase is a service's own database, with its data and its outbox.
type ShopDatabase struct {
	*pgxpool.Pool
	URL string
}

// OpenShop sets up the shop's tables in a database.
func OpenShop(t *testing.T, url string) *ShopDatabase {
	t.Helper()
	pool, err := pgxpool.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	err = pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(),
			`CREATE TABLE IF NOT EXISTS shop_order (id integer PRIMARY KEY, version integer NOT NULL)`)
		return errors.Join(err, outbox.Migrate(t.Context(), tx))
	})
	if err != nil {
		t.Fatal(err)
	}
	return &ShopDatabase{Pool: pool, URL: url}
}

// RegisterOutbox registers a source that reads the outbox in a database.
func RegisterOutbox(t *testing.T, i *Instance, name, url string) {
	t.Helper()
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": name, "provider": "outbox", "secrets": []string{url},
	}, nil)
}

// Change raises an order's version and writes the event of it, in one transaction.
func (s *ShopDatabase) Change(ctx context.Context, order int, before func(), commit bool) (version int, err error) {
	tx, err := s.Begin(ctx)
	if err != nil {
		return 0, err
	}
	defer func() { _ = tx.Rollback(context.WithoutCancel(ctx)) }()
	err = tx.QueryRow(ctx, `
INSERT INTO shop_order AS o VALUES ($1, 1) ON CONFLICT (id) DO UPDATE SET version = o.version + 1 RETURNING version`,
		order).Scan(&version)
	if err != nil {
		return 0, err
	}
	event := outbox.Event{
		Type: "order.changed", OrderingKey: fmt.Sprint(order), Body: fmt.Appendf(nil, "%d/%d", order, version),
	}
	if err := outbox.Write(ctx, tx, event); err != nil {
		return 0, err
	}
	before()
	if !commit {
		return 0, nil
	}
	return version, tx.Commit(ctx)
}

// Relayed waits until the outbox is empty.
func (s *ShopDatabase) Relayed(t *testing.T) {
	t.Helper()
	Eventually(t, "all tasks are relayed", func() bool {
		var left int
		return s.QueryRow(t.Context(), `SELECT count(*) FROM outbox_task WHERE status <> 'SUCCESS'`).Scan(&left) == nil &&
			left == 0
	})
}

// ExpireClaims expires the leases of a killed relay, so that the test needn't wait.
func (s *ShopDatabase) ExpireClaims(t *testing.T) {
	t.Helper()
	storetest.Exec(t, s.Pool, `UPDATE outbox_task SET lease_until = now() - interval '1 s' WHERE status = 'PROCESSING'`)
	storetest.Exec(t, s.Pool, `UPDATE outbox_relay SET expires_at = now() - interval '1 s'`)
}
