package retries_test

import (
	"testing"
	"time"
)

// TestSlotsRiseOnlyToTheProvidersPace: ten slots deliver 50 messages a second.
func TestSlotsRiseOnlyToTheProvidersPace(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		arrivedEvery time.Duration
		want         int
	}{
		"an outage at two a second": {500 * time.Millisecond, 10},
		"the same, newest first":    {-500 * time.Millisecond, 10},
		"50 a second":               {20 * time.Millisecond, 20},
		"100 a second":              {10 * time.Millisecond, 40},
		"1,000 a second":            {time.Millisecond, 64},
	} {
		for instances := 1; instances <= 2; instances++ {
			app := busyApp{arrivedEvery: test.arrivedEvery / time.Duration(instances), instances: instances}
			b := startBacklog(app, 64, *firstSeed)
			most := 0
			for range 300 {
				most = max(most, b.runFor(time.Second).slots(b.senders[0]))
			}
			if most > test.want || (most < test.want && instances == 1) {
				t.Errorf("%s, %d instances: the slots reach %d, want %d", name, instances, most, test.want)
			}
		}
	}
}
