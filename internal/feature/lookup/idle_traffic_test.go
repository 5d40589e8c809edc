package lookup_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/feature/lookup"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/internal/testing/traffictest"
)

// TestEmptyPollReadsNoDescription: without a pooler, the columns are described only once for each connection.
func TestEmptyPollReadsNoDescription(t *testing.T) {
	t.Parallel()
	meter := traffictest.New(t, pgtest.New(t).URL)
	db := lookup.NewDB(storetest.Open(t, meter.URL).DB.Pool())

	got := meter.Read(t, func() error {
		_, err := db.Unfinished(t.Context())
		return err
	})
	if want := int64(50); got > want {
		t.Errorf("an empty poll read %d bytes, want at most %d", got, want)
	}
}
