//go:build system

// The browser tests in which each request of the console fails in turn.
package failures_test

import (
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/browser"
)

func TestMain(m *testing.M) { browser.Main(m) }

func TestFailures(t *testing.T) { browser.Run(t, "failures") }
