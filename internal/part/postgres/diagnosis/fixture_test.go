package diagnosis_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// fixture adds the helpers of this package's tests to the shared ones.
type fixture struct{ *storetest.Fixture }

func newFixture(t *testing.T) *fixture {
	t.Helper()
	return &fixture{storetest.New(t)}
}
