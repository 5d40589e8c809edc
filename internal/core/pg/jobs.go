package pg

// MaxRunningJobs limits the number of jobs, and of erasures, that the leader runs in turn.
const MaxRunningJobs = 100
