//go:build system

package rabbit_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/testing/waiting"
)

func TestMain(m *testing.M) {
	waiting.Parallel(16)
	m.Run()
}
