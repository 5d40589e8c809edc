// The system tests of the code that users copy: the example services, and the manual's receivers and INSERTs. The tests
// that need other languages have the build tag services.
package services_test

import (
	"bytes"
	"flag"
	"os"
	"testing"
)

const (
	root        = "../../"
	examplesDir = root + "examples/services/"
)

var update = flag.Bool("update", false, "copy the schemas to the examples")

// The examples' migrations contain the schemas that inboxd prints.
func TestSchemaCopies(t *testing.T) {
	t.Parallel()
	for copied, original := range map[string]string{
		"django/orders/migrations/receiver.sql":                   "receiver/schema.sql",
		"django/orders/migrations/outbox.sql":                     "outbox/schema.sql",
		"spring/src/main/resources/db/migration/V1__receiver.sql": "receiver/schema.sql",
		"spring/src/main/resources/db/migration/V2__outbox.sql":   "outbox/schema.sql",
		"typeorm/sql/receiver.sql":                                "receiver/schema.mysql.sql",
		"typeorm/sql/outbox.sql":                                  "outbox/schema.mysql.sql",
	} {
		want, err := os.ReadFile(root + original)
		must(t, err)
		if *update {
			must(t, os.WriteFile(examplesDir+copied, want, 0o644))
		}
		got, err := os.ReadFile(examplesDir + copied)
		must(t, err)
		if !bytes.Equal(got, want) {
			t.Errorf("%s differs from %s; run go test ./e2e/services -update", copied, original)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
