package browse_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestTimeFiltersWithSpooledMessages: spooled messages have old times and new ids, in between live ones.
func TestTimeFiltersWithSpooledMessages(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ReadVersion(t)
	now := time.Now()
	f.MustInsert(t, f.NewMessage("live0"), f.NewMessage("live1"))
	// They were received ten minutes ago, when the database came back.
	f.Exec(t, `SELECT make_partition('inbox_message', (now() AT TIME ZONE 'UTC')::date - 1)`)
	f.Exec(t, `UPDATE inbox_message SET received_at = received_at - interval '10 minutes'`)
	var spooled []string
	for i := range 20 {
		m := f.Keyed(fmt.Sprint("spooled", i), fmt.Sprint(i%19)) // the last is a duplicate by its business key
		m.ReceivedAt, m.Headers = now.Add(-72*time.Hour), m.Headers.WithSpooled(72*time.Hour)
		f.MustInsert(t, m)
		spooled = append(spooled, m.MessageID)
	}
	f.MustInsert(t, f.NewMessage("live2"))
	for _, c := range []struct {
		filter inbox.Filter
		want   []string
	}{
		{inbox.Filter{From: now.Add(-time.Hour)}, []string{"live0", "live1", "live2"}},
		{inbox.Filter{To: now.Add(-time.Hour)}, spooled},
		{inbox.Filter{From: now.Add(-73 * time.Hour), To: now.Add(-71 * time.Hour)}, spooled},
		{inbox.Filter{From: now.Add(-time.Hour), To: now.Add(-5 * time.Minute)}, []string{"live0", "live1"}},
	} {
		page, err := f.ListMessages(t.Context(), c.filter, inbox.DeliveryID{}, 100)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, m := range slices.Backward(page.Items) {
			got = append(got, m.MessageID)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("from %v to %v: got %v, want %v", c.filter.From, c.filter.To, got, c.want)
		}
	}
}
