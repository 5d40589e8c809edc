package spool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/dsn"
)

// Identity tells a database from its copies. A spool stores that of its owner. Its times are the database's.
type Identity struct {
	// Run is the same on all routes to a database, until its server restarts.
	Run string `json:"run"`
	// Lineage is the same after a restart, and in standbys and other copies of the server's files.
	Lineage string `json:"lineage"`
	// Routes are the addresses at which instances reach it, each with the names of the database and the schema.
	Routes []string `json:"routes"`
	// Projects has, by route, the suffix of a user such as postgres.abcd, by which Supabase's pooler chooses the
	// database. Release 0.4.0 doesn't record it.
	Projects map[string]string `json:"projects,omitempty"`

	Since      time.Time `json:"-"`           // when inboxd first used it in this run
	At         time.Time `json:"at"`          // when it was seen working
	MeasuredAt time.Time `json:"measured_at"` // of the spool's latest measurement in it, which an older copy lacks
}

var (
	// ErrForeign means that the spool belongs to another database.
	ErrForeign = errors.New("the spool belongs to another database")
	// errUndecided lasts until the owner shows that it still works, or has been silent for long enough.
	errUndecided = errors.New("another database used the spool a moment ago, so this one waits until that has stopped")
)

const maxRoutes = 32

func (i *Identity) sharesRoute(other *Identity) bool {
	return slices.ContainsFunc(i.Routes, func(route string) bool {
		own, theirs := i.Projects[route], other.Projects[route]
		projectsAgree := own == theirs || own == "" || theirs == ""
		return slices.Contains(other.Routes, route) && projectsAgree
	})
}

// continues reports whether i is the owner, perhaps after a restart or a failover.
func (i *Identity) continues(owner *Identity) bool {
	return i.Run == owner.Run || (i.Lineage == owner.Lineage && i.sharesRoute(owner))
}

// mayUse returns nil if i is the owner, or has replaced it. An upgraded or restored database has the owner's address,
// and a promoted standby has its latest data. A copy may have either too, but it works at the same time as the owner.
func (i *Identity) mayUse(owner *Identity, silence time.Duration) error {
	upToDate := i.Lineage == owner.Lineage && !i.MeasuredAt.Before(owner.MeasuredAt)
	switch {
	case i.continues(owner):
		return nil
	case !i.sharesRoute(owner) && !upToDate, owner.At.After(i.Since):
		return fmt.Errorf("%w, last seen at %q; give this one its own --spool, or run inboxd spool adopt if it has "+
			"replaced that one", ErrForeign, owner.Routes[0])
	case i.At.Sub(owner.At) < silence:
		return errUndecided
	}
	return nil
}

// addRoute does nothing if the route is known. project may be "".
func (i *Identity) addRoute(route, project string) {
	if len(i.Routes) == maxRoutes || slices.Contains(i.Routes, route) {
		return
	}
	i.Routes = append(i.Routes, route)

	if project == "" {
		return
	}
	if i.Projects == nil {
		i.Projects = make(map[string]string)
	}
	i.Projects[route] = project
}

// The table's oid tells schemas apart, and changes when a dump is restored. The sequences jump at the first use of a
// copy, and after each restart.
const readIdentity = `
SELECT concat_ws('/', extract(epoch FROM pg_postmaster_start_time()), place),
       concat_ws('/', server_fact('SELECT system_identifier FROM pg_control_system()'), place),
       current_schema(), greatest(pg_postmaster_start_time(), (SELECT max(at) FROM sequence_jump)), now(),
       (SELECT measured_at FROM spool WHERE id = $1)
FROM concat_ws('/', current_database_oid(), 'spool'::regclass::oid) AS place`

// Identify implements Database.
func (db *DB) Identify(ctx context.Context, id string) (*Identity, error) {
	cfg, err := dsn.ParsePostgreSQL(db.URL)
	if err == nil {
		err = db.Shared.Ready(ctx)
	}
	if err != nil {
		return nil, err
	}

	i := &Identity{}
	schema := ""
	if err := db.Shared.Pool().QueryRow(ctx, readIdentity, id).
		Scan(&i.Run, &i.Lineage, &schema, &i.Since, &i.At, pg.Nullable(&i.MeasuredAt)); err != nil {
		return nil, fmt.Errorf("identify the database: %w", pg.MapError(err))
	}

	conn := cfg.ConnConfig
	name := cmp.Or(conn.Database, conn.User) // as PostgreSQL does
	project := ""
	if dot := strings.LastIndex(conn.User, "."); dot >= 0 {
		project = conn.User[dot+1:]
	}

	for _, server := range append([]*pgconn.FallbackConfig{{Host: conn.Host, Port: conn.Port}}, conn.Fallbacks...) {
		i.addRoute(fmt.Sprintf("%s:%d/%s/%s", server.Host, server.Port, name, schema), project)
	}
	return i, nil
}
