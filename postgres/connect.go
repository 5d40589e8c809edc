package postgres

import (
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/dberr"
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

var advice = dberr.Advice{
	Schema: "inboxd's tables are missing or out of date: run `inboxd migrate up`, or check the database in the URL",
	Rights: "the role lacks a privilege: it must own inboxd's tables, and have CREATE on their schema",
}

// explain converts a server or network error to one that states the cause and how to fix it.
func explain(err error) error {
	if address := dberr.Address(err); address != "" {
		return fmt.Errorf("%s: %w", address, advice.Wrap(err))
	}
	return advice.Wrap(err)
}
