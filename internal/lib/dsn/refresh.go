package dsn

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Refresh gives the configuration of a new connection the current credentials, because pgx reads the passfile, the
// service file and the CA file only once. If a file has become unusable, its first content stays in use. If password
// is not nil, it replaces any other.
//
// Of the caller's changes to cfg.Config, Refresh keeps only the parameters, the timeout and the On… functions.
func Refresh(ctx context.Context, cfg *pgx.ConnConfig, password Password) (err error) {
	if current, err := pgconn.ParseConfig(cfg.ConnString()); err == nil {
		current.Password = cmp.Or(current.Password, cfg.Password)
		current.RuntimeParams = cfg.RuntimeParams
		current.ConnectTimeout = cfg.ConnectTimeout
		current.OnNotice = cfg.OnNotice
		current.OnPgError = cfg.OnPgError
		current.OnNotification = cfg.OnNotification
		cfg.Config = *current // as a whole, because a private field ties the client certificate to TLSConfig
	}
	if password != nil {
		cfg.Password, err = password(ctx)
	}
	return err
}
