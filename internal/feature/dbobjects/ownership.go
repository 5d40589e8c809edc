package dbobjects

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/grants"
)

// OwnershipAdvice says what to do if the connection's role can't migrate because it doesn't own all objects. It ends
// with a shell command on a line of its own. It is "" if the role owns everything.
func (in *Inventory) OwnershipAdvice(ctx context.Context, conn *pgx.Conn) (string, error) {
	own, err := in.Find(ctx, conn)
	if err != nil || len(own.Names) == 0 {
		return "", err
	}
	foreign, _, err := own.Foreign(ctx, conn, own.Role)
	if err != nil || len(foreign) == 0 {
		return "", err
	}
	// Running instances need to own the tables, so the other objects follow the tables, whichever role migrates.
	leftBehind, _, err := own.Foreign(ctx, conn, own.Owner)
	if err != nil {
		return "", err
	}
	if len(leftBehind) > 0 {
		return fmt.Sprintf("inboxd's objects have several owners. Give all to the role %s, then migrate as that role:\n%s",
			own.Owner, grants.TransferCommand(own.Database, own.Schema, leftBehind, own.Owner)), nil
	}
	return fmt.Sprintf("The role %s owns inboxd's objects. Migrate as that role, or give them to the role %s:\n%s",
		own.Owner, own.Role, grants.TransferCommand(own.Database, own.Schema, foreign, own.Role)), nil
}
