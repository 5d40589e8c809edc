package dberr_test

import (
	"context"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/lib/dberr"
)

func TestLockedOut(t *testing.T) {
	t.Parallel()
	password := &pgconn.PgError{Code: "28P01", Routine: "auth_failed"}
	pooler := func(text string) error { return &pgconn.PgError{Code: "08P01", Message: text} }
	for _, c := range []struct {
		results []error
		want    bool
	}{
		{[]error{password}, true},
		{[]error{nil, password}, false},
		{[]error{password, nil}, false},
		{[]error{password, context.DeadlineExceeded}, true},
		{[]error{password, syscall.ECONNREFUSED}, false},
		{[]error{&pgconn.PgError{Code: "53300", Routine: "InitProcess"}}, false},
		{[]error{&pgconn.PgError{Code: "55000", Routine: "CheckMyDatabase"}}, false},
		{[]error{pooler("SASL authentication failed")}, true},
		{[]error{pooler("no such database: inboxd")}, true},
		{[]error{pooler("server login has been failing, try again later")}, false},
	} {
		var logins dberr.Logins
		for _, err := range c.results {
			logins.Note(err)
		}
		if got := logins.LockedOut(); got != c.want {
			t.Errorf("after %v, LockedOut = %t", c.results, got)
		}
	}
}
