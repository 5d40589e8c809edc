package pg

import "time"

// ClockSkew is the maximum disagreement between the order of ids and the order of times. A message's time is the start
// of its transaction, which may wait for a lock before it gets an id.
const ClockSkew = time.Minute

// ClockSlack is how far the database's clock may step back without being considered wrong. NTP corrects by less.
const ClockSlack = `interval '1 s'`

// LedgerSlack is how much earlier than received_at a finished_at may be. After a failover, the clock may differ.
const LedgerSlack = time.Hour

// BreakerSeen is how long an instance's report of an open breaker stays valid.
const BreakerSeen = `interval '30 s'`
