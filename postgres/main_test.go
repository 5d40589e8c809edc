package postgres_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/testing/waiting"
)

func TestMain(m *testing.M) {
	waiting.Parallel(4) // several tests wait for a timeout or a restart of PostgreSQL
	m.Run()
}
