//go:build system

package manual_test

import (
	"crypto/rand"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// databaseServer has the role of docs/install.md, which needs a password and is no superuser.
type databaseServer struct{ *rig.PasswordServer }

const rolePassword = "typed-at-the-prompt"

func newDatabaseServer(t *testing.T, settings map[string]string) databaseServer {
	t.Helper()
	s := rig.NewPasswordServer(t, settings)
	s.Superuser.Exec(t, `CREATE ROLE inboxd LOGIN PASSWORD '`+rolePassword+`'`)
	return databaseServer{s}
}

// empty returns the URL of a new database that the role owns.
func (s databaseServer) empty(t *testing.T) string {
	t.Helper()
	name := "test_" + strings.ToLower(rand.Text())
	s.Superuser.Exec(t, `CREATE DATABASE `+name+` OWNER inboxd`)
	return s.URL(t, "inboxd", rolePassword, name)
}

// migrated is like empty, but the database has inboxd's tables, and numbers its messages from 1 as the pages do.
func (s databaseServer) migrated(t *testing.T) string {
	t.Helper()
	url := s.empty(t)
	if err := postgres.Migrate(t.Context(), url); err != nil {
		t.Fatal(err)
	}
	if err := postgres.KeepNumbers(t.Context(), url); err != nil {
		t.Fatal(err)
	}
	return url
}
