//go:build system

package nats_test

import (
	"os"
	"testing"

	"github.com/inboxd/inboxd/internal/testing/waiting"
)

func TestMain(m *testing.M) {
	waiting.Parallel(4)
	os.Exit(m.Run())
}
