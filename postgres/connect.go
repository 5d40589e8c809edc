package postgres

import (
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/dsn"
)

// parseURL parses a connection string in any format that package dsn supports. Its errors never quote the string.
func parseURL(url string) (*pgxpool.Config, error) {
	cfg, err := dsn.ParsePostgreSQL(url)
	if err != nil {
		return nil, fmt.Errorf("read the database URL: %w", err)
	}
	return cfg, nil
}
