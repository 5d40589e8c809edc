//go:build system && !nokafka

package kafka_test

import (
	"os"
	"testing"

	"github.com/inboxd/inboxd/internal/testing/waiting"
)

func TestMain(m *testing.M) {
	waiting.Parallel(8)
	os.Exit(m.Run())
}
