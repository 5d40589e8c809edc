package poolshare

// Sizes are the limits of an instance's connections. It has three pools, so that a slow list delays neither a commit
// nor a probe. LISTEN and the spool's probe each have a connection of their own.
type Sizes struct {
	Messages int // the pool for messages
	Flushers int // its share for storing them

	Work        int // the pool for other work, with these shares:
	Admin       int // for the API, jobs and erasures
	Leader      int
	Maintenance int // for retention, archiving and VACUUM

	Checks int // the pool for the readiness check and the instance's reports
}

// FullSpeed is the number of connections that messages need at full speed, besides one for each flusher.
const FullSpeed = 6

// Plan gives each user its full share, unless connections is too low for each part of a message's path to have one of
// its own. The instance then needs only six further ones.
func Plan(connections, flushers int) Sizes {
	if connections < flushers+FullSpeed {
		// A flusher may need a second connection, to read a changed snapshot. No share can fill the pool for work.
		flushers = min(flushers, connections-1)
		return Sizes{Messages: connections, Flushers: flushers, Work: 3, Admin: 2, Leader: 2, Maintenance: 1, Checks: 1}
	}
	return Sizes{Messages: connections, Flushers: flushers, Work: 8, Admin: 4, Leader: 2, Maintenance: 2, Checks: 2}
}

// Total returns the most connections that an instance with a spool opens.
func (s Sizes) Total() int { return s.Messages + s.Work + s.Checks + 2 }
