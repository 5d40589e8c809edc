package usage_test

import (
	"os"
	"runtime/debug"
	"testing"
)

// TestMain keeps commands from using the profiles of the user who runs the tests.
func TestMain(m *testing.M) {
	config, err := os.MkdirTemp("", "inboxd-config-")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(config)
	_ = os.Setenv("INBOXD_CONFIG_DIR", config)
	_ = os.Unsetenv("INBOXD_PROFILE")
	debug.SetGCPercent(400) // as program.Main does; the tests build hundreds of parsers
	m.Run()
}
