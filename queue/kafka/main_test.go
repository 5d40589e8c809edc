//go:build !nokafka

package kafka_test

import (
	"flag"
	"fmt"
	"os"
	"testing"
)

func TestMain(m *testing.M) {
	if flag.Parse(); testing.Short() {
		fmt.Println("-short skips the tests of Kafka")
		return
	}
	os.Exit(m.Run())
}
