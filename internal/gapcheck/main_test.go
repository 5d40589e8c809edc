package gapcheck_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/testing/waiting"
)

func TestMain(m *testing.M) {
	waiting.Parallel(4) // the tests wait for the runner's turns
	m.Run()
}
