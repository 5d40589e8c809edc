// This program writes the event in EVENT_FILE with the manual's code.
package main

import (
	"context"
	"log"
	"os"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/outbox"
)

func main() {
	ctx := context.Background()
	conn, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		body, err := os.ReadFile(os.Getenv("EVENT_FILE"))
		if err != nil {
			return err
		}
		// MANUAL
		return err
	})
	if err != nil {
		log.Fatal(err)
	}
}
