// Package exampledb gives an Example function its own database on the tests' PostgreSQL server.
package exampledb

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// Open connects to a new database with inboxd's schema, and runs the statements in it. It panics on an error. The
// caller must call drop.
func Open(statements ...string) (db *pgxpool.Pool, drop func()) {
	t := &example{}
	db, err := pgxpool.New(t.Context(), pgtest.New(t).URL)
	if err != nil {
		panic(err)
	}
	t.Cleanup(db.Close)
	for _, statement := range statements {
		if _, err := db.Exec(t.Context(), statement); err != nil {
			t.end()
			panic(err)
		}
	}
	return db, t.end
}

// example stands in for the testing.T that an Example function doesn't get.
type example struct {
	testing.TB // nil: only the methods that pgtest.New needs are implemented
	cleanups   []func()
}

func (*example) Helper()                           {}
func (*example) Context() context.Context          { return context.Background() }
func (*example) Errorf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
func (*example) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
func (e *example) Cleanup(f func())                { e.cleanups = append(e.cleanups, f) }

func (e *example) end() {
	for _, cleanup := range slices.Backward(e.cleanups) {
		cleanup()
	}
}
