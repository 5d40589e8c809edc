package keys

import "time"

// SetClock replaces the Remote's clock.
func (r *Remote) SetClock(now func() time.Time) { r.now = now }
