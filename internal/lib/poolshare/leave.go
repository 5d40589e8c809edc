package poolshare

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// These types leave their Share wherever the pool's own types release their connection.

type rows struct {
	pgx.Rows
	leave func()
}

func (r rows) Next() bool {
	more := r.Rows.Next()
	if !more {
		r.leave()
	}
	return more
}

func (r rows) Scan(dest ...any) error {
	err := r.Rows.Scan(dest...)
	if err != nil {
		r.Close()
	}
	return err
}

func (r rows) Close() {
	defer r.leave()
	r.Rows.Close()
}

type row struct {
	pgx.Row
	leave func()
}

func (r row) Scan(dest ...any) error {
	defer r.leave()
	return r.Row.Scan(dest...)
}

type results struct {
	pgx.BatchResults
	leave func()
}

func (r results) Close() error {
	defer r.leave()
	return r.BatchResults.Close()
}

type transaction struct {
	pgx.Tx
	leave func()
}

func (tx transaction) Commit(ctx context.Context) error {
	defer tx.leave()
	return tx.Tx.Commit(ctx)
}

func (tx transaction) Rollback(ctx context.Context) error {
	defer tx.leave()
	return tx.Tx.Rollback(ctx)
}
