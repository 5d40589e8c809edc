package program

import (
	"bytes"
	"os"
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
	m.Run()
}

// run returns the exit status of a command line, and what it printed.
func run(t *testing.T, words ...string) (status int, stdout, stderr string) {
	t.Helper()
	var out, complaints bytes.Buffer
	status = Run(t.Context(), words, &out, &complaints, nil)
	return status, out.String(), complaints.String()
}
