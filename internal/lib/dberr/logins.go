package dberr

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"
)

// Logins follows the logins of all connections of an instance. One connection isn't enough: PgBouncer passes on
// PostgreSQL's refusal only to those that wait at that moment, and lets the others time out.
type Logins struct{ succeeded, refused atomic.Bool }

type loginsKey struct{}

// WithLogins returns the context's Logins, after adding them if it has none.
func WithLogins(ctx context.Context) (context.Context, *Logins) {
	if l, ok := ctx.Value(loginsKey{}).(*Logins); ok {
		return ctx, l
	}
	l := &Logins{}
	return context.WithValue(ctx, loginsKey{}, l), l
}

// Note records the result of a login or a query. A timeout changes nothing, because a refusal may only be slow.
func (l *Logins) Note(err error) {
	if err == nil {
		l.succeeded.Store(true)
	} else if !errors.Is(err, context.DeadlineExceeded) {
		l.refused.Store(Advice{}.Explain(err).badLogin)
	}
}

// LockedOut reports whether no login has ever succeeded, and the server refuses the password, role or database name.
func (l *Logins) LockedOut() bool { return l.refused.Load() && !l.succeeded.Load() }

// poolerRefusal matches a pooler's own refusals of a login, and those of PostgreSQL that it passes on without a code.
var poolerRefusal = regexp.MustCompile(`no such (database|user)|authentication failed|Tenant or user not found|` +
	`login rejected|pg_hba\.conf|permission denied for database|(database|role) ".*" (does not exist|is not permitted)`)

func refusesLogin(e *pgconn.PgError) bool {
	return strings.HasPrefix(e.Code, "28") || e.Code == "3D000" || (e.Code == "42501" && e.Routine == "CheckMyDatabase") ||
		(e.Routine == "" && poolerRefusal.MatchString(e.Message))
}
