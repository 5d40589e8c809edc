//go:build !nokafka

package kafka_test

import (
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/inboxd/inboxd/internal/testing/waiting"
)

func TestMain(m *testing.M) {
	if flag.Parse(); testing.Short() {
		fmt.Println("-short skips the tests of Kafka")
		return
	}
	waiting.Parallel(8)
	os.Exit(m.Run())
}
