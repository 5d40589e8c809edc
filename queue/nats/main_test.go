package nats_test

import (
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/inboxd/inboxd/internal/testing/waiting"
)

func TestMain(m *testing.M) {
	if flag.Parse(); testing.Short() {
		fmt.Println("-short skips the tests of NATS")
		return
	}
	waiting.Parallel(4)
	os.Exit(m.Run())
}
