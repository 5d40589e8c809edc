package leader

import (
	"context"
	"time"
)

// makePartitions creates the partitions of the nearest missing day. A new database lacks many days, and creating them
// all together would hold locks for a second or more.
func (l *Leader) makePartitions(ctx context.Context) (time.Duration, error) {
	made := 0
	for l.ahead = min(l.ahead, daysAhead-1); l.ahead < daysAhead && made == 0; l.ahead++ {
		var err error
		if made, err = l.cfg.Store.MakePartitions(ctx, l.ahead+1); err != nil {
			return time.Minute, err
		}
	}
	l.metrics.until.Set(float64(time.Now().Truncate(24*time.Hour).AddDate(0, 0, l.ahead+1).Unix()))
	if made > 0 {
		l.cfg.Logger.Info().Int("partitions", made).Int("days_ahead", l.ahead).Msg("created partitions")
	}
	if l.ahead < daysAhead {
		return partitionEvery, nil
	}
	return time.Hour, nil
}
