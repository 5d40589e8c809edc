package postgres_test

import (
	"runtime/debug"
	"testing"

	"github.com/inboxd/inboxd/internal/testing/waiting"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // as program.Main does
	waiting.Parallel(4)     // several tests wait for a timeout or a restart of PostgreSQL
	m.Run()
}
