package rig

import (
	"net/url"
	"os"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// PasswordServer is a PostgreSQL server on which each role but the superuser needs its password, as on a user's
// server. The other test servers trust every role.
type PasswordServer struct {
	Cluster   *devpg.Cluster
	Superuser *World
}

const passwordRules = `
local all postgres trust
local all all scram-sha-256
host all all 127.0.0.1/32 scram-sha-256
`

// NewPasswordServer starts a server with the given settings, which runs until the test ends.
func NewPasswordServer(t *testing.T, settings map[string]string) *PasswordServer {
	t.Helper()
	cluster := pgtest.Cluster(t, settings)
	superuser := WorldAt(t, cluster.URL(""))
	var file string
	if err := superuser.Pool.QueryRow(t.Context(), `SHOW hba_file`).Scan(&file); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(passwordRules), 0o600); err != nil {
		t.Fatal(err)
	}
	superuser.Pool.Reset()
	if err := cluster.Restart(t.Context()); err != nil { // a reload doesn't report when it has taken effect
		t.Fatal(err)
	}
	return &PasswordServer{Cluster: cluster, Superuser: superuser}
}

// URL returns the URL with which a role connects to a database.
func (s *PasswordServer) URL(t *testing.T, role, password, database string) string {
	t.Helper()
	at, err := url.Parse(s.Superuser.URL)
	if err != nil {
		t.Fatal(err)
	}
	at.User = url.UserPassword(role, password)
	at.Path = "/" + database
	return at.String()
}
